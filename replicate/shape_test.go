package replicate

import (
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
)

func TestForkMustKeepStepsAndLayers(t *testing.T) {
	type params struct {
		step       sim.Duration
		size, rate float64
		capacity   sim.Capacity
	}
	model := sim.Define(sim.Model{Name: "pasture"}, func(b *sim.Builder, p *params) error {
		b.SetSteps(p.step, sim.AllAtOnce)
		sim.DefineGrid[sim.None](b, "pasture", sim.Lattice{Width: 9, Height: 9}, p.capacity)
		if grass := sim.DefineField(b, "grass", "", sim.Lattice{Width: 3, Height: 3, Size: p.size}); p.rate > 0 {
			grass.Regrow(p.rate, 1)
		}
		return nil
	})
	shapeWith := func(p params) shape {
		prog, err := sim.NewProgram(model, &p, sim.Space{}, 1, sim.Time(sim.Hour))
		if err != nil {
			t.Fatal(err)
		}
		return shapeOf(prog)
	}
	was := shapeWith(params{step: sim.Second})
	if err := was.admits(shapeWith(params{step: sim.Second, size: 1})); err != nil {
		t.Error(err)
	}
	for _, p := range []params{{step: sim.Minute}, {step: sim.Second, size: 2}, {step: sim.Second, rate: 1}, {step: sim.Second, capacity: sim.OnePerCell}} {
		if err := was.admits(shapeWith(p)); err == nil || !strings.Contains(err.Error(), "steps, grids, fields and totals") {
			t.Errorf("%+v: %v", p, err)
		}
	}
}
