package summary

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/results/timeshares"
)

func TestHeadlineWordsRatesAndSharesAndPointsToOtherResults(t *testing.T) {
	line := timeshares.Line{{Name: "saw", Times: timeshares.Times{1, 3}}}
	results := map[string]any{timeshares.Result: line.Results()}
	s := &Summary{OwnResults: strings.Fields("a b c d e f g"), Units: map[string]string{"a": "1/d"}}
	for _, name := range s.OwnResults {
		results[name] = 241
	}
	s.Results, _ = json.Marshal(results)
	first, others, err := s.headline()
	if err != nil {
		t.Fatal(err)
	}
	if first[0].Value != "241 per day" || !strings.HasSuffix(first[len(first)-1].Doc, "below: g.") {
		t.Errorf("got the answers %v", first)
	}
	if got := others[timeshares.Result].(map[string]any)["blocked"]; got != "75.0 %" {
		t.Errorf("got the share %v, want 75.0 %%", got)
	}
}

func TestALargeAnswerHasALongerUnit(t *testing.T) {
	for _, c := range []struct{ value, unit, want string }{
		{"191859", "m", "192 km"},
		{"9000", "m", "9,000 m"},
		{"191859", "km", "191,859 km"},
		{"-25000", "kg", "-25 t"},
		{"5e7", "W", "50 MW"},
		{"7200", "s", "7,200 s (2 h)"},
	} {
		s := &Summary{Units: map[string]string{"a": c.unit}}
		if got := s.answer("a", map[string]any{"a": json.Number(c.value)}).Value; got != c.want {
			t.Errorf("got %s, want %s", got, c.want)
		}
	}
}
