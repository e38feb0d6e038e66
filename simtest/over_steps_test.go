package simtest_test

import (
	"math"
	"testing"

	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/simtest"
)

func TestResultsReadATotalOverTheStepsAfterTheWarmUp(t *testing.T) {
	sums := []float64{90, 2, 0, 7, 3}
	m := defined(func(b *sim.Builder) {
		b.SetSteps(sim.Second, sim.AllAtOnce)
		kind := sim.DefineKind[int](b, "adder", "")
		total := sim.DefineStepTotal(b, "sum", "", "")
		sim.OnPhase(kind, sim.DefinePhase(b, "add"), func(c *sim.Context, _ *int) {
			if sum := sums[c.Step()]; sum > 0 {
				total.Add(c, sum/8)
			}
		})
		for range 8 {
			sim.Add(kind, sim.Vec{}, 0)
		}
		b.Results(func(f *sim.Final) (map[string]any, error) {
			st := total.OverSteps(f)
			return map[string]any{"steps": st.Count, "mean": st.Mean, "peak": st.Max, "sd": st.SD}, nil
		})
	})
	s := simtest.Scenario{End: "5 s", Keys: simtest.Params{"warm_up": "1 s"}}
	simtest.Same(t, m, s.File(t, m), 1, 4)
	r := simtest.Run(t, m, s)
	for name, want := range map[string]float64{"steps": 4, "mean": 3, "peak": 7, "sd": math.Sqrt(26.0 / 3)} {
		if got := r.Number(name); got != want {
			t.Errorf("%s is %v, want %v", name, got, want)
		}
	}
}
