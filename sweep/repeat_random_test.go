package sweep

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync/atomic"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/sim"
)

// leakCase is a random sweep of leaky, with a random way to run it.
type leakCase struct {
	section string
	set     []string
	// isCostly is by point.
	isCostly [3]bool
	workers  int
	// parts is 0 for a whole sweep.
	parts int
	// stopAfter is the number of runs after which the first command is stopped, unless it is 0.
	stopAfter int
}

func newLeakCase(seed uint64) leakCase {
	r := rand.New(rand.NewPCG(seed, 0))
	leaks := []string{"result", "cache", "failure", "result", "crash", "none"}
	rounds := []string{"replications: 4", "until: {output: deaths, absolute: 0.01}, fewest: 2, round: 1, most: 4"}
	c := leakCase{
		section: fmt.Sprintf("%s, on_error: %s, vary: {params.deaths: [1, 2, 3]}",
			rounds[r.IntN(2)], []string{"stop", "skip"}[r.IntN(2)]),
		set: []string{
			"model=leaky", fmt.Sprint("seed=", seed+1), "params.leak=" + leaks[seed%6],
			fmt.Sprint("params.share=", 0.1+0.8*r.Float64()),
		},
		workers:   1 + r.IntN(2),
		parts:     2 * r.IntN(2),
		stopAfter: r.IntN(2) * (2 + r.IntN(4)),
	}
	for point := range c.isCostly {
		c.isCostly[point] = r.IntN(4) == 0
	}
	return c
}

// start runs a command, and stops it after some runs unless stopAfter is 0.
func (c leakCase) start(t *testing.T, s *Sweep, o Options, stopAfter int) *Summary {
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var runs atomic.Int64
	o.Workers = c.workers
	o.measureCost = func(r reply) runCost {
		if runs.Add(1) == int64(stopAfter) {
			stop()
		}
		if c.isCostly[r.Row.Point] {
			return runCost{work: time.Hour}
		}
		return runCost{}
	}
	result, err := s.Run(ctx, o)
	if ctx.Err() == nil || !errors.Is(err, context.Canceled) {
		check(t, err)
	}
	return result
}

// complete returns the results of the whole sweep. A part that is stopped is left to the merge.
func (c leakCase) complete(t *testing.T, s *Sweep, out string) *Summary {
	if c.parts == 0 {
		if c.stopAfter > 0 {
			c.start(t, s, Options{Out: out}, c.stopAfter)
		}
		return c.start(t, s, Options{Out: out}, 0)
	}
	c.start(t, s, Options{Out: out, Part: Part{0, c.parts}}, c.stopAfter)
	c.start(t, s, Options{Out: out, Part: Part{1, c.parts}}, 0)
	parts, err := FindParts(t.Context(), []string{out}, testModels())
	check(t, err)
	defer parts.Close()
	result, err := parts.Merge(t.Context(), Options{Out: t.TempDir(), Workers: c.workers})
	check(t, err)
	return result
}

// inFreshModels is the oracle. A new instance of leaky has the variables of a fresh process.
func inFreshModels(t *testing.T, s *Sweep) *Summary {
	ledger, closeFiles := NewScratchLedger(t.TempDir(), nil)
	defer closeFiles()
	d := &Drive{Sweep: s, Ledger: ledger}
	d.Runner = func(ctx context.Context, point int, replications []int, done func(Row) error) error {
		for _, i := range replications {
			fresh, err := Open(s.Spec, []sim.Model{leaky()})
			if err == nil {
				err = done(fresh.Replicate(ctx, point, i, 1))
			}
			if err != nil {
				return err
			}
		}
		return nil
	}
	check(t, d.Run(t.Context()))
	result, err := d.Write(t.Context(), t.TempDir())
	check(t, err)
	return result
}

//simnode:race
func TestRandomLeaksGiveTheResultsOfFreshProcesses(t *testing.T) {
	for seed := range tier.Sizes[uint64](3, 6, 120) {
		c := newLeakCase(seed)
		s := diceSweep(t, c.section, c.set...)
		got, want := c.complete(t, s, []string{"", "file://"}[seed/2%2]+t.TempDir()), inFreshModels(t, s)
		for i, p := range want.Points {
			a, b := got.Points[i].Outputs["deaths"], p.Outputs["deaths"]
			if got.Points[i].N != p.N || got.Failed != 0 || a.Mean != b.Mean {
				t.Fatalf("seed %d, %+v: point %d has %+v, want %d runs with %v deaths", seed, c, i, got.Points[i], p.N, b.Mean)
			}
		}
	}
}
