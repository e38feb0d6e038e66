package platform

import (
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/base/warning"
)

// This file finds the ways in which a process can overlook what it should wait for.

// reviewCommands reports the commands in a wait that act differently than the script suggests.
func (pr *process) reviewCommands(t *template, w *processWait) {
	w.noteGuards(t)
	var commands []int
	for i, c := range w.causes {
		if c.ending == nil {
			continue
		}
		if c.ending.argument != "" && w.timed >= 0 {
			pr.reviewLimitOnHold(t, w, i)
		}
		isSameMover := func(earlier int) bool { return w.causes[earlier].ending.move == c.ending.move }
		if c.ending.move != nil && slices.ContainsFunc(commands, isSameMover) {
			w.ArgAt(i).Report("write a wait for each move", "this move would replace the one before it at once")
			return
		}
		commands = append(commands, i)
	}
	if len(commands) > 1 && !w.IsTested {
		w.refuseUnreadChoice(t, commands)
		return
	}
	t.compiler.deferred.last = append(t.compiler.deferred.last, func() { pr.refuseUnreadGrants(t, w) })
}

// reviewLimitOnHold is for a wait with a duration and a command that an argument prolongs. The
// duration may be meant for the whole command, unless the command can never end in that time and no
// script follows the rest of it.
func (pr *process) reviewLimitOnHold(t *template, w *processWait, i int) {
	c, at := w.causes[i], w.ArgAt(i)
	command := c.command.Command.(*Member)
	call := firstWith(pr.calls, func(call *commandCall) bool {
		return call.member == command && call.isInWait && call.nextWait == w.Number
	})
	var shortest float64
	if call != nil {
		shortest = command.uses[call.use].Lowest(c.ending.argument)
	}
	_, limit := w.causes[w.timed].duration.Range()
	t.compiler.deferred.last = append(t.compiler.deferred.last, func() {
		isHeard := func(s *signal) bool { return s.scriptListeners(t) > 1 }
		isOfPart := func(s *signal) bool { return slices.Contains(c.slot.signals, s) }
		isFollowed := c.slot.isRead() || pr.awaitsEvent(isOfPart) || slices.ContainsFunc(c.ending.signals(), isHeard)
		code := warning.DoubtfulValue
		if shortest > limit && i == 0 && w.IsTested && !isFollowed {
			code = warning.Refused
		}
		at.Warn(code, "to limit only the time in the queue, give the command a patience",
			"this command ends only after its %s, so the duration of this wait covers that too", c.ending.argument)
	})
}

// refuseUnreadGrants refuses an untested wait that can withdraw a request without a hold, if timed
// work follows and no script can tell whether the request was granted. It must run when all
// listeners are known.
func (pr *process) refuseUnreadGrants(t *template, w *processWait) {
	if w.IsTested || !w.withdraws || w.Number == len(pr.waits) {
		return
	}
	work := pr.waits[w.Number]
	if work.timed < 0 || len(work.causes) > 1 {
		return
	}
	comesBeforeWork := func(u Use) bool {
		return u.rule == pr.rule && !u.isAwaited && w.Offset() < u.at.Offset() && u.at.Offset() < work.Offset()
	}
	isGivenFirst := func(m *Member) bool { return slices.ContainsFunc(m.uses, comesBeforeWork) }
	for _, c := range w.causes {
		if !c.canWithdraw() || c.own.ending.argument != "" || !c.own.slot.hasMember("holds") {
			continue
		}
		isHeard := func(s *signal) bool { return s.scriptListeners(t) > 1 }
		isNoticed := c.own.slot.isRead() || slices.ContainsFunc(c.own.ending.signals(), isHeard)
		if !isNoticed && !slices.ContainsFunc(c.own.slot.members, isGivenFirst) {
			w.Warn(warning.Refused,
				fmt.Sprintf("write \"if %s:\", or give the request a wait of its own", w.Text),
				"this wait can end without a grant for %s, and the process would go on as if it had one",
				c.own.slot.name)
			return
		}
	}
}

// refuseUnreadChoice refuses an untested wait for several commands, unless a script can tell from
// the attributes of their parts which one has ended.
func (w *processWait) refuseUnreadChoice(t *template, commands []int) {
	help := w.helpForBoth(commands[0], commands[1]) + "; for the first of them, write \"if " + w.Text + ":\""
	t.compiler.deferred.last = append(t.compiler.deferred.last, func() {
		if !slices.ContainsFunc(commands, func(i int) bool { return w.causes[i].slot.isRead() }) {
			w.Warn(warning.Refused, help,
				"this wait ends with the first of its commands, and nothing reads which one that was")
		}
	})
}

// isRead reports whether a script names an attribute that is particular to the part.
func (s *Slot) isRead() bool {
	return slices.ContainsFunc(s.members, func(m *Member) bool { return m.args == nil && m.used && !m.standard })
}

// helpForBoth shows how to wait for two commands of a wait.
func (w *processWait) helpForBoth(first, second int) string {
	help := fmt.Sprintf("to wait for one after the other, write wait(%s); wait(%s)", w.ArgText(first), w.ArgText(second))
	a := hasEnded(w.causes[first].slot, w.causes[first].ending)
	b := hasEnded(w.causes[second].slot, w.causes[second].ending)
	if a == "" || b == "" {
		return help
	}
	return fmt.Sprintf("%s; for both at once, write %s; %s; wait(%s and %s)", help, w.ArgText(first), w.ArgText(second), a, b)
}

// hasEnded returns, as script text for a message, the condition that holds once the command of a
// built-in part has ended. It returns "" for any other part.
func hasEnded(part *Slot, e *ending) string {
	switch name := part.name; {
	case e.argument != "":
		return name + ".owner == nobody"
	case part.hasMember("holds"):
		return name + ".holds"
	case part.hasMember("waits"):
		return "not " + name + ".waits"
	case part.hasMember("loaded"):
		return "not " + name + ".loaded"
	case part.hasMember("idle"):
		return name + ".idle"
	}
	return ""
}

// awaitsEvent reports whether a wait of the process names an event that passes a test.
func (pr *process) awaitsEvent(test func(*signal) bool) bool {
	return slices.ContainsFunc(pr.waits, func(w *processWait) bool {
		return slices.ContainsFunc(w.events, func(i int) bool { return test(w.causes[i].event) })
	})
}

// scriptListeners returns the number of rules and processes of a template that listen to the
// signal.
func (s *signal) scriptListeners(t *template) (n int) {
	for _, l := range s.listeners[t.number] {
		if l.rank == ruleRank {
			n++
		}
	}
	return n
}
