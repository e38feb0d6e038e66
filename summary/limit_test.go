package summary

import (
	"cmp"
	"slices"
	"testing"
	"time"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/record"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

func TestLimitNamesWhatHeldTheRunUp(t *testing.T) {
	spent := func(name string, handlers, ghosts, cuts, recording time.Duration) node.Spent {
		return node.Spent{Node: name, Wall: 100, Handlers: handlers, Ghosts: ghosts, Cuts: cuts, Recording: recording}
	}
	for _, c := range []struct {
		spent   []node.Spent
		wall    time.Duration
		outside string
		want    string
	}{
		{[]node.Spent{spent("", 90, 0, 2, 0)}, 100, "", "handlers (handlers 90 %, waiting for other regions 8 %, cuts 2 %)"},
		{[]node.Spent{spent("", 60, 30, 10, 0)}, 100, "", "ghosts (handlers 60 %, ghosts 30 %, cuts 10 %)"},
		{[]node.Spent{spent("", 40, 0, 60, 0)}, 100, "", "cuts (cuts 60 %, handlers 40 %)"},
		{[]node.Spent{spent("", 20, 0, 0, 500)}, 100, "", "recording (recording 80 %, handlers 20 %)"},
		{[]node.Spent{spent("", 5, 0, 0, 0)}, 100, "pace", "waiting for the pace (waiting 95 %, handlers 5 %)"},
		{[]node.Spent{spent("a", 20, 0, 0, 0), spent("b", 90, 0, 0, 0)}, 100, "", "waiting for node b (handlers 55 %, waiting 45 %)"},
		{[]node.Spent{spent("a", 20, 0, 0, 0), spent("b", 30, 0, 0, 0)}, 100, "", "waiting for messages (waiting 75 %, handlers 25 %)"},
		// The run was paused for half of the time.
		{[]node.Spent{spent("", 50, 0, 0, 0)}, 50, "", "handlers (handlers 100 %)"},
		// The run was resumed, and its wall time includes that before.
		{[]node.Spent{spent("", 100, 0, 0, 0)}, 1000, "", "handlers (handlers 100 %)"},
	} {
		s := &Summary{Limit: newLimit(c.spent, c.wall, c.outside)}
		data, err := s.JSON()
		if err == nil {
			s, err = Parse(data) // as a client gets that of a job
		}
		if err != nil || s.Limit.String() != c.want {
			t.Errorf("%+v: %s, %v; want %s", c.spent, data, err, c.want)
		}
	}
	for _, unmeasured := range [][]node.Spent{nil, {{}}, {spent("a", 1, 0, 0, 0), {Node: "b"}}} {
		if l := newLimit(unmeasured, 100, ""); l != nil {
			t.Errorf("%+v: %v", unmeasured, l)
		}
	}
}

func TestExactSumsAreAdvisedOnlyIfSamplesHoldUpNodes(t *testing.T) {
	obs := slices.Repeat([]sim.Observation{{Op: sim.OpSet}}, 200_000)
	for _, c := range []struct {
		kind        sim.SeriesKind
		nodes       int
		recording   float64
		exact, want bool
	}{
		{sim.SampleSeries, 2, 0.3, false, true},
		{sim.SampleSeries, 2, 0.3, true, false},
		{sim.SampleSeries, 2, 0.05, false, false},
		{sim.SampleSeries, 0, 0.3, false, false},
		{sim.GaugeSeries, 2, 0.3, false, false},
	} {
		p := &sim.Program{End: 1, ExactSums: c.exact, Series: []*sim.SeriesInfo{{Kind: c.kind}}}
		recorder, err := record.New(p, record.Options{})
		if err != nil {
			t.Fatal(err)
		}
		if err := cmp.Or(recorder.Observe(obs), recorder.Finish(1)); err != nil {
			t.Fatal(err)
		}
		r := Run{Scenario: &scenario.Scenario{Program: p}, Recorder: recorder}
		l := &Limit{Shares: Shares{Recording: c.recording}, Nodes: make([]NodeShares, c.nodes)}
		if got := r.exactSumsWouldPay(l); got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}
