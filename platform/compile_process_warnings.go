package platform

import (
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/internal/warning"
	"github.com/simnode/simnode/sim"
)

// This file finds the ways in which a process can overlook what it should wait for.

// reviewCommands reports the commands in a wait that act differently than the script suggests.
func (w *processWait) reviewCommands() {
	var commands []int
	for i, c := range w.causes {
		if c.ending == nil {
			continue
		}
		if c.ending.argument != "" && w.timed >= 0 {
			w.ArgAt(i).Warn(warning.DoubtfulValue, "to limit only the time in the queue, give the command a patience",
				"this command ends only after its %s, so the duration of this wait covers that too", c.ending.argument)
		}
		isSamePart := func(earlier int) bool { return w.causes[earlier].slot == c.slot }
		if c.ending.move != nil && slices.ContainsFunc(commands, isSamePart) {
			w.ArgAt(i).Report("write a wait for each move", "this move would replace the one before it at once")
			return
		}
		commands = append(commands, i)
	}
	if len(commands) > 1 && !w.IsTested {
		first, second := commands[0], commands[1]
		w.Warn(warning.DoubtfulValue, w.helpForBoth(first, second),
			"this wait ends with the first of its commands, and nothing reads which one that was")
	}
}

// helpForBoth shows how to wait for two commands of a wait.
func (w *processWait) helpForBoth(first, second int) string {
	help := fmt.Sprintf("to wait for one after the other, write wait(%s); wait(%s)", w.ArgText(first), w.ArgText(second))
	a, b := w.causes[first].hasEnded(), w.causes[second].hasEnded()
	if a == "" || b == "" {
		return help
	}
	return fmt.Sprintf("%s; for both at once, write %s; %s; wait(%s and %s)", help, w.ArgText(first), w.ArgText(second), a, b)
}

// hasEnded returns, as script text for a message, the condition that holds once the command of a
// built-in part has ended. It returns "" for any other part.
func (c cause) hasEnded() string {
	switch name := c.slot.name; {
	case c.ending.argument != "":
		return name + ".owner == nobody"
	case c.slot.hasMember("holds"):
		return name + ".holds"
	case c.slot.hasMember("waits"):
		return "not " + name + ".waits"
	case c.slot.hasMember("loaded"):
		return "not " + name + ".loaded"
	case c.slot.hasMember("idle"):
		return name + ".idle"
	}
	return ""
}

// reviewEndlessWaits makes the run warn if, at its end, the process waits only for the ends of
// commands that its parts are not carrying out. There is no warning about a part to which the
// process gives no commands, since the process may be waiting for the commands of other scripts.
func (pr *process) reviewEndlessWaits(t *template) {
	ownerOf := func(c cause) *Slot {
		return firstWith(t.slots, func(s *Slot) bool { return slices.Contains(s.signals, c.event) })
	}
	mayCome := func(c cause) bool {
		return c.event == nil || c.event.whyAbsent == nil || !pr.givesCommandsTo(ownerOf(c))
	}
	for _, w := range pr.waits {
		if len(w.causes) > 0 && !slices.ContainsFunc(w.causes, mayCome) {
			t.isReadAtEnd = true
			part := ownerOf(w.causes[0])
			t.world.reviews = append(t.world.reviews, func(f *sim.Final) { pr.warnOfEndlessWait(f, w, part) })
		}
	}
}

// givesCommandsTo reports whether the process gives the part s a command for which a process can
// wait. s may be nil.
func (pr *process) givesCommandsTo(s *Slot) bool {
	return s != nil && slices.ContainsFunc(s.members, func(m *Member) bool {
		return m.endings != nil && slices.ContainsFunc(m.uses, func(u Use) bool { return u.rule == pr.rule })
	})
}

// watchForMissed makes the run warn if a message or the end of a command, which some wait of the
// process names, comes while the process is at another wait. It must run when all listeners are
// known.
func (pr *process) watchForMissed(t *template, listeners []*processListener) {
	var names []string
	isByName := func(h signalEffect) bool { return h.outcome != script.Pending && h.ending == nil }
	for _, l := range listeners {
		s := l.signal
		if !slices.ContainsFunc(l.byWait, isByName) || s.scriptListeners(t) > 1 {
			continue
		}
		isMessage := t.compiler.messages.named(s.layout.Name) != nil
		if s.endsCommand || (isMessage && s.listeners[t.number][0].rank == ruleRank) {
			l.countsMissed = true
			names = append(names, s.name)
		}
	}
	if names != nil {
		t.isReadAtEnd = true
		t.world.reviews = append(t.world.reviews, func(f *sim.Final) { pr.warnOfMissed(f, t, distinct(names)) })
	}
}

// scriptListeners returns the number of rules and processes of a template that listen to the signal.
func (s *signal) scriptListeners(t *template) (n int) {
	for _, l := range s.listeners[t.number] {
		if l.rank == ruleRank {
			n++
		}
	}
	return n
}

// warnOfUnawaitedCommands warns of a command that the process gives without wait, unless a script
// follows the part in some other way.
func (pr *process) warnOfUnawaitedCommands(t *template) {
	for _, s := range t.slots {
		for _, m := range s.members {
			mustEnd := m.endings != nil && m.endings[0].move == nil // many moves need no wait
			for _, use := range m.uses {
				if mustEnd && use.rule == pr.rule && !use.isAwaited && !t.namesPart(s) {
					use.at.Warn(warning.MissedChange, "write wait("+s.name+"."+m.name+"(...))",
						"the process goes on at once, and nothing notices when this command has ended")
				}
			}
		}
	}
}

// namesPart reports whether a script of the template names an event or an attribute of a part.
func (t *template) namesPart(s *Slot) bool {
	isOwn := func(sig *signal) bool { return slices.Contains(s.signals, sig) }
	for _, pr := range t.processes {
		for _, w := range pr.waits {
			if slices.ContainsFunc(w.causes, func(c cause) bool { return isOwn(c.event) }) {
				return true
			}
		}
	}
	return slices.ContainsFunc(t.rules, func(r *rule) bool { return slices.ContainsFunc(r.triggers, isOwn) }) ||
		slices.ContainsFunc(s.members, func(m *Member) bool { return m.args == nil && m.used })
}
