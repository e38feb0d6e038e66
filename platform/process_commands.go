package platform

import (
	"fmt"
	"reflect"
	"slices"
	"unsafe"

	"github.com/simnode/simnode/internal/rules/script"
)

// A process may give a command in one statement, and wait for its event in another, as in
// "move.go(site); wait(move.arrived)". That wait is for the process's own command: the end of
// another command does not count, and an end that has come meanwhile does. This file follows such
// commands, and those that a wait may have to withdraw.

// commandStage says what has become of a command.
type commandStage int32

const (
	// noCommand is the stage before the first command, and once a wait has ended with the command.
	noCommand commandStage = iota
	commandRunning
	commandSucceeded
	commandFailed
	// commandWithdrawing lasts until the part has answered a withdrawal. The command is then
	// commandWithdrawn, or commandServed if the withdrawal came too late.
	commandWithdrawing
	commandWithdrawn
	commandServed
)

type commandState struct {
	Stage commandStage
	// Marks counts the marks that commands have left in the platform's queue of signals. A signal
	// ahead of the last mark is about an earlier command. It is 0 between events.
	Marks int32
}

// ownCommand follows a process's latest command of those that one event announces.
type ownCommand struct {
	process *process
	slot    *Slot
	ending  ending
	state   State[commandState]
	// record is that of the event after a success, and that of the refusal after a failure.
	record keptRecord
	// mark is queued ahead of the signals of each command.
	mark []listener
}

// commandCall is a place where a process gives a command that has an end.
type commandCall struct {
	process *process
	member  *Member
	// use is the index in Member.uses.
	use int
	// isAwaited is set if a wait for the command's event follows the call in the text.
	isAwaited bool
	// opens holds the ownCommands that follow the call, and replaces all those of the part.
	opens, replaces []*ownCommand
}

// followed returns the action of the most recently compiled call of a command. do gives the command.
func (m *Member) followed(do func(*script.Frame)) func(*script.Frame) {
	isCompiling := func(pr *process) bool { return pr.rule == m.slot.compiler.currentRule }
	if m.endings == nil {
		return do
	}
	pr := firstWith(m.slot.template.processes, isCompiling)
	if pr == nil {
		return do
	}
	call := &commandCall{process: pr, member: m, use: len(m.uses) - 1}
	pr.calls = append(pr.calls, call)
	return func(f *script.Frame) {
		if call.replaces == nil {
			do(f)
		} else {
			call.give(platformOf(f), do)
		}
	}
}

func (call *commandCall) give(p *Platform, do func(*script.Frame)) {
	for _, own := range call.replaces {
		own.state.Of(p).Stage = noCommand
	}
	for _, own := range call.opens {
		state := own.state.Of(p)
		state.Stage = commandRunning
		state.Marks++
		own.record.keep(p, nil)
		p.enqueue(own.mark, 0)
	}
	p.commandingProcess = call.process.number()
	p.awaitsCommand = p.awaitsCommand || call.isAwaited
	do(&p.frame)
	p.commandingProcess = 0
	p.awaitsCommand = false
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
	for _, own := range pr.ownCommands {
		for _, call := range pr.calls {
			if call.member.slot == own.slot {
				own.follow(call)
			}
		}
	}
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

// stage returns noCommand if own is nil.
func (own *ownCommand) stage(p *Platform) commandStage {
	if own == nil {
		return noCommand
	}
	return own.state.Of(p).Stage
}

func (own *ownCommand) hasEnded(p *Platform) bool {
	stage := own.stage(p)
	return stage == commandSucceeded || stage == commandFailed
}

// note takes one of the signals of the ending, and reports whether it is about the command.
func (own *ownCommand) note(p *Platform, s *signal) bool {
	state, e := own.state.Of(p), &own.ending
	isOpen := state.Stage == commandRunning || state.Stage == commandWithdrawing
	if !isOpen || state.Marks > 0 {
		return false
	}
	hasFailed := e.failsWith(p, s, own.process)
	if hasFailed {
		own.record.keep(p, e.done.layout)
	} else if s == e.announced {
		own.record.keep(p, s.layout)
	}
	switch {
	case hasFailed && state.Stage == commandRunning:
		state.Stage = commandFailed
	case hasFailed:
		state.Stage = commandWithdrawn
	case s == e.done && state.Stage == commandRunning:
		state.Stage = commandSucceeded
	case s == e.done:
		state.Stage = commandServed
	}
	return true
}

// keptRecord is a field of the state that keeps the record of an event for a later one.
type keptRecord struct {
	offset, size uintptr
	padding      map[*script.Layout][]uintptr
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

func (r *keptRecord) inState(p *Platform) []byte {
	return unsafe.Slice((*byte)(unsafe.Add(unsafe.Pointer(p.core), r.offset)), r.size)
}

// keep stores "it", or zeros if the layout is nil. Padding is zero, since states are digested.
func (r *keptRecord) keep(p *Platform, layout *script.Layout) {
	kept := r.inState(p)
	clear(kept)
	if layout == nil {
		return
	}
	copy(kept, unsafe.Slice((*byte)(p.frame.It), layout.Size))
	for _, at := range r.padding[layout] {
		kept[at] = 0
	}
}

// restore makes a copy of the record "it".
func (r *keptRecord) restore(p *Platform) {
	p.frame.It = p.reserve(r.size)
	copy(unsafe.Slice((*byte)(p.frame.It), r.size), r.inState(p))
}
