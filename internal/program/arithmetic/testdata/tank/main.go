// Command tank is a user's program for .ci/arm64. With the tag fused, one of its lines fuses.
package main

import (
	"github.com/simnode/simnode/cli"
	"github.com/simnode/simnode/models/queue"
	"github.com/simnode/simnode/sim"
)

type tank struct{ Level float64 }

func setup(b *sim.Builder, _ *struct{}) error {
	b.SetLimits(sim.Limits{Lookahead: sim.Minute})
	tanks := sim.DefineKind[tank](b, "tank", "leaks and is refilled")
	sim.OnFork(tanks, func(*sim.Context, *tank) {})
	refill := sim.DefineEvent[sim.None](b, "refill", sim.Planned)
	levels := sim.DefineSample(b, "level", "m", "the level after a refill")
	sim.OnStart(tanks, func(c *sim.Context, _ *tank) { refill.Schedule(c, sim.Minute, sim.None{}) })
	sim.Handle(tanks, refill, func(c *sim.Context, s *tank, _ sim.None) {
		s.Level = next(s.Level, sim.Hypot(c.Rand().Normal(0, 1), sim.Log10(2+s.Level)))
		levels.Observe(c, s.Level)
		c.Again(sim.Minute)
	})
	for range 20 {
		sim.Add(tanks, sim.Vec{}, tank{})
	}
	return nil
}

func main() { cli.Main(queue.Model(), sim.Define(sim.Model{Name: "tank", Version: 1}, setup)) }
