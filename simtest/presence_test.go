package simtest_test

import (
	"slices"
	"testing"

	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/simtest"
)

func TestRowsKeepTheirEmptyUnknownAndZeroCells(t *testing.T) {
	type pump struct {
		Name     string       `col:"name"`
		Rate     float64      `col:"rate" default:"0"`
		RateCell sim.Presence `of:"rate"`
	}
	type params struct {
		Pumps []pump `table:"yes"`
	}
	var got []pump
	m := sim.Define(sim.Model{Name: "pumps"}, func(b *sim.Builder, p *params) error {
		got = slices.Clone(p.Pumps)
		sim.Add(sim.DefineKind[struct{ N int }](b, "thing", ""), sim.Vec{}, struct{ N int }{})
		return nil
	})
	want := []pump{{"a", 2, sim.CellGiven}, {"b", 0, sim.CellGiven}, {"c", 0, sim.CellEmpty},
		{"d", 0, sim.CellUnknown}}
	simtest.Run(t, m, simtest.Scenario{End: "1 s", Params: simtest.Params{"pumps": want}})
	if !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
