package swarm_test

import (
	"maps"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/swarm"
)

// Each sheep stands just left of the edge between two blocks. One wolf stands in its block, and three
// in the other, so a draw between blocks would favour the first.
func TestOneOfFourWolvesGetsASheepAndEachHasTheSameChance(t *testing.T) {
	const pens = 900
	pen := func(id uint64) sim.Vec { return sim.Vec{X: 499.9, Y: float64(id % pens)} }
	spec := swarm.Spec[float64]{Name: "animals", Sight: 0.4, Blocks: 2, Kinds: []swarm.Kind[float64]{{
		Name: "sheep", Count: pens,
		Start:   func(_ *turn, a *agent) { a.Position, a.State = pen(a.ID()), 7 },
		Claimed: func(t *turn, _ *agent, _ agent) bool { t.Remove(); return true },
	}, {
		Name: "wolf", Count: 4 * pens,
		Start: func(_ *turn, a *agent) {
			a.Position = pen(a.ID()).Plus(sim.Vec{X: 0.2 * min(1, float64((a.ID()-1)/pens-1))})
		},
		Step: func(t *turn, _ *agent) {
			for other := range t.Near() {
				if other.Kind() == 0 {
					t.Claim(other)
				}
			}
		},
		Answer: func(_ *turn, a *agent, answer swarm.Answer[float64]) {
			if answer.Won {
				a.State += answer.Target.State
			}
		},
	}}}
	var meals [4]float64
	var eaten [pens]float64
	for id, a := range finalAgents(t, 2, spec) {
		if a.Kind() == 0 {
			t.Fatalf("sheep %d is alive", id)
		}
		meals[(id-1)/pens-1] += a.State / 7
		eaten[id%pens] += a.State / 7
	}
	if least, most := slices.Min(eaten[:]), slices.Max(eaten[:]); least != 1 || most != 1 {
		t.Errorf("a sheep was eaten %g to %g times", least, most)
	}
	for _, n := range meals {
		if math.Abs(n-pens/4) > 4*math.Sqrt(pens*3/16) {
			t.Fatalf("the wolves of the four places have had %v meals, want about equal numbers", meals)
		}
	}
}

func TestAntsShareTheFoodOfEachCellExactly(t *testing.T) {
	const side, portions = 10, 3
	var food *sim.CellField
	spec := dots(700, nil, func(t *turn, a *agent) { t.Take(food, a.Position, 1) })
	spec.Blocks = swarm.Dividing
	spec.Kinds[0].Answer = func(_ *turn, a *agent, answer swarm.Answer[float64]) {
		if answer.Won && answer.Field == food {
			a.State += answer.Amount
		}
	}
	final := func(regions int) (map[uint64]agent, *sim.Raster) {
		s, out, err := run(t, torus(), 2, node.Options{Regions: regions}, spec, func(b *sim.Builder, _ *swarm.Swarm[float64]) {
			food = sim.DefineField(b, "food", "", sim.Lattice{Width: side, Height: side, Size: 100})
			food.Fill(func(sim.Cell) float64 { return portions })
		})
		if err != nil || len(out.Warnings) > 0 {
			t.Fatal(err, out)
		}
		ants := map[uint64]agent{}
		for a := range s.All(out.Final(nil)) {
			ants[a.ID()] = a
		}
		return ants, food.Of(out.Final(nil))
	}
	ants, left := final(1)
	var claimed, eaten [side * side]float64
	for _, a := range ants {
		cell := int(a.Position.X/100) + side*int(a.Position.Y/100)
		claimed[cell] += 2
		eaten[cell] += a.State
	}
	for cell := range eaten {
		if want := min(claimed[cell], portions); eaten[cell] != want || left.Values[cell] != portions-want {
			t.Fatalf("cell %d: %g were eaten and %g are left, want %g eaten", cell, eaten[cell], left.Values[cell], want)
		}
	}
	if others, _ := final(4); !maps.Equal(others, ants) {
		t.Error("other ants have won in four regions")
	}
}

func TestEachPhaseAndAnswerHasItsOwnRandomNumbers(t *testing.T) {
	drawn := map[uint64]bool{}
	draw := func(t *turn) { drawn[t.Rand().Uint64()] = true }
	act := func(t *turn, _ *agent) {
		draw(t)
		for other := range t.Near() {
			t.Claim(other)
		}
	}
	spec := dots(2, func(_ *turn, a *agent) { a.Position = sim.Vec{} }, act)
	spec.Kinds[0].Claimed = func(t *turn, _ *agent, _ agent) bool { draw(t); return true }
	spec.Kinds[0].Answer = func(t *turn, _ *agent, _ swarm.Answer[float64]) { draw(t) }
	_, _, err := run(t, torus(), 2, node.Options{}, spec, func(b *sim.Builder, s *swarm.Swarm[float64]) {
		s.AddPhase(b, "again", act)
	})
	if want := 2 * 2 * 2 * 3; err != nil || len(drawn) != want {
		t.Errorf("got %d different numbers and the error %v, want %d", len(drawn), err, want)
	}
}

func TestMistakesWithClaimsAreNamed(t *testing.T) {
	claimAll := func(t *turn, _ *agent) {
		for other := range t.Near() {
			t.Claim(other)
		}
	}
	for want, change := range map[string]func(k *swarm.Kind[float64]){
		"set Kind.Claimed":         func(k *swarm.Kind[float64]) { k.Claimed = nil },
		"as Near has yielded it":   func(k *swarm.Kind[float64]) { k.Step = func(t *turn, a *agent) { t.Claim(*a) } },
		"set Kind.Answer":          func(k *swarm.Kind[float64]) { k.Step = func(t *turn, a *agent) { t.Take(nil, a.Position, 1) } },
		"make the claim in a turn": func(k *swarm.Kind[float64]) { k.Start = func(t *turn, a *agent) { t.Claim(*a) } },
		"cannot look around in": func(k *swarm.Kind[float64]) {
			k.Answer = func(t *turn, _ *agent, _ swarm.Answer[float64]) { t.CountNear() }
		},
	} {
		spec := dots(2, func(_ *turn, a *agent) { a.Position = sim.Vec{} }, claimAll)
		spec.Kinds[0].Claimed = func(*turn, *agent, agent) bool { return true }
		change(&spec.Kinds[0])
		_, _, err := run(t, torus(), 1, node.Options{}, spec)
		if err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "of kind dot: ") {
			t.Errorf("got the error %v, want one with the agent and %q", err, want)
		}
	}
}
