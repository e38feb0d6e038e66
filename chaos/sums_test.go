package chaos

import (
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

func TestPartialSumsSurviveFaults(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("it has no concurrent path")
	}
	refs := newReferences()
	received, lost := 0, 0
	for seed, end := tier.Seeds(300); seed < end; seed++ {
		s := drawSettings(seed)
		s.sums = true
		w := newWorld(seed, s, drawPlan(seed, s), nil, refs)
		w.run()
		if w.wrong != "" {
			t.Errorf("seed %d, step %d: %s", seed, w.wrongStep, w.wrong)
		}
		received, lost = received+w.partialSums, lost+w.killedWithValues
	}
	t.Logf("%d partial sums, %d nodes killed with values", received, lost)
	if received == 0 || lost == 0 {
		t.Errorf("%d partial sums were recorded, and %d nodes were killed that held values", received, lost)
	}
}
