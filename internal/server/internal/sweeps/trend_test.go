package sweeps

import (
	"testing"

	"github.com/simnode/simnode/sweep"
)

func TestATrendStaysSmallAndCurrent(t *testing.T) {
	var trend Trend
	const runs = 10_000
	for n := 1; n <= runs; n++ {
		estimates := map[string]sweep.Estimate{"a": {N: n}, "target": {N: n}}
		trend.sample(sweep.Progress{Estimates: estimates}, []string{"target"})
	}
	first := trend.Outputs[0]
	n := len(first.Estimates)
	if first.Name != "target" || n < 50 || n > 100 || first.Estimates[n-1].N != runs {
		t.Errorf("%s has %d estimates, up to %+v", first.Name, n, first.Estimates[n-1])
	}
	trend.sample(sweep.Progress{Point: 1, Estimates: map[string]sweep.Estimate{"a": {N: 2}}}, nil)
	if len(trend.Outputs) != 1 || len(trend.Outputs[0].Estimates) != 1 {
		t.Errorf("the next point has %+v", trend.Outputs)
	}
}
