package boids

import "github.com/simnode/simnode/sim"

// Params are the parameters of the model.
type Params struct {
	Activation sim.Activation `default:"one-after-another" enum:"one-after-another,in-batches,all-at-once" doc:"activation order of the birds"`
	Birds      int            `default:"400" min:"1" max:"20000000" doc:"number of birds"`
	Side       float64        `default:"150 m" unit:"m" min:"2 m" doc:"side of the torus"`
	Sight      float64        `default:"15 m" unit:"m" above:"0 m" fork:"yes" doc:"how far a bird sees; at most half the side"`
	Separation float64        `default:"1 m" unit:"m" min:"0 m" fork:"yes" doc:"distance that a bird keeps from others"`
	Cohere     float64        `default:"0.03" min:"0" max:"1" fork:"yes" doc:"weight of the vector towards the neighbours"`
	Separate   float64        `default:"0.015" min:"0" max:"1" fork:"yes" doc:"weight of the vector away from birds that are too close"`
	Match      float64        `default:"0.05" min:"0" max:"1" fork:"yes" doc:"weight of the neighbours' headings"`
	Summed     bool           `default:"false" added:"yes" fork:"yes" doc:"sum over the neighbours without building a list, which is faster and rounds differently"`
	Stretch    int            `default:"0" min:"0" max:"1000" added:"yes" doc:"a paced run that is behind may run only one step in so many; 0 for never"`
}

// bird has a heading of length 1.
type bird struct{ Heading sim.Vec }

func setup(b *sim.Builder, p *Params) error {
	b.SetSpace(sim.Space{Kind: sim.Torus, Dims: 2, Periodic: [3]bool{true, true}, Bounds: sim.Box{Max: sim.Vec{X: p.Side, Y: p.Side}}})
	b.AllowSpeculation()
	b.SetSteps(sim.Second, p.Activation)
	b.AllowSkippedSteps(max(p.Stretch, 1))
	b.SetLimits(sim.Limits{Range: p.Sight, Speed: 1})
	birds, public := sim.DefineKind[bird](b, "bird", "flies one metre per step"), sim.DefinePublic[bird](b)
	sum := sim.DefineNearSum[bird](b)
	neighbours := sim.DefineStepTotal(b, "neighbours", "1", "birds in sight, summed over all birds")
	sim.OnStart(birds, func(c *sim.Context, s *bird) { public.Publish(c, sim.At(c.Position()), *s) })
	sim.OnPhase(birds, sim.DefinePhase(b, "fly"), func(c *sim.Context, s *bird) {
		at := c.Position()
		seen := 0
		turn := sim.Vec{}
		if p.Summed {
			all, crowding := sum.Near(c, p.Sight, p.Separation, birds.Set())
			seen = all.Count
			turn = all.Offset.Times(p.Cohere).Plus(crowding.Offset.Times(-p.Separate)).Plus(all.Public.Heading.Times(p.Match))
		} else {
			list := c.Near(p.Sight, birds.Set())
			seen = len(list)
			for i := range list {
				other, pull := &list[i], p.Cohere
				if other.Distance < p.Separation {
					pull -= p.Separate
				}
				turn = turn.Plus(c.Offset(at, other.Position).Times(pull)).Plus(public.Of(other).Heading.Times(p.Match))
			}
		}
		s.Heading = s.Heading.Plus(turn.Times(1 / float64(max(seen, 1)))).Unit()
		public.Publish(c, sim.At(at.Plus(s.Heading.Times(c.SinceLastStep().Seconds()))), *s)
		neighbours.Add(c, float64(seen))
	})
	for r, i := b.Stream("birds"), 0; i < p.Birds; i++ {
		sim.Add(birds, sim.Vec{X: r.Uniform(0, p.Side), Y: r.Uniform(0, p.Side)}, bird{r.Direction()})
	}
	return nil
}
