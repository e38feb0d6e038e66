package sweep

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

func TestPointsOfAFitAreFoundAgain(t *testing.T) {
	tier.Full(t)
	s, out := designed(t, fitRanges+"{minimize: bowl, survey: 4, tolerance: 0.1}", ""), t.TempDir()
	got, _ := ran(t, s, Options{Out: out, Workers: 1})
	mentions(t, resultText(t, out, "report.html"), "Open a run")
	last, absent := len(got.Points)-1, filepath.Join(out, "absent")
	for _, where := range []string{out, "file://" + out, absent} {
		again, err := Open(s.Spec, testModels())
		check(t, err)
		repeated := false
		check(t, again.Locate(t.Context(), last, Options{Out: where, Workers: 1, Notify: func(string) { repeated = true }}))
		if !slices.Equal(again.Describe(last), s.Describe(last)) || repeated != (where == absent) {
			t.Errorf("%s: %q, want %q; runs repeated: %v", where, again.Describe(last), s.Describe(last), repeated)
		}
	}
	if exists(absent) || rowsIn(t, out) != got.Runs {
		t.Error("files were written")
	}
	mentions(t, s.Locate(t.Context(), last+1, Options{Out: out}), fmt.Sprint("from 0 to ", last))
}

func TestFitDoesNotDependOnTheEnd(t *testing.T) {
	const fit = "model: epidemic\nparams: {population: 200, infected: 20}\nsweep:\n  replications: 1\n  outputs: [peak]\n" +
		"  vary: {params.beta: {from: 1, to: 4}}\n  fit: {observed: data.csv, series: [infectious], survey: 2, rounds: 2}"
	o := Options{Out: t.TempDir(), Workers: 1}
	// The second data must not be compared with the curves that were stored for the first.
	for _, days := range []int{3, 2} {
		data := fmt.Sprintf("day,infectious\n1,40\n%d,50\n", days)
		want, _ := ran(t, designed(t, fit, data, fmt.Sprintf("end=%d d", days)), Options{Workers: 1})
		got, _ := ran(t, designed(t, fit, data, "end=1000 d", "sweep.over_time=[infectious]"), o)
		if got.Fit.Objective != want.Fit.Objective || got.bands[0].first.End != 1000*86400 {
			t.Errorf("distance %v, want %v; bands until %v s", got.Fit.Objective, want.Fit.Objective, got.bands[0].first.End)
		}
	}
}

func TestFitNamesParametersThatDoNotMatter(t *testing.T) {
	tier.Full(t)
	for _, c := range [][3]string{
		{"one", "seed=1", "tie for best, so the goal does not determine params.a and params.b"},
		{"bowl", "sweep.vary.params.c={from: 0, to: 1}", "changing only params.c made no difference"},
		{"bowl", "seed=1", ""},
	} {
		goal, want := c[0], c[2]
		got, _ := ran(t, designed(t, fitRanges+"{minimize: "+goal+", survey: 4, rounds: 30}", "", c[1]), Options{})
		doubts := slices.DeleteFunc(got.Warnings, func(w string) bool {
			return !strings.Contains(w, "tie for") && !strings.Contains(w, "no difference")
		})
		if mentions(t, doubts, want); len(doubts) != min(len(want), 1) {
			t.Errorf("%s: %q", goal, doubts)
		}
	}
}
