package platform

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/simnode/simnode/internal/rules/script"
)

// This file finds the commands that a process must follow beyond their statements, and adds the
// states for them.

// followed returns the action of the most recently compiled call of a command, which do gives.
func (m *Member) followed(do func(*script.Frame)) func(*script.Frame) {
	if m.endings == nil {
		return do
	}
	pr := m.slot.template.processOf(m.slot.compiler.currentRule)
	if pr == nil {
		return do
	}
	call := &commandCall{process: pr, member: m, use: len(m.uses) - 1, nextWait: len(pr.waits)}
	call.loops = m.slot.compiler.scripts.Loops()
	call.earliestWait = m.uses[call.use].at.EarliestWait() - 1
	call.isInWait = pr.isCompilingWait
	pr.calls = append(pr.calls, call)
	return func(f *script.Frame) {
		if call.replaces == nil && call.clears == nil {
			do(f)
		} else {
			call.give(platformOf(f), do)
		}
	}
}

// endingWith returns the ending of the call that an event announces, or nil.
func (call *commandCall) endingWith(event *signal) *ending {
	use := call.member.uses[call.use]
	return firstWith(call.member.endings, func(e *ending) bool {
		return e.announced == event && e.appliesTo(use) && (e.endless == nil || e.endless(use) == "")
	})
}

// outlasts reports whether the call's end, which an event announces, can come after its statement.
func (call *commandCall) outlasts(event *signal) bool {
	return call.endingWith(event) != nil && call.member.uses[call.use].awaits == nil
}

// awaitLastCall is for a wait for an event. It returns the ending of the last call so far that the
// event announces, or nil.
func (pr *process) awaitLastCall(event *signal) *ending {
	for _, call := range slices.Backward(pr.calls) {
		if call.outlasts(event) {
			call.isAwaited = true
			return call.endingWith(event)
		}
	}
	return nil
}

// followCommands adds the ownCommands that the waits need. A process whose commands all end within
// their waits needs none.
func (pr *process) followCommands(t *template) {
	for _, w := range pr.waits {
		for _, c := range w.causes {
			mayWithdraw := c.ending != nil && c.ending.withdraw != nil && len(w.causes) > 1
			if c.event != nil || mayWithdraw {
				pr.addOwnCommand(t, c.announcer())
			}
		}
	}
	for _, w := range pr.waits {
		for i := range w.causes {
			c := &w.causes[i]
			c.own = pr.ownCommandOf(c.announcer())
			w.withdraws = w.withdraws || (c.canWithdraw() && len(w.causes) > 1)
		}
	}
	for _, w := range pr.waits {
		for i := range w.causes {
			c := &w.causes[i]
			c.mayGoOn = c.canWithdraw() && pr.mayAwaitAgain(w, c)
		}
	}
	for _, own := range pr.ownCommands {
		for _, call := range pr.calls {
			if call.member.slot == own.slot {
				own.follow(call)
			}
		}
	}
}

// mayAwaitAgain reports whether the wait after w can be for the command of one of its causes: a wait
// further down names the command, or w itself does, in a loop that does not give the command anew.
func (pr *process) mayAwaitAgain(w *processWait, c *cause) bool {
	isOutsideLoop := func(call *commandCall) bool {
		return call.member.slot == c.own.slot && call.nextWait < w.Number && call.loops < w.loops
	}
	names := func(later *processWait) bool { return later.names(c.own) }
	return slices.ContainsFunc(pr.waits[w.Number:], names) ||
		(c.event != nil && slices.ContainsFunc(pr.calls, isOutsideLoop))
}

func (pr *process) ownCommandOf(event *signal) *ownCommand {
	return firstWith(pr.ownCommands, func(own *ownCommand) bool { return own.ending.announced == event })
}

func (pr *process) addOwnCommand(t *template, event *signal) {
	call := firstWith(pr.calls, func(call *commandCall) bool { return call.outlasts(event) })
	if call == nil || pr.ownCommandOf(event) != nil {
		return
	}
	own := &ownCommand{process: pr, slot: call.member.slot, ending: *call.endingWith(event)}
	if own.ending.move != nil {
		own.ending.move.prepare()
	}
	name := fmt.Sprintf("process_%d_%s_%s", pr.number(), own.slot.name, event.name)
	own.state = State[commandState]{t, t.addField(name, reflect.TypeFor[commandState]())}
	own.record = t.addRecord(name+"_record", max(event.layout.Size, own.ending.done.layout.Size))
	own.mark = []listener{{run: func(p *Platform) { own.state.Of(p).Marks-- }}}
	pr.ownCommands = append(pr.ownCommands, own)
}

// follow takes a call of any command of the part.
func (own *ownCommand) follow(call *commandCall) {
	if !call.member.replaces(&own.ending) {
		return
	}
	call.replaces = append(call.replaces, own)
	e := call.endingWith(own.ending.announced)
	if e == nil {
		return
	}
	call.opens = append(call.opens, own)
	for _, s := range e.refusals {
		if !slices.Contains(own.ending.refusals, s) {
			own.ending.refusals = append(slices.Clip(own.ending.refusals), s)
		}
	}
	if e.argument != "" { // the part must tell whether the command was cut short
		call.member.uses[call.use].isAwaited = true
	}
}

// replaces reports whether the command takes the place of one of the same part with the ending e.
// A command from DefineEnds runs beside the part's other commands, as a climb does beside a move.
func (m *Member) replaces(e *ending) bool {
	done := m.endings[0].done
	return done == e.done || (done.addressee == nil && e.done.addressee == nil)
}

// addWithdrawal adds the state that a process needs if one of its waits can withdraw a command.
func (pr *process) addWithdrawal(t *template) {
	if !pr.withdraws() {
		return
	}
	var size uintptr
	for _, w := range pr.waits {
		if w.withdraws && w.IfFulfilled != nil {
			size = max(size, w.IfFulfilled.Size)
		}
	}
	name := fmt.Sprintf("process_%d_withdrawal", pr.number())
	pr.withdrawal = State[withdrawalState]{t, t.addField(name, reflect.TypeFor[withdrawalState]())}
	pr.withdrawalRecord = t.addRecord(name+"_record", size)
}

func (pr *process) withdraws() bool {
	return slices.ContainsFunc(pr.waits, func(w *processWait) bool { return w.withdraws })
}

func (t *template) addRecord(field string, size uintptr) keptRecord {
	r := keptRecord{size: size, padding: t.compiler.records.padding}
	if size > 0 {
		// The default lets a checkpoint that lacks the field continue.
		words := reflect.ArrayOf(int(size+7)/8, reflect.TypeFor[uint64]())
		r.offset = t.addField(field, reflect.StructOf([]reflect.StructField{{Name: "Words", Type: words, Tag: `default:""`}}))
	}
	return r
}
