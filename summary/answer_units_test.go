package summary

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/results/titles"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

func TestAPlotHasTheUnitOfItsAnswer(t *testing.T) {
	for _, c := range []struct{ source, unit, want string }{
		{"delay", "h", ">delay, mean (h)<"},
		{"delay", "s", ">delay, mean (min)<"},
		{"cornered", "1/d", ">cornered (running total)<"}, // the run is too short for a day
		{"cornered", "%", ">cornered (running total)<"},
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
		if titles.IsMeanInPercent(singleValue(result), "%", stats) != want {
			t.Errorf("%s %% is taken for a mean: %v", result, !want)
		}
	}
}

func TestTheSummaryStatesTheUnitInWhichAnAnswerIsShown(t *testing.T) {
	s := &Summary{
		Results: json.RawMessage(`{"late": {"mean": 0.25, "min": 0, "max": 1, "sum": 1}, "ratio": 0.5,
			"lost": {"mean": 0.2, "low": 0.1, "high": 0.3, "confidence": 0.95}, "wait": 600}`),
		Titles: []sim.ResultTitle{{Result: "lost.mean", Title: "Share lost"}, {Result: "wait", Unit: "s"}},
	}
	s.addShownUnits()
	values, _ := s.values()
	for _, want := range []struct {
		path, text string
		shown      ShownUnit
	}{
		{"late.mean", "25 %", ShownUnit{Unit: "%", Factor: 100}},
		{"lost.mean", "20 % [10, 30]", ShownUnit{Unit: "%", Factor: 100}},
		{"wait", "600 s (10 min)", ShownUnit{Unit: "min", Factor: 1.0 / 60}},
		{"ratio", "0.5", ShownUnit{}},
	} {
		if text := s.answer(want.path, values).Value; text != want.text || s.ShownUnits[want.path] != want.shown {
			t.Errorf("got %s and %v, want %v", text, s.ShownUnits[want.path], want)
		}
	}
}
