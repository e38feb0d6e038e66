package spotcheck

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

const short = sim.Time(5 * sim.Second)

// storedBy returns s as this program reads it after another build has stored it.
func storedBy(t *testing.T, build string, s *Sample) *Sample {
	t.Helper()
	stored, err := Decode[Sample](Encode(s))
	if err != nil {
		t.Fatal(err)
	}
	stored.Build = build
	return stored
}

// sampleOf returns another build's sample of a new run. No wall time passes while it is taken.
func sampleOf(t *testing.T, e edit, end sim.Time) (s *Sample) {
	synctest.Test(t, func(t *testing.T) {
		s = storedBy(t, "other", accepted(t, scenario(t, e, end), nil, Run).Sample)
	})
	return s
}

func accepted(t *testing.T, sc *Scenario, was *Sample, purpose Purpose) Verdict {
	t.Helper()
	v, err := sc.Check(t.Context(), was, purpose)
	if err != nil {
		t.Fatal(err)
	}
	return v
}

func TestTheLengthOfASampleFollowsFromItsEvents(t *testing.T) {
	if s := sampleOf(t, edit{}, short); s.At != short {
		t.Errorf("the sample of a small run ends at %v, want %v", s.At, short)
	}
	s := sampleOf(t, edit{}, sim.Time(1000*sim.Second))
	if s.Events < leastEvents || s.Events > 2*leastEvents {
		t.Errorf("got %d events, want the first step with %d", s.Events, leastEvents)
	}
}

func TestACorrectionIsNamedOnceAndForGoodHoweverTheSampleComesOut(t *testing.T) {
	full := sampleOf(t, edit{}, short)
	for name, c := range map[string]struct {
		was    *Sample
		noRoom error
	}{
		"matches":   {was: full},
		"differs":   {was: sampleOf(t, edit{state: 1}, short)},
		"skipped":   {was: full, noRoom: errors.New("too large")},
		"empty":     {was: sampleOf(t, edit{panics: true}, short)},
		"old empty": {was: &Sample{Build: "other"}},
		"none":      {was: new(Sample)},
	} {
		for _, purpose := range []Purpose{Run, Report, Fork, View} {
			was := c.was
			for resume := range 2 {
				sc := scenario(t, edit{correction: "twins"}, short)
				sc.NoRoom = c.noRoom
				v := accepted(t, sc, was, purpose)
				for _, text := range []string{v.Note, v.Sample.Warning(nil)} {
					unsure := strings.Contains(text, "may have since")
					if strings.Count(text, "corrected (twins)") != 1 || unsure != (name == "old empty") {
						t.Errorf("%s, purpose %d, resume %d: got %q", name, purpose, resume, text)
					}
				}
				was = storedBy(t, "next", v.Sample)
			}
		}
	}
}

func TestAProgramThatLacksACorrectionOfTheRunSaysSo(t *testing.T) {
	v := accepted(t, scenario(t, edit{}, short), sampleOf(t, edit{correction: "twins"}, short), Run)
	if !strings.Contains(v.Note, "lacks the last 1 of its corrections") {
		t.Errorf("got %q", v.Note)
	}
}

func TestTheWarningOfAnOlderSampleIsPassedOn(t *testing.T) {
	was, err := Decode[Sample](`{"build":"old","mixed":"tugs were corrected"}`)
	if err != nil {
		t.Fatal(err)
	}
	next := storedBy(t, "next", accepted(t, scenario(t, edit{}, short), was, Run).Sample)
	if got := next.Warning(nil); !strings.HasPrefix(got, "tugs were corrected") {
		t.Errorf("got %q", got)
	}
}

func TestEditedDeclarationsAreNamedAndGetANewSample(t *testing.T) {
	was := sampleOf(t, edit{}, short)
	e := edit{declares: "series"}
	v := accepted(t, scenario(t, e, short), was, Run)
	next := storedBy(t, "next", v.Sample)
	for _, note := range []string{v.Note, accepted(t, scenario(t, e, short), next, Run).Note} {
		if strings.Count(note, "visits") != 1 || strings.Contains(note, "seen") {
			t.Errorf("got %q", note)
		}
	}
	e.observed++
	_, err := scenario(t, e, short).Check(t.Context(), was, Run)
	if !usage.Is(err) || !strings.Contains(err.Error(), "(series seen)") {
		t.Errorf("other recorded values as well: got %v, want a refusal that names the series", err)
	}
	if _, err := scenario(t, e, short).Check(t.Context(), next, Run); !usage.Is(err) {
		t.Errorf("a later edit of a handler: got %v, want a refusal", err)
	}
}

func TestAnUnreadableRunIsRefusedBeforeAnyWork(t *testing.T) {
	for _, empty := range []bool{false, true} {
		was := sampleOf(t, edit{declares: "float", panics: empty}, short)
		for _, purpose := range []Purpose{Run, Report, Fork, View} {
			sc := scenario(t, edit{declares: "bool"}, short)
			_, err := sc.Check(t.Context(), was, purpose)
			if !usage.Is(err) || !strings.Contains(err.Error(), "Level") || sc.Program == nil {
				t.Errorf("purpose %d: got %v, want a refusal that names the field", purpose, err)
			}
		}
	}
}

func TestDeclarationsOfAJobChangeOnlyWithoutTheirHolder(t *testing.T) {
	plain := program(t, edit{}, short)
	edited := program(t, edit{declares: "series"}, short)
	logged := NewMember(plain, []string{"a/1"}, 0).Holding(describe(plain))
	for _, c := range []struct {
		program *sim.Program
		peer    string
		logged  *Sample
		want    Step
	}{
		{plain, "a/1", logged, Work},
		{plain, "a/1", storedBy(t, "other", logged), Compare},
		{plain, "a/2", logged, Hold},
		{edited, "a/2", logged, Replace},
	} {
		got, err := NewMember(c.program, []string{c.peer, "b/1"}, 1).Next(c.logged)
		if err != nil || got != c.want {
			t.Errorf("beside %s: got step %d (%v), want %d", c.peer, got, err, c.want)
		}
	}
	_, err := NewMember(edited, []string{"a/1", "b/1"}, 1).Next(logged)
	if !usage.Is(err) || !strings.Contains(err.Error(), "visits") {
		t.Errorf("beside the holder: got %v, want a refusal that names the series", err)
	}
}

func TestALabelBeforeTheStoredOnesIsRefused(t *testing.T) {
	was := sampleOf(t, edit{declares: "old"}, short)
	_, err := scenario(t, edit{declares: "young old"}, short).Check(t.Context(), was, Run)
	if !usage.Is(err) || !strings.Contains(err.Error(), "the labels of series cases") {
		t.Errorf("got %v", err)
	}
}
