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
	// announced is the event that tells scripts of the success. It equals done unless the command
	// is a move.
	announced *signal
	refusals  []*signal
	// move and endless are nil unless the ending is from MoveEnds.Add.
	move    *MoveEnds
	endless func(Use) string
}

// concerns reports whether one of the ending's signals, which is being heard, is about the command
// of a process.
func (e *ending) concerns(p *Platform, s *signal, pr *process) bool {
	return e.move == nil || e.move.concerns(p, s, pr)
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
	done.s.endsCommand = true
	for _, s := range refusals {
		e.refusals = append(e.refusals, s.s)
	}
	command.endings = append(command.endings, e)
}

// ExplainAbsence lets a run warn of a process that waits in vain for a signal that ends a command.
// why gets a platform at the end of the run, whose states it can read. It returns "" if the part is
// at work, and otherwise the reason why the signal will not come, such as "has no command".
func (s Signal[T]) ExplainAbsence(why func(p *Platform) string) { s.s.whyAbsent = why }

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
		if e.argument == "" || use.Has(e.argument) {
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
