// Package meaning checks that a script of platforms means what it says. Each seed draws a world
// from the kits in testdata, and conditions from the registry of parts. In it,
//
//   - when, wait and a setting agree with dense polling, or are refused;
//   - what the kits say always holds does so;
//   - no other way to write the world changes an answer;
//   - every run ends within a limit on its events.
//
// SIMNODE_SEEDS selects other seeds, and SIMNODE_KEEP=DIR keeps the scenarios that disagree.
package meaning

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/rules/manual"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/sim"
)

func TestMain(m *testing.M) {
	tier.CollectLess()
	m.Run()
}

func registryOf(model sim.Model) registry {
	topics := registry{}
	for _, topic := range manual.Of(model) {
		topics[topic.Name] = topic
	}
	return topics
}

// tally counts the conditions that polling has read, those that when accepts, and those among them
// that change during their minute.
type tally struct{ conditions, accepted, crossed atomic.Int64 }

func TestScriptsMeanWhatTheySay(t *testing.T) {
	model := platforms.Model()
	topics := registryOf(model)
	var count tally
	t.Run("seed", func(t *testing.T) {
		for seed, end := tier.Seeds(tier.Sizes[uint64](300, 150, 5000)); seed < end; seed++ {
			t.Run(fmt.Sprint(seed), func(t *testing.T) {
				t.Parallel()
				w, err := drawWorld(seed)
				if err != nil {
					t.Fatal(err)
				}
				b := &bench{world: w, t: t, model: model, dir: t.TempDir()}
				b.check(topics, &count)
			})
		}
	})
	all, accepted, crossed := count.conditions.Load(), count.accepted.Load(), count.crossed.Load()
	t.Logf("of %d conditions, %d are accepted, and %d of those change", all, accepted, crossed)
	if all >= 100 && crossed < all/4 {
		t.Error("too few conditions are accepted and change, so that the check shows little")
	}
}

func (b *bench) check(topics registry, count *tally) {
	if o := b.run(nil, writing{}); o.err() != nil {
		isRightToFail := b.has("flips") && o.failure != nil && strings.Contains(o.failure.Error(), "speed")
		if !isRightToFail {
			b.report(o, "the world: %v", o.err())
		}
		return
	}
	b.checkInvariants()
	answers := b.answers(topics)
	owners := b.valuesByOwner(topics)
	for i := range 2 {
		c, ok := b.drawCondition(owners)
		if ok && b.checkCondition(c, count) {
			answers = merged(answers, byWhen(c.text, fmt.Sprint("condition", i)))
			b.traits["fixed"] = b.has("fixed") || strings.Contains(c.text, ".lon")
			b.traits["listed"] = b.has("listed") || strings.Contains(c.text, "parent")
		}
	}
	b.checkWritings(answers)
}

// checkInvariants polls what the kits say always holds.
func (b *bench) checkInvariants() {
	const moment = 0.5
	var rules tree
	invariants := b.texts("always")
	for i, c := range invariants {
		rules = merged(rules, byPolling(c, fmt.Sprint("invariant", i)))
	}
	if rules == nil {
		return
	}
	o := b.run(rules, writing{})
	if o.err() != nil {
		b.report(o, "polling the invariants: %v", o.err())
	}
	for i, c := range invariants {
		changes := append(o.series[fmt.Sprint("invariant", i)], sample{minute, 1})
		for k, change := range changes {
			if change.value == 0 && changes[k+1].at-change.at > moment {
				b.report(o, "from %.3f s to %.3f s it is false that %s", change.at, changes[k+1].at, c)
				break
			}
		}
	}
}

// answers returns rules that observe some events of the subject's parts, and its final state.
func (w *world) answers(topics registry) tree {
	var rules []any
	for name, topic := range w.ownersOfMembers(topics) {
		for _, event := range topic.Events {
			if event.Name != "MESSAGE" && w.rand.IntN(2) == 0 {
				rules = append(rules, tree{"on": name + "." + event.Name, "do": "count(" + name + "_" + event.Name + ")"})
			}
		}
	}
	const state = "observe(from_home, distance(home) / $L(100)); observe(from_site, distance(site) / $L(100)); " +
		"observe(in_tank, tank.level / ($M(1)))"
	const room = 24 // for other rules
	return tree{"rules": append(rules[:min(len(rules), room)], tree{"at": "$T(59.5137)", "do": state})}
}

// rewriting is a change that must not matter: from one writing of a world to another.
type rewriting struct {
	name     string
	from, to writing
	// needs lists the traits that the world must have.
	needs string
}

func rewritings() []rewriting {
	return []rewriting{
		{name: "a rule that does nothing", to: writing{idle: true}},
		{name: "a change of units", to: writing{units: true}},
		{name: "a process in place of rules", to: writing{process: true}},
		{name: "a change of place", to: writing{moved: true}, needs: "!fixed"},
		{name: "spawning", to: writing{spawned: true}, needs: "!fixed !listed !random"},
		{
			name: "a later time", needs: "!fixed !listed",
			from: writing{spawned: true, days: 1}, to: writing{spawned: true, days: 400},
		},
	}
}

// checkWritings compares the answers of the world under three of the rewritings.
func (b *bench) checkWritings(answers tree) {
	isUnfit := func(r rewriting) bool { return !b.has(strings.Fields(r.needs)...) }
	fitting := slices.DeleteFunc(rewritings(), isUnfit)
	outcomes := map[writing]outcome{}
	for _, i := range b.rand.Perm(len(fitting))[:3] {
		r := fitting[i]
		if _, hasRun := outcomes[r.from]; !hasRun {
			outcomes[r.from] = b.run(answers, r.from)
		}
		b.compare(r.name, outcomes[r.from], b.run(answers, r.to))
	}
}

func (b *bench) compare(change string, want, got outcome) {
	if err := errors.Join(want.err(), got.err()); err != nil {
		b.report(got, "%s: %v", change, err)
		return
	}
	either := maps.Clone(want.series)
	maps.Copy(either, got.series)
	for _, name := range slices.Sorted(maps.Keys(either)) {
		x, y := settled(want.series[name]), settled(got.series[name])
		if !slices.EqualFunc(x, y, isAlike) {
			b.report(got, "%s changes %s from\n%s\nto\n%s", change, name, brief(x), brief(y))
			b.keep(want)
			return
		}
	}
}

// settled leaves out the time in which new platforms cannot see each other yet.
func settled(samples []sample) []sample {
	return slices.DeleteFunc(slices.Clone(samples), func(s sample) bool { return s.at < firstPoll })
}

func isAlike(a, b sample) bool {
	const tolerance = 1e-4
	return math.Abs(a.at-b.at) < tolerance && math.Abs(a.value-b.value) < tolerance
}
