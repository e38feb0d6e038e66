// Package cartpole is the pole on a cart that a controller has to keep upright. It is the smallest
// model with an agent.
package cartpole

import (
	"math"
	"strconv"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
)

// Params are the parameters of the model.
type Params struct {
	Carts      int       `default:"1" min:"1" max:"1000000" doc:"number of carts, which do not affect each other"`
	Controller string    `default:"outside" enum:"outside,random,linear" fork:"yes" doc:"source of the pushes: inputs, a coin toss, or the gains; each push lasts until the next"`
	Gains      []float64 `default:"[0, 0, 1, 1]" needs:"controller=linear" fork:"yes" doc:"weights of x, speed, angle and spin; the cart is pushed to the right if their sum is above 0"`
}

// Model returns the model.
func Model() sim.Model {
	return sim.Define(sim.Model{
		Name:    "cartpole",
		Summary: "a pole on a cart, which a controller keeps upright by pushing left or right",
		Doc: "Every 20 ms, each cart asks for the direction of a push of 10 N, and earns a reward of 1 for the previous step. " +
			"It has fallen when the pole leans by more than 12 degrees, or the cart is more than 2.4 m from the middle.",
		Source:  "A. Barto, R. Sutton and C. Anderson, \"Neuronlike adaptive elements that can solve difficult learning control problems\", 1983",
		Check:   "the steps equal those of CartPole-v1 in Gymnasium",
		Titles:  resultTitles(),
		Version: 1,
	}, setup)
}

const (
	step = 20 * sim.Millisecond
	// The constants of the source, in SI units. The length is that to the middle of the pole.
	gravity            = 9.8
	cartMass           = 1.0
	poleMass           = 0.1
	length             = 0.5
	force              = 10.0
	farthest, steepest = 2.4, 12 * math.Pi / 180
)

// motion is what a controller observes.
type motion struct {
	X     float64 `unit:"m" min:"-4.8" max:"4.8"`
	Speed float64 `unit:"m/s"`
	Angle float64 `unit:"rad" min:"-0.42" max:"0.42"`
	Spin  float64 `unit:"rad/s"`
}

type cart struct {
	X, Speed, Angle, Spin float64
	Steps                 int64
	Right, Fallen         bool
}

type push struct {
	Right bool `doc:"true to push to the right, false to the left"`
}

func setup(b *sim.Builder, p *Params) error {
	if p.Controller == "linear" && len(p.Gains) != 4 {
		return sim.BadParam("params.gains", "%d numbers: specify four, for x, speed, angle and spin", len(p.Gains))
	}
	b.SetEnd(sim.Time(500*step + 1))
	b.AllowSpeculation()
	b.SetLimits(sim.Limits{Lookahead: step})
	b.SetReusable()
	kind := sim.DefineKind[cart](b, "cart", "a cart with its pole")
	sim.OnFork(kind, func(*sim.Context, *cart) {}) // No wait is random.
	tick := sim.DefineEvent[sim.None](b, "step", sim.Planned)
	pushed := sim.DefineInput[push](b, "push", "sets the direction of the push")
	agent := sim.DefineAgent[motion](b, "balance", "a cart that asks for the direction of the next push", pushed)

	ask := func(c *sim.Context, s *cart, reward float64) {
		agent.Ask(c, motion{s.X, s.Speed, s.Angle, s.Spin}, reward)
		tick.Schedule(c, step, sim.None{})
		p.control(c, s)
	}
	sim.OnStart(kind, func(c *sim.Context, s *cart) {
		for _, x := range [...]*float64{&s.X, &s.Speed, &s.Angle, &s.Spin} {
			*x = c.Rand().Uniform(-0.05, 0.05)
		}
		ask(c, s, 0)
	})
	sim.Handle(kind, pushed, func(_ *sim.Context, s *cart, to push) { s.Right = to.Right })
	sim.Handle(kind, tick, func(c *sim.Context, s *cart, _ sim.None) {
		if s.move(); s.Fallen {
			agent.End(c, motion{s.X, s.Speed, s.Angle, s.Spin}, 1)
		} else {
			ask(c, s, 1)
		}
	})
	sim.Draw(kind, sim.Style[cart]{Label: func(id sim.EntityID, _ *cart) string { return p.name(id) }})
	for range p.Carts {
		id := sim.Add(kind, sim.Vec{}, cart{})
		agent.Add(b, id, p.name(id))
	}
	b.Results(func(f *sim.Final) (map[string]any, error) {
		f.WholeRun("steps", "fallen")
		var steps, fallen int64
		sim.Each(f, kind, func(_ sim.EntityID, s *cart) {
			steps += s.Steps
			if s.Fallen {
				fallen++
			}
		})
		return map[string]any{"steps": float64(steps) / float64(p.Carts), "fallen": fallen}, nil
	})
	return nil
}

func (p *Params) name(id sim.EntityID) string {
	if p.Carts == 1 {
		return "cart"
	}
	return "cart-" + strconv.FormatUint(uint64(id), 10)
}

// control chooses the next push, unless that is left to inputs.
func (p *Params) control(c *sim.Context, s *cart) {
	switch g := p.Gains; p.Controller {
	case "random":
		s.Right = c.Rand().Float64() < 0.5
	case "linear":
		s.Right = fp.Unfused(g[0]*s.X)+fp.Unfused(g[1]*s.Speed)+fp.Unfused(g[2]*s.Angle)+fp.Unfused(g[3]*s.Spin) > 0
	}
}

// move takes one step by Euler's method.
func (s *cart) move() {
	const mass, dt = cartMass + poleMass, float64(step) / float64(sim.Second)
	push := -force
	if s.Right {
		push = force
	}
	sin, cos := fp.Sincos(s.Angle)
	drive := (push + fp.Unfused(poleMass*length*s.Spin*s.Spin*sin)) / mass
	turn := (fp.Unfused(gravity*sin) - fp.Unfused(cos*drive)) / (length * (4.0/3 - poleMass*cos*cos/mass))
	s.X += fp.Unfused(dt * s.Speed)
	s.Speed += fp.Unfused(dt * (drive - poleMass*length*turn*cos/mass))
	s.Angle += fp.Unfused(dt * s.Spin)
	s.Spin += fp.Unfused(dt * turn)
	s.Steps++
	s.Fallen = math.Abs(s.X) > farthest || math.Abs(s.Angle) > steepest
}
