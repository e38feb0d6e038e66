package summary

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
)

func TestASummaryBeginsWithTheOwnResultsAndHasUnits(t *testing.T) {
	const results = `{"a":null,"wait":{"count":2,"mean":754,"of":{"x.y":{"count":1,"mean":9000}}},"z":12.5}`
	s := &Summary{Results: json.RawMessage(results)}
	s.describe(&sim.ResultsInfo{
		Own:   []string{"z", "a"},
		Units: map[string]string{"z": "%", "a": "m", "wait.mean": "s", "wait.of.(any).mean": "s"},
	})
	data, err := s.JSON()
	if err == nil {
		s, err = Parse(data) // as it comes from a cluster
	}
	if err != nil {
		t.Fatal(err)
	}
	if len(s.Units) != 4 || s.Units["wait.of.x.y.mean"] != "s" {
		t.Errorf("the units are %v, want four, with s for wait.of.x.y.mean", s.Units)
	}
	text, err := s.Text()
	got := strings.Join(strings.Fields(string(text)), " ")
	if err != nil || !strings.HasPrefix(got, "results z 12.5 % a - scenario") ||
		!strings.HasSuffix(got, "more results wait count 2 mean 754 s (12.57 min) of x.y {count 1, mean 9,000 s (2.5 h)}") {
		t.Errorf("got the error %v and the text\n%s\nwant z and a first, and wait with its units last",
			err, text)
	}
}

func TestTheHeadlineIsRoundedAndChosenIfTheScenarioHasNone(t *testing.T) {
	const results = `{"a":null,"list":[1],"n":12345,"share":0.723343,"wait":{"mean":754.321},"z":72.3343}`
	for want, own := range map[string][]string{
		"[{z 72.3 % } {share 0.723 }] and 4 others":                                                  {"z", "share"},
		"[{a – } {n 12,345 } {share 0.723 } {wait.mean 754 s (12.6 min) } {z 72.3 % }] and 2 others": nil,
	} {
		s := &Summary{Results: json.RawMessage(results)}
		s.describe(&sim.ResultsInfo{Own: own, Units: map[string]string{"z": "%", "wait.mean": "s"}})
		first, others, err := s.headline()
		if got := fmt.Sprint(first, " and ", len(others), " others"); got != want || err != nil {
			t.Errorf("got %s and the error %v, want %s", got, err, want)
		}
	}
}

func TestOwnResultsLineUpAfterTheLongestName(t *testing.T) {
	const long = "share_of_calls_answered_in_time"
	s := &Summary{Results: json.RawMessage(`{"n":7,"` + long + `":8}`)}
	s.describe(&sim.ResultsInfo{Own: []string{"n", long}})
	text, err := s.Text()
	if err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(string(text), "\n")
	if column := strings.Index(lines[1], "7"); column < 0 || column != strings.Index(lines[2], "8") {
		t.Errorf("the values are not in one column:\n%s", text)
	}
}

func TestTheSumOfASeriesInDecibelsIsNotShown(t *testing.T) {
	s := &Summary{Results: json.RawMessage(`{"power":{"mean":-80,"sum":-160},"wait":{"sum":9}}`)}
	s.describe(&sim.ResultsInfo{Units: map[string]string{"power.mean": "dBm", "power.sum": "dBm", "wait.sum": "s"}})
	text, err := s.Text()
	got := strings.Join(strings.Fields(string(text)), " ")
	if want := "power mean -80 dBm sum - wait sum 9 s"; err != nil || !strings.HasSuffix(got, want) {
		t.Errorf("got the error %v and the text\n%s\nwant it to end with %q", err, text, want)
	}
}
