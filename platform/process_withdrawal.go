package platform

import (
	"slices"

	"github.com/simnode/simnode/internal/rules/script"
)

// When a wait ends, it withdraws those of its commands that are still pending. A buffer may have
// served a get or a put by the time that it learns of the withdrawal. So that no item is lost or
// doubled, the process goes on only with the buffer's answer, and a command that was served counts
// as the first to end.
//
// A command is kept if the process's very next wait is for it again. Where the text of the process
// allows that, the withdrawal is put off until that wait begins, in the same event.

// withdrawalState holds how a wait has ended, while the wait lasts for the answers of parts.
type withdrawalState struct {
	// Outcome is script.Pending unless the process is waiting for such answers.
	Outcome script.Outcome
	// IsServed is set if a request, get or put has ended the wait with success.
	IsServed bool
}

func (c *cause) canWithdraw() bool { return c.own != nil && c.own.ending.withdraw != nil }

// isWithdrawing reports whether the wait that the process is at has ended, but for the answers.
func (pr *process) isWithdrawing(p *Platform, w *processWait) bool {
	return w.withdraws && pr.withdrawal.Of(p).Outcome != script.Pending
}

// withdraw withdraws the pending commands of a wait that has ended. It returns the outcome, or
// script.Pending if a part has yet to answer.
func (pr *process) withdraw(p *Platform, w *processWait, ended withdrawalState) script.Outcome {
	for i := range w.causes {
		c := &w.causes[i]
		if !c.canWithdraw() || c.own.stage(p) != commandRunning {
			continue
		}
		if c.mayGoOn {
			p.undecided = append(p.undecided, c.own)
		} else {
			c.own.withdraw(p)
		}
	}
	if !w.awaitsAnswer(p) {
		return ended.Outcome
	}
	for _, own := range p.undecided { // Time passes, so they cannot wait for the script.
		own.withdraw(p)
	}
	p.undecided = p.undecided[:0]
	*pr.withdrawal.Of(p) = ended
	if ended.Outcome == script.Fulfilled {
		pr.withdrawalRecord.keep(p, w.IfFulfilled)
	}
	return script.Pending
}

func (own *ownCommand) withdraw(p *Platform) {
	if own.stage(p) != commandRunning {
		return
	}
	switch own.ending.withdraw(p) {
	case Withdrawn:
		own.state.Of(p).Stage = commandWithdrawn
	case WithdrawalAsked:
		own.state.Of(p).Stage = commandWithdrawing
	}
}

// withdrawUndecided withdraws the commands for which the process does not go on waiting. next is the
// wait that begins, or nil if the process has ended.
func (p *Platform) withdrawUndecided(next *processWait) {
	for _, own := range p.undecided {
		if !p.removed && (next == nil || !next.names(own)) {
			own.withdraw(p)
		}
	}
	p.undecided = p.undecided[:0]
}

// names reports whether the wait is for the event of a command, or for a condition on its part.
func (w *processWait) names(own *ownCommand) bool {
	return slices.ContainsFunc(w.causes, func(c cause) bool {
		return c.event == own.ending.announced || slices.Contains(c.reads, own.slot.name)
	})
}

func (w *processWait) awaitsAnswer(p *Platform) bool {
	return slices.ContainsFunc(w.causes, func(c cause) bool { return c.own.stage(p) == commandWithdrawing })
}

// finishWithdrawal lets the process go on if all parts have answered.
func (pr *process) finishWithdrawal(p *Platform, w *processWait) {
	if w.awaitsAnswer(p) {
		return
	}
	ended := *pr.withdrawal.Of(p)
	*pr.withdrawal.Of(p) = withdrawalState{}
	pr.withdrawalRecord.restore(p)
	for i, c := range w.causes {
		if c.own.stage(p) != commandServed {
			continue
		}
		if ended.IsServed {
			w.Fail(&p.frame, "two commands of this wait have been served at once, but the process would "+
				"learn of only one: wait for a condition, as in wait(a.level > 0 or b.level > 0), "+
				"and then give one command")
		}
		ended = withdrawalState{Outcome: outcomeOf(i), IsServed: true}
		c.own.state.Of(p).Stage = noCommand
		c.own.record.restore(p)
	}
	pr.resume(p, w, ended.Outcome)
}

// failIfWithdrawn ends the run at a wait for the event of a command that will never raise it.
func (w *processWait) failIfWithdrawn(p *Platform, c *cause) {
	if c.own.stage(p) != commandWithdrawn {
		return
	}
	w.Fail(&p.frame, "%s.%s will not come, since the command was withdrawn when an earlier wait ended: "+
		"give it again or, to keep it, name %[1]s.%[2]s in each wait since it was given",
		c.own.slot.name, c.event.name)
}
