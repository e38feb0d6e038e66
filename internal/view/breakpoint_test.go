package view

import (
	"testing"

	"github.com/simnode/simnode/sim"
)

func TestSpellingDecidesBetweenASeriesAndAnAttribute(t *testing.T) {
	model := sim.Define(sim.Model{Name: "ants"}, func(b *sim.Builder, _ *struct{}) error {
		sim.DefineGauge(b, "energy", "1", "", 0)
		sim.Add(sim.DefineKind[struct{ Energy float64 }](b, "ant", ""), sim.Vec{}, struct{ Energy float64 }{})
		return nil
	})
	d, err := describe(&Source{Setup: func() (*sim.Program, error) {
		return sim.NewProgram(model, model.NewParams(), sim.Space{}, 1, sim.Time(sim.Second))
	}})
	if err != nil {
		t.Fatal(err)
	}
	for name, isAttribute := range map[string]bool{"energy": false, "ENERGY": false, "Energy": true, "ant.energy": true} {
		if c, err := d.condition(name+" > 6", sim.AnyKind, true); err != nil || (c.attribute != nil) != isAttribute {
			t.Errorf("%s: %+v, %v", name, c, err)
		}
	}
}

func TestAnAttributeThatChangesBetweenEventsIsNoticedAtTheNext(t *testing.T) {
	script(t, walkers(nil), []expected{
		{Command{Action: "break", Breakpoint: &Breakpoint{When: "x > 700 cm", Entity: 1}}, "paused 0s+0 run 0s"},
		{Command{Action: "continue"}, "paused 11s+1 stride of 1 hit 1 run 11s"},
		{Command{Action: "continue"}, "ended 1m40s+0 run 1m40s"},
	})
}
