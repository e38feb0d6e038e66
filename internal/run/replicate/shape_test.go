package replicate_test

import (
	"testing"

	"github.com/simnode/simnode/sim"
)

func pastureModel() sim.Model {
	type params struct {
		Step       sim.Duration `default:"1 s"`
		Size, Rate float64      `default:"0" fork:"yes"`
		Exclusive  bool         `default:"false"`
	}
	model := sim.Model{Name: "pasture", Version: 1}
	return sim.Define(model, func(b *sim.Builder, p *params) error {
		var capacity sim.Capacity
		if p.Exclusive {
			capacity = sim.OnePerCell
		}
		b.SetSteps(p.Step, sim.AllAtOnce)
		sim.DefineGrid[sim.None](b, "pasture", sim.Lattice{Width: 9, Height: 9}, capacity)
		grass := sim.DefineField(b, "grass", "", sim.Lattice{Width: 3, Height: 3, Size: p.Size})
		if p.Rate > 0 {
			grass.Regrow(p.Rate, 1)
		}
		return nil
	})
}

func TestForkMustKeepStepsAndLayers(t *testing.T) {
	s := newStudy(t, "{model: pasture, end: 1 h}")
	s.options.Models = []sim.Model{pastureModel()}
	from := s.snapshot(2 * sim.Second)
	check(t, from.Check(s.with("params.size=1").setup()))
	for _, set := range []string{"step=1 min", "size=2", "rate=1", "exclusive=true"} {
		wantError(t, from.Check(s.with("params."+set).setup()), "steps, grids, fields and totals")
	}
}
