package platform

import (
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
	// commandStalled is a move whose store has run empty. It has failed unless the store is refilled
	// before the process waits for it.
	commandStalled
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
	// loops is the number of loops that repeat the call.
	loops int
	// nextWait is the index of the first wait that follows the call in the text.
	nextWait int
	// earliestWait is the lowest index of a wait that the process can come to after the call.
	earliestWait int
	// isInWait is set if the call is an argument of a wait.
	isInWait bool
	// isAwaited is set if a wait for the command's event follows the call in the text.
	isAwaited bool
	// opens holds the ownCommands that follow the call, and replaces all those of the part.
	opens, replaces []*ownCommand
	// clears empties the trays that hold the ends of the part's earlier commands.
	clears []listener
}

func (call *commandCall) give(p *Platform, do func(*script.Frame)) {
	p.undecided = slices.DeleteFunc(p.undecided, func(own *ownCommand) bool {
		return slices.Contains(call.replaces, own)
	})
	for _, own := range call.replaces {
		own.state.Of(p).Stage = noCommand
	}
	for _, l := range call.clears {
		l.run(p)
	}
	if call.clears != nil { // some of those ends may still be queued
		p.enqueue(call.clears, 0)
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

// stage returns noCommand if own is nil.
func (own *ownCommand) stage(p *Platform) commandStage {
	if own == nil {
		return noCommand
	}
	return own.state.Of(p).Stage
}

func (own *ownCommand) hasEnded(p *Platform) bool {
	stage := own.stage(p)
	if stage == commandStalled {
		return !own.ending.move.hasSupply(p)
	}
	return stage == commandSucceeded || stage == commandFailed
}

// note takes one of the signals of the ending, and reports whether it is about the command.
func (own *ownCommand) note(p *Platform, s *signal) bool {
	state, e := own.state.Of(p), &own.ending
	isRunning := state.Stage == commandRunning || state.Stage == commandStalled
	isOpen := isRunning || state.Stage == commandWithdrawing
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
	case hasFailed && e.move.stalls(p, s):
		state.Stage = commandStalled
	case hasFailed && isRunning:
		state.Stage = commandFailed
	case hasFailed:
		state.Stage = commandWithdrawn
	case s == e.done && isRunning:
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
