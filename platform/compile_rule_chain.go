package platform

import (
	"slices"

	"github.com/simnode/simnode/internal/rules/script"
)

// This file finds the scripts that the action of a when rule can set off: through the end of a
// command, a change that a condition reads, a message or a spawn.

// chain holds those scripts. The first link is the action.
type chain struct {
	templates []*template
	links     []*link
}

// link is a rule or a process, as the rule's platform runs it or as any other does.
type link struct {
	chain    *chain
	template *template
	rule     *rule
	// process is nil for a rule.
	process  *process
	isHome   bool
	commands []command
	next     []step
	// entries holds the waits of the process that the chain can end.
	entries []*processWait
	// isSpawned is set if the script's platform may be a child of the rule's platform.
	isSpawned bool
}

// step leads to a script that another sets off, by a command or otherwise with the zero command.
type step struct {
	to *link
	by command
}

// command is a place where a script gives a command.
type command struct {
	member *Member
	*Use
}

// changesEachTime reports whether each call changes a part.
func (u command) changesEachTime() bool {
	m := u.member
	return (m.adds || m.lateChanges != nil) && (!m.sets || u.isComputed())
}

// step returns the sign of what a command with Member.Adds adds, or 0 if that is not known.
func (u command) step() float64 { return map[string]float64{"add": 1, "take": -1}[u.member.name] }

func (c *compiler) chainOf(t *template, action *rule) *chain {
	ch := &chain{templates: c.world.templates}
	ch.link(t, action, true)
	for i := 0; i < len(ch.links); i++ {
		ch.extend(ch.links[i])
	}
	return ch
}

// link returns the link of a script, which it adds if it is new.
func (ch *chain) link(t *template, r *rule, isHome bool) *link {
	if l := firstWith(ch.links, func(l *link) bool { return l.rule == r && l.isHome == isHome }); l != nil {
		return l
	}
	l := &link{chain: ch, template: t, rule: r, isHome: isHome, commands: t.commandsOf(r)}
	l.process = firstWith(t.processes, func(pr *process) bool { return pr.rule == r })
	ch.links = append(ch.links, l)
	return l
}

func (t *template) commandsOf(r *rule) (commands []command) {
	for _, s := range t.slots {
		for _, m := range s.members {
			for i := range m.uses {
				if m.run != nil && m.uses[i].rule == r {
					commands = append(commands, command{m, &m.uses[i]})
				}
			}
		}
	}
	return commands
}

// scripts returns the rules of the template, and those that stand for its processes.
func (t *template) scripts() []*rule {
	scripts := slices.Clone(t.rules)
	for _, pr := range t.processes {
		scripts = append(scripts, pr.rule)
	}
	return scripts
}

func (l *link) isAction() bool { return l == l.chain.links[0] }

// stimulus is what a script does that other scripts of a template may wait for.
type stimulus struct {
	signals []*signal
	// names holds variables and parts.
	names []string
	by    command
}

// extend adds the scripts that a link sets off.
func (ch *chain) extend(l *link) {
	changed := namesOf(l.rule.changes, func(c script.Change) string { return c.Name })
	ch.rouse(l, l.template, l.isHome, stimulus{names: changed})
	for _, u := range l.commands {
		ch.rouse(l, l.template, l.isHome, stimulus{u.signals(), []string{u.member.slot.name}, u})
		if u.Message == nil {
			continue
		}
		for _, t := range ch.templates {
			ch.rouse(l, t, false, u.deliveryIn(t))
		}
		// A radio does not reach its own platform, and the type that the action sends is no answer.
		isAsked := func(own command) bool { return own.Message == u.Message && own.isByRadio() }
		isAnswer := !l.isHome && !slices.ContainsFunc(ch.links[0].commands, isAsked)
		if isAnswer || !u.isByRadio() {
			home := ch.links[0].template
			ch.rouse(l, home, true, u.deliveryIn(home))
		}
	}
	for _, t := range l.rule.spawns {
		for _, r := range t.scripts() {
			child := ch.link(t, r, false)
			child.isSpawned = child.isSpawned || l.isHome
			l.next = append(l.next, step{to: child})
		}
	}
}

// rouse adds the scripts of a template that wait for a stimulus.
func (ch *chain) rouse(from *link, t *template, isHome bool, s stimulus) {
	isRaised := func(sig *signal) bool { return sig != nil && slices.Contains(s.signals, sig) }
	isChanged := func(name string) bool { return slices.Contains(s.names, name) }
	for _, r := range t.rules {
		if slices.ContainsFunc(r.triggers, isRaised) || slices.ContainsFunc(r.trigger.Names, isChanged) {
			from.next = append(from.next, step{ch.link(t, r, isHome), s.by})
		}
	}
	ends := func(c cause) bool { return isRaised(c.event) || slices.ContainsFunc(c.reads, isChanged) }
	for _, pr := range t.processes {
		for _, w := range pr.waits {
			isOwn := from.process == pr && from.isHome == isHome
			if !isOwn && slices.ContainsFunc(w.causes, ends) {
				to := ch.link(t, pr.rule, isHome)
				to.entries = append(to.entries, w)
				from.next = append(from.next, step{to, s.by})
			}
		}
	}
}

func (u command) isByRadio() bool { return u.member.slot.part.Role == RadioRole }

// signals returns those by which the part tells its own platform what has become of the command.
func (u command) signals() (signals []*signal) {
	for _, e := range u.member.endings {
		signals = append(signals, e.signals()...)
	}
	for _, s := range u.member.slot.signals {
		if u.member.adds && u.Message != nil && !s.standard { // as for a dispatcher's task
			signals = append(signals, s)
		}
	}
	return signals
}

// deliveryIn returns how the message of the command can reach the scripts of a template.
func (u command) deliveryIn(t *template) stimulus {
	delivery := stimulus{by: u}
	for _, s := range t.slots {
		if (s.part.Role == RadioRole) != u.isByRadio() {
			continue
		}
		for _, sig := range s.signals {
			if sig.layout == u.Message.layout {
				delivery.signals = append(delivery.signals, sig)
			}
		}
		if s.message == u.Message {
			delivery.names = append(delivery.names, s.name)
		}
	}
	return delivery
}

// leadingTo returns the links that set off one of some links, together with those.
func (ch *chain) leadingTo(ends []*link) []*link {
	path := slices.Clone(ends)
	for i := 0; i < len(path); i++ {
		for _, l := range ch.links {
			leadsOn := func(s step) bool { return s.to == path[i] && !s.to.isAction() }
			if slices.ContainsFunc(l.next, leadsOn) && !slices.Contains(path, l) {
				path = append(path, l)
			}
		}
	}
	return path
}

// goesOnWith reports whether a command of the script makes a late change, or sets off more of a
// path.
func (l *link) goesOnWith(u command, path []*link) bool {
	leadsOn := func(s step) bool { return s.by == u && slices.Contains(path, s.to) }
	isFollowed := func(c *LateChange) bool { return c.isFollowedBy(l.chain.links[0].rule) }
	return slices.ContainsFunc(u.member.lateChanges, isFollowed) || slices.ContainsFunc(l.next, leadsOn)
}

// mayActRepeatedly reports whether the script of another platform may go along a path several times
// after it has been set off once.
func (l *link) mayActRepeatedly(path []*link) bool {
	entryLoops := 0
	for _, w := range l.entries {
		entryLoops = max(entryLoops, w.loops)
	}
	onward := slices.DeleteFunc(slices.Clone(l.commands), func(u command) bool { return !l.goesOnWith(u, path) })
	isLooped := func(u command) bool { return u.loops > entryLoops }
	// Two commands are often alternatives. Only for a child does it cost nothing to be wrong.
	hasSeveral := l.isSpawned && len(onward) > 1
	return hasSeveral || slices.ContainsFunc(onward, isLooped) || l.rule.repeats() || l.setsItselfOff(path)
}

// setsItselfOff reports whether the rules of one template lead from the link back to it, by the
// ends of commands that they give.
func (l *link) setsItselfOff(path []*link) bool {
	reached := []*link{l}
	for i := 0; i < len(reached); i++ {
		for _, s := range reached[i].next {
			isWithin := s.by.Use != nil && s.to.triggeredBy(s.by) && s.to.template == l.template && !s.to.isHome
			switch {
			case !isWithin || !slices.Contains(path, s.to):
			case s.to == l:
				return true
			case !slices.Contains(reached, s.to):
				reached = append(reached, s.to)
			}
		}
	}
	return false
}

func (l *link) triggeredBy(u command) bool {
	return slices.ContainsFunc(u.signals(), func(s *signal) bool { return slices.Contains(l.rule.triggers, s) })
}

// sharedAnswer returns a type of message that brings a path back to the link, if a script that is
// no part of the chain sends that type too. Otherwise it returns nil.
func (l *link) sharedAnswer(path []*link) *MessageType {
	for _, from := range path {
		for _, s := range from.next {
			if s.to == l && !from.isHome && s.by.Use != nil && s.by.isByRadio() && l.chain.hasOtherSender(s.by.Message) {
				return s.by.Message
			}
		}
	}
	return nil
}

func (ch *chain) hasOtherSender(m *MessageType) bool {
	sends := func(u command) bool { return u.Message == m && u.isByRadio() }
	for _, t := range ch.templates {
		for _, r := range t.scripts() {
			isLinked := slices.ContainsFunc(ch.links, func(l *link) bool { return l.rule == r })
			if !isLinked && slices.ContainsFunc(t.commandsOf(r), sends) {
				return true
			}
		}
	}
	return false
}
