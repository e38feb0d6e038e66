package summary

import (
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
)

// printed prints a summary as it comes from a cluster.
func printed(t *testing.T, s Summary, format string) string {
	t.Helper()
	data, err := s.JSON()
	if err != nil {
		t.Fatal(err)
	}
	parsed, err := Parse(data)
	if err != nil {
		t.Fatal(err)
	}
	var b strings.Builder
	if err := parsed.Print(&b, format); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestTitlesShapeTheShortTextAndLeaveTheFullTextAlone(t *testing.T) {
	s := Summary{
		Scenario: "s", Model: "m", Digest: "d", Warnings: []string{"odd"}, Outputs: []string{"a.csv", Page},
		Results: []byte(`{"lole":9.5123,"ok":[true],"wait":{"confidence":0.95,"high":5,"low":3,"mean":4}}`),
	}
	full := printed(t, s, "text")
	s.SeriesValues = map[string]*float64{"series.sheep.last": new(1430.0)}
	s.Titles = []sim.ResultTitle{
		{Result: "lole", Title: "Loss of load", Unit: "hours a year", Rank: 1},
		{Result: "wait.mean", Title: "Wait\x1b\n", Unit: "%s\t\x1b", Rank: 2},
		{Result: "series.sheep.last", Title: "Sheep", Rank: 3},
		{Result: "ok.0", Rank: 4},
	}
	const want = `s: model m, seed 0

  Loss of load:  9.51 hours a year
  Wait:          4 %s\t\x1b [3, 5]
  Sheep:         1,430
  ok.0:          yes
  (3 more results; see --full)

warnings
  odd
end        0s
events     0
digest     d
wall       0s, not counting pauses
report     report.html
`
	if got := printed(t, s, Short); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
	if got := printed(t, s, "text"); got != full {
		t.Errorf("titles have changed the full text to\n%s", got)
	}
}

func TestAnswersThatAreAllEmptyGetTheirFirstSentence(t *testing.T) {
	const why = "Nothing happens without reports."
	for results, want := range map[string]bool{
		`{"reports":0,"error":null}`: true,
		`{"reports":0,"error":0.1}`:  false,
		`{"reports":3,"error":null}`: false,
	} {
		s := Summary{
			Results: []byte(results),
			Titles:  []sim.ResultTitle{{Result: "reports", Rank: 1, Doc: why}, {Result: "error", Rank: 2}},
		}
		if got := strings.Contains(printed(t, s, Short), why); got != want {
			t.Errorf("%s: the sentence is shown: %v, want %v", results, got, want)
		}
	}
}

func TestRemarksOnSpeedAppearOnlyIfTheyCanSaveTime(t *testing.T) {
	waits := Limit{By: "waiting", WaitingFor: "regions", Shares: Shares{Handlers: 0.4, Waiting: 0.6}}
	paced := Limit{By: "waiting", WaitingFor: "pace", Pace: &Pace{Asked: 1}}
	couldSpeculate := Limit{By: "handlers", Sync: &Sync{WouldPay: true}}
	for _, c := range []struct {
		limit  Limit
		wall   float64
		remark string
		want   bool
	}{
		{waits, 2, "regions", false},
		{waits, 60, "waiting for other regions", true},
		{couldSpeculate, 2, "sync", false},
		{couldSpeculate, 60, "AllowSpeculation", true},
		{Limit{By: "handlers", Sync: &Sync{Rounds: 9}}, 60, "sync", false},
		{paced, 60, "limited by", false},
		{paced, 2, "lateness", true},
	} {
		text := printed(t, Summary{Limit: &c.limit, Wall: c.wall}, Short)
		if strings.Contains(text, c.remark) != c.want {
			t.Errorf("want %q to be shown: %v, but got\n%s", c.remark, c.want, text)
		}
	}
}
