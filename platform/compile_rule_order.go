package platform

import (
	"reflect"
	"slices"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/rules/script"
)

// refuseChangedTests refuses two rules of one event whose tests exclude each other, if the first
// makes the test of the second true. Such rules look like the branches of one if, but both run.
func (c *compiler) refuseChangedTests() {
	for _, t := range c.world.templates {
		for i, second := range t.rules {
			for _, first := range t.rules[:i] {
				name := t.changedTest(first, second)
				if name == "" {
					continue
				}
				second.node.Get("if").Warn(warning.Refused,
					"if only one is to run, put this rule first; if it is to see the change, move it "+
						"into the other rule's script, as \"if TEST: ACTION\"",
					"this tests %s after the rule %s has tested and changed it, so both can run for one event",
					name, first.node.Path())
				break
			}
		}
	}
}

// changedTest returns the name whose change by the first of two rules on the same event leads from
// the test of that rule to the test of the second. It returns "" if there is none.
func (t *template) changedTest(first, second *rule) string {
	isShared := func(s *signal) bool { return s != nil && slices.Contains(first.triggers, s) }
	if first.delays != nil || first.test.Expr == nil || second.test.Expr == nil ||
		!slices.ContainsFunc(second.triggers, isShared) {
		return ""
	}
	for _, change := range first.changes {
		stays, isFirstKnown := t.valueAfter(change, first.test)
		follows, _ := t.valueAfter(change, second.test)
		isStep := isFirstKnown && !stays && follows
		if isStep || change.Crosses(first.test.Threshold, second.test.Threshold) {
			return change.Name
		}
	}
	return ""
}

// valueAfter returns the value of a test that a change alone decides, as stage = 2 does stage == 1.
func (t *template) valueAfter(change script.Change, test script.Reading) (is, known bool) {
	isOther := func(name string) bool { return name != change.Name && t.owns(name) }
	if change.Set == nil || !test.OK() || test.NeedsEvent() || test.Drifts() ||
		!slices.Contains(test.Names, change.Name) || slices.ContainsFunc(test.Names, isOther) {
		return false, false
	}
	t.world.frameSlots = t.compiler.scripts.Slots
	blank := &Platform{world: t.world, template: t, core: (*core)(reflect.New(t.stateType()).UnsafePointer())}
	blank.suppose(0, func(f *script.Frame) {
		change.Set(f)
		is = test.Bool(f)
		known = true
	})
	return is, known
}
