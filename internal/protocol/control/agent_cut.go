package control

import (
	"fmt"

	"github.com/simnode/simnode/sim"
)

// This file holds a member's share of a cut.

// cut is the member's latest cut, which may still be waiting for time slices to end.
type cut struct {
	number uint64
	at     sim.Time
	agenda Agenda
	// pending is set while the cut waits for time slices to end. done is set once this member has
	// completed it.
	pending, done bool
	// parcels holds each member's parcel until it is passed to the executor, and arrived counts them.
	parcels [][]byte
	arrived int
	roll    roll
	// margin is the executor's Shape.Margin before the cut.
	margin float64
	// next holds each region's next event time at the end of the cut.
	next []sim.Time
}

// handleCut starts the next cut, or repeats CutDone if the member has already completed the given
// cut as its latest.
func (a *Agent) handleCut(number uint64, at sim.Time, agenda Agenda) {
	s := a.assignment
	switch {
	case s.finishing != nil:
	case number < s.cut.number:
		// This cut is complete, and another member's parcel has already started a later one: the
		// parcels overtook the coordinator's message.
	case number == s.cut.number && at == s.cut.at:
		if s.cut.done {
			a.answerCut()
		}
	case number == s.cut.number+1 && s.cut.done:
		a.startCut(number, at, agenda)
	default:
		a.fail(fmt.Sprintf("internal error: cut %d at %v after cut %d at %v", number, at, s.cut.number, s.cut.at))
	}
}

func (a *Agent) startCut(number uint64, at sim.Time, agenda Agenda) {
	s := a.assignment
	s.cut = cut{number: number, at: at, agenda: agenda, pending: true, parcels: make([][]byte, len(s.sent))}
	a.exec.Hold(true)
	a.collect()
}

func (a *Agent) performCut() {
	s := a.assignment
	s.cut.pending = false
	s.cut.margin = a.exec.Shape().Margin
	if m := s.cut.agenda.Map; m != "" && !a.try(a.exec.Remap([]byte(m))) {
		return
	}
	parcels, err := a.exec.Cut(s.cut.at)
	if err == nil && len(parcels) != len(s.sent) {
		err = fmt.Errorf("internal error: %d parcels for %d members", len(parcels), len(s.sent))
	}
	if !a.try(err) {
		return
	}
	if s.stage == Going {
		s.stage = AtCut
	}
	a.sendParcels(parcels)
}

// joinCut checks the cut that another member's message belongs to, and reports whether the message
// should be handled. A message that arrives before the coordinator's Cut starts the cut.
func (a *Agent) joinCut(what string, from int, number uint64, at sim.Time, agenda Agenda) bool {
	s := a.assignment
	if s.finishing != nil {
		return false
	}
	if number == s.cut.number+1 && s.cut.done {
		a.startCut(number, at, agenda)
	}
	if number != s.cut.number || at != s.cut.at || s.cut.done {
		a.fail(fmt.Sprintf("internal error: %s from node %s for cut %d at %v arrived at cut %d at %v",
			what, s.job.Members[from], number, at, s.cut.number, s.cut.at))
	}
	return s.stage != Wrecked
}

// parcel handles another member's parcel.
func (a *Agent) parcel(from int, m *Parcel) {
	s := a.assignment
	if !a.joinCut("parcel", from, m.Number, m.At, m.Agenda) {
		return
	}
	if s.cut.parcels[from] != nil || len(m.Data) == 0 {
		a.fail(fmt.Sprintf("internal error: node %s has sent a second or an empty parcel for cut %d", s.job.Members[from], m.Number))
		return
	}
	s.cut.parcels[from] = m.Data
	s.cut.arrived++
	a.takeParcels()
}

// takeParcels ends the cut once all parcels have arrived. It passes them to the executor in member
// order.
func (a *Agent) takeParcels() {
	s := a.assignment
	c := &s.cut
	if !c.roll.isComplete || c.arrived < c.roll.expected {
		return
	}
	for from, data := range c.parcels {
		if data != nil && !a.try(a.exec.TakeParcel(from, data)) {
			return
		}
		c.parcels[from] = nil
	}
	next, err := a.exec.EndCut()
	if !a.try(err) {
		return
	}
	c.next, c.done = next, true
	if c.agenda.Save > 0 {
		a.startCheckpoint(c.at, c.agenda)
	}
	a.answerCut()
}

func (a *Agent) answerCut() {
	s := a.assignment
	done := &CutDone{Header: s.header(), Number: s.cut.number, Next: s.cut.next, Asides: a.memberStatus()}
	if s.me == 0 {
		shape := a.exec.Shape()
		if s.cut.agenda.Map != "" {
			done.Lookahead = shape.Lookahead
		}
		if shape.Margin != s.cut.margin {
			done.shape = &shape
		}
	}
	a.sendCoordinator(done)
}
