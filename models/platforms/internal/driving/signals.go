package driving

import (
	"slices"

	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/models/platforms/internal/roads"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

type signalRow struct {
	Junction string       `col:"junction" also:"node,to"`
	From     string       `col:"from" default:""`
	Cycle    sim.Duration `col:"cycle" min:"1 s" max:"1 d"`
	Green    sim.Duration `col:"green" min:"1 s"`
	Start    sim.Duration `col:"start" also:"offset" default:"0 s" min:"0 s"`
}

// readSignals returns the plan of each link.
func readSignals(slot *platform.Slot, set *roadsSettings, reader *demandReader) []roads.Signal {
	net := reader.roads.streets.Streets
	if set.Signals.Exists() && set.Signals.Text() == "none" {
		warnOfUnused(slot, "there are no signals", "cycle")
		return nil
	}
	plans := roads.UsualSignals(net, slot.World().Space().Spec().Kind == sim.Earth, set.Cycle)
	if !set.Signals.Exists() {
		return plans
	}
	table, rows := readTable[signalRow](set.Signals)
	entries := map[string][]int{}
	planned := map[int]bool{}
	for i, l := range net.Links {
		entries[net.Junctions[l.To].Name] = append(entries[net.Junctions[l.To].Name], i)
	}
	respell := spelling.Matcher(entries, spelling.Key)
	for i, row := range rows {
		row.Junction = respell(row.Junction)
		links := slices.DeleteFunc(slices.Clone(entries[row.Junction]), func(link int) bool {
			return row.From != "" && !spelling.Same(net.Junctions[net.Links[link].From].Name, row.From)
		})
		switch {
		case entries[row.Junction] == nil:
			table.Cell(i, "junction", row.Junction).Errorf(reader.junctionHelp(),
				"no link ends at a junction called %q", row.Junction)
		case len(links) == 0:
			table.Cell(i, "from", row.From).Errorf("specify the junction at which the link starts",
				"no link leads from %q to %q", row.From, row.Junction)
		case row.Green > row.Cycle:
			table.Cell(i, "green", "").Errorf("specify the duration of the green time",
				"the green time of %v is longer than the cycle of %v", row.Green, row.Cycle)
		case slices.ContainsFunc(links, func(link int) bool { return planned[link] }):
			table.Cell(i, "junction", row.Junction).Errorf("use only one row per link",
				"a link to %q already has a plan", row.Junction)
		}
		for _, link := range links {
			plans[link] = roads.Signal{Cycle: row.Cycle, Start: row.Start, Green: row.Green}
			planned[link] = true
		}
	}
	return plans
}
