package node_test

import (
	"fmt"
	"math"
	"os"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/loadbalance"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/partition"
	"github.com/simnode/simnode/sim"
)

// erratic is a balancing strategy with random weights, so that borders move a lot.
type erratic struct {
	loadbalance.ByEntities
	rand *sim.Rand
}

func (e erratic) Region(float64, int) float64 { return math.Pow(e.rand.Float64(), 6) }

func erraticPolicy(seed uint64) loadbalance.Policy {
	r := sim.NewRand(seed, 5)
	return loadbalance.Policy{Mode: loadbalance.Periodic, Every: 300 * sim.Millisecond, By: erratic{rand: &r}}
}

func changes(out *node.Outcome) uint64 {
	if out.Balanced.Map == nil {
		return 0
	}
	return out.Balanced.Map.Version() - 1
}

// TestBalancedRunsEqualReference checks that, for any sequence of maps, every cut leaves each
// entity with one owner and the right ghosts, and that the digest and observations match the
// reference.
func TestBalancedRunsEqualReference(t *testing.T) {
	t.Parallel()
	seeds := tier.Sizes(4, 12, 40)
	maps, moved := uint64(0), 0
	if n, err := strconv.Atoi(os.Getenv("SIMNODE_SEEDS")); err == nil {
		seeds = n
	}
	for seed := range uint64(seeds) {
		want := runReference(tameProgram(t, seed))
		for i, regions := range []int{1, 2, 4, 8, 16} {
			name, p, got := fmt.Sprintf("seed %d, %d regions", seed, regions), tameProgram(t, seed), &tape{}
			o := node.Options{Regions: regions, Workers: 1 + i%2, Sink: got, Trace: true, Balance: erraticPolicy(seed)}
			var wrong error
			if seed%2 == 0 {
				o.Balance.Every = 0 // balance at every cut, so that every cut migrates
			}
			out, err := node.RunInside(t.Context(), p, o, func(in node.Inside, at sim.Time) {
				if wrong == nil && at < p.End && o.Balance.Every == 0 {
					wrong = in.Check(at, true)
				}
			})
			if err != nil || wrong != nil {
				t.Fatalf("%s: %v %v", name, err, wrong)
			}
			equalsReference(t, name, out, got, want)
			maps, moved = maps+changes(out), moved+out.Balanced.Moved
		}
	}
	if t.Logf("%d maps moved %d entities", maps, moved); maps < uint64(seeds) {
		t.Error("too few maps to show anything")
	}
}

// TestRemovedEntitiesSurviveANewMap checks that a removed entity stays visible and can be sent to
// for one lookahead, even from a region that was far away at its removal.
func TestRemovedEntitiesSurviveANewMap(t *testing.T) {
	program := func() *sim.Program {
		y := &script{Space: torus(10_000, 10), Limits: sim.Limits{Lookahead: 3 * sim.Second, Range: 60, Speed: 1, LocalSends: true}}
		for i := range 200 {
			y.Actors = append(y.Actors, actor{Pos: at(50*float64(i), 5),
				Start: func(c *sim.Context, _ *actorState, p *modelDefs) {
					c.Publish(sim.Motion{From: c.Position(), Stop: sim.Never})
					p.cue.Schedule(c, sim.Second, 0)
				},
				Cue: func(c *sim.Context, _ *actorState, p *modelDefs, sent int64) {
					if sent != 0 {
						return
					}
					for _, other := range c.Near(60, sim.AnyKind) {
						p.cue.Send(c, other.ID, 3*sim.Second, 1)
					}
					if c.Again(sim.Second); i%2 == 0 && c.Now().Seconds() > float64(i*37%200) {
						c.Remove()
					}
				}})
		}
		return y.program(t, 200*sim.Second)
	}
	want := mustRun(t, program(), node.Options{})
	compareOutcomes(t, "one process", mustRun(t, program(), node.Options{Regions: 8, Balance: erraticPolicy(1)}), want)

	c := newTestCluster(t, 1, 4, 2, program, &tape{})
	c.before = func() {
		from := c.rand.Uniform(0, 8000)
		var points []partition.Point
		for i := range 8 {
			points = append(points, partition.Point{Pos: at(from+250*float64(i), 5), Weight: 1})
		}
		m, err := partition.Build(want.Map.Space(), points, 8)
		c.must(err)
		encoded, _ := m.MarshalBinary()
		for _, p := range c.parts {
			c.must(p.Remap(encoded))
		}
	}
	compareOutcomes(t, "four members", c.run(), want)
}

// row returns a program of n entities in a row that never publish. The first busy of them work for
// 1 ms in each simulated second.
func row(t testing.TB, n, busy int) *sim.Program {
	y := &script{Space: torus(1000, 10), Limits: sim.Limits{Lookahead: sim.Second, Range: 1, Speed: 1e-6}}
	for i := range n {
		y.Actors = append(y.Actors, actor{Pos: at(1000*(float64(i)+0.5)/float64(n), 5)})
		if i < busy {
			y.Actors[i].Start = func(c *sim.Context, _ *actorState, p *modelDefs) { p.cue.Schedule(c, sim.Second, 0) }
			y.Actors[i].Cue = func(c *sim.Context, _ *actorState, _ *modelDefs, _ int64) {
				time.Sleep(time.Millisecond)
				c.Again(sim.Second)
			}
		}
	}
	return y.program(t, 200*sim.Second)
}

// TestAutoBalance checks, under a fake clock, that uneven load is spread although the model needs
// no cuts, and that even load is left alone.
//
//simnode:race
func TestAutoBalance(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const workers = 8
		run := func(busy int, mode loadbalance.Mode) *node.Outcome {
			return mustRun(t, row(t, 160, busy), node.Options{Regions: workers, Workers: workers, Balance: loadbalance.Policy{Mode: mode}})
		}
		off, auto := run(40, loadbalance.Off), run(40, loadbalance.Auto)
		compareOutcomes(t, "auto", auto, off)
		if t.Logf("%v, with %d changes %v", off.Elapsed, changes(auto), auto.Elapsed); auto.Elapsed > off.Elapsed*2/3 {
			t.Error("balancing gains too little")
		}
		if auto.Map.Version() != 1 {
			t.Error("the model sees a map that depends on wall time")
		}
		if even := run(160, loadbalance.Auto); even.Cuts != 0 {
			t.Errorf("%d cuts with even load", even.Cuts)
		}
	})
}
