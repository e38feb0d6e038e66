package node_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/simnode/simnode/sim"
)

// The blocks of a swarm differ widely in their work, and do all of it in the turns of phases.
func TestSamplesHaveTheTimesOfTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const entities, heavy = 8, 2
		program := func() *sim.Program {
			return steppedProgram(t, 20, func(b *sim.Builder) {
				b.SetSpace(sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: entities, Y: 1}}})
				k := sim.DefineKind[sim.None](b, "block", "")
				for x := range entities {
					sim.Add(k, sim.Vec{X: float64(x)}, sim.None{})
				}
				sim.OnPhase(k, sim.DefinePhase(b, "work"), func(c *sim.Context, _ *sim.None) {
					if c.Position().X == heavy {
						time.Sleep(time.Millisecond)
					}
				})
			})
		}
		c, timed := newTestCluster(t, 1, 2, 1, program, &tape{}), 0
		c.after = func(at sim.Time) {
			for _, s := range c.parts[0].Samples(at)[0] {
				if (s.Seconds > 0) != (s.Pos.X == heavy) {
					t.Errorf("at %v, the entity at %v has taken %g s", at, s.Pos, s.Seconds)
				}
				timed++
			}
		}
		if c.run(); timed == 0 {
			t.Error("no samples were taken")
		}
	})
}
