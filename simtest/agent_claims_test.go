package simtest_test

import (
	"maps"
	"math"
	"testing"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// runSetup runs a model for some steps of a second.
func runSetup(t testing.TB, steps int64, o node.Options, setup func(b *sim.Builder)) (*node.Outcome, error) {
	model := sim.Define(sim.Model{Name: "test"}, func(b *sim.Builder, _ *struct{}) error {
		setup(b)
		return nil
	})
	p, err := sim.NewProgram(model, &struct{}{}, sim.Space{}, 1, sim.Time(sim.Second.Mul(steps)))
	if err != nil {
		return nil, err
	}
	return node.Run(t.Context(), p, o)
}

type nest struct {
	First, Ants uint64
	Winners     []uint64
	Answered    uint64
	Batches     int
}

// feedAnts lets the ants of some nests, and one entity, claim the one crumb in each of 200 cells.
// It returns the keys of the winners, of which the entity's is 0, with their numbers of crumbs.
func feedAnts(t *testing.T, how sim.Activation, steps int64, regions int, sizes ...uint64) map[uint64]int {
	var nests sim.Kind[nest]
	out, err := runSetup(t, steps, node.Options{Regions: regions}, func(b *sim.Builder) {
		b.SetSteps(sim.Second, how)
		food := sim.DefineField(b, "food", "", sim.Lattice{Width: 200, Height: 1})
		food.Fill(func(sim.Cell) float64 { return 1 })
		food.Regrow(1, 1)
		nests = sim.DefineKind[nest](b, "nest", "")
		claims := sim.DefineAgentClaims(nests, "answers", func(_ *sim.Context, s *nest, list []sim.AgentAnswer, isLast bool) {
			for _, a := range list {
				if a.Field != food || a.Amount != 1 || a.Key != s.First+s.Answered%s.Ants || a.Cell.X != int(a.Key%200) {
					t.Errorf("answer %d is %+v", s.Answered, a)
				}
				if s.Answered++; a.Won {
					s.Winners = append(s.Winners, a.Key)
				}
			}
			if isLast {
				s.Batches++
			}
		})
		sim.OnAnswer(nests, food, func(_ *sim.Context, s *nest, a sim.Answer) {
			if a.Won {
				s.Winners = append(s.Winners, 0)
			}
		})
		sim.OnPhase(nests, sim.DefinePhase(b, "eat"), func(c *sim.Context, s *nest) {
			var batch sim.ClaimBatch
			for key := s.First; key < s.First+s.Ants; key++ {
				claims.TakeAt(c.Restricted("no"), &batch, key, food, sim.Vec{X: float64(key % 200)}, 1)
			}
			if !claims.Await(c, &batch) {
				food.Take(c, sim.Cell{X: 1}, 1)
			}
		})
		first := uint64(1)
		for i, n := range append([]uint64{0}, sizes...) {
			sim.Add(nests, sim.Vec{X: float64(i * 190 / len(sizes))}, nest{First: first, Ants: n})
			first += n
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	crumbs, all := map[uint64]int{}, int64(0)
	sim.Each(out.Final(nil), nests, func(_ sim.EntityID, s *nest) {
		if s.Ants > 0 && (s.Answered != s.Ants*uint64(steps) || s.Batches != int(steps)) {
			t.Errorf("%d ants got %d answers in %d batches", s.Ants, s.Answered, s.Batches)
		}
		for _, key := range s.Winners {
			crumbs[key]++
			all++
		}
	})
	if all != 200*steps {
		t.Errorf("%d crumbs were won, want %d", all, 200*steps)
	}
	return crumbs
}

func TestTheChanceOfAnAgentsClaimDoesNotDependOnItsContainer(t *testing.T) {
	want := feedAnts(t, sim.AllAtOnce, 300, 1, 400)
	if got := feedAnts(t, sim.AllAtOnce, 300, 3, 1, 349, 50); !maps.Equal(got, want) {
		t.Errorf("other ants win in three nests than in one")
	}
	for _, key := range []uint64{0, 1, 201} {
		if math.Abs(float64(want[key])-100) > 30 {
			t.Errorf("claimant %d of three has won %d times in 300", key, want[key])
		}
	}
	feedAnts(t, sim.OneAfterAnother, 3, 1, 300, 100)
	feedAnts(t, sim.AllAtOnce, 1, 1, 60_000) // more than a payload holds
}

func TestDirectionsInSpaceAreUniform(t *testing.T) {
	r := sim.NewRand(1, 1)
	var inCap [3]float64
	for range 20_000 {
		d := r.Direction3()
		if math.Abs(d.Length()-1) > 1e-15 {
			t.Fatalf("direction %v", d)
		}
		for axis, v := range []float64{d.X, -d.Y, d.Z} {
			if v > 0.5 {
				inCap[axis]++
			}
		}
	}
	for axis, n := range inCap {
		if math.Abs(n-5000) > 250 {
			t.Errorf("the cap around axis %d has %g directions, want a quarter of 20,000", axis, n)
		}
	}
}
