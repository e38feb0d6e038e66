package compat

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/sim"
)

// release has the marks that a release leaves on its new work of the model platforms.
type release struct {
	edition Edition
	rules   ruleset.Version
	count   int
}

func releases() []release {
	return []release{
		{beforeCorrections, ruleset.Original, 0},
		{vA9e026a, ruleset.Original, 9},
		{v5e4d374, ruleset.Release5e4d374, 19},
		{v10, ruleset.Release10, 22},
		{v11, ruleset.Release11, 26},
		{v12, ruleset.Release12, 28},
		{v13, ruleset.Release13, 32},
		{v14, ruleset.Release14, 48},
		{v15, ruleset.Latest, 48},
	}
}

func allFeatures() (names []string) {
	for _, c := range table() {
		for _, combination := range c.features {
			names = append(names, strings.Split(combination, and)...)
		}
	}
	slices.Sort(names)
	return slices.DeleteFunc(slices.Compact(names), func(name string) bool { return name == listed || name == gauge })
}

// history is stored work whose past is known.
type history struct {
	marks Stored
	// edition is that of the oldest rules which can have had an effect on the work.
	edition Edition
}

// randomHistory lets a release begin some work, and later ones continue or repeat it.
func randomHistory(r *rand.Rand, bundled []string) history {
	all := releases()
	first := r.IntN(len(all))
	h := history{Stored{Corrections: all[first].count, Rules: all[first].rules, Bundled: bundled}, all[first].edition}
	for _, next := range all[first+1:] {
		switch choice := r.IntN(4); {
		case next.edition < v14 && choice == 0: // It keeps the earlier rules, or says that they are mixed.
			for _, c := range ofPlatformsUpTo14()[h.marks.Corrections:next.count] {
				h.marks.Missed = append(h.marks.Missed, c.name)
			}
			h.marks.Corrections = next.count
		case next.edition == v14 && choice == 0 && h.marks.Missed == nil: // It finds the work unaffected.
			h.marks.Corrections = next.count
			h.edition = v14
		case next.edition == v14 && choice == 1:
			h = history{Stored{Corrections: next.count, Rules: ruleset.Release13, IsRepeat: true}, v14}
		case next.edition == v15 && choice == 1:
			h = history{Stored{Corrections: next.count, Rules: ruleset.Spared, IsRepeat: r.IntN(2) == 0}, v15}
		}
	}
	return h
}

func TestWorkIsRepeatedExactlyIfANewerRowSharesAFeature(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	model := sim.Model{Corrections: Counted("platforms")}
	features := allFeatures()
	for range 3000 {
		h := randomHistory(r, model.Corrections)
		h.marks.IsUnrepeatable = r.IntN(4) == 0
		p := &sim.Program{Model: model}
		for range r.IntN(12) {
			p.Uses(features[r.IntN(len(features))])
		}
		var want Decision
		for _, c := range table() {
			has := map[string]bool{listed: slices.Contains(model.Corrections, c.name)}
			for _, name := range p.Features {
				has[name] = true
			}
			for _, combination := range c.features {
				isShared := true
				for name := range strings.SplitSeq(combination, and) {
					isShared = isShared && has[name]
				}
				if isShared && c.edition > h.edition {
					want = Decision{Repeat, append(want.Corrections, c.name)}
					break
				}
			}
		}
		if want.Action == Repeat && h.marks.IsUnrepeatable {
			want.Action = ContinueMixed
		}
		got := Decide(h.marks, p)
		if h.marks.Edition(p) != h.edition || got.Action != want.Action || !slices.Equal(got.Corrections, want.Corrections) {
			t.Fatalf("%+v with %q: got the edition %d and %+v, want %+v", h, p.Features, h.marks.Edition(p), got, want)
		}
	}
}

func TestTheRuleVersionTellsTheEditionOfAUsersModel(t *testing.T) {
	for _, by := range releases()[1:] {
		if got := (Stored{Rules: by.rules}).Edition(new(sim.Program)); got != by.edition {
			t.Errorf("version %d has the edition %d, want %d", by.rules, got, by.edition)
		}
	}
	if got := (Stored{Rules: ruleset.Release13, IsRepeat: true}).Edition(new(sim.Program)); got != v14 {
		t.Errorf("a repeat by release 1.4 has the edition %d", got)
	}
}

func TestAnOldBundleShowsWhatItsRunLacks(t *testing.T) {
	p := &sim.Program{Model: sim.Model{Corrections: Counted("platforms")}, Features: []string{"too many labels"}}
	for _, c := range []struct {
		stored Stored
		want   []string
	}{
		{Stored{Corrections: 32, Rules: ruleset.Release13}, []string{manyLabels}},
		{Stored{Corrections: 32, Rules: ruleset.Release13, Bundled: []string{manyLabels}}, nil},
		{Stored{Corrections: 48, Rules: ruleset.Release14}, nil},
	} {
		if got := Decide(c.stored, p).Corrections; !slices.Equal(got, c.want) {
			t.Errorf("%+v: got %q", c.stored, got)
		}
	}
}

func TestTheAuthorsCorrectionsRepeatNothing(t *testing.T) {
	own := []string{"tugs were counted twice", "tides", "pilots"}
	p := &sim.Program{Model: sim.Model{Corrections: append(Counted("platforms"), own...)}, Unaffected: own[2:]}
	p.Uses(allFeatures()...)
	if got := Decide(Stored{Corrections: 49, Rules: ruleset.Latest}, p); got.Action != Continue {
		t.Errorf("got %+v", got)
	}
	if got := OfAuthor(p, 49); !slices.Equal(got, own[1:2]) {
		t.Errorf("the work lacks %q", got)
	}
}

func TestTheCountedListsAreClosed(t *testing.T) {
	rows := ofPlatformsUpTo14()
	for _, by := range releases() {
		isNewer := func(c correction) bool { return c.edition > by.edition }
		if slices.ContainsFunc(rows[:by.count], isNewer) || (by.count < len(rows) && !isNewer(rows[by.count])) {
			t.Errorf("the list of edition %d does not have %d entries", by.edition, by.count)
		}
	}
}
