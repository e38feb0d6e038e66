package schelling

import "github.com/simnode/simnode/sim"

// Params are the parameters of the model.
type Params struct {
	Activation sim.Activation `default:"one-after-another" enum:"one-after-another,in-batches,all-at-once" doc:"activation order of the people"`
	Side       int            `default:"100" min:"1" max:"8192" doc:"cells along each side of the town"`
	People     int            `default:"8000" min:"1" doc:"number of people, in two groups of equal size"`
	Radius     int            `default:"2" min:"0" max:"100" fork:"yes" doc:"how many cells away, in each direction, a neighbour may live"`
	Wanted     int            `default:"8" min:"0" fork:"yes" doc:"neighbours of the same group that make a person happy"`
}

type person struct {
	Group int8 `doc:"the group that a person belongs to"`
	Happy bool `doc:"whether enough neighbours are of the same group"`
}

func setup(b *sim.Builder, p *Params) error {
	b.AllowSpeculation()
	b.SetSteps(sim.Second, p.Activation)
	b.SetLimits(sim.Limits{Range: float64(2 * p.Side)}) // a person may move anywhere
	town := sim.DefineGrid[int8](b, "town", sim.Lattice{Width: p.Side, Height: p.Side}, sim.OnePerCell)
	people := sim.DefineKind[person](b, "person", "moves until enough neighbours are of the same group")
	happy := sim.DefineStepTotal(b, "happy", "1", "people who stay where they are")
	sim.Occupy(town, people, func(s *person) int8 { return s.Group })
	sim.OnPhase(people, sim.DefinePhase(b, "choose"), func(c *sim.Context, s *person) {
		if s.Happy = town.Count(c, sim.Moore(p.Radius), people.Set(), s.Group) >= p.Wanted; s.Happy {
			happy.Add(c, 1)
		} else if cell, ok := town.RandomEmpty(c); ok {
			town.MoveIfEmpty(c, cell)
		}
	})
	sim.Scatter(town, people, b.Stream("homes"), p.People, func(i int) person { return person{Group: int8(1 + i%2)} })
	sim.Draw(people, sim.Style[person]{Colour: "Group", Side: 1})
	return nil
}
