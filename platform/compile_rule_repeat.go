package platform

import (
	"math"
	"reflect"
	"slices"
	"unsafe"

	"github.com/simnode/simnode/internal/rules/script"
)

// This file finds the when rules that can run again; see rule_repeat.go.

// repeating returns the action of a rule, which rearms the rule if the rule can run again.
func (r *rule) repeating(t *template, act func(*Platform)) func(*Platform) {
	if r.when == nil || r.when.Const || !r.when.OK() || r.once {
		return act
	}
	rep := &repetition{}
	r.watchVariables(t, rep)
	commands := r.changingCommands(t)
	for _, m := range r.attributes {
		r.watchAttribute(m, commands, rep)
	}
	if rep.names == nil {
		return act
	}
	for _, m := range commands {
		if m.lateChange != nil {
			m.lateChange.awaiting |= r.bit
			rep.isAwaiting = true
		}
	}
	for _, setting := range t.lateSettings {
		if slices.ContainsFunc(setting.inputs.list, r.assigns) {
			setting.change.awaiting |= r.bit
			rep.isAwaiting = true
		}
	}
	if rep.isAwaiting && t.late.template == nil {
		t.late = State[lateChanges]{t, t.addField("late_changes", reflect.TypeFor[lateChanges]())}
	}
	r.repetition = rep
	return func(p *Platform) { r.actAndRearm(p, act) }
}

// assigns reports whether the rule's action changes a variable that a setting reads.
func (r *rule) assigns(input settingInput) bool {
	isOfVariable := func(c script.Change) bool { return c.Name == input.variable.Name }
	return input.variable != nil && slices.ContainsFunc(r.changes, isOfVariable)
}

// watchVariables adds the variables, and the attributes of every platform, that the action assigns
// and the condition reads.
func (r *rule) watchVariables(t *template, rep *repetition) {
	for _, name := range r.trigger.Names {
		changes := slices.DeleteFunc(slices.Clone(r.changes), func(c script.Change) bool {
			return c.Name != name
		})
		mayLeaveTrue := func(c script.Change) bool {
			is, known := t.valueAfter(c, r.trigger)
			return is || !known
		}
		if t.slot(name) != nil || !slices.ContainsFunc(changes, mayLeaveTrue) {
			continue
		}
		if v := t.variable(name); v != nil && v.initial.OK() {
			rep.add(name, v.fingerprint(changes))
		} else if isOwnName(name) {
			rep.add(name, fingerprintOf(t.scope().own(name)))
		}
	}
}

// changingCommands returns the commands of the rule's action that change a part each time.
func (r *rule) changingCommands(t *template) (commands []*Member) {
	for _, s := range t.slots {
		for _, m := range s.members {
			changes := func(u Use) bool { return u.rule == r && (!m.sets || u.isComputed()) }
			if (m.adds || m.lateChange != nil) && slices.ContainsFunc(m.uses, changes) {
				commands = append(commands, m)
			}
		}
	}
	return commands
}

// isComputed reports whether an argument can differ from one call to the next.
func (u Use) isComputed() bool {
	for _, value := range u.values {
		if !value.Const && !value.Lasting {
			return true
		}
	}
	return false
}

// watchAttribute adds an attribute that the condition reads, if one of the commands changes its part.
func (r *rule) watchAttribute(attribute *Member, commands []*Member, rep *repetition) {
	if attribute.args != nil || attribute.result.Kind != script.Number {
		return
	}
	part := attribute.slot
	name := part.name + "." + attribute.name
	for _, m := range commands {
		isLate := m.lateChange != nil && m.lateChange.part == part.name
		if isLate {
			m.lateChange.reading |= r.bit
			rep.names = append(rep.names, name)
		}
		if m.slot == part {
			rep.add(name, fingerprintOf(attribute.expr()))
		}
	}
}

func (rep *repetition) add(name string, fingerprint func(*script.Frame) uint64) {
	rep.names = append(rep.names, name)
	rep.amounts = append(rep.amounts, fingerprint)
}

// fingerprintOf compiles the fingerprint of a number or a handle.
func fingerprintOf(e *script.Expr) func(*script.Frame) uint64 {
	if e.Type.Kind == script.Handle {
		return e.Handle
	}
	return func(f *script.Frame) uint64 { return math.Float64bits(e.Number(f)) }
}

// fingerprint compiles the fingerprint of a variable, to which an action makes some changes.
func (v *variable) fingerprint(changes []script.Change) func(*script.Frame) uint64 {
	if v.list == nil {
		size := goType(v.Type).Size()
		return func(f *script.Frame) uint64 { return mixBytes(unsafe.Add(f.Self, v.Offset), size) }
	}
	list := v.Variable().List
	_, size := v.Type.Element()
	mayKeepLength := slices.ContainsFunc(changes, func(c script.Change) bool {
		return c.By == 0 || (c.By < 0) != (changes[0].By < 0)
	})
	// Going through the elements each time would make emptying a long list take quadratic time.
	if !mayKeepLength {
		size = 0
	}
	return func(f *script.Frame) uint64 {
		first, n := list(f)
		return mix(mixBytes(first, uintptr(n)*size), uint64(n))
	}
}
