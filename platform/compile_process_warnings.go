package platform

import (
	"slices"

	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/internal/warning"
	"github.com/simnode/simnode/sim"
)

// This file finds the ways in which a process can overlook what it should wait for.

// watchForMissed makes the run warn of the messages and the ends of commands that the process waits
// for by name, but loses. It must run when all listeners are known.
func (pr *process) watchForMissed(t *template, listeners []*processListener) {
	var names []string
	isByName := func(h hearing) bool { return h.outcome != script.Pending && !h.endsCommand }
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
			for _, use := range m.uses {
				if m.endings != nil && use.rule == pr.rule && !use.isAwaited && !t.follows(s) {
					use.at.Warn(warning.MissedChange, "write wait("+s.name+"."+m.name+"(...))",
						"the process goes on at once, and nothing notices when this command has ended")
				}
			}
		}
	}
}

// follows reports whether a script of the template names an event or an attribute of a part.
func (t *template) follows(s *Slot) bool {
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
