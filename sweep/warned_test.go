package sweep

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/summary"
)

func wantTexts(t *testing.T, what, got string, texts ...string) {
	t.Helper()
	got = strings.Join(strings.Fields(got), " ")
	for _, want := range texts {
		if !strings.Contains(got, want) {
			t.Errorf("%s: want %q in %.3000s", what, want, got)
		}
	}
}

func printed(t *testing.T, s *Summary) string {
	var text bytes.Buffer
	check(t, s.Print(&text, "text"))
	return text.String()
}

// warnedDrive completes a sweep whose output x is the number of the point, without running it.
func warnedDrive(t *testing.T, section string, warns func(point, replication int) bool) *Drive {
	return driveWith(t, diceSweep(t, section), func(point, i int) []string {
		if !warns(point, i) {
			return nil
		}
		return []string{fmt.Sprintf("%d <b>still</b> wait", 5+i)}
	})
}

// driveWith is warnedDrive for runs with any warnings.
func driveWith(t *testing.T, s *Sweep, warnings func(point, replication int) []string) *Drive {
	ledger, closeFiles := NewScratchLedger(t.TempDir(), nil)
	t.Cleanup(closeFiles)
	d := &Drive{Sweep: s, Ledger: ledger}
	d.Runner = func(_ context.Context, point int, replications []int, done func(Row) error) error {
		for _, i := range replications {
			row := Row{Point: point, Replication: i, Outputs: map[string]any{"x": float64(point)}}
			row.Warnings = s.keptWarnings(warnings(point, i), nil)
			check(t, done(row))
		}
		return nil
	}
	check(t, d.Run(t.Context()))
	return d
}

func TestVerdictsNameThePointsWhoseRunsWarned(t *testing.T) {
	const section = "replications: 4, common: true, baseline: 2, vary: {params.mean: [1, 2, 3]}"
	dir := t.TempDir()
	s, err := warnedDrive(t, section, func(point, replication int) bool {
		return point == 0 && replication > 0 || point == 2 && replication == 0
	}).Write(t.Context(), dir)
	check(t, err)
	verdicts := []string{
		"lower, but with warnings in 3 of 4 runs with mean=1 and 1 of 4 runs with mean=3",
		"lower, but with warnings in 1 of 4 runs with mean=3",
		"mean=1, but with warnings in 3 of 4 runs with mean=1",
	}
	wantTexts(t, "text", printed(t, s), append(verdicts, "mean=1 3 of 4 6 <b>still</b> wait")...)
	wantTexts(t, "page", string(content(t, dir, summary.Page)),
		append(verdicts[:2:2], "6 &lt;b&gt;still&lt;/b&gt; wait (in 3 of 4 runs)")...)
	wantTexts(t, "JSON", string(content(t, dir, summary.File)),
		`"warned": 3, "baseline_warned": 1`,
		`"warned": 3, "warnings": [ { "text": "6 <b>still</b> wait", "runs": 3, "code": "other", "can_bias": true } ]`)
	wantTexts(t, compareFile, string(content(t, dir, compareFile)),
		",warned,baseline_warned", ",lower,true,false,3,1", ",lower,false,false,0,1", ",baseline,false,true,1,1")

	s, err = warnedDrive(t, section, func(int, int) bool { return false }).Write(t.Context(), dir)
	if check(t, err); strings.Contains(printed(t, s), "warn") {
		t.Errorf("got a mention of warnings in %s, want none", printed(t, s))
	}
}

func TestABriefSummaryKeepsTheFirstWarnedPoints(t *testing.T) {
	d := warnedDrive(t, "replications: 1, vary: {params.mean: {from: 1, to: 1500, step: 1}}",
		func(point, _ int) bool { return point >= 1400 })
	d.Brief = true
	s, err := d.Write(t.Context(), t.TempDir())
	check(t, err)
	wantTexts(t, "text", printed(t, s), "the first 20 of 100", "mean=1401 1 of 1", "mean=1420 1 of 1")
}

func TestWarningsOfResultsAndInputSurviveResumingAndMerging(t *testing.T) {
	const text = `
model: platforms
end: 10 h
params: {when: 1 h}
templates:
  door: {rules: [{rate: 20 1/h, do: count(came)}, {at: params.when, do: count(opened)}, {at: 4 h, do: stop()}]}
platforms: [{template: door}]
results: {visits: came}
sweep:
  replications: 3
  common: true
  baseline: 0
  vary: {warm_up: [0 s, 5 h, 0 s], params.when: [1 h, 6 h, 11 h]}
  linked: [[warm_up, params.when]]
`
	file := filepath.Join(t.TempDir(), "s.yaml")
	check(t, os.WriteFile(file, []byte(text), 0o600))
	s, err := Load(t.Context(), Spec{Name: file}, testModels())
	check(t, err)
	want := t.TempDir()
	result, _ := ran(t, s, Options{Out: want, Workers: 1})
	var warned []int
	for _, p := range result.Points {
		warned = append(warned, p.Warned)
	}
	if !reflect.DeepEqual(warned, []int{0, 3, 3}) {
		t.Errorf("got %v runs with warnings, want 0, 3 and 3", warned)
	}
	wantTexts(t, "text", printed(t, result), "lower, but with warnings in 3 of 3 runs with when=6 h, warm_up=5 h", "before the end of its warm-up")

	parts := t.TempDir()
	for i := range 2 {
		ran(t, s, Options{Out: parts, Part: Part{i, 2}, Merge: true, Workers: 1})
	}
	sameResults(t, "merged", parts, want)
	if _, last := ran(t, s, Options{Out: parts, Workers: 1}); last.Reused != last.Done {
		t.Errorf("got %d stored runs, want all %d", last.Reused, last.Done)
	}
	sameResults(t, "resumed", parts, want)
}

func TestOnlyAWarningThatCanBiasAndIsNotAcceptedMarksAVerdict(t *testing.T) {
	const section = "replications: 2, baseline: 0, vary: {params.mean: [1, 2]}"
	var harmless []string // more than a row keeps
	for i := range 2 * maxRowWarnings {
		harmless = append(harmless, warning.Mark(warning.UnusedInput, fmt.Sprint("p", i), "not used"))
	}
	jam := warning.Mark(warning.StillWaiting, "shop.tills", strings.Repeat("jam ", maxError))
	for _, c := range []struct {
		accept   string
		warnings []string
		marked   bool
	}{
		{"[]", harmless, false},
		{"[]", append(harmless, jam), true},
		{"unused-input", append(harmless, jam), true},
		{"still-waiting", append(harmless, jam), false},
		{"['still-waiting: shop']", []string{jam}, false},
		{"['still-waiting: bank']", []string{jam}, true},
	} {
		sweep, dir := diceSweep(t, section, "accept_warnings="+c.accept), t.TempDir()
		s, err := driveWith(t, sweep, func(int, int) []string { return c.warnings }).Write(t.Context(), dir)
		check(t, err)
		text, page := printed(t, s), string(content(t, dir, summary.Page))
		if strings.Contains(text, "but with warnings") != c.marked ||
			strings.Contains(page, "but with warnings") != c.marked ||
			(s.Points[1].Warned > 0) != c.marked {
			t.Errorf("accepting %s: want the mark to be %v in %.2000s", c.accept, c.marked, text)
		}
		if len(s.WarningDetails) > len(s.Warnings) {
			wantTexts(t, "text", text, "accepted: warnings with the codes")
			wantTexts(t, "page", page, "Accepted: warnings with the codes")
		}
	}
}

func TestWarningsAreGroupedByCodeAndSubject(t *testing.T) {
	s, err := driveWith(t, diceSweep(t, "replications: 3"), func(_, i int) []string {
		name := []string{"Ada", "Ben", "Cy"}[i]
		return []string{
			warning.Mark(warning.Deadlock, "mill", name+" waits"),
			warning.Mark(warning.Deadlock, "mill", name+" waits too"),
			warning.Mark(warning.Unserved, fmt.Sprint("till", i/2), "many left"),
		}
	}).Write(t.Context(), t.TempDir())
	check(t, err)
	want := []RunWarning{
		{"Ada waits [deadlock: mill]", 3, "deadlock", "mill", true},
		{"Ada waits too [deadlock: mill]", 3, "deadlock", "mill", true},
		{"many left [unserved: till0]", 2, "unserved", "till0", true},
		{"many left [unserved: till1]", 1, "unserved", "till1", true},
	}
	if got := s.Points[0].Warnings; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	last := summary.Warning{Code: "unserved", Subject: "till1", CanBias: true,
		Text: "many left (in 1 of 3 runs, first in replication 2)"}
	if len(s.WarningDetails) != len(want) || s.WarningDetails[3] != last {
		t.Errorf("got the details %+v", s.WarningDetails)
	}
}
