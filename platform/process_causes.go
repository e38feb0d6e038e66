package platform

import (
	"slices"

	"github.com/simnode/simnode/internal/rules/script"
)

// This file decides which of its causes ends a wait.

// cause is something that can end a wait. Only one of its first four fields is set.
type cause struct {
	duration, condition, command *script.Expr
	event                        *signal
	// ending says how the command ends.
	ending *ending
	// slot is the part of the command.
	slot *Slot
	// own is nil unless the process follows the command, or the commands that the event announces.
	own *ownCommand
	// toldBit is the event's bit in process.told, or 0.
	toldBit uint64
	// reads holds the names in the condition.
	reads []string
	// mayGoOn is set if the next wait of the process may be for the same command.
	mayGoOn bool
}

// announcer returns the event of the cause, or the one that announces its command's success. It is
// nil for a duration or a condition.
func (c *cause) announcer() *signal {
	if c.ending != nil {
		return c.ending.announced
	}
	return c.event
}

// firstOver returns the index of a cause that is over as the wait begins, or -1. A command that has
// ended takes precedence, since its end came earlier.
func (pr *process) firstOver(p *Platform, w *processWait) int {
	for _, i := range w.events {
		c := &w.causes[i]
		w.failIfWithdrawn(p, c)
		if c.own.hasEnded(p) {
			return i
		}
	}
	first := w.firstTrueCondition(p)
	for _, i := range w.events {
		if (first < 0 || i < first) && pr.findsLasting(p, w, i) {
			return i
		}
	}
	return first
}

// findsLasting reports whether the event of a cause has come before the wait, and still lasts. As
// the first cause it counts only once, so that a loop can wait for each occurrence. As a later one
// it interrupts every wait.
func (pr *process) findsLasting(p *Platform, w *processWait, i int) bool {
	c := &w.causes[i]
	if c.event.lasts == nil || (i == 0 && pr.told.Of(p).Bits&c.toldBit != 0) {
		return false
	}
	return c.event.lasts(p) && !c.event.isAmong(p, p.queue[p.heard+1:])
}

// firstTrueCondition returns the index of the first cause that is a true condition, or -1. The
// locals must be in the frame.
func (w *processWait) firstTrueCondition(p *Platform) int {
	for _, i := range w.conditions {
		if w.causes[i].condition.Bool(&p.frame) {
			return i
		}
	}
	return -1
}

// conclude ends a wait by one of its causes. hasFailed is set if the signal that is being heard
// tells that the cause's command has failed. conclude returns the outcome, or script.Pending if the
// wait lasts for a withdrawal.
func (pr *process) conclude(p *Platform, w *processWait, i int, hasFailed bool) script.Outcome {
	c := &w.causes[i]
	e := c.ending
	if c.own.hasEnded(p) {
		e = &c.own.ending
		hasFailed = c.own.stage(p) != commandSucceeded
		c.own.state.Of(p).Stage = noCommand
		if c.event != nil {
			c.own.record.restore(p)
		}
	}
	if c.toldBit != 0 {
		pr.told.Of(p).Bits |= c.toldBit
	}
	outcome := outcomeOf(i)
	if hasFailed {
		outcome = script.Thwarted
		if w.reliesOn(e) {
			w.failUntested(p, e)
		}
	}
	if !w.withdraws {
		return outcome
	}
	return pr.withdraw(p, w, withdrawalState{outcome, c.canWithdraw() && !hasFailed})
}

// reliesOn reports whether the process would mistake the failure of a command for its success,
// because nothing tests the outcome of the wait. If the wait also has a time limit, this applies
// only to moves: released scenarios may rely on going on after other commands have failed.
func (w *processWait) reliesOn(e *ending) bool {
	isMoveWithLimit := e.move != nil && len(w.causes) == 2 && w.timed >= 0
	return !w.IsTested && (len(w.causes) == 1 || isMoveWithLimit)
}

// failUntested ends the run at a command that has failed in a wait whose outcome nobody reads.
func (w *processWait) failUntested(p *Platform, e *ending) {
	what := "the command was refused or cancelled"
	if e.move != nil {
		what = "the move has failed, since " + e.move.explain((*moveEnd)(p.frame.It))
	}
	w.Fail(&p.frame, "%s, but the process would go on as if it had succeeded: write \"if not %s:\", "+
		"and below it what happens then", what, w.Text)
}

// processListener hears one signal for all waits of a process.
type processListener struct {
	*process
	signal *signal
	// byWait is indexed by processState.Wait. It holds the indexes of the causes that the signal can
	// end.
	byWait [][]int
	// commands holds the ownCommands that the signal can be about.
	commands []*ownCommand
	// toldBit is the signal's bit in process.told, or 0.
	toldBit uint64
	// countsMissed is set for a message or the end of a command, if no other script listens to it.
	countsMissed bool
}

func (l *processListener) hear(p *Platform) {
	if p.removed {
		return
	}
	isOwn := false
	for _, own := range l.commands {
		isOwn = own.note(p, l.signal) || isOwn
	}
	if l.toldBit != 0 {
		l.told.Of(p).Bits &^= l.toldBit
	}
	state := l.state.Of(p)
	causes := l.byWait[state.Wait]
	if causes == nil {
		l.miss(state, isOwn)
		return
	}
	w := l.waits[state.Wait-1]
	if l.isWithdrawing(p, w) {
		l.miss(state, isOwn)
		l.finishWithdrawal(p, w)
		return
	}
	for _, i := range causes {
		if ends, hasFailed := l.ends(p, &w.causes[i]); ends {
			l.end(p, w, i, hasFailed)
			return
		}
	}
}

// miss counts a signal that the process is not waiting for, unless it is kept for a later wait.
func (l *processListener) miss(state *processState, isKept bool) {
	if l.countsMissed && !isKept {
		state.Missed++
	}
}

// ends reports whether the signal ends a cause of the current wait.
func (l *processListener) ends(p *Platform, c *cause) (ends, hasFailed bool) {
	switch {
	case c.own.stage(p) != noCommand:
		return c.own.hasEnded(p), false
	case c.event != nil:
		return c.event == l.signal, false
	case p.heard < int(p.signalsBeforeWait[l.index]): // it ends an earlier command
		return false, false
	case c.ending.failsWith(p, l.signal, l.process):
		return true, true
	}
	return l.signal == c.ending.done, false
}

// isAmong reports whether the signal is in a part of the platform's queue.
func (s *signal) isAmong(p *Platform, queue []queued) bool {
	list := s.listeners[p.template.number]
	return slices.ContainsFunc(queue, func(q queued) bool {
		return &q.listeners[len(q.listeners)-1] == &list[len(list)-1]
	})
}
