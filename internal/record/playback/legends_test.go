package playback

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
	for _, c := range []struct {
		name, unit string
		want       AnswerUnit
	}{
		{"wait", "s", AnswerUnit{"ms", 1000}},
		{"met", "", AnswerUnit{"%", 100}},
		{"stay", "s", AnswerUnit{}},
		{"busy", "", AnswerUnit{}},
	} {
		series := &sim.SeriesInfo{Name: c.name, Unit: c.unit, Kind: sim.SampleSeries}
		if got, found := answerUnit(series, results); got != c.want || found != (c.want.Unit != "") {
			t.Errorf("%s: got %+v, want %+v", c.name, got, c.want)
		}
	}
}
