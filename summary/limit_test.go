package summary

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/sizing/choice"
	"github.com/simnode/simnode/node"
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

func TestFewerNodesAreAdvisedIfALookaheadHoldsLittleWork(t *testing.T) {
	const nodes, windows = 16, 10_000
	for _, c := range []struct {
		// work is that of all nodes in a lookahead, and waited the time of each.
		work, waited time.Duration
		outside      string
		want         string
	}{
		{200 * time.Microsecond, time.Millisecond, "", "16 do not pay, since a lookahead holds only 0.2 ms of work for them all: use one process"},
		{3 * time.Millisecond, time.Millisecond, "", "holds only 3 ms of work for them all: about 8 would pay"},
		{200 * time.Microsecond, time.Millisecond, "pace", ""},
		// The nodes wait, but not for lack of work.
		{80 * time.Millisecond, 10 * time.Millisecond, "", ""},
		// The run is too short to judge.
		{20 * time.Microsecond, 50 * time.Microsecond, "", ""},
	} {
		busy := c.work * windows / nodes
		each := node.Spent{Node: "n", Wall: busy + c.waited*windows, Handlers: busy}
		each.Work = choice.Work{Events: 10 * windows, Windows: windows, Busy: busy}
		r := Run{Scenario: &scenario.Scenario{Program: &sim.Program{}}, Workers: nodes, Wall: each.Wall}
		r.Outcome = &node.Outcome{Spent: slices.Repeat([]node.Spent{each}, nodes)}
		got := ""
		if fewer := r.fewerNodes(newLimit(r.Outcome.Spent, r.Wall, c.outside)); fewer != nil {
			got = fewer.String()
		}
		if !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%v of work and %v of waiting: got %q, want %q", c.work, c.waited, got, c.want)
		}
	}
}

func TestLimitNamesTheSeriesThatAreRecordedInOrder(t *testing.T) {
	series := []*sim.SeriesInfo{{Name: "hits", Kind: sim.CounterSeries}, {Name: "load", Kind: sim.GaugeSeries},
		{Name: "trips", Kind: sim.TableSeries}, {Name: "idle", Kind: sim.GaugeSeries}}
	for _, c := range []struct {
		counts []int64
		events int64
		want   []string
	}{
		{[]int64{500, 200, 300, 50}, 0, []string{"trips", "load"}},
		{[]int64{500, 200, 300, 50}, 9000, nil},
		{[]int64{0, 0, 0, 0}, 0, nil},
	} {
		if got := busiestInOrder(series, c.counts, c.events); !slices.Equal(got, c.want) {
			t.Errorf("%v and %d events: got %q, want %q", c.counts, c.events, got, c.want)
		}
	}
	l := &Limit{By: "recording", Shares: Shares{Recording: 1}, Ordered: []string{"trips", "load"}}
	if got := l.String(); !strings.Contains(got, "all of trips, load in order") {
		t.Errorf("the verdict is %q", got)
	}
}
