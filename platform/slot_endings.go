package platform

import (
	"slices"

	"github.com/simnode/simnode/sim"
)

// This file lets a process wait for the end of a part's command.

// ending holds the signals that end a command.
type ending struct {
	// argument is empty unless the ending applies only to calls that have this argument.
	argument string
	done     *signal
	// announced is the event that tells scripts of the success. It equals done unless only processes
	// hear done.
	announced *signal
	refusals  []*signal
	// move and endless are nil unless the ending is from MoveEnds.Add.
	move    *MoveEnds
	endless func(Use) string
	// withdraw is what Member.WithdrawWith was given, or nil.
	withdraw func(*Platform) Withdrawal
}

func (e *ending) appliesTo(use Use) bool { return e.argument == "" || use.Has(e.argument) }

// signals returns all signals that tell of the command's end.
func (e *ending) signals() []*signal {
	return append([]*signal{e.announced, e.done}, e.refusals...)
}

// failsWith reports whether a signal, which is being heard, tells that the command of a process has
// failed.
func (e *ending) failsWith(p *Platform, s *signal, pr *process) bool {
	if s == e.done {
		return s.isFailure(p)
	}
	return slices.Contains(e.refusals, s) && (e.move == nil || e.move.concerns(p, s, pr))
}

// EndsWith lets a process wait for a command, as in wait(saw.work(5 min)). The wait is true once the
// part raises done, and false once it raises one of the refusals. Each call of the command must end
// with one of them, so raise a signal from NewSignal when the command is cancelled. done must be from
// DefineSignal.
func EndsWith[T any](command *Member, done Signal[T], refusals ...Signal[T]) {
	EndsLaterWith(command, "", done, refusals...)
}

// EndsLaterWith follows EndsWith, and replaces its signals for the calls that have an argument which
// prolongs the command, as hold does for a request. The process then gets no record with done.
func EndsLaterWith[T any](command *Member, argument string, done Signal[T], refusals ...Signal[T]) {
	e := &ending{argument: argument, done: done.s, announced: done.s}
	done.s.markEnd(endsInSuccess)
	for _, s := range refusals {
		s.s.markEnd(endsInFailure)
		e.refusals = append(e.refusals, s.s)
	}
	command.endings = append(command.endings, e)
}

// Withdrawal says what a part has done with a command whose wait has ended for another cause.
type Withdrawal uint8

const (
	// NotWithdrawn is for a command that goes on.
	NotWithdrawn Withdrawal = iota
	// Withdrawn is for a command that has ended.
	Withdrawn
	// WithdrawalAsked is for a command that may yet succeed. The process goes on once the part has
	// raised one of the signals that end the command.
	WithdrawalAsked
)

// WithdrawWith follows EndsWith or EndsLaterWith. If a process's wait for that end is ended by
// another cause, withdraw is called. Without WithdrawWith, the command goes on.
func (m *Member) WithdrawWith(withdraw func(p *Platform) Withdrawal) {
	m.endings[len(m.endings)-1].withdraw = withdraw
}

// awaitLastUse marks the most recently compiled call of the command as an argument of a wait. It
// returns how that call ends, or nil if no process can wait for it. m may be nil. isAlone is set if
// the wait has no other argument.
func (m *Member) awaitLastUse(isAlone bool) (found *ending) {
	if m == nil {
		return nil
	}
	use := &m.uses[len(m.uses)-1]
	use.isAwaited = true
	for _, e := range m.endings {
		if e.appliesTo(*use) {
			found = e
		}
	}
	if found != nil && isAlone {
		use.awaits = found.done
	}
	if found != nil && found.move != nil {
		found.move.prepare()
		if found.endless == nil {
			return found
		}
		if help := found.endless(*use); help != "" {
			use.Errorf(help+", or write it as a statement of its own", "a process cannot wait for this move, since it need not end")
		}
	}
	return found
}

// IsFollowedByWait reports whether a process gives the part a command, and further down in its text
// waits for something other than the end of that command.
func (s *Slot) IsFollowedByWait() bool {
	isOther := func(w *processWait) bool { return w.causes[0].own == nil || w.causes[0].own.slot != s }
	return slices.ContainsFunc(s.template.processes, func(pr *process) bool {
		return slices.ContainsFunc(pr.calls, func(call *commandCall) bool {
			return call.member.slot == s && slices.ContainsFunc(pr.waits[call.nextWait:], isOther)
		})
	})
}

// EachEnded is like Each, but for any part, and only for the platforms that have given their last
// command: their processes have waited for commands and ended, and they have no rules or inputs.
func (s *Slot) EachEnded(f *sim.Final, yield func(p *Platform)) {
	t := s.template
	if t.rules != nil || s.Accepts() || !slices.ContainsFunc(t.processes, (*process).hasCommands) {
		return
	}
	t.each(f, func(p *Platform) {
		if !slices.ContainsFunc(t.processes, func(pr *process) bool { return pr.current(p) != nil }) {
			yield(p)
		}
	})
}
