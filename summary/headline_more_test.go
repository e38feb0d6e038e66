package summary

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/timeshares"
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
