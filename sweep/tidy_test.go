package sweep

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/scenario"
)

func TestTheTidyTableHasEveryRunAndParameter(t *testing.T) {
	s := diceSweep(t, `replications: 10, on_error: skip, vary: {params.work: [1 us, 2000 ns, 0 min]},
  linked: [[params.work, params.mark]]`, "params.fault=panic", "sweep.vary.params.mark=['007', '=A1', '']")
	out := t.TempDir()
	result, _ := ran(t, s, Options{Out: out})
	const heading = "point,replication,seed,error,mean,fault,mark,work,end,warm_up,'=list.0,high,x,zero\n"
	if text := resultText(t, out, tidyFile); !strings.HasPrefix(text, heading) {
		t.Fatalf("got %s, want the heading %s", text, heading)
	}
	rows, failed := csvRows(t, out, tidyFile), 0
	for i, row := range rows {
		point, replication := i/10, i%10
		seed, _ := s.Seed(point, replication)
		settings := []string{"007,1e-06", "'=A1,2e-06", ",0.0"}[point]
		want := fmt.Sprintf("%d,%d,%d,%s,10.0,panic,%s,,0.0,", point, replication, seed, row[3], settings)
		hasFailed, lacksResults := row[3] != "", strings.Join(row[10:], "") == ""
		if !strings.HasPrefix(strings.Join(row, ","), want) || hasFailed != lacksResults {
			t.Errorf("got %q, want %q and either an error or results", row, want)
		}
		if hasFailed {
			failed++
		}
	}
	if len(rows) != 30 || failed == 0 || failed != result.Failed {
		t.Errorf("got %d rows with %d errors, want 30 with %d", len(rows), failed, result.Failed)
	}
	mentions(t, resultText(t, out, tidyColumnsFile), "work,varied,params.work,number,s\n",
		"mean,fixed,params.mean,number,", "mark,varied,params.mark,text,", "high,result,high,boolean,")

	// As after an earlier release, the ledger is all that there is.
	want := resultText(t, out, tidyFile)
	check(t, os.Remove(filepath.Join(out, tidyFile)))
	if _, last := ran(t, s, Options{Out: out}); last.Reused != 30 || resultText(t, out, tidyFile) != want {
		t.Errorf("%d runs were reused, want the same table from all 30", last.Reused)
	}
}

func TestAResultYieldsItsTidyNameToAParameter(t *testing.T) {
	var settings []scenario.Column
	for _, path := range strings.Fields("params.wait params.Seed params.end params.space.x end space.size") {
		settings = append(settings, scenario.Column{Path: path})
	}
	outputs := columnsLike(0.0, "Wait", "wait.mean", "wait_mean", "point", "results.point", "inputs")
	var got []string
	for _, c := range tidyColumns(settings, outputs, false) {
		got = append(got, c.Name)
	}
	want := strings.Fields(`point replication seed error wait params.Seed params.end params.space.x end space.size
		results.Wait wait.mean wait_mean results.point results.results.point results.inputs`)
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func loadPointList(t *testing.T, text, points string, set ...string) (*Sweep, error) {
	file := writeScenario(t, text+"\nsweep: {table: p.jsonl}\n", "p.jsonl", points)
	return Load(t.Context(), Spec{Name: file, Set: set}, testModels())
}

func TestAListedPointKeepsTheValuesThatItLeavesOut(t *testing.T) {
	const points = `{"work": "2 min", "end": "1 h"}

{"params.work": "90 s", "mean": 3, "warm_up": "1 min"}
{}
{}`
	s, err := loadPointList(t, "model: dice\nend: 2 h", points, "params.mean=7")
	check(t, err)
	_, at := s.Template.Columns()
	got := fmt.Sprint(s.Template.Points, at(0), at(1), at(2), at(3))
	const want = "4 [7 none  120 3600 0] [3 none  90 7200 60] [7 none  0 7200 0] [7 none  0 7200 0]"
	if got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestADefaultThatAListedPointKeepsIsNotUnusedInput(t *testing.T) {
	const linear, other = `{"controller": "linear", "gains": [0, 1, 1, 1]}`, `{"gains": [1, 1, 1, 1]}`
	for points, want := range map[string]string{
		linear + "\n{}": "", "{}\n" + linear: "", linear + "\n" + other: "params.gains: not used",
	} {
		s, err := loadPointList(t, "model: cartpole", points)
		check(t, err)
		wantWarning(t, points, s.Template.Warnings, want)
	}
}

func TestAWrongListedPointIsRefusedWithItsLine(t *testing.T) {
	for points, want := range map[string]string{
		"":                                 "the file has 0 points",
		"{}\n[1]":                          "p.jsonl:2:1: expected a mapping",
		`{"maen": 1}`:                      `"params.mean"`,
		`{"seed": 1}`:                      "the seed cannot be varied",
		`{"mean": 1, "params.mean": 2}`:    "is given twice",
		`{"mean": null}`:                   "has no value",
		"{\"mean\": 1}\n{\"mean\": \"a\"}": "p.jsonl:2:1: params.mean",
		"{\"end\": \"1 s\"}\n{}":           "p.jsonl:2:1: end: missing",
	} {
		if _, err := loadPointList(t, "model: dice", points); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", points, err, want)
		}
	}
}

func TestATotalIsNotYearlyIfListedPointsVaryTheEnd(t *testing.T) {
	s, err := loadPointList(t, "model: dice\nend: 365 d\ntitles: {x: {unit: h per run}}", "{}\n{\"end\": \"1 d\"}")
	check(t, err)
	if got := s.Template.Titles[0].Unit; got != "h per run" {
		t.Errorf("the unit is %q, want h per run", got)
	}
}
