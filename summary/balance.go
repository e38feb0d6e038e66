package summary

import (
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/record/report"
	"github.com/simnode/simnode/node"
)

// Balance summarizes load balancing; see node.Balanced. It depends on wall time, so it differs from
// run to run.
type Balance struct {
	Changes      uint64  `json:"changes"`
	Moved        int     `json:"moved"`
	MostMoved    int     `json:"most_moved"`
	LongestPause float64 `json:"longest_pause_s"`
}

func newBalance(b node.Balanced) *Balance {
	out := &Balance{Moved: b.Moved, MostMoved: b.MostMoved, LongestPause: b.LongestPause.Seconds()}
	if b.Map != nil {
		out.Changes = b.Map.Version() - 1
	}
	return out
}

// hasDealt reports whether the run has dealt its entities out, which moves them without a new map.
func (b *Balance) hasDealt() bool { return b.Changes == 0 && b.Moved > 0 }

func (b *Balance) String() string {
	changes := counted(b.Changes, "change")
	switch {
	case b.hasDealt():
		changes = "dealt out to regions without borders"
	case b.Changes == 0:
		return "no changes"
	}
	return fmt.Sprintf("%s, %s entities moved, at most %s at once, longest pause %.1f ms",
		changes, Group(uint64(b.Moved)), Group(uint64(b.MostMoved)), 1000*b.LongestPause)
}

// partitions returns the drawings of the first and the last map, or one if the map never changed.
func partitions(out *node.Outcome) []report.Partition {
	var active []int
	for bin := range out.Regions[0].Bins {
		if slices.Max(eventsIn(out, bin)) > 0 {
			active = append(active, bin)
		}
	}
	balance := newBalance(out.Balanced)
	if balance.hasDealt() {
		const caption = "Coloured by the number of events. The run has dealt its entities out to regions without borders, which are drawn as a grid."
		return []report.Partition{{Title: "Partition", Caption: caption, Load: eventsIn(out, active...)}}
	}
	if balance.Changes == 0 {
		return []report.Partition{{Title: "Partition", Caption: "Coloured by the number of events. No border moved.", Map: out.Map, Load: eventsIn(out, active...)}}
	}
	n := (len(active) + 49) / 50
	before := report.Partition{Title: "Partition before balancing", Map: out.Map, Load: eventsIn(out, active[:n]...),
		Caption: "Coloured by the number of events in the first 2 % of the run."}
	if resumed(out) {
		before.Load, before.Caption = eventsIn(out), "The run was resumed or handed over, so its load at the start is not known."
	}
	return []report.Partition{
		before,
		{Title: "Partition after balancing", Map: out.Balanced.Map, Load: eventsIn(out, active[len(active)-n:]...),
			Caption: fmt.Sprintf("Coloured by the number of events in the last 2 %% of the run; a region with cheaper events gets more of them. %v.", balance)},
	}
}

// resumed reports whether some events were handled before these regions were set up.
func resumed(out *node.Outcome) bool {
	var events uint64
	for _, r := range out.Regions {
		events += r.Events
	}
	return events < out.Events
}

// eventsIn returns each region's number of events in the given bins.
func eventsIn(out *node.Outcome, bins ...int) []float64 {
	events := make([]float64, len(out.Regions))
	for i, r := range out.Regions {
		for _, bin := range bins {
			events[i] += float64(r.Bins[bin])
		}
	}
	return events
}
