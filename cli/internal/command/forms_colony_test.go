package command

import (
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/swarm"
)

// colony is a swarm whose blocks divide, with a field in three dimensions. Its germs start at one
// place. In each of the first three steps, each moves 10 m to the east, and buds.
func colony() sim.Model {
	type (
		params struct {
			Germs int `default:"1010" min:"1" doc:"germs at the start"`
		}
		state struct{ Buds int32 }
		germ  = swarm.Agent[state]
		turn  = swarm.Turn[state]
	)
	start := func(_ *turn, g *germ) { g.Position = sim.Vec{X: 300, Y: 400, Z: 500} }
	bud := func(t *turn, g *germ) {
		if g.State.Buds == 3 {
			return
		}
		g.Position.X += 10
		g.State.Buds++
		t.Spawn(0, g.Position.Plus(t.Rand().Direction3().Times(20)), g.State)
	}
	model := sim.Model{Name: "colony", Summary: "germs that double", Source: "none", Version: 1}
	return sim.Define(model, func(b *sim.Builder, p *params) error {
		b.SetSpace(sim.Space{Kind: sim.Plane, Dims: 3, Bounds: sim.Box{Max: sim.Vec{X: 1000, Y: 1000, Z: 1000}}})
		b.SetSteps(sim.Second, sim.AllAtOnce)
		broth := sim.DefineField3(b, "broth", "the level of a cell", sim.Lattice3{Width: 4, Height: 4, Depth: 4, Size: 250})
		broth.Fill3(func(c sim.Cell3) float64 { return float64(c.Z) })
		germs, err := swarm.Define(b, swarm.Spec[state]{
			Name:   "culture",
			Sight:  1,
			Blocks: swarm.Dividing,
			Kinds:  []swarm.Kind[state]{{Name: "germ", Count: p.Germs, Start: start, Step: bud}},
		})
		b.Results(func(f *sim.Final) (map[string]any, error) {
			f.WholeRun()
			count := 0
			for range germs.All(f) {
				count++
			}
			return map[string]any{"germs": count}, nil
		})
		return err
	})
}
