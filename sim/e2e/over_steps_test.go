package e2e

import (
	"fmt"
	"math"
	"testing"

	"github.com/simnode/simnode/sim"
)

func TestStatisticsOfTooFewValuesAreUnknown(t *testing.T) {
	for steps, want := range map[int]string{1: "1 3 3 NaN", 3: "3 6 9 3"} {
		var total *sim.Total
		var empty sim.Sample
		var level sim.Gauge
		f := runSteps(t, 1, steps, func(b *sim.Builder) {
			k := bodies(b, sim.OneAfterAnother, 3)
			total = sim.DefineTotal(b, "turns", "", "")
			empty = sim.DefineSample(b, "empty", "", "")
			level = sim.DefineGauge(b, "level", "", "", 5)
			sim.OnPhase(k, sim.DefinePhase(b, "add"), func(c *sim.Context, _ *body) { total.Add(c, 1) })
		})
		st := total.OverSteps(f)
		if got := fmt.Sprint(st.Count, st.Mean, st.Max, st.SD); got != want {
			t.Errorf("%d steps: got %s, want %s", steps, got, want)
		}
		if !math.IsNaN(empty.Of(f).SD) || level.Of(f).SD != 0 {
			t.Errorf("no values deviate by %v, and a constant level by %v", empty.Of(f).SD, level.Of(f).SD)
		}
	}
}
