package platform

import (
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/base/feature"
	"github.com/simnode/simnode/internal/rules/script"
)

// This file tells a part whether the scripts could learn what has become of its commands.

// Attention knows which scripts follow a part. Its methods are for Slot.Later.
type Attention struct {
	slot     *Slot
	readings []attributeReading
}

type attributeReading struct {
	// by is a rule, or that of a process. It is nil for a setting.
	by   *rule
	name string
	// isInWait is set for an argument of a wait.
	isInWait bool
}

// Removes reports whether a script of the template calls remove(). It is for Slot.Later.
func (s *Slot) Removes() bool { return s.template.removes }

// Attention must be called once the part has declared its attributes.
func (s *Slot) Attention() *Attention {
	a := &Attention{slot: s}
	for _, m := range s.members {
		if m.args != nil || m.standard {
			continue
		}
		compile := m.compile
		m.compile = func(call *script.Call) *script.Expr {
			r := attributeReading{by: s.compiler.currentRule, name: m.name}
			if pr := s.template.processOf(r.by); pr != nil {
				r.isInWait = pr.isCompilingWait
			}
			a.readings = append(a.readings, r)
			return compile(call)
		}
	}
	return a
}

// processOf returns the process that has the rule, or nil.
func (t *template) processOf(r *rule) *process {
	return firstWith(t.processes, func(pr *process) bool { return pr.rule == r })
}

// actors returns the scripts other than a process, which may be nil, that name one of the events or
// attributes that pass the tests. A rule that only records statistics does not count.
func (a *Attention) actors(except *process, event func(*signal) bool, attribute func(string) bool) []*rule {
	t := a.slot.template
	return slices.DeleteFunc(t.scripts(), func(r *rule) bool {
		reads := slices.ContainsFunc(a.readings, func(o attributeReading) bool { return o.by == r && attribute(o.name) })
		if pr := t.processOf(r); pr != nil {
			return pr == except || !(reads || pr.awaitsEvent(event))
		}
		return r.changes == nil || !(reads || slices.ContainsFunc(r.triggers, event))
	})
}

// effectsOf returns the variables and parts that some scripts change, also through other scripts
// than the given process.
func (t *template) effectsOf(scripts []*rule, except *process) (names []string) {
	isChanged := func(name string) bool { return slices.Contains(names, name) }
	isOfChangedPart := func(s *signal) bool {
		return slices.ContainsFunc(t.slots, func(slot *Slot) bool { return isChanged(slot.name) && slices.Contains(slot.signals, s) })
	}
	for i := 0; i < len(scripts); i++ {
		names = append(names, namesOf(scripts[i].changes, func(c script.Change) string { return c.Name })...)
		for _, r := range t.scripts() {
			follows := slices.ContainsFunc(slices.Concat(r.reads, r.trigger.Names, r.test.Names), isChanged) ||
				slices.ContainsFunc(r.triggers, isOfChangedPart)
			if follows && r != except.rule && !slices.Contains(scripts, r) {
				scripts = append(scripts, r)
			}
		}
	}
	return names
}

// namesPart reports whether the wait is for an event or a command of a part, or for a condition on
// it.
func (w *processWait) namesPart(s *Slot) bool {
	return slices.ContainsFunc(w.causes, func(c cause) bool {
		return c.slot == s || slices.Contains(s.signals, c.event) || slices.Contains(c.reads, s.name)
	})
}

// Unawaited stands for the calls of a command that processes give without a wait, and of whose end
// no script can learn. That is harmless as long as the command is carried out at once. Otherwise
// the part fails the run, since the process would go on as if it had been.
type Unawaited struct {
	calls []*commandCall
	what  string
}

// Unawaited returns nil unless the command has such calls among those that pass a test.
func (a *Attention) Unawaited(command *Member, counts func(Use) bool) *Unawaited {
	var calls []*commandCall
	for _, pr := range a.slot.template.processes {
		for _, call := range pr.calls {
			if call.member == command && counts(command.uses[call.use]) && !a.isFollowed(call) {
				calls = append(calls, call)
			}
		}
	}
	if calls == nil {
		return nil
	}
	a.slot.compiler.builder.Uses(feature.Unawaited)
	return &Unawaited{calls: calls}
}

// isFollowed reports whether a script may learn what has become of a call.
func (a *Attention) isFollowed(call *commandCall) bool {
	pr := call.process
	isOfPart := func(s *signal) bool { return slices.Contains(a.slot.signals, s) }
	looks := func(r attributeReading) bool { return r.by == nil || (r.by == pr.rule && !r.isInWait) }
	// A wait that gives the part another command learns nothing of this one.
	awaits := func(w *processWait) bool {
		return w.namesPart(a.slot) && !slices.ContainsFunc(w.causes, func(c cause) bool { return c.slot == a.slot })
	}
	// The part cannot tell the calls of other scripts from this one.
	isByOther := func(u Use) bool { return u.rule != pr.rule }
	return call.isInWait || slices.ContainsFunc(call.member.uses, isByOther) ||
		slices.ContainsFunc(a.readings, looks) ||
		slices.ContainsFunc(pr.waits[call.earliestWait:], awaits) ||
		len(a.actors(pr, isOfPart, func(string) bool { return true })) > 0
}

// MustBeServed is for a command without whose success the process cannot go on. The run fails if
// isPending holds when a wait after the call ends. what says that to people. u may be nil.
func (u *Unawaited) MustBeServed(isPending func(*Platform) bool, what string) {
	if u == nil {
		return
	}
	u.what = what + ", but the process has gone on without waiting for it"
	for _, call := range u.calls {
		pr := call.process
		pr.afterWait = append(pr.afterWait, func(p *Platform, w *processWait) {
			hadTime := p.Now().Sub(pr.state.Of(p).Since) > p.world.lookahead.Mul(2)
			if call.isPassedAt(w) && hadTime && isPending(p) {
				call.fail(p, u.what)
			}
		})
	}
}

// FailIfPassed follows MustBeServed. It is for a command that has been served late, or refused. It
// ends the run if the process is at a wait after the call. u may be nil.
func (u *Unawaited) FailIfPassed(p *Platform) {
	if u == nil {
		return
	}
	for _, call := range u.calls {
		if w := call.process.current(p); w != nil && call.isPassedAt(w) {
			call.fail(p, u.what)
		}
	}
}

func (call *commandCall) isPassedAt(w *processWait) bool {
	return w.Number > call.nextWait && !w.namesPart(call.member.slot)
}

// IsLeft reports whether the process has ended with remove(). It is for the signal removed. u may
// be nil.
func (u *Unawaited) IsLeft(p *Platform) bool {
	return u != nil && slices.ContainsFunc(u.calls, func(call *commandCall) bool {
		return call.process.script.Removes && call.process.current(p) == nil
	})
}

// FailAsLeft ends the run for a command that the removal of its platform has cut short. undo is the
// command by which a script says that it means that. p may be any platform.
func (u *Unawaited) FailAsLeft(p *Platform, undo string) {
	call := u.calls[0]
	call.fail(p, fmt.Sprintf("remove() has cut this command short, without %s.%s() before it", call.member.slot.name, undo))
}

func (call *commandCall) fail(p *Platform, what string) {
	m := call.member
	m.uses[call.use].at.Fail(&p.frame, "%s: write wait(%s.%s(...))", what, m.slot.name, m.name)
}
