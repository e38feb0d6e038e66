// Package wholerun measures the command run, from setup to results, for any scenario on any number of
// nodes with one core each. It runs the scenario in one region, and then with package harness.
//
// Handlers take the time that they took in one region (tariff.go), and messages that of
// harness.OfScenarios. Setup, recording, cuts and results take the processor time that they need here.
// The start of the processes, checkpoints, the files of agents and the spot check are left out.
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
	"github.com/simnode/simnode/internal/sizing/harness"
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

// Measured is the result for one number of nodes.
type Measured struct {
	Nodes        int
	Alone, Taken Times
	harness.Result
	planned planned
}

// Speedup returns that of the whole command.
func (m Measured) Speedup() float64 { return ratio(m.Alone.Total(), m.Taken.Total()) }

func ratio(a, b time.Duration) float64 { return a.Seconds() / b.Seconds() }

// Measure measures the command that follows -args, as in
//
//	go test ./examples/flock -v -run VirtualNodes -args flock.yaml --set params.birds=40000 --nodes 16,64
//
// Without one, it measures usual. It logs the figures, and fails the test unless the digest and the
// recorded files are those of one region.
func Measure(t *testing.T, models []sim.Model, usual string) (all []Measured) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // idle processors would spin, and so count as work
	args := flag.Args()
	if len(args) == 0 {
		args = strings.Fields(usual)
	}
	request, counts, err := parse(args)
	if err != nil {
		t.Fatalf("%v; write FILE [--set KEY=VALUE]... [--end TIME] [--record LEVEL] [--balance POLICY] --nodes N,N", err)
	}
	request.Models = models
	alone, err := runAlone(t.Context(), request, t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("one region: %v; %d events", alone.Times, alone.events)
	estimates, err := estimate(t.Context(), request, counts)
	if err != nil {
		t.Fatal(err)
	}
	for i, nodes := range counts {
		m, dir := runOnNodes(t, request, nodes, alone)
		if t.Failed() {
			break
		}
		m.planned = estimates[i]
		t.Log(m)
		if m.Digest != alone.digest {
			t.Errorf("%d nodes have the digest %016x, and one region %016x", nodes, m.Digest, alone.digest)
		}
		compareFiles(t, alone.dir, dir)
		all = append(all, m)
	}
	return all
}

// parse reads a command line.
func parse(args []string) (r plan.Request, nodes []int, err error) {
	r.File = args[0]
	flags := flag.NewFlagSet("run", flag.ContinueOnError)
	flags.StringVar(&r.Spec.End, "end", "", "the end")
	flags.StringVar(&r.Spec.Record, "record", "", "the recording level")
	flags.StringVar(&r.Spec.Balance, "balance", "", "the policy of load balancing")
	flags.Func("set", "an override", func(text string) error {
		r.Spec.Set = append(r.Spec.Set, text)
		return nil
	})
	list := flags.String("nodes", "16,64", "the numbers of nodes")
	if err := flags.Parse(args[1:]); err != nil {
		return r, nil, err
	}
	if flags.NArg() > 0 {
		return r, nil, errors.New("there is more than one file")
	}
	for text := range strings.SplitSeq(*list, ",") {
		n, err := strconv.Atoi(text)
		if err != nil || n < 1 {
			return r, nil, fmt.Errorf("%q is no number of nodes", text)
		}
		nodes = append(nodes, n)
	}
	return r, nodes, nil
}

// compareFiles compares the recorded files of two runs. The others hold timings.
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
