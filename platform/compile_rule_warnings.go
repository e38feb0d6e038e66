package platform

import (
	"reflect"
	"slices"

	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/internal/warning"
	"github.com/simnode/simnode/sim"
)

// This file warns of two ways in which rules silently do something else than their author means.

// changesTo returns the changes that the rule's action makes to the names which a condition reads.
func (r *rule) changesTo(condition script.Reading) []script.Change {
	return slices.DeleteFunc(slices.Clone(r.changes), func(c script.Change) bool {
		return !slices.Contains(condition.Names, c.Name)
	})
}

// reviewConditions makes the results check each when rule that changes what its condition reads.
func (c *compiler) reviewConditions() {
	for _, t := range c.world.templates {
		for _, r := range t.conditions {
			changes := r.changesTo(r.trigger)
			if len(changes) == 0 || r.once {
				continue
			}
			t.isReadAtEnd = true
			path := r.node.Path()
			findDelayed := r.finderOfDelayed(c.builder)
			c.world.reviews = append(c.world.reviews, func(f *sim.Final) {
				r.warnIfStillTrue(f, t, path, changes[0].Name, findDelayed(f))
			})
		}
	}
}

// finderOfDelayed returns a function that finds the platforms in which the rule's action is still to
// come at the end. No final state tells that, so the engine reports the pending events.
func (r *rule) finderOfDelayed(b *sim.Builder) func(*sim.Final) map[sim.EntityID]bool {
	if r.due == nil {
		return func(*sim.Final) map[sim.EntityID]bool { return nil }
	}
	due := b.ReportPending(r.due)
	return func(f *sim.Final) map[sim.EntityID]bool {
		delayed := map[sim.EntityID]bool{}
		for _, pending := range f.Pending {
			if pending.Event == due {
				delayed[sim.EntityID(pending.Entity)] = true
			}
		}
		return delayed
	}
}

func (r *rule) warnIfStillTrue(f *sim.Final, t *template, path, changed string, delayed map[sim.EntityID]bool) {
	var first sim.EntityID
	t.each(f, func(p *Platform) {
		if first == 0 && t.ruling.Of(p).Holding&r.bit != 0 && !delayed[p.ID()] {
			first = p.ID()
		}
	})
	if first == 0 {
		return
	}
	remedy := "repeat the action in a for loop until the condition is false, or write a process that " +
		"waits for the condition"
	if r.due != nil {
		remedy = "replace the rule with a process such as \"while true: wait(CONDITION); wait(DELAY); ACTION\""
	}
	f.Warn(warning.StillTrue, r.name,
		"%s: the rule %s changes %s, but its condition is still true at the end in %s, and a when "+
			"rule runs again only after its condition has been false: %s; "+
			"if the rule is to run only once, add \"once: true\"",
		r.name, path, changed, t.world.Describe(f, first), remedy)
}

// warnOfChangedTests warns where two rules of one event test the same thing, and the first changes
// it. Such rules look like the branches of one if, but both can run.
func (c *compiler) warnOfChangedTests() {
	for _, t := range c.world.templates {
		for i, second := range t.rules {
			for _, first := range t.rules[:i] {
				name := t.changedTest(first, second)
				if name == "" {
					continue
				}
				second.node.Get("if").Warn(warning.ChangedTest,
					"join the two into one rule with if and else in its script, or put this rule first; "+
						"if it is to see the change, join them with a second if",
					"this tests %s after the rule %s has tested and changed it, so both can run for one event",
					name, first.node.Path())
				break
			}
		}
	}
}

// changedTest returns a name that two rules on the same event both test, and that the first rule
// changes in a way that may make the second run. It returns "" if there is none.
func (t *template) changedTest(first, second *rule) string {
	isShared := func(s *signal) bool { return s != nil && slices.Contains(first.triggers, s) }
	if first.delays != nil || !slices.ContainsFunc(second.triggers, isShared) {
		return ""
	}
	for _, change := range first.changesTo(first.test) {
		if slices.Contains(second.test.Names, change.Name) && !t.makesFalse(change, second.test) {
			return change.Name
		}
	}
	return ""
}

// makesFalse reports whether a test is certain to be false after a change, as stage == 1 is after
// stage = 2.
func (t *template) makesFalse(change script.Change, test script.Reading) (isFalse bool) {
	isOther := func(name string) bool { return name != change.Name && t.owns(name) }
	if change.Set == nil || test.NeedsEvent() || test.Drifts || slices.ContainsFunc(test.Names, isOther) {
		return false
	}
	blank := &Platform{world: t.world, template: t, core: (*core)(reflect.New(t.stateType()).UnsafePointer())}
	blank.suppose(0, func(f *script.Frame) {
		change.Set(f)
		isFalse = !test.Bool(f)
	})
	return isFalse
}
