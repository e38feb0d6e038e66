package sweep

import (
	"cmp"
	"context"
	"encoding/json"
	"math"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

// onTerminal returns the short summary, with single spaces between its words.
func onTerminal(t *testing.T, s *Summary) string {
	t.Helper()
	var b strings.Builder
	check(t, s.Print(&b, summary.Short))
	return strings.Join(strings.Fields(b.String()), " ")
}

// firstMarks returns the marks in the first column, with "-" for none.
func firstMarks(d Decision) string {
	var marks []string
	for _, row := range d.Rows {
		marks = append(marks, cmp.Or(row.Cells[0].Mark, "-"))
	}
	return strings.Join(marks, " ")
}

// writtenWith completes a sweep of dice with made-up rows, and writes it to a directory.
func writtenWith(t *testing.T, s *Sweep, dir string, fill func(*Row)) *Summary {
	t.Helper()
	ledger, closeFiles := NewScratchLedger(t.TempDir(), nil)
	t.Cleanup(closeFiles)
	d := &Drive{Sweep: s, Ledger: ledger}
	d.Runner = func(_ context.Context, point int, replications []int, done func(Row) error) error {
		for _, i := range replications {
			row := Row{Point: point, Replication: i, Outputs: map[string]any{}}
			fill(&row)
			check(t, done(row))
		}
		return nil
	}
	check(t, d.Run(t.Context()))
	result, err := d.Write(t.Context(), dir)
	check(t, err)
	return result
}

func TestThePageATerminalAndAPipeOpenWithOneTable(t *testing.T) {
	s := staffing([2]float64{2, 1}, [2]float64{3, 1}, [2]float64{1, 1})
	s.ShownUnits = s.chooseUnits()
	wantInOrder(t, openingOf(t, s), "Alternative Wait (h) Late (% of the runs)",
		"doctors = 2 baseline 6.00 [5.50, 6.50] 30.0 [25.0, 35.0]",
		"doctors = 3 4.00 [3.50, 4.50] lower -2.00 [-2.50, -1.50] 20.0 [15.0, 25.0] lower -10.0",
		"doctors = 1 12.00 [11.50, 12.50] higher +6.00 [+5.50, +6.50] 60.0", "percentage points")
	var b strings.Builder
	check(t, PrintWithin(&b, s, summary.Short, 120))
	wantInOrder(t, b.String(), "\nAlternative  ", "Wait (h)  ", "Late (% of the runs)\n", "doctors = 2  ",
		"6.00 [5.50, 6.50]", "\n(baseline)\n", "-2.00 [-2.50, -1.50] lower   -10.0 [-15.0, -5.0] lower\n")
	wantInOrder(t, printed(t, s), "Alternative", "Wait (h)", "[5.50, 6.50]", "OUTPUT", "Differences from", "Points that may be the best")
}

func TestANarrowTerminalShowsEveryCell(t *testing.T) {
	s := staffing([2]float64{2, 1}, [2]float64{3, 1})
	s.Points[1].FullName = "夜勤 with a very long name\x1b[2J"
	s.Points[1].Failed = 1
	d := NewDecision(s)
	for _, room := range []int{50, 60, 80} {
		var b strings.Builder
		d.print(&b, room)
		for line := range strings.SplitSeq(b.String(), "\n") {
			if textWidth(line) > room || strings.Contains(line, "\x1b") {
				t.Errorf("%q does not suit a terminal of %d columns", line, room)
			}
		}
		for _, c := range slices.Concat(d.Rows[0].Cells, d.Rows[1].Cells) {
			wantTexts(t, "the table", b.String(), c.Value, c.Interval, c.Difference, c.Verdict)
		}
	}
	if got := textWidth("夜e\u0301"); got != 3 {
		t.Errorf("a wide letter and one with an accent take %d cells", got)
	}
}

func TestTheBestAndItsTiesAreMarked(t *testing.T) {
	// The luck of a replication is far larger than the steps between the points.
	lucky := func(r *Row) {
		noise := float64((r.Replication+r.Point)%3) / 10
		r.Outputs["x"] = []float64{1, 2, 2.01, 500}[r.Point] + float64(10*r.Replication) + noise
	}
	certain := func(r *Row) {
		r.Outputs["x"] = []float64{0.3, 0.1 + math.Nextafter(0.2, 1), 2, 1}[r.Point]
		r.Random = new(false)
	}
	withoutFirst := func(r *Row) {
		if lucky(r); r.Point == 0 {
			r.Outputs["x"] = nil
		}
	}
	for _, c := range []struct {
		section, better string
		fill            func(*Row)
		want            string
	}{
		{"replications: 10, common: false", "lower", lucky, "undecided undecided undecided -"},
		{"replications: 10", "higher", lucky, "- - - best"},
		{"replications: 10", "neither", lucky, "- - - -"},
		{"replications: 10, common: true", "lower", lucky, "best - - -"},
		{"replications: 10, common: true, baseline: 3", "lower", lucky, "best - - -"},
		{"replications: 10, common: true", "lower", withoutFirst, "- undecided undecided -"},
		{"replications: 1", "lower", lucky, "- - - -"},
		{"replications: 1", "lower", certain, "tied tied - -"},
		{"replications: 1", "higher", certain, "- - best -"},
	} {
		sweep := diceSweep(t, c.section+", vary: {params.mean: [1, 2, 3, 4]}", "titles.x.better="+c.better)
		dir := t.TempDir()
		s := writtenWith(t, sweep, dir, c.fill)
		d := NewDecision(s)
		if got := firstMarks(d); got != c.want {
			t.Errorf("%s, %s is better: got %q, want %q", c.section, c.better, got, c.want)
		}
		isLeftOut := d.Rows[0].Cells[0].Value == noValue
		if notes := strings.Join(d.Notes, " "); strings.Contains(notes, "without a value") != isLeftOut {
			t.Errorf("%s: got the notes %q", c.section, notes)
		}
		page := string(content(t, dir, summary.Page))
		for _, mark := range []string{bestMark, tiedMark, undecidedMark} {
			if strings.Count(page, "<mark>"+mark) != strings.Count(c.want, mark) {
				t.Errorf("%s: the page does not have the marks %q", c.section, c.want)
			}
		}
		var fetched Summary
		check(t, json.Unmarshal(content(t, dir, summary.File), &fetched))
		if got := NewDecision(&fetched); !reflect.DeepEqual(got, d) {
			t.Errorf("a fetched summary gives %+v, want %+v", got, d)
		}
	}
}

func TestAPartialSweepMarksNoBest(t *testing.T) {
	s := diceSweep(t, "replications: 10, vary: {params.mean: [1, 2, 3]}", "titles.x.better=higher")
	ledger, closeFiles := NewScratchLedger(t.TempDir(), nil)
	t.Cleanup(closeFiles)
	d := &Drive{Sweep: s, Ledger: ledger}
	for point := range 2 {
		for i := range 10 {
			outputs := map[string]any{"x": float64(100*point + i)}
			check(t, ledger.Append(Row{Point: point, Replication: i, Outputs: outputs}))
		}
	}
	d.Runner = func(context.Context, int, []int, func(Row) error) error { return context.Canceled }
	if d.Run(t.Context()) == nil {
		t.Fatal("the sweep has finished")
	}
	check(t, d.recordUnfinished(t.Context()))
	got, err := d.Write(t.Context(), t.TempDir())
	check(t, err)
	wantInOrder(t, got.Conclusion, "More runs are needed for a conclusion")
	if marks := firstMarks(NewDecision(got)); !got.Partial || marks != "- -" || got.Best != nil {
		t.Errorf("got the marks %q and the candidates %v, want none in a partial sweep", marks, got.Best)
	}
}

func TestASmallDifferenceWithALongTailIsNotShownAsZero(t *testing.T) {
	e := Estimate{Mean: 0.2, Interval: [2]Number{-1, 28}}
	if got := formatOf([]Estimate{e}).difference(e); got != "+0.2 [-1.0, +28.0]" {
		t.Errorf("got %q", got)
	}
}

func TestAWarningStandsAtItsRowUnlessEveryRunGivesIt(t *testing.T) {
	sweep := diceSweep(t, "replications: 4, on_error: skip, outputs: [x], vary: {params.mean: [5, 6, 7, 8]}")
	dir := t.TempDir()
	s := writtenWith(t, sweep, dir, func(r *Row) {
		r.Outputs["x"] = float64(r.Replication)
		r.Warnings = []string{warning.Mark(warning.Deadlock, "mill", "all are stuck")}
		switch {
		case r.Point == 1 && r.Replication > 0:
			r.Warnings = append(r.Warnings, warning.Mark(warning.StillWaiting, "till", "a <jam>"))
		case r.Point == 2 && r.Replication == 0:
			*r = Row{Point: 2, Error: "broken"}
		case r.Point == 3 && r.Replication == 0:
			r.Outputs["x"] = nil
		}
	})
	for _, text := range []string{openingOf(t, s), onTerminal(t, s)} {
		wantInOrder(t, text, "mean = 5", "mean = 6", "a <jam> (in 3 of 4 runs) [still-waiting: till]",
			"mean = 7", "1 of 4 runs failed", "mean = 8", "x is missing in 1 of 4 runs",
			"all are stuck (in 15 of 16 runs, first in replication 0 with mean=5)")
		for _, part := range []string{"a <jam>", "runs failed", "missing", "all are stuck"} {
			if n := strings.Count(text, part); n != 1 {
				t.Errorf("%q stands %d times in %s", part, n, text)
			}
		}
	}
	numbered := regexp.MustCompile(`(?i)\bpoint \d`)
	for _, text := range []string{string(content(t, dir, summary.Page)), onTerminal(t, s), printed(t, s)} {
		if found := numbered.FindString(text); found != "" {
			t.Errorf("got %q in %.2000s", found, text)
		}
	}
}

func TestManyPointsShowTheirLeadersAlsoInABriefSummary(t *testing.T) {
	d := madeUpDrive(t, "replications: 1, baseline: 1777, vary: {params.mean: {from: 1, to: 3000, step: 1}}")
	var tables []Decision
	for _, brief := range []bool{false, true} {
		d.Brief = brief
		s, err := d.Write(t.Context(), t.TempDir())
		check(t, err)
		s.Titles = []sim.ResultTitle{{Result: "rising", Rank: 1, Better: sim.HigherIsBetter}, {Result: "mixed", Rank: 2}}
		tables = append(tables, NewDecision(s))
	}
	if !reflect.DeepEqual(tables[0], tables[1]) {
		t.Errorf("got %+v, want %+v", tables[1], tables[0])
	}
	rows := tables[1].Rows
	if rows[0].Name != "mean = 3,000" || !slices.ContainsFunc(rows, func(r DecisionRow) bool { return r.IsBaseline }) {
		t.Errorf("want the best first, and the baseline, in %+v", rows)
	}
	wantInOrder(t, tables[1].Notes[0], "These are 16 of 3,000 alternatives", pointsFile)
}

func TestAFitHasOnlyItsBestPoint(t *testing.T) {
	s := staffing([2]float64{2, 1}, [2]float64{1, 1})
	s.Fit = &Fitted{Point: 1}
	if rows := NewDecision(s).Rows; s.opensWithDecision() || len(rows) != 1 || rows[0].Point != 1 {
		t.Errorf("got the rows %+v", rows)
	}
}

func TestADelayHasTheVerdictOfItsJointInterval(t *testing.T) {
	s := staffing([2]float64{2, 1}, [2]float64{1, 1})
	d := &Delay{PerTrip: Estimate{Mean: 5, Interval: [2]Number{1, 9}}, Joint: [2]Number{-1, 11}}
	s.Comparison.Flows = []FlowComparison{{Point: 1, Delay: d}}
	wantInOrder(t, printed(t, s), "Trip times do not differ clearly")
}

func TestARowSaysWhereOtherTripsArrive(t *testing.T) {
	s := &Summary{Comparison: &Comparison{Flows: []FlowComparison{
		{Point: 1, Delay: &Delay{Trips: 815, BaselineTrips: 1500}},
		{Point: 2, Delay: &Delay{Trips: 1499.5, BaselineTrips: 1500}},
		{Point: 3, Delay: &Delay{Trips: 1510, BaselineTrips: 1500}},
	}}}
	for point, want := range []string{"", "685 fewer trips arrive", "", "10 more trips arrive"} {
		if got := s.asInFiles().otherArrivals(point); got != want {
			t.Errorf("point %d has the remark %q, want %q", point, got, want)
		}
	}
}
