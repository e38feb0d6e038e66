package sweep

import (
	"strings"
	"testing"
)

func TestSweepFromBeforeACorrectionGoesOnAndSaysSo(t *testing.T) {
	for _, edit := range []string{"", "yes"} { // without an edit, the repeated run matches
		t.Setenv("DICE_EDIT", "")
		var said []string
		o := Options{Out: t.TempDir(), Workers: 1, Notify: func(text string) { said = append(said, text) }}
		ran(t, diceSweep(t, "replications: 2"), o)
		attribute(t, o.Out, "a")
		o.Resume = true
		t.Setenv("DICE_EDIT", edit)
		s := diceSweep(t, "replications: 3")
		s.Template.Model.Corrections = []string{"loaded dice"}
		result, p := ran(t, s, o)
		for _, texts := range [][]string{said, result.Warnings} {
			if !strings.Contains(strings.Join(texts, "\n"), "has since been corrected (loaded dice)") || p.Reused != 2 {
				t.Errorf("edit %q: %q, %+v", edit, texts, p)
			}
		}
	}
}

func TestRunsOfAnEarlierDesignStillLackACorrection(t *testing.T) {
	o := Options{Out: t.TempDir(), Workers: 1}
	ran(t, diceSweep(t, "replications: 2, vary: {params.mean: [1, 2, 3]}"), o)
	s := diceSweep(t, "replications: 2, vary: {params.mean: [1, 2]}")
	s.Template.Model.Corrections = []string{"loaded dice"}
	result, p := ran(t, s, o)
	if !strings.Contains(strings.Join(result.Warnings, "\n"), "(loaded dice)") || p.Reused != 4 {
		t.Errorf("got the warnings %q after %+v", result.Warnings, p)
	}
}
