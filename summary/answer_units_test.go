package summary

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/record"
	"github.com/simnode/simnode/sim"
)

func TestAPlotHasTheUnitOfItsAnswer(t *testing.T) {
	for _, c := range []struct{ source, unit, want string }{
		{"delay", "h", ">delay, mean (h)<"},
		{"delay", "s", ">delay, mean (min)<"},
		{"cornered", "1/d", ">cornered (per day)<"},
		{"cornered", "%", ">cornered (per second)<"},
	} {
		w := smallTown()
		w.more = func(b *sim.Builder, _ *sim.Network) {
			b.DescribeResults(sim.ResultsInfo{
				Own:     []string{"answer"},
				Units:   map[string]string{"answer": c.unit},
				Sources: map[string][]string{"answer": {c.source}},
			})
		}
		files, _ := w.mustRun(t, node.Options{Regions: 1}, record.Summary)
		if !strings.Contains(files[Page], c.want) {
			t.Errorf("with an answer of %s in %s, the report lacks %s", c.source, c.unit, c.want)
		}
	}
}

func TestOnlyItsOwnMeanMakesASeriesAPercentage(t *testing.T) {
	stats := sim.Stats{Mean: 0.5, ByLabel: []sim.Stats{{Mean: 0.25}, {}}}
	for result, want := range map[json.Number]bool{"50": true, "25": true, "12.5": false, "0": false} {
		if isMeanInPerCent(result, stats) != want {
			t.Errorf("%s %% is taken for a mean: %v", result, !want)
		}
	}
}
