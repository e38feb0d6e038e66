package report

import (
	"math"
	"testing"

	"github.com/simnode/simnode/internal/live/stretched"
	"github.com/simnode/simnode/sim"
)

func TestAPlotOfOneIterationShadesItsOwnPartOfTheStretch(t *testing.T) {
	spans := []stretched.Span{{From: 10, To: 20}, {From: 40, To: 60}, {From: 90, To: 100}}
	v := newView(Report{End: sim.Time(100 * sim.Second), Stretch: &stretched.Account{Spans: spans}})
	whole := excerpt{series: []Series{{Stats: sim.Stats{Bins: make([]float64, 100)}}}, period: v.wholeRun()}
	second, _ := whole.ofIteration(sim.Time(50*sim.Second), v.End)
	got := second.cut(5, 45).period.stretchedShares() // from 55 s to 95 s
	if len(got) != 2 || got[0][0] != 0 || got[1][1] != 1 {
		t.Fatalf("the shares are %v", got)
	}
	if math.Abs(got[0][1]-0.125) > 1e-9 || math.Abs(got[1][0]-0.875) > 1e-9 {
		t.Errorf("the shares are %v", got)
	}
}
