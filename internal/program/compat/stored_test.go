package compat_test

import (
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/internal/program/compat"
	"github.com/simnode/simnode/sim"
)

func TestDecideRepeatsOnlyWorkThatLacksACorrectionWhichCanAffectIt(t *testing.T) {
	all := []string{
		compat.Log10, compat.ForkWaits, compat.ManyLabels, ruleset.BirthOrder.String(), compat.LateTracks,
		compat.QueueLookahead, "tugs were counted twice",
	}
	const of13, current = 5, 7
	labels := []string{compat.ManyLabels}
	for name, c := range map[string]struct {
		stored     compat.Stored
		unaffected []string
		action     compat.Action
		want       []string
	}{
		"a new run":    {stored: compat.Stored{Corrections: current, Rules: ruleset.Latest}},
		"a repeat":     {stored: compat.Stored{Corrections: current, Rules: ruleset.Spared}},
		"the author's": {stored: compat.Stored{Corrections: current - 1, Rules: ruleset.Latest}},
		"a low count": {
			stored: compat.Stored{Corrections: of13, Rules: ruleset.Spared, Bundled: labels},
			action: compat.Repeat, want: []string{compat.QueueLookahead},
		},
		"unaffected": {
			stored:     compat.Stored{Corrections: of13, Rules: ruleset.Spared, Bundled: labels},
			unaffected: []string{compat.QueueLookahead},
		},
		"an old bundle": {
			stored:     compat.Stored{Corrections: of13, Rules: ruleset.Spared},
			unaffected: []string{compat.QueueLookahead}, action: compat.Repeat, want: labels,
		},
		"an old version that a later release has continued": {
			stored: compat.Stored{Corrections: current, Rules: ruleset.PromptStop},
			action: compat.Repeat, want: all[3:6],
		},
		"a rolled journal": {
			stored: compat.Stored{Corrections: current, Missed: all[:2], IsUnrepeatable: true},
			action: compat.ContinueMixed, want: all[:1],
		},
		"a fork": {
			stored: compat.Stored{Corrections: current, Missed: all[1:2], IsFork: true},
			action: compat.Repeat, want: all[1:2],
		},
		"rounded sums": {
			stored:     compat.Stored{Corrections: current, Rules: ruleset.ExactSums - 1},
			unaffected: all[3:6],
		},
	} {
		p := &sim.Program{Model: sim.Model{Corrections: all}, Unaffected: append(slices.Clip(c.unaffected), compat.TableRows)}
		if got := compat.Decide(c.stored, p); got.Action != c.action || !slices.Equal(got.Corrections, c.want) {
			t.Errorf("%s: got %+v, want action %d for %q", name, got, c.action, c.want)
		}
	}
	p := &sim.Program{Model: sim.Model{Corrections: all}}
	if got := compat.OfAuthor(p, 0); !slices.Equal(got, all[6:]) {
		t.Errorf("the author's corrections: got %q", got)
	}
}

func TestACorrectionOfTablesRepeatsEarlierWorkOfAnyModelOnce(t *testing.T) {
	p := &sim.Program{}
	for _, c := range []struct {
		stored compat.Stored
		want   compat.Action
	}{
		{compat.Stored{Rules: ruleset.Spared}, compat.Repeat},
		{compat.Stored{Rules: ruleset.Spared, IsRepeat: true}, compat.Continue},
		{compat.Stored{Rules: ruleset.Latest}, compat.Continue},
	} {
		if got := compat.Decide(c.stored, p); got.Action != c.want {
			t.Errorf("%+v: got %+v", c.stored, got)
		}
	}
}
