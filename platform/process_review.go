package platform

import (
	"fmt"
	"slices"
	"strings"
	"unsafe"

	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// This file tells people where processes wait: in the live view, in inspect and in warnings.

// details returns the wait that the process is at, with its inbox and its locals.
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
	if pr.works != nil && pr.work.Of(p).IsPaused {
		group.Fields = append(group.Fields, sim.Field{Name: "paused", Value: pr.work.Of(p).Left.String() + " left"})
	}
	group.Fields = append(group.Fields, pr.inboxDetails(p)...)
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
	return slices.ContainsFunc(w.causes, func(c cause) bool { return c.command != nil || c.own != nil })
}

func (pr *process) hasCommands() bool {
	return slices.ContainsFunc(pr.waits, (*processWait).hasCommands)
}
