package session

import (
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/usage"
)

func TestRunFromBeforeACorrectionGoesOnAndKeepsItsWarning(t *testing.T) {
	o := blocksOnNodes(t, 0, new(int))
	o.Models[0].Corrections = []string{"first", "second"}
	p := openedPlan(t, o)
	check := func(was spotcheck.Sample, finished bool) (string, error) {
		return p.SpotCheck(t.Context(), &was, finished)
	}
	other := spotcheck.Sample{Build: "other", Corrections: 1}
	other.Start = spotcheck.Start{End: p.Program.End, At: 1, Digest: 1}
	if note, err := check(other, true); err != nil || !strings.Contains(note, "are not corrected") {
		t.Errorf("a finished run: got %q (%v), want a note that its results are not corrected", note, err)
	}
	warning, err := check(other, false)
	if err != nil || !strings.Contains(warning, "has since been corrected (second)") || !strings.Contains(warning, "mix") {
		t.Fatalf("a stopped run: got %q (%v), want a warning that names the second correction", warning, err)
	}
	next := *p.Sample()
	for _, next.Build = range []string{next.Build, "rebuilt"} {
		if note, err := check(next, false); err != nil || !strings.HasPrefix(note, warning) || p.Brief().Note != note || len(p.Sample().Changes) != 1 {
			t.Errorf("a later resume of build %s: got %q (%v), want %q to be kept", next.Build, note, err, warning)
		}
	}
	next.Digest++
	if note, err := check(next, false); !usage.Is(err) {
		t.Errorf("an edit after the last correction: got %q (%v), want a usage error", note, err)
	}
}

func TestLaterResumesStillNameAnEarlierBuild(t *testing.T) {
	p := openedPlan(t, blocksOnNodes(t, 0, new(int)))
	was := &spotcheck.Sample{Build: "earlier"}
	for resume := range 3 {
		if note, err := p.SpotCheck(t.Context(), was, false); err != nil || !strings.Contains(note, "build earlier") {
			t.Errorf("resume %d: got %q (%v), want a note that names the earlier build", resume, note, err)
		}
		was = p.Sample()
	}
	was.Build = "next"
	was.ModelVersion++
	if note, err := p.SpotCheck(t.Context(), was, false); !usage.Is(err) {
		t.Errorf("another version with an equal sample: got %q (%v), want a usage error", note, err)
	}
}
