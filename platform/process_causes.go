package platform

import (
	"slices"

	"github.com/simnode/simnode/internal/rules/script"
)

// This file decides which of its causes ends a wait.

// cause is something that can end a wait. Only one of its first four fields is set.
type cause struct {
	// wait describes the duration for forks.
	wait                         *wait
	duration, condition, command *script.Expr
	event                        *signal
	// ending says how the command ends.
	ending *ending
	// slot is the part of the command.
	slot *Slot
	// own is nil unless the process follows the command, or the commands that the event announces.
	own *ownCommand
	// tray is nil unless the process keeps the event.
	tray *tray
	// isGuarded is set if the wait for the event is within an if that reads the event's part.
	isGuarded bool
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

// part returns the part of a cause that is a command, or the event of the process's own command.
func (c *cause) part() *Slot {
	if c.own != nil {
		return c.own.slot
	}
	return c.slot
}

// firstOver returns the index of a cause that is over as the wait begins, or -1. A command of the
// process that has ended takes precedence, since its end came earlier.
func (pr *process) firstOver(p *Platform, w *processWait) int {
	if w.events == nil {
		return w.firstTrueCondition(p)
	}
	for _, i := range w.events {
		c := &w.causes[i]
		w.failIfWithdrawn(p, c)
		if c.own.hasEnded(p) {
			return w.causeOfEnd(p, i)
		}
	}
	first := w.firstTrueCondition(p)
	kept := w.oldestKept(p)
	for _, i := range w.events {
		isOver := w.findsState(p, i) || (i == kept && w.causes[i].event.keeping == keepsAll)
		if isOver && (first < 0 || i < first) {
			return i
		}
	}
	return first
}

// causeOfEnd is for the cause i, whose command has ended. It returns i, or an earlier cause that
// names the failure, as hand.refused does in wait(hand.refused, hand.got).
func (w *processWait) causeOfEnd(p *Platform, i int) int {
	own := w.causes[i].own
	for earlier, c := range w.causes[:i] {
		isFailure := c.tray.hasAny(p) && c.tray.part == own.slot && c.event.ends == endsInFailure
		if isFailure && own.stage(p) != commandSucceeded {
			return earlier
		}
	}
	return i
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
	outcome := outcomeOf(i)
	if hasFailed {
		outcome = script.Thwarted
		pr.dropFailures(p, c.part())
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
	// tray is nil unless the process keeps the signal.
	tray *tray
}

func (l *processListener) hear(p *Platform) {
	if p.removed {
		return
	}
	isOwn := false
	for _, own := range l.commands {
		isWithdrawn := own.stage(p) == commandWithdrawing
		if own.note(p, l.signal) && (isWithdrawn || l.signal == own.ending.announced) {
			isOwn = true
		}
	}
	w := l.current(p)
	if w == nil {
		return
	}
	causes := l.byWait[w.Number]
	isWithdrawing := causes != nil && l.isWithdrawing(p, w)
	if !isWithdrawing && l.endWait(p, w, causes) {
		return
	}
	if l.tray != nil && !isOwn && !l.announcesCommandOf(p, w) {
		l.keep(p, l.tray)
	}
	if isWithdrawing {
		l.finishWithdrawal(p, w)
	}
}

// endWait ends the wait if the signal ends one of the given causes, and reports whether it has.
func (l *processListener) endWait(p *Platform, w *processWait, causes []int) bool {
	for _, i := range causes {
		c := &w.causes[i]
		ends, hasFailed := l.ends(p, c)
		if !ends {
			continue
		}
		if c.tray.hasAny(p) && !c.own.hasEnded(p) {
			if c.event.keeping == keepsAll { // older ones come first; see lookLater
				return false
			}
			c.tray.clear(p)
		}
		l.end(p, w, i, hasFailed)
		return true
	}
	return false
}

// announcesCommandOf reports whether the signal tells scripts of the success of a command of the
// wait, which a signal that only processes hear is about to end.
func (l *processListener) announcesCommandOf(p *Platform, w *processWait) bool {
	isAnnounced := func(c cause) bool { return c.ending != nil && c.ending.announced == l.signal }
	return p.heard >= int(p.signalsBeforeWait[l.index]) && slices.ContainsFunc(w.causes, isAnnounced)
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
