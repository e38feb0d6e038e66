package wholerun

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/sizing/harness"
)

func (t Times) String() string {
	return fmt.Sprintf("packing %.2f s, setup %.2f s, events %.2f s, results %.2f s",
		t.Packing.Seconds(), t.Setup.Seconds(), t.Events.Seconds(), t.Results.Seconds())
}

// String returns the speedups, and how the median node and those that stand out have spent their cores.
func (m Measured) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%d nodes: a speedup of %.1f, %.1f without packing, and %.1f for the events\n", m.Nodes, m.Speedup(),
		ratio(m.Alone.Total(), m.Taken.Total()-m.Taken.Packing), ratio(m.Alone.Events, m.Taken.Events))
	fmt.Fprintf(&b, "%v; %d members, %d cuts\n", m.Taken, len(m.Members), m.Outcome.Cuts)
	fmt.Fprintf(&b, "plan estimates %.1f for the events:", m.planned.speedup())
	for _, term := range m.planned.onNodes.Terms() {
		fmt.Fprintf(&b, " %s %.2f s", term.Name, *term.Seconds)
	}
	b.WriteString("\n")
	sorted := slices.SortedFunc(slices.Values(m.Spent), func(a, b harness.Spent) int { return cmp.Compare(a.Total(), b.Total()) })
	fmt.Fprintf(&b, "%-9s %9s %9s %9s %9s %9s %9s %9s", "ms", "handlers", "messages", "recording", "cuts", "results", "all", "in cuts")
	writeRow(&b, "median", sorted[(len(sorted)-1)/2])
	writeRow(&b, "busiest", sorted[len(sorted)-1])
	writeRow(&b, "leader", m.Spent[m.Leader])
	writeRow(&b, "recorder", m.Spent[m.Recorder])
	return b.String()
}

func writeRow(b *strings.Builder, name string, s harness.Spent) {
	fmt.Fprintf(b, "\n%-9s", name)
	for _, d := range []time.Duration{s.Handlers, s.Messages, s.Recording, s.Cuts, s.Results, s.Total(), s.InCuts} {
		fmt.Fprintf(b, " %9d", d.Milliseconds())
	}
}
