package sweep

import (
	"testing"

	"github.com/simnode/simnode/usage"
)

func TestPruningKeepsThePartsThatAMergeWouldUse(t *testing.T) {
	for name, programs := range map[string][][]int{
		"each program did a part":           {{0}, {1}},
		"the merge skips a program between": {{0}, {0, 1}, {1}},
	} {
		out := t.TempDir()
		s := diceSweep(t, "replications: 4")
		for i, parts := range programs {
			for _, part := range parts {
				ran(t, s, Options{Out: out, Part: Part{part, 2}})
			}
			attribute(t, out, "abc"[i:i+1])
		}
		p, err := Prune(t.Context(), out, nil, false)
		check(t, err)
		if _, last := mergeIn(t, out); last.Reused != 4 {
			t.Errorf("%s: %d runs are left after %+v", name, last.Reused, p)
		}
	}
}

func TestPruningKeepsRunsThatAnEditHasNotRepeated(t *testing.T) {
	for name, edit := range map[string]*Sweep{
		"fewer runs":   diceSweep(t, "replications: 2"),
		"another seed": diceSweep(t, "replications: 15", "seed=9"),
		"failed runs":  diceSweep(t, "replications: 15, on_error: skip", "params.fault=panic"),
	} {
		out := t.TempDir()
		ran(t, diceSweep(t, "replications: 15"), Options{Out: out})
		attribute(t, out, "a")
		_, _ = edit.Run(t.Context(), Options{Out: out, Workers: 1}) // it may fail
		p, err := Prune(t.Context(), out, nil, false)
		if err != nil || len(p.Removed) > 0 || len(p.Kept) != 2 {
			t.Errorf("%s: got %+v (%v)", name, p, err)
		}
		if _, err := Prune(t.Context(), out, []string{buildNamed("b")}, false); !usage.Is(err) {
			t.Errorf("%s: an unknown build gives %v", name, err)
		}
	}
}

func TestPruningRemovesTheRunsOfANamedBuild(t *testing.T) {
	out := t.TempDir()
	s := diceSweep(t, "replications: 4")
	ran(t, s, Options{Out: out, Part: Part{0, 2}})
	attribute(t, out, "a")
	ran(t, s, Options{Out: out, Part: Part{1, 2}})
	_, err := Prune(t.Context(), out, []string{buildNamed("a")}, false)
	check(t, err)
	held, err := ReadPrograms(t.Context(), out)
	if err != nil || len(held.Work) != 1 || held.HasTurn(buildNamed("a")) {
		t.Errorf("the store holds %+v (%v)", held, err)
	}
}
