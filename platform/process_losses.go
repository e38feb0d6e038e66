package platform

import (
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/warning"
	"github.com/simnode/simnode/sim"
)

// If a wait has several causes, one of them can end it while the wait's command is still in
// progress. If that command succeeds later and nothing notices, its end is lost. This file counts
// such losses and warns of them.

// lossState tracks the commands that one process gives one part, which carries out one at a time.
// It must not affect events, because the digest leaves it out. It has no padding.
type lossState struct {
	// Open is the number of the wait that has given the command in progress, or 0.
	Open int32
	// LostAt is the number of the wait whose command's end was lost most recently.
	LostAt int32
	Lost   int64
}

// lossCounter counts the lost ends of a part whose commands can outlast a wait of the process.
type lossCounter struct {
	*process
	slot  *Slot
	state State[lossState]
}

// countLosses adds a lossCounter for each part whose commands can outlast a wait of the process. It
// must run when all listeners are known.
func (pr *process) countLosses(t *template, listeners []*processListener) {
	for _, s := range t.slots {
		canOutlast := func(w *processWait) bool { return len(w.causes) > 1 && w.endingOf(s) != nil }
		if !slices.ContainsFunc(pr.waits, canOutlast) {
			continue
		}
		counter := &lossCounter{process: pr, slot: s}
		t.lossCounters = append(t.lossCounters, counter)
		t.isReadAtEnd = true
		counter.listen(t, listeners)
		t.world.reviews = append(t.world.reviews, func(f *sim.Final) { counter.warn(f, t) })
	}
}

func (c *lossCounter) listen(t *template, listeners []*processListener) {
	var signals []*signal
	for _, w := range c.waits {
		if e := w.endingOf(c.slot); e != nil {
			w.lossCounters = append(w.lossCounters, c)
			signals = append(append(signals, e.announced), e.refusals...)
		}
	}
	for i, s := range signals {
		if slices.Contains(signals[:i], s) {
			continue
		}
		isCounted := func(l *processListener) bool { return l.signal == s && l.countsMissed }
		isHeeded := t.othersName(s, c.process) || slices.ContainsFunc(listeners, isCounted) || t.hasConditionOn(c.slot)
		// The counter comes before the process, which may go on to another wait.
		s.listen(t, listener{ruleRank - 1, func(p *Platform) { c.hear(p, s, isHeeded) }})
	}
}

// endingOf returns how the wait's command to a part ends, or nil if it has no such command.
func (w *processWait) endingOf(s *Slot) *ending {
	for _, c := range w.causes {
		if c.ending != nil && c.slot == s {
			return c.ending
		}
	}
	return nil
}

// othersName reports whether a rule, or a process other than pr, names an event.
func (t *template) othersName(event *signal, pr *process) bool {
	names := func(other *process) bool {
		return other != pr && slices.ContainsFunc(other.waits, func(w *processWait) bool {
			return slices.ContainsFunc(w.causes, func(c cause) bool { return c.event == event })
		})
	}
	return slices.ContainsFunc(t.processes, names) ||
		slices.ContainsFunc(t.rules, func(r *rule) bool { return slices.Contains(r.triggers, event) })
}

// hasConditionOn reports whether the condition of a rule or of a wait reads a part.
func (t *template) hasConditionOn(s *Slot) bool {
	isPart := func(name string) bool {
		part, _, _ := strings.Cut(name, ".")
		return part == s.name
	}
	for _, pr := range t.processes {
		for _, w := range pr.waits {
			if slices.ContainsFunc(w.causes, func(c cause) bool { return slices.ContainsFunc(c.reads, isPart) }) {
				return true
			}
		}
	}
	return slices.ContainsFunc(t.rules, func(r *rule) bool { return slices.ContainsFunc(r.trigger.Names, isPart) })
}

// hear takes a signal that may end the command in progress. isHeeded is set if another script gets
// the signal, a condition reads the part, or another warning covers the loss.
func (c *lossCounter) hear(p *Platform, s *signal, isHeeded bool) {
	state := c.state.Of(p)
	endsEarlierCommand := state.Open == c.process.state.Of(p).Wait && p.heard < int(p.signalsBeforeWait[c.index])
	if state.Open == 0 || endsEarlierCommand {
		return
	}
	e := c.waits[state.Open-1].endingOf(c.slot)
	switch {
	case s == e.announced:
		if !isHeeded && !s.isFailure(p) && !c.current(p).endsWith(s) {
			state.Lost++
			state.LostAt = state.Open
		}
		state.Open = 0
	case slices.Contains(e.refusals, s) && e.concerns(p, s, c.process):
		state.Open = 0
	}
}

// endsWith reports whether a wait, which may be nil, ends with a signal.
func (w *processWait) endsWith(s *signal) bool {
	return w != nil && slices.ContainsFunc(w.causes, func(c cause) bool {
		return c.event == s || (c.ending != nil && c.ending.announced == s)
	})
}

func (c *lossCounter) warn(f *sim.Final, t *template) {
	var lost int64
	var at *processWait
	t.each(f, func(p *Platform) {
		state := c.state.Of(p)
		lost += state.Lost
		if at == nil && state.Lost > 0 {
			at = c.waits[state.LostAt-1]
		}
	})
	if at == nil {
		return
	}
	f.Warn(warning.MissedChange, t.name, "%s: the process of %s has lost %d of the ends of its commands to %s, "+
		"since a command goes on after something else has ended its wait: %s",
		at.Place, t.name, lost, c.slot.name, c.remedy(at))
}

// remedy names the commands of the built-in parts that end a command early.
func (c *lossCounter) remedy(w *processWait) string {
	event := c.slot.name + "." + w.endingOf(c.slot).announced.name
	text := "go on with wait(" + event + ")"
	for _, name := range []string{"cancel", "release", "stop"} {
		if c.slot.hasMember(name) {
			text = "call " + c.slot.name + "." + name + "() then, or " + text
		}
	}
	isPatience := func(a argument) bool { return a.Name == "patience" }
	hasPatience := func(m *Member) bool { return slices.ContainsFunc(m.args, isPatience) }
	if w.timed >= 0 && slices.ContainsFunc(c.slot.members, hasPatience) {
		return "give the command a patience in place of the duration, " + text
	}
	return text
}
