package summary

import (
	"fmt"
	"math"
	"slices"
	"testing"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

func TestCountsOfAnUnfinishedIntervalAreNotPlotted(t *testing.T) {
	counts := []float64{5, 6, 7}
	for reached, want := range map[sim.Time]string{
		0: "[NaN NaN NaN]", 33: "[NaN NaN NaN]", 34: "[5 NaN NaN]", 99: "[5 6 NaN]", 100: "[5 6 7]",
	} {
		if got := fmt.Sprint(completed(counts, reached, 100)); got != want {
			t.Errorf("stopped at %d: got %s, want %s", reached, got, want)
		}
	}
	out := &node.Outcome{End: sim.Time(10*sim.Second + 1)}
	out.Regions = slices.Grow(out.Regions, 1)[:1]
	for range PageBins {
		out.Regions[0].Bins = append(out.Regions[0].Bins, 3)
	}
	load, rate := loads(out, 0, sim.Time(PageBins*sim.Second))
	if slices.IndexFunc(load[0], math.IsNaN) != 10 || slices.IndexFunc(rate, math.IsNaN) != 10 {
		t.Errorf("load %v, rate %v", load[0][:12], rate[:12])
	}
}
