package turns_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/archive/turns"
)

// storeAfter returns the store after some steps. A step such as "a" starts that program, "b<a"
// starts b with --resume=a, and "a:01" stores a's finished runs 0 and 1. "a:0?" stores a checkpoint
// of run 0, and "ab:0" work of b that continues a's. A work is named after its step.
func storeAfter(t *testing.T, steps string) (s store) {
	build := func(letter rune) string { return strings.Repeat(string(letter), 16) }
	for i, step := range strings.Fields(steps) {
		authors, runs, isWork := strings.Cut(step, ":")
		if !isWork {
			request := ""
			if len(step) > 1 {
				request = build(rune(step[2]))
			}
			if _, err := s.start(request, build(rune(step[0]))); err != nil {
				t.Fatal(err)
			}
			continue
		}
		runs, isCheckpoint := strings.CutSuffix(runs, "?")
		w := turns.Work{Name: step, Extent: 1, IsFinished: !isCheckpoint, Stored: time.Unix(1e9+int64(i), 0)}
		for _, letter := range authors {
			w.Authors = append(w.Authors, build(letter))
		}
		for _, digit := range runs {
			w.Runs = append(w.Runs, turns.Run{Replication: int(digit - '0')})
		}
		s.Work = append(s.Work, w)
	}
	return s
}

func removedBy(p turns.Pruning) string {
	var names []string
	for _, w := range p.Work {
		names = append(names, w.Name)
	}
	return strings.Join(names, " ")
}

func TestWorkIsPrunedOnlyOnceNewerWorkHasFinishedInItsPlace(t *testing.T) {
	for name, c := range map[string]struct{ steps, removed string }{
		"an edit has finished":            {"a a:0 b b:0", "a:0"},
		"an edit has crashed":             {"a a:0 b b:0?", ""},
		"an edit has stored nothing":      {"a a:0 b", ""},
		"nothing has finished":            {"a a:0? b b:0?", ""},
		"the second edit has crashed":     {"a a:0 b b:0 c c:0?", "a:0"},
		"the crashed edit is taken back":  {"a a:0? b b:0? a a:0", "b:0?"},
		"a return to older work crashes":  {"a a:0 b b:0 a a:0?", ""},
		"older work is adopted":           {"a a:0 b b:0 c<a", ""},
		"a continuation is given up":      {"a a:0? b<a ab:0 b b:0?", ""},
		"a continuation is replaced":      {"a a:0? b<a ab:0 b b:0", "a:0? ab:0"},
		"two programs did the parts":      {"a a:0 b b:1", ""},
		"one part is done again":          {"a a:0 a:1 b b:0", ""},
		"two programs replace one":        {"a a:01 b b:0 c c:1", "a:01"},
		"all runs of an edit have failed": {"a a:01 b b: c c:", "b:"},
	} {
		s := storeAfter(t, c.steps)
		p := s.prune(t)
		if got := removedBy(p); got != c.removed {
			t.Errorf("%s: %q is removed, want %q", name, got, c.removed)
		}
		for _, w := range s.Work {
			isKept := !slices.ContainsFunc(p.Work, func(removed turns.Work) bool { return removed.Name == w.Name })
			if isKept && slices.ContainsFunc(w.Authors, func(build string) bool { return slices.Contains(p.Builds, build) }) {
				t.Errorf("%s: %s stays without the turn of an author", name, w.Name)
			}
		}
	}
}

func TestNamedWorkIsPrunedAndReplacesNothing(t *testing.T) {
	s := storeAfter(t, "a a:0 b b:0 c c:0?")
	if p := s.prune(t); !slices.Equal(p.Unreplaced, []string{b}) {
		t.Errorf("the unreplaced builds are %v", p.Unreplaced)
	}
	if got := removedBy(s.prune(t, b)); got != "b:0" {
		t.Errorf("%q is removed", got)
	}
	if got := removedBy(s.prune(t, a, b)); got != "a:0 b:0" {
		t.Errorf("%q is removed", got)
	}
	for build, want := range map[string]string{c: "use the work of build", d: "there is no work"} {
		if _, err := turns.Prune(s.Store, nil, []string{a, build}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("naming %s gives %v", build, err)
		}
	}
}
