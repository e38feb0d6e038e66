package effects

import (
	"slices"

	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// This file lets a process wait for a use. The events done and missed cannot end that wait, since
// they may be about the use of a rule, which the effector has turned down while it was busy.

// useEnd is the record that a process gets after a use.
type useEnd struct {
	effectDone
	Reason platform.Text `param:"reason" enum:"busy,stopped,empty,unfit,out_of_reach,gone,taken,chance" doc:"why it missed"`
}

// awaitedUses is a state only in the templates in which a process waits for a use.
type awaitedUses struct {
	// InProgress has commanded the use that keeps the effector busy.
	InProgress platform.Caller
	// Asking holds the uses that have yet to learn whether their target is far away or gone.
	Asking []askingUse
}

type askingUse struct {
	Target sim.EntityID
	By     platform.Caller
}

type useWaits struct {
	ends  *platform.Ends[useEnd]
	state *platform.State[awaitedUses]
}

func (e *effector) declareWaits(use *platform.Member) {
	w := &e.waits
	w.ends = platform.DefineEnds(use, func(end *useEnd) bool { return end.Reason != 0 })
	w.ends.TellsSuccess(e.done)
	w.ends.TellsFailure(e.missed)
	e.slot.Later(func() {
		if w.ends.IsAwaited(e.slot.Template()) {
			w.state = new(platform.DefineState[awaitedUses](e.slot))
		}
	})
}

// forget is for a new use, after which its caller no longer waits for an earlier one.
func (w *useWaits) forget(p *platform.Platform) {
	if w.state == nil {
		return
	}
	s := w.state.Of(p)
	if s.InProgress == p.Caller() {
		s.InProgress = 0
	}
	s.Asking = slices.DeleteFunc(s.Asking, func(a askingUse) bool { return a.By == p.Caller() })
}

// begin notes that the running command starts a use.
func (w *useWaits) begin(p *platform.Platform) {
	if w.state != nil {
		w.state.Of(p).InProgress = p.Caller()
	}
}

// finish ends the wait for the use in progress.
func (w *useWaits) finish(p *platform.Platform, end useEnd) {
	if w.state == nil {
		return
	}
	s := w.state.Of(p)
	w.ends.End(p, s.InProgress, end)
	s.InProgress = 0
}

// ask notes that the running command asks what has become of its target.
func (w *useWaits) ask(p *platform.Platform, target sim.EntityID) {
	if w.state != nil && p.Caller() != 0 {
		s := w.state.Of(p)
		s.Asking = append(s.Asking, askingUse{target, p.Caller()})
	}
}

// answer ends the waits for the uses that have asked for the target of a miss.
func (w *useWaits) answer(p *platform.Platform, end useEnd) {
	if w.state == nil {
		return
	}
	s := w.state.Of(p)
	isAnswered := func(a askingUse) bool { return a.Target == end.Target }
	for _, a := range s.Asking {
		if isAnswered(a) {
			w.ends.End(p, a.By, end)
		}
	}
	s.Asking = slices.DeleteFunc(s.Asking, isAnswered)
}
