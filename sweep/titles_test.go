package sweep

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/summary"
)

func TestTitlesReachTheTerminalAndThePageButNotAPipe(t *testing.T) {
	file := filepath.Join(t.TempDir(), "s.yaml")
	check(t, os.WriteFile(file, []byte(`
model: platforms
end: 1 s
templates: {coin: {rules: [{on: start, do: "observe(height, 2 m)"}]}}
platforms: [{template: coin}]
sweep: {replications: 2}`), 0o600))
	sweep := func(format string, set ...string) (id, text string, page []byte) {
		s, err := Load(t.Context(), Spec{Name: file, Set: set}, testModels())
		check(t, err)
		result, _ := ran(t, s, Options{Workers: 1})
		var b strings.Builder
		check(t, result.Print(&b, format))
		page, err = result.Page()
		check(t, err)
		return s.id, b.String(), page
	}
	const title = "titles.height.max={title: <i>Top, doc: <u>Highest., rank: 1}"
	wantID, want, _ := sweep("text")
	if id, got, _ := sweep("text", title); id != wantID || got != want {
		t.Errorf("got sweep %s with\n%s\nwant %s with\n%s", id, got, wantID, want)
	}
	_, text, page := sweep(summary.Short, title)
	if !strings.Contains(text, "\n<i>Top: 2 m\n") || strings.Contains(text, "height") {
		t.Errorf("want only the answer, got\n%s", text)
	}
	for _, want := range []string{`"#output-0">&lt;i&gt;Top (m)`, "&lt;u&gt;Highest."} {
		if !strings.Contains(string(page), want) {
			t.Errorf("the page lacks %s", want)
		}
	}
}

func TestThePageComparesPointsByTheirAnswers(t *testing.T) {
	file := filepath.Join(t.TempDir(), "s.yaml")
	check(t, os.WriteFile(file, []byte(`
model: platforms
end: 1 s
params: {top: 1}
templates: {coin: {rules: [{on: start, do: "observe(height, uniform(0, params.top))"}]}}
platforms: [{template: coin}]
sweep: {replications: 3, baseline: 0, vary: {params.top: [1, 2]}}
titles: {height.max: {title: Top, rank: 1}}`), 0o600))
	s, err := Load(t.Context(), Spec{Name: file}, testModels())
	check(t, err)
	result, _ := ran(t, s, Options{Workers: 1})
	page, err := result.Page()
	check(t, err)
	_, table, _ := strings.Cut(string(page), ">Alternative<")
	table, _, _ = strings.Cut(table, "</table>")
	if !strings.Contains(table, ">Top") || strings.Contains(table, "height") {
		t.Errorf("want only the answer, got\n%s", table)
	}
}

func TestATerminalHasTheUnitsOfTheReportAlsoForAFetchedSummary(t *testing.T) {
	s := staffing([2]float64{1, 1}, [2]float64{2, 1})
	listing := func() string {
		text := printed(t, s)
		return text[strings.Index(text, "\nOUTPUT"):]
	}
	piped := listing()
	s.ShownUnits = s.chooseUnits()
	data, err := summary.Encode(s)
	check(t, err)
	var fetched Summary
	check(t, json.Unmarshal(data, &fetched))
	for _, each := range []*Summary{s, &fetched} {
		var b strings.Builder
		check(t, each.Print(&b, summary.Short))
		wantInOrder(t, b.String(), "Wait (h)", "Late (% of the runs)", " 12.0", " 30.0", " -6.00 ")
	}
	if got := listing(); got != piped {
		t.Errorf("a pipe gets\n%s\nwant\n%s", got, piped)
	}
}
