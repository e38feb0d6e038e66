package choice

import (
	"testing"
	"time"

	"github.com/simnode/simnode/lbts"
)

// windowsOf returns a conservative period of 10,000 windows in two regions.
func windowsOf(events uint64, each time.Duration) Period {
	const windows = 10_000
	work := Work{Events: events * windows, Windows: windows, Busy: time.Duration(events) * windows * each}
	return Period{Layout: Layout{Regions: 2}, Work: work, AllEvents: work.Events}
}

func TestSpeculationFollowsTheWorkAndTheLatency(t *testing.T) {
	for _, c := range []struct {
		name    string
		nodes   int
		latency time.Duration
		period  Period
		want    bool
	}{
		{"few events in one process", 0, 0, windowsOf(10, 0), true},
		{"few events on nodes", 2, 0, windowsOf(10, 0), true},
		{"slow events in one process", 0, 0, windowsOf(10, time.Millisecond), false},
		{"slow events on nodes", 2, 0, windowsOf(10, time.Millisecond), false},
		{"many events and a fast link", 2, 0, windowsOf(2000, 0), false},
		{"many events and a slow link", 2, 10 * time.Millisecond, windowsOf(2000, 0), true},
		{"enough events for a slow link", 2, 10 * time.Millisecond, windowsOf(20_000, 0), false},
	} {
		chooser := Chooser{Costs: Usual(c.latency), Nodes: c.nodes, MostRegions: 2, MaySpeculate: true}
		if got := chooser.Review(c.period); got.Layout != (Layout{2, c.want}) {
			t.Errorf("%s: got %+v", c.name, got)
		}
	}
}

func TestSpeculationThatFailsIsSeldomTriedAgain(t *testing.T) {
	for _, nodes := range []int{0, 2} {
		chooser := Chooser{Costs: Usual(0), Nodes: nodes, MostRegions: 2, MaySpeculate: true}
		p, tries := windowsOf(1, 0), 0
		p.Speculation = lbts.Speculation{Rounds: p.Windows, Undone: p.Events}
		for range 1000 {
			p.AllEvents += p.Events
			p.Layout = chooser.Review(p).Layout
			if p.Speculative {
				tries++
			}
		}
		if tries < 2 || tries > 10 {
			t.Errorf("%d nodes: %d of 1,000 periods were speculative", nodes, tries)
		}
	}
}
