package chaos

import (
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/sim"
)

// deferringAdder makes members defer all observations. It changes none, so the tape can compare them.
type deferringAdder struct{ slices int }

func (*deferringAdder) Count(obs []sim.Observation) int { return 1000 * len(obs) }
func (*deferringAdder) IsExact() bool                   { return true }

func (a *deferringAdder) Sum(obs []sim.Observation) []sim.Observation {
	a.slices++
	return obs
}

func TestDeferredObservationsSurviveFaults(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("it has no concurrent path")
	}
	refs := newReferences()
	adder := new(deferringAdder)
	for seed, end := tier.Seeds(10); seed < end; seed++ {
		s := drawSettings(seed)
		s.adder = adder
		w := newWorld(seed, s, drawPlan(seed, s), nil, refs)
		w.run()
		if w.wrong != "" {
			t.Errorf("seed %d, step %d: %s", seed, w.wrongStep, w.wrong)
		}
	}
	if adder.slices == 0 {
		t.Error("nothing was deferred")
	}
}
