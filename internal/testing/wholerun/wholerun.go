// Package wholerun measures the command run, from setup to results, for any scenario on any number
// of nodes and workers. It runs the scenario in one region, and then with package harness.
//
// Handlers take the time that they took in one process (handler_costs.go), and messages that of
// harness.OfScenarios. Setup, recording, cuts and results take the processor time that they need
// here, and their teams share the node's cores. The start of
// the processes, checkpoints, the files of agents and the spot check are left out. With one worker,
// the time in which that worker sums and encodes observations is left out too.
package wholerun

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/sizing/forecast"
	"github.com/simnode/simnode/internal/testing/harness"
	"github.com/simnode/simnode/sim"
)

// Times holds the times of the stages of a run.
type Times struct {
	// Packing is the setup of the process that starts the nodes, and 0 in one region.
	Packing time.Duration
	// Setup is the mean over the members.
	Setup, Events, Results time.Duration
}

// Total returns the time of the whole command.
func (t Times) Total() time.Duration { return t.Packing + t.Setup + t.Events + t.Results }

// Measured is the result for one layout.
type Measured struct {
	forecast.Layout
	Alone, Taken Times
	harness.Result
	planned planned
	// scaled is zero for nodes with one worker.
	scaled scaled
}

// Speedup returns the speedup of the whole command over the run in one region.
func (m Measured) Speedup() float64 { return ratio(m.Alone.Total(), m.Taken.Total()) }

func ratio(a, b time.Duration) float64 { return a.Seconds() / b.Seconds() }

// Measure measures the command that follows -args, as in
//
//	go test ./examples/flock -v -run VirtualNodes -args flock.yaml --end 9s --nodes 16,64 --workers 1,16
//
// If there is no such command, it measures the command line in usual. It logs the figures, and
// fails the test unless the digest and the recorded files are those of one region.
func Measure(t *testing.T, models []sim.Model, usual string) (all []Measured) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // idle processors would spin, and so count as work
	args := flag.Args()
	if len(args) == 0 {
		args = strings.Fields(usual)
	}
	c, err := parse(args)
	if err != nil {
		t.Fatalf("%v; write FILE [--set KEY=VALUE]... [--end TIME] [--record LEVEL] [--balance POLICY] [--regions N] --nodes N,N [--workers N,N]", err)
	}
	c.request.Models = models
	alone, err := runAlone(t.Context(), c.request, t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("one region: %v; %d events", alone.Times, alone.events)
	for _, workers := range c.workers {
		estimates, err := estimate(t.Context(), c.request, c.nodes, workers)
		if err != nil {
			t.Fatal(err)
		}
		for _, planned := range estimates {
			m := measureLayout(t, c.request, planned.layout, alone)
			m.planned = planned
			t.Log(m)
			all = append(all, m)
		}
	}
	return all
}

// measureLayout runs a scenario on virtual nodes, and compares its results with those of one region.
func measureLayout(t *testing.T, request plan.Request, l forecast.Layout, a *alone) Measured {
	handlers := a.costs
	var inProcess scaled
	if l.Workers > 1 {
		var err error
		if inProcess, err = runScaled(t.Context(), request, l, t.TempDir()); err != nil {
			t.Fatal(err)
		}
		handlers.scaleTo(inProcess.slices)
	}
	m, dir := runOnNodes(t, request, l, &handlers)
	if t.Failed() {
		t.FailNow()
	}
	m.Alone = a.Times
	m.scaled = inProcess
	if m.Digest != a.digest {
		t.Errorf("%+v has the digest %016x, and one region %016x", l, m.Digest, a.digest)
	}
	compareFiles(t, a.dir, dir)
	return m
}

// command is a command line. Each number of nodes is measured with each number of workers.
type command struct {
	request        plan.Request
	nodes, workers []int
}

func parse(args []string) (c command, err error) {
	r := &c.request
	r.File = args[0]
	flags := flag.NewFlagSet("run", flag.ContinueOnError)
	flags.StringVar(&r.Spec.End, "end", "", "the end")
	flags.StringVar(&r.Spec.Record, "record", "", "the recording level")
	flags.StringVar(&r.Spec.Balance, "balance", "", "the policy of load balancing")
	flags.IntVar(&r.Spec.Regions, "regions", 0, "the number of regions")
	flags.Func("set", "an override", func(text string) error {
		r.Spec.Set = append(r.Spec.Set, text)
		return nil
	})
	nodes := flags.String("nodes", "16,64", "the numbers of nodes")
	workers := flags.String("workers", "1", "the numbers of workers on each node")
	if err := flags.Parse(args[1:]); err != nil {
		return c, err
	}
	if flags.NArg() > 0 {
		return c, errors.New("there is more than one file")
	}
	if c.nodes, err = parseCounts(*nodes, "nodes"); err != nil {
		return c, err
	}
	c.workers, err = parseCounts(*workers, "workers")
	return c, err
}

// parseCounts reads a list such as 16,64.
func parseCounts(list, of string) (counts []int, err error) {
	for text := range strings.SplitSeq(list, ",") {
		n, err := strconv.Atoi(text)
		if err != nil || n < 1 {
			return nil, fmt.Errorf("%q is no number of %s", text, of)
		}
		counts = append(counts, n)
	}
	return counts, nil
}

// compareFiles compares the recorded files of two runs. It skips the other output files, which hold
// timings.
func compareFiles(t *testing.T, wantDir, gotDir string) {
	entries, err := os.ReadDir(wantDir)
	if err != nil {
		t.Fatal(err)
	}
	for _, entry := range entries {
		if !slices.Contains([]string{".csv", ".parquet", ".geojson"}, filepath.Ext(entry.Name())) {
			continue
		}
		want, _ := os.ReadFile(filepath.Join(wantDir, entry.Name()))
		if got, err := os.ReadFile(filepath.Join(gotDir, entry.Name())); err != nil || !slices.Equal(got, want) {
			t.Errorf("%s differs from that of one region (%v)", entry.Name(), err)
		}
	}
}
