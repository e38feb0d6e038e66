package platform

import (
	"fmt"
	"math"
	"reflect"
	"slices"
	"unsafe"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// This file compiles the key stretch, and the name for the time since a rule's last turn.

const elapsedName = "elapsed"

// stretch reads the largest factor of a period. It returns 1 after a problem.
func (vc *valueCompiler) stretch(node scenario.Node) Stretch {
	const help = "write how many times as long the period may become, as in stretch: 8"
	e := vc.fixed(node, script.Want{})
	if !e.OK() {
		return 1
	}
	if e.Type != plainType() {
		node.Errorf(help, "expected a factor, not %v", e.Type)
		return 1
	}
	factor := e.Number(nil)
	if factor != math.Trunc(factor) || factor < 1 || factor > sim.MaxStretch {
		node.Errorf(help, "%g is not a whole number from 1 to %d", factor, sim.MaxStretch)
		return 1
	}
	return Stretch(factor)
}

// addPeriodic makes an event of the template's platforms periodic. field names its state.
func (t *template) addPeriodic(field string, event sim.Event[sim.None], most Stretch) *Periodic {
	offset := t.addField(field, reflect.TypeFor[turnState]())
	e := &Periodic{state: State[turnState]{t, offset}}
	turnOf := func(state *core) *sim.Turn {
		return &(*turnState)(unsafe.Add(unsafe.Pointer(state), offset)).Turn
	}
	t.compiler.deferred.handlers = append(t.compiler.deferred.handlers, func(of *template) {
		if of == t {
			e.periodic = sim.DefinePeriodic(t.kind, event, max(int(most), 1), turnOf)
		}
	})
	return e
}

// readStretch reads the rule's key stretch. With misspelt, every may be among the unknown keys.
func (r *rule) readStretch(t *template, misspelt bool) {
	node := r.node.Get("stretch")
	switch {
	case !node.Written():
	case r.node.Get("every").Written():
		r.stretch = t.compiler.values.stretch(node)
	case !misspelt:
		node.Key().Errorf("trigger the rule with every, as in every: 5 s, or remove stretch",
			"the rule has no period that could stretch")
	}
}

// elapsed compiles that name in a periodic rule, or returns nil.
func (s *scope) elapsed(name string) *script.Expr {
	if name != elapsedName || s.periodic == nil {
		return nil
	}
	layout := s.compiler.common.layoutOf(reflect.TypeFor[turnRecord]())
	s.periodic.elapsed = layout
	e := script.FieldOfIt(layout, layout.Fields[0]).Within(0, math.Inf(1))
	e.Yields = true
	return e
}

// definePeriodicTimer sets r.periodicTimer, if the rule may stretch or if elapsed is among the
// names that it reads. It returns the layout of the rule's record, which is nil otherwise.
func (r *rule) definePeriodicTimer(t *template, names []string) *script.Layout {
	// A script that only has a local of that name asks for the name too, but does not read it.
	readsElapsed := r.elapsed != nil && slices.Contains(names, elapsedName)
	if r.every == nil || (r.stretch == 0 && !readsElapsed) {
		return nil
	}
	r.periodicTimer = t.addPeriodic(fmt.Sprintf("rule_%d_turns", len(t.rules)), r.timer, r.stretch)
	return t.compiler.common.layoutOf(reflect.TypeFor[turnRecord]())
}

// refuseSums refuses the additions of a rule that come out smaller when the rule takes fewer turns.
func (r *rule) refuseSums(additions []script.Addition) {
	if r.stretch <= 1 || r.once {
		return
	}
	for _, a := range additions {
		if r.addsInEachTurn(a) {
			a.At.Warn(warning.Refused,
				"make the amount depend on elapsed, as in fuel -= 2 L/s * elapsed, or move it to a rule without stretch",
				"this adds up once in each turn, and the rule takes up to %d times fewer turns while it is stretched",
				r.stretch)
		}
	}
}

// addsInEachTurn reports whether nothing in the rule can make up for the turns that are left out:
// neither the amount nor its conditions depend on the time, on a local or on what the rule changes.
func (r *rule) addsInEachTurn(a script.Addition) bool {
	names := slices.Concat(a.Names, r.test.Names)
	for _, test := range a.Tests {
		names = append(names, test.Names...)
	}
	mayAdapt := func(name string) bool {
		isChanged := func(c script.Change) bool { return c.Name == name }
		return slices.Contains([]string{"", elapsedName, "now", "time_of_day"}, name) ||
			slices.ContainsFunc(r.changes, isChanged)
	}
	resets := func(c script.Change) bool { return c.Name == a.Target && c.Set != nil }
	return !a.IsInLoop && !slices.ContainsFunc(names, mayAdapt) && !slices.ContainsFunc(r.changes, resets)
}
