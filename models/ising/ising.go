// Package ising is the kinetic Ising model on a square lattice, in continuous time.
package ising

import (
	"github.com/simnode/simnode/internal/program/compat"
	"github.com/simnode/simnode/sim"
)

// Model returns the model.
func Model() sim.Model {
	return sim.Define(sim.Model{
		Name:    "ising",
		Summary: "spins that flip one at a time, with almost no lookahead",
		Doc: "Every spin has a Poisson clock that rings once per second on average. " +
			"The spin then flips with Glauber's probability, and notifies its four neighbours.",
		Source:  "R. Glauber, Time-dependent statistics of the Ising model, Journal of Mathematical Physics 4, 1963.",
		Check:   "The magnetisation agrees with Onsager's formula, which gives 0.9113 at a temperature of 2.",
		Titles:  resultTitles(),
		Version: 1,

		Corrections: compat.Counted("ising"),
	}, setup)
}

// Params are the parameters of the model.
type Params struct {
	Side        int          `default:"256" min:"4" max:"4096" doc:"spins along each side of the torus"`
	Temperature float64      `default:"2" above:"0" fork:"yes" doc:"in units of the coupling"`
	Delay       sim.Duration `default:"1 ns" min:"0 s" doc:"delay until the neighbours learn of a flip; also the lookahead"`
	Work        int          `default:"0" min:"0" fork:"yes" doc:"rounds of dummy arithmetic per attempt, to imitate a more expensive model"`
	Warmup      sim.Duration `default:"20 s" min:"0 s" time:"point" doc:"warm-up period, excluded from the magnetisation"`
}

type spin struct {
	Value int8   `doc:"the spin: -1 is down, and 1 is up"`
	Field int8   // the sum of the neighbours, as far as it is known here
	Noise uint64 // the outcome of Params.Work
}

func setup(b *sim.Builder, p *Params) error {
	side := float64(p.Side)
	b.SetSpace(sim.Space{
		Kind:     sim.Torus,
		Dims:     2,
		Periodic: [3]bool{true, true},
		Bounds:   sim.Box{Max: sim.Vec{X: side, Y: side}},
	})
	b.AllowSpeculation()
	b.SetLimits(sim.Limits{Lookahead: p.Delay})
	b.SetEnd(sim.Time(40 * sim.Second))

	spins := sim.DefineKind[spin](b, "spin", "tries to flip at random times")
	attempt := sim.DefineEvent[sim.None](b, "attempt", sim.Planned)
	flipped := sim.DefineEvent[int8](b, "flipped", sim.Interaction)
	flips := sim.DefineCounter(b, "flips", "1", "attempts that succeeded")
	seen := sim.DefineSample(b, "magnetisation", "1",
		"spin values, sampled at one in 16 attempts after the warm-up")
	sim.Draw(spins, sim.Style[spin]{Colour: "Value", Side: 1})

	var chance [5]float64 // the probability of a flip, by the number of neighbours that agree
	for agree := range chance {
		chance[agree] = 1 / (1 + sim.Exp(float64(4*agree-8)/p.Temperature))
	}
	site := func(x, y int) sim.EntityID {
		row := (y + p.Side) % p.Side
		column := (x + p.Side) % p.Side
		return sim.EntityID(row*p.Side + column + 1)
	}

	wait := func(c *sim.Context, _ *spin) {
		attempt.Schedule(c, c.Rand().ExpDuration(sim.Second), sim.None{})
	}
	sim.OnStart(spins, wait)
	sim.OnFork(spins, func(c *sim.Context, s *spin) {
		attempt.Withdraw(c)
		wait(c, s)
	})
	sim.Handle(spins, attempt, func(c *sim.Context, s *spin, _ sim.None) {
		for range p.Work {
			s.Noise = s.Noise*6364136223846793005 + 1
		}
		if c.Now() >= sim.Time(p.Warmup) && c.Rand().IntN(16) == 0 {
			seen.Observe(c, float64(s.Value))
		}
		agree := (s.Value*s.Field + 4) / 2
		if c.Rand().Bernoulli(chance[agree]) {
			s.Value = -s.Value
			flips.Add(c, 1)
			x, y := int(c.Self()-1)%p.Side, int(c.Self()-1)/p.Side
			for _, to := range [...]sim.EntityID{
				site(x-1, y), site(x+1, y), site(x, y-1), site(x, y+1),
			} {
				flipped.Send(c, to, p.Delay, s.Value)
			}
		}
		c.Again(c.Rand().ExpDuration(sim.Second))
	})
	sim.Handle(spins, flipped, func(_ *sim.Context, s *spin, value int8) { s.Field += 2 * value })

	for y := range p.Side {
		for x := range p.Side {
			sim.Add(spins, sim.Vec{X: float64(x) + 0.5, Y: float64(y) + 0.5},
				spin{Value: 1, Field: 4})
		}
	}
	b.Results(func(f *sim.Final) (map[string]any, error) {
		f.LaterWarmUp("params.warmup", sim.Time(p.Warmup))
		results := map[string]any{"magnetisation": nil, "flips": flips.Of(f).Sum}
		if values := seen.Of(f); values.Count > 0 {
			results["magnetisation"] = values.Mean
		}
		return results, nil
	})
	return nil
}
