// Shop is a user's own program, which a test edits between its runs.
package main

import (
	"github.com/simnode/simnode/cli"
	"github.com/simnode/simnode/sim"
)

const price = 2

// surcharge applies from day 10 on, which is later than a spot check looks.
const surcharge = 0

type params struct {
	Share float64 `param:"share" default:"1" min:"0" max:"1" fork:"yes" doc:"share of the customers who buy"`
}

type till struct{ Takings int64 }

func setup(b *sim.Builder, p *params) error {
	b.SetLimits(sim.Limits{Lookahead: sim.Minute})
	tills := sim.DefineKind[till](b, "till", "serves a customer an hour")
	sim.OnFork(tills, func(*sim.Context, *till) {}) // No wait is random.
	serve := sim.DefineEvent[sim.None](b, "serve", sim.Planned)
	sim.Handle(tills, serve, func(c *sim.Context, t *till, _ sim.None) {
		if c.Rand().Float64() < p.Share {
			t.Takings += price
			if c.Now() >= sim.Time(10*sim.Day) {
				t.Takings += surcharge
			}
		}
		c.Again(sim.Hour)
	})
	for range 100 {
		serve.Init(b, sim.Add(tills, sim.Vec{}, till{}), sim.Time(sim.Minute), sim.None{})
	}
	b.Results(func(f *sim.Final) (map[string]any, error) {
		var takings int64
		sim.Each(f, tills, func(_ sim.EntityID, t *till) { takings += t.Takings })
		return map[string]any{"takings": takings}, nil
	})
	return nil
}

func main() { cli.Main(sim.Define(sim.Model{Name: "shop", Summary: "sells", Version: 1}, setup)) }
