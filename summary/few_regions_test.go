package summary

import (
	"strings"
	"testing"

	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

func TestHandlersAreBlamedOnlyIfMoreWorkersCouldHelp(t *testing.T) {
	for _, c := range []struct {
		lookahead        sim.Duration
		regions, offered int
		outcome          node.Outcome
		verdict, because string
	}{
		{0, 1, 1, node.Outcome{}, "its one region", "it has lookahead 0"},
		{sim.Second, 1, 1, node.Outcome{}, "handlers", ""},
		{sim.Second, 16, 16, node.Outcome{Choice: &node.Choice{PerLookahead: 9000}}, "handlers", ""},
		{sim.Second, 2, 16, node.Outcome{Choice: &node.Choice{PerLookahead: 600}}, "its 2 regions", "1s holds only 600 events;"},
		{sim.Second, 1, 16, node.Outcome{Choice: &node.Choice{PerLookahead: 2}, Speculation: lbts.Speculation{Rounds: 5}},
			"its one region", "speculation did not help"},
		{sim.Second, 1, 16, node.Outcome{Choice: &node.Choice{PerLookahead: 9000, Processors: 1}}, "its one region", "other programs"},
		{sim.Second, 1, 16, node.Outcome{Choice: &node.Choice{}}, "its one region", "too short or too small"},
	} {
		program := &sim.Program{Limits: sim.Limits{Lookahead: c.lookahead}}
		r := Run{Scenario: &scenario.Scenario{Program: program}, Regions: c.regions, Offered: c.offered, Outcome: &c.outcome}
		l := &Limit{By: "handlers", Shares: Shares{Handlers: 1}}
		l.FewRegions = r.fewRegions(l)
		data, err := (&Summary{Limit: l, Wall: 60}).JSON()
		if err != nil {
			t.Fatal(err)
		}
		s, err := Parse(data) // as a client gets that of a job
		if err != nil {
			t.Fatal(err)
		}
		full, short := printed(t, *s, "text"), printed(t, *s, Short)
		if !strings.Contains(full, "limited by "+c.verdict+" (handlers 100 %)") || !strings.Contains(short, c.because) ||
			strings.Contains(full, "more workers would not help") != (c.because != "") {
			t.Errorf("want %q because %q, but got\n%s%s", c.verdict, c.because, full, short)
		}
	}
}
