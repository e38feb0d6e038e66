package platform

import (
	"fmt"
	"slices"
	"strings"
	"unsafe"

	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/internal/warning"
	"github.com/simnode/simnode/internal/wording"
	"github.com/simnode/simnode/sim"
)

// This file tells people where processes wait: in the live view, in inspect and in warnings.

// details returns the wait that the process is at, with its locals.
func (pr *process) details(p *Platform) sim.DetailGroup {
	group := sim.DetailGroup{Name: "process"}
	if len(p.template.processes) > 1 {
		group.Name = fmt.Sprint("process ", pr.index+1)
	}
	w := pr.current(p)
	if w == nil {
		group.Fields = []sim.Field{{Name: "waits", Value: "no (ended)"}}
		if !p.core.Started {
			group.Fields[0].Value = "no (not started)"
		}
		return group
	}
	state := pr.state.Of(p)
	group.Fields = []sim.Field{
		{Name: "waits", Value: w.Text},
		{Name: "line", Value: w.Place.String()},
		{Name: "since", Value: state.Since.String()},
	}
	if state.Timer != (sim.Ref{}) {
		group.Fields = append(group.Fields, sim.Field{Name: "until", Value: state.Timer.At.String()})
	}
	for _, l := range w.locals {
		if !l.IsHidden {
			value := script.Field{Type: l.Type}.Load(func(*script.Frame) unsafe.Pointer { return l.inState(p) })
			group.Fields = inspector{p.world}.appendFields(group.Fields, detail{l.Name, value}, &p.frame)
		}
	}
	return group
}

// WaitsForCommands names the lines at which the processes of a platform wait for commands at the end
// of the run. It is empty if there are none, and is for Slot.OnResults.
func (w *World) WaitsForCommands(f *sim.Final, id sim.EntityID) string {
	var lines []string
	f.Sent(func(other sim.EntityID, kind uint16, state unsafe.Pointer) bool {
		t := w.byKind[kind]
		if other != id || t == nil {
			return other < id
		}
		for _, pr := range t.processes {
			if !pr.hasCommands() { // the state may not have come to the results
				continue
			}
			at := pr.current(&Platform{template: t, core: (*core)(state)})
			if at != nil && at.hasCommands() {
				lines = append(lines, at.Place.String())
			}
		}
		return false
	})
	return strings.Join(lines, " and ")
}

func (w *processWait) hasCommands() bool {
	return slices.ContainsFunc(w.causes, func(c cause) bool { return c.command != nil })
}

func (pr *process) hasCommands() bool {
	return slices.ContainsFunc(pr.waits, (*processWait).hasCommands)
}

// warnOfMissed warns if the process has missed events while it was at another wait. names lists the
// events that it could have missed.
func (pr *process) warnOfMissed(f *sim.Final, t *template, names []string) {
	var missed int64
	t.each(f, func(p *Platform) { missed += pr.state.Of(p).Missed })
	if missed > 0 {
		f.Warn(warning.MissedChange, t.name, "%s: the process of %s has lost %d of its events %s, which came "+
			"while it was waiting for something else: wait for a condition that lasts, as in wait(not saw.loaded), "+
			"wait(turn.holds) or wait(crew.busy); append messages to a list in a rule, and wait until it has one",
			pr.node.Where(), t.name, missed, strings.Join(names, " or "))
	}
}

// warnOfEndlessWait warns of the platforms whose process is at a wait for events that will not
// come. part is the part that would raise the first event.
func (pr *process) warnOfEndlessWait(f *sim.Final, w *processWait, part *Slot) {
	var count int
	var first sim.EntityID
	var since sim.Time
	var reason string
	part.template.each(f, func(p *Platform) {
		if why := pr.whyEndless(p, w, f.End); why != "" {
			if count++; count == 1 {
				first, reason = p.ID(), why
				since = pr.state.Of(p).Since
			}
		}
	})
	if count == 0 {
		return
	}
	t := part.template
	f.Warn(warning.EndlessWait, t.name, "%s: the process of %s has been at %s since %v, but %s %s: wait for the "+
		"command itself, as in \"if not wait(%s):\", and handle its failure below that%s",
		w.Place, t.world.Describe(f, first), w.Text, since, part.name, reason,
		pr.lastCommandBefore(w, part), wording.MoreLikeIt(count-1))
}

// whyEndless returns why the first event of a wait will not come, if the process is at that wait
// and none of its events will come. Otherwise it returns "".
func (pr *process) whyEndless(p *Platform, w *processWait, end sim.Time) (why string) {
	if pr.current(p) != w {
		return ""
	}
	p.suppose(end, func(*script.Frame) {
		if !slices.ContainsFunc(w.causes, func(c cause) bool { return c.event.whyAbsent(p) == "" }) {
			why = w.causes[0].event.whyAbsent(p)
		}
	})
	return why
}

// lastCommandBefore returns, as "part.command(...)", the last command to the part that precedes a
// wait in the text of the process. If none precedes it, any command to that part serves.
func (pr *process) lastCommandBefore(w *processWait, part *Slot) (call string) {
	nearest := -1
	for _, m := range part.members {
		for _, use := range m.uses {
			if m.endings == nil || use.rule != pr.rule {
				continue
			}
			at := use.at.Offset()
			if at > w.Offset() {
				at = 0
			}
			if at > nearest {
				nearest, call = at, part.name+"."+m.name+"(...)"
			}
		}
	}
	return call
}
