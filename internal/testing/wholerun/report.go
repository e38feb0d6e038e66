package wholerun

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/testing/harness"
)

func (t Times) String() string {
	return fmt.Sprintf("packing %.3f s, setup %.3f s, events %.3f s, results %.3f s",
		t.Packing.Seconds(), t.Setup.Seconds(), t.Events.Seconds(), t.Results.Seconds())
}

// String returns the speedups, and how the median node and those that stand out have spent their cores.
func (m Measured) String() string {
	var b strings.Builder
	events := ratio(m.Alone.Events, m.Taken.Events)
	fmt.Fprintf(&b, "%d nodes of %d cores: a speedup of %.1f, %.1f without packing, and %.1f for the events, which are %.0f%% efficient\n",
		m.Nodes, m.Workers, m.Speedup(), ratio(m.Alone.Total(), m.Taken.Total()-m.Taken.Packing),
		events, 100*events/float64(m.Nodes*m.Workers))
	fmt.Fprintf(&b, "%v; %d members, %d regions, %d cuts\n", m.Taken, len(m.Members), m.Regions, m.Outcome.Cuts)
	fmt.Fprintf(&b, "plan estimates %.1f for the events:", m.planned.speedup())
	for _, term := range m.planned.onNodes.Terms() {
		fmt.Fprintf(&b, " %s %.3f s", term.Name, *term.Seconds)
	}
	b.WriteString("\n")
	if m.Workers > 1 {
		fmt.Fprintf(&b, "--scaling %d computes %.1f for the events in one process\n", m.Nodes*m.Workers, ratio(m.Alone.Events, m.scaled.events))
	}
	sorted := slices.SortedFunc(slices.Values(m.Spent), func(a, b harness.Spent) int { return cmp.Compare(a.Total(), b.Total()) })
	fmt.Fprintf(&b, "%-9s", "ms")
	for _, title := range []string{"handlers", "messages", "recording", "cuts", "results", "all", "in cuts", "loop", "recorder"} {
		fmt.Fprintf(&b, " %9s", title)
	}
	writeRow(&b, "median", sorted[(len(sorted)-1)/2])
	writeRow(&b, "busiest", sorted[len(sorted)-1])
	writeRow(&b, "leader", m.Spent[m.Leader])
	writeRow(&b, "recorder", m.Spent[m.Recorder])
	return b.String()
}

// writeRow writes a node's times, and the serial shares of its message loop and its recorder.
func writeRow(b *strings.Builder, name string, s harness.Spent) {
	fmt.Fprintf(b, "\n%-9s", name)
	for _, d := range []time.Duration{s.Handlers, s.Messages, s.Recording, s.Cuts, s.Results, s.Total(), s.InCuts} {
		fmt.Fprintf(b, " %9d", d.Milliseconds())
	}
	fmt.Fprintf(b, " %8.1f%% %8.1f%%", 100*ratio(s.Loop, s.Total()), 100*ratio(s.Recorder, s.Total()))
}
