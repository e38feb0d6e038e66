package platform

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/scenario"
)

// This file refuses a setting that changes during a run in a way that its part cannot follow.

// The values of the tag read, which says when a part reads a setting.
const (
	readInitial = "initial"
	readAtStart = "start"
	readAtSteps = "steps"
	readAsTrend = "trend"
	readAtUse   = "use"
	readAtWait  = "wait"
)

// readingOf returns when a part reads a setting, or "" if the part does not say.
func readingOf(f reflect.StructField) string {
	if isFormula(f) { // a formula cannot be computed before its record exists
		return cmp.Or(f.Tag.Get("read"), readAtUse)
	}
	return f.Tag.Get("read")
}

func isFormula(f reflect.StructField) bool {
	value, ok := reflect.New(f.Type).Interface().(formula)
	if !ok {
		return false
	}
	_, it := value.parts()
	return it != nil
}

// readingText says for the manual when a part reads a setting.
func readingText(f reflect.StructField) string {
	switch reading := readingOf(f); reading {
	case readInitial:
		return "an initial value"
	case readAtStart:
		return "read at the start"
	case readAtSteps:
		return "follows changes in steps"
	case readAsTrend:
		return "follows steps and steady changes"
	case readAtUse:
		return "read at each use"
	case readAtWait:
		return "read for each wait"
	case "":
		return ""
	default:
		panic(fmt.Sprintf("the tag read of %s is %q, not initial, start, steps, trend, use or wait", f.Name, reading))
	}
}

// compileSetting compiles a number within a setting, and notes its inputs.
func (s *Slot) compileSetting(node scenario.Node, in *scope, want script.Want) (e *script.Expr, _ *settingInputs) {
	c := s.compiler
	f, _ := s.settingAround(node)
	inputs := &settingInputs{template: s.template, hasRecord: in.it != nil}
	if f.Type != nil {
		inputs.reading = readingOf(f)
	}
	if f.Tag.Get("ahead") == "yes" {
		inputs.decisions = new(script.Decisions)
	}
	// One setting may cause another part to be installed.
	outer, outerDraws := c.settingInputs, c.scripts.HasDrawn
	c.settingInputs = inputs
	c.scripts.HasDrawn = false
	c.scripts.Traced(inputs.decisions, func() {
		inputs.names = c.scripts.Read(func() *script.Expr {
			e = c.values.expression(node, in, want)
			return e
		}).Names
	})
	s.template.settingsRead = append(s.template.settingsRead, inputs.names...)
	inputs.drifts = e.Drifts()
	inputs.draws = c.scripts.HasDrawn
	c.settingInputs = outer
	c.scripts.HasDrawn = outerDraws
	for _, input := range inputs.list {
		if input.slot != nil && !inputs.hasRecord {
			s.reads = append(s.reads, input.slot)
		}
	}
	return e, inputs
}

// settingAround returns the setting whose value is a node, or contains that node.
func (s *Slot) settingAround(node scenario.Node) (reflect.StructField, bool) {
	if s.part.settings == nil {
		return reflect.StructField{}, false
	}
	for _, f := range settingFields(s.part.settings) {
		rest, within := strings.CutPrefix(node.Path(), s.Setting(settingName(f)).Path())
		if within && (rest == "" || rest[0] == '.' || rest[0] == '[') {
			return f, true
		}
	}
	return reflect.StructField{}, false
}

// refuseMissedChange refuses a number if the part would miss a change of it. It needs all rules.
func (s *Slot) refuseMissedChange(n Number) {
	f, ok := s.settingAround(*n.node)
	if !ok || !n.Changes() {
		return
	}
	name := settingName(f)
	cause := cmp.Or(n.inputs.drifting(), "a value")
	isDelay := f.Tag.Get("unit") == "s" && !n.inputs.hasStandby && !n.inputs.isFollowed
	switch reading := n.inputs.reading; {
	case isDelay && (reading == readAtUse || reading == readAtWait) && s.compiler.endlessAtTimes(n) != "":
		refuseEndless(n, "use a finite time, and switch "+s.name+" off and on in rules with when")
	case reading == "" || reading == readAtUse || reading == readInitial:
	case reading == readAtWait && !n.Exponential():
	case reading == readAtWait && !n.canBeFollowed():
		n.node.Warn(warning.Refused,
			`keep the mean in a variable, and set that in a rule such as {every: 1 min, do: "mean = ..."}; `+stepsHelp,
			"%s cannot follow its mean during a wait, since %s changes gradually or at unknown times", name, cause)
	case reading == readAtWait:
	case !n.inputs.isFollowed:
		n.node.Warn(warning.Refused, s.changeHelp(f, n),
			"%s is read only when the platform starts, so it cannot follow %s", name,
			cmp.Or(n.inputs.changedByEvents(), cause))
	case !n.canBeFollowed():
		n.node.Warn(warning.Refused, s.changeHelp(f, n),
			"%s cannot follow %s, which changes it gradually or at unknown times", name, cause)
	default:
		s.refuseRivalCommand(f, n)
	}
}

// refuseRivalCommand refuses a setting whose changes would undo a command for the same value, where
// the author cannot be taken to mean that: a script restores it and so expects the command to last,
// or it is a drain that changes by itself, and would end a filling half way.
func (s *Slot) refuseRivalCommand(f reflect.StructField, n Number) {
	command := firstWith(s.members, func(m *Member) bool { return m.name == f.Tag.Get("command") })
	if command == nil || command.uses == nil {
		return
	}
	endsFilling := s.part.Role == StoreRole && n.drifts()
	isRestored := slices.ContainsFunc(command.uses, func(u Use) bool { return u.at.PassesOnly(n.node.Text()) })
	if !isRestored && !endsFilling {
		return
	}
	call := s.name + "." + command.name
	n.node.Warn(warning.Refused,
		fmt.Sprintf("write %q here, and set the variables manual and wanted in place of %s",
			"wanted if manual else "+n.node.Text(), call),
		"%s changes with %s, and each change would silently undo what %s has set",
		settingName(f), cmp.Or(n.inputs.drifting(), n.inputs.changedByEvents(), "the time"), call)
}

const stepsHelp = `a table can have "between: step"`

// changeHelp says how to change a setting that its part cannot follow, and how to keep it as it is.
func (s *Slot) changeHelp(f reflect.StructField, n Number) string {
	const keep = "to keep the first value, compute it in a variable that no rule changes"
	value := n.node.Text()
	switch command := f.Tag.Get("command"); {
	case command != "":
		return fmt.Sprintf("write its first value here, and add a rule such as {every: 1 min, do: %q}; %s; %s",
			s.name+"."+command+"("+value+")", stepsHelp, keep)
	case n.inputs.isFollowed:
		return fmt.Sprintf("write a variable here, and add a rule such as {every: 1 min, do: %q}; %s; %s",
			"VARIABLE = "+value, stepsHelp, keep)
	}
	return "write a value that does not change; " + keep
}

// Exponential reports whether the number is drawn from an exponential distribution. A wait of
// that length has no memory, so a part draws it again when Slot.Follow tells of another mean.
func (n Number) Exponential() bool { return n.expr != nil && n.expr.Exponential }
