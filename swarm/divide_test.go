package swarm_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/swarm"
)

// colony is a founder that bears a crowd in a small square. Each agent stores the block of its turn.
func colony(crowd, blocks int, side float64) swarm.Spec[float64] {
	spec := dots(1, nil, func(t *turn, a *agent) {
		a.State = float64(t.Context().Self() % (1 << 52))
		if t.Context().Step() == 0 {
			for range crowd - 1 {
				t.Spawn(0, sim.Vec{X: 400 + side*t.Rand().Float64(), Y: 300 + side*t.Rand().Float64()}, 0)
			}
		}
	})
	spec.Blocks = blocks
	return spec
}

func TestAColonyEndsInSmallBlocksThatAllRegionsShare(t *testing.T) {
	const crowd, full, regions = 20_000, 400, 4
	s, out, err := run(t, torus(), 12, node.Options{Regions: regions}, colony(crowd, swarm.Dividing, 70),
		func(_ *sim.Builder, s *swarm.Swarm[float64]) { s.DivideFrom(full) })
	if err != nil || len(out.Warnings) > 0 {
		t.Fatal(err, out)
	}
	blocks := map[float64]int{}
	for a := range s.All(out.Final(nil)) {
		blocks[a.State]++
	}
	for _, agents := range blocks {
		if agents > 2*full {
			t.Fatalf("one of %d blocks has %d agents, and is full at %d", len(blocks), agents, full)
		}
	}
	var events []float64
	for _, load := range out.Regions {
		events = append(events, float64(load.Events))
	}
	if len(blocks) > 3*crowd/full || slices.Max(events) > 2*slices.Min(events) {
		t.Errorf("got %d blocks, and these events by region: %v", len(blocks), events)
	}
}

func TestARunAdvisesDivisionOnlyWhereItHelps(t *testing.T) {
	for _, c := range []struct {
		crowd     int
		side      float64
		isAdvised bool
	}{{31_000, 70, true}, {5000, 70, false}, {31_000, 2, false}} {
		_, out, err := run(t, torus(), 2, node.Options{}, colony(c.crowd, 0, c.side))
		if err != nil || strings.Contains(strings.Join(out.Warnings, ""), "swarm.Dividing") != c.isAdvised {
			t.Errorf("%+v: got %v and %+v", c, err, out)
		}
	}
}

func TestBlocksDivideInAModelWithASpeedLimit(t *testing.T) {
	s, out, err := run(t, torus(), 4, node.Options{Regions: 2}, colony(2000, swarm.Dividing, 70),
		func(b *sim.Builder, s *swarm.Swarm[float64]) {
			b.SetLimits(sim.Limits{Speed: 1, Range: 1})
			s.DivideFrom(400)
		})
	if err != nil || int(out.Entities) <= s.Roots() {
		t.Errorf("got %v and %+v, want more than %d blocks", err, out, s.Roots())
	}
}

func TestARunSaysThatDivisionDoesNotPayForAHerdThatMigrates(t *testing.T) {
	plane := sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 1e6, Y: 1e6}}}
	for _, c := range []struct {
		speed     float64
		steps     int64
		isAdvised bool
	}{{80, 200, true}, {80, 8, false}, {0, 200, false}} {
		gather := func(t *turn, a *agent) { a.Position = sim.Vec{X: t.Rand().Uniform(0, 60), Y: t.Rand().Uniform(0, 9)} }
		herd := dots(250, gather, func(_ *turn, a *agent) { a.Position.X += c.speed })
		herd.Blocks = swarm.Dividing
		_, out, err := run(t, plane, c.steps, node.Options{}, herd, func(_ *sim.Builder, s *swarm.Swarm[float64]) { s.DivideFrom(200) })
		if err != nil {
			t.Fatal(err)
		}
		if strings.Contains(strings.Join(out.Warnings, ""), "does not pay") != c.isAdvised {
			t.Errorf("%+v: got %d blocks and the warnings %q", c, out.Entities, out.Warnings)
		}
	}
}
