package boids

import (
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
)

// Params are the parameters of the model.
type Params struct {
	Activation sim.Activation `default:"one-after-another" enum:"one-after-another,all-at-once" doc:"how the birds take their turns"`
	Birds      int            `default:"400" min:"1" max:"20000000" doc:"number of birds"`
	Side       float64        `default:"150 m" unit:"m" min:"2 m" doc:"side of the torus"`
	Sight      float64        `default:"15 m" unit:"m" above:"0 m" doc:"how far a bird sees; at most half the side"`
	Separation float64        `default:"1 m" unit:"m" min:"0 m" doc:"distance that a bird keeps from others"`
	Cohere     float64        `default:"0.03" min:"0" max:"1" doc:"weight of the way to the neighbours"`
	Separate   float64        `default:"0.015" min:"0" max:"1" doc:"weight of the way from those that are too close"`
	Match      float64        `default:"0.05" min:"0" max:"1" doc:"weight of the neighbours' headings"`
}

// bird is a heading, of length 1.
type bird struct{ VX, VY float64 }

func setup(b *sim.Builder, p *Params) error {
	b.SetSpace(sim.Space{Kind: sim.Torus, Dims: 2, Periodic: [3]bool{true, true}, Bounds: sim.Box{Max: sim.Vec{X: p.Side, Y: p.Side}}})
	b.SetSteps(sim.Second, p.Activation)
	b.SetLimits(sim.Limits{Range: p.Sight, Speed: 1})
	birds, heading := sim.DefineKind[bird](b, "bird", "flies a metre in each step"), sim.DefinePublic[bird](b)
	neighbours := sim.DefineStepTotal(b, "neighbours", "1", "birds in sight, summed over all birds")
	sim.OnStart(birds, func(c *sim.Context, s *bird) { heading.Publish(c, sim.At(c.Position()), *s) })
	sim.OnPhase(birds, sim.DefinePhase(b, "fly"), func(c *sim.Context, s *bird) {
		at, seen, x, y := c.Position(), c.Near(p.Sight, birds.Set()), 0.0, 0.0
		for i := range seen {
			way, other, pull := c.Offset(at, seen[i].Position), heading.Of(&seen[i]), p.Cohere
			if seen[i].Distance < p.Separation {
				pull -= p.Separate
			}
			x, y = x+fp.Unfused(pull*way.X)+fp.Unfused(p.Match*other.VX), y+fp.Unfused(pull*way.Y)+fp.Unfused(p.Match*other.VY)
		}
		x, y = s.VX+x/float64(max(len(seen), 1)), s.VY+y/float64(max(len(seen), 1))
		if length := math.Sqrt(fp.Unfused(x*x) + fp.Unfused(y*y)); length > 0 {
			*s = bird{x / length, y / length}
		}
		heading.Publish(c, sim.At(sim.Vec{X: at.X + s.VX, Y: at.Y + s.VY}), *s)
		neighbours.Add(c, float64(len(seen)))
	})
	for r, i := b.Stream("birds"), 0; i < p.Birds; i++ {
		sin, cos := sim.Sincos(r.Uniform(0, 2*math.Pi))
		sim.Add(birds, sim.Vec{X: r.Uniform(0, p.Side), Y: r.Uniform(0, p.Side)}, bird{cos, sin})
	}
	return nil
}
