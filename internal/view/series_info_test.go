package view

import (
	"testing"

	"github.com/simnode/simnode/sim"
)

func TestASeriesIsDescribedWithTheUnitOfItsAnswer(t *testing.T) {
	results := &sim.ResultsInfo{
		Own:   []string{"plain", "p90", "in_time", "utilisation"},
		Units: map[string]string{"plain": "s", "p90": "ms", "in_time": "%", "utilisation": "%"},
		Sources: map[string][]string{
			"plain": {"wait", "stay"}, "p90": {"wait"}, "in_time": {"met"}, "utilisation": {"busy", "size"},
		},
	}
	for _, want := range []answeredSeries{
		{SeriesInfo: SeriesInfo{Name: "wait", Unit: "s"}, AnswerUnit: "ms", AnswerFactor: 1000},
		{SeriesInfo: SeriesInfo{Name: "met"}, AnswerUnit: "%", AnswerFactor: 100},
		{SeriesInfo: SeriesInfo{Name: "stay", Unit: "s"}},
		{SeriesInfo: SeriesInfo{Name: "busy"}},
	} {
		want.Kind = "sample"
		series := &sim.SeriesInfo{Name: want.Name, Unit: want.Unit, Kind: sim.SampleSeries}
		if got := describeSeries(series, results); got != want {
			t.Errorf("got %+v, want %+v", got, want)
		}
	}
}
