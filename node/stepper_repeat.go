package node

import "github.com/simnode/simnode/sim"

// repeatedEvents is the maximum number of events that a repeating Stepper undoes at once. Undoing
// several events also exposes a handler to anything that later events have left behind.
const repeatedEvents = 16

// Repeat makes the Stepper run each event that can be undone, undo the event, and run it again. That
// tests whether a model may speculate, without calling a handler too early. The model's lookahead
// must be above 0. Call Repeat once, before Run, and do not call Count.
func (s *Stepper) Repeat() {
	s.repeater = newSpeculator(&roundRegion{region: s.r, rounds: &s.c.rounds})
}

// runTwice runs a time slice of a repeating Stepper: the events before bound, until the region's
// event count reaches last.
func (s *speculator) runTwice(bound sim.Time, last uint64) {
	r := s.region
	s.rounds.preempted.Store(false)
	s.rounds.overdue.Store(false)
	for r.failure == nil && r.next() < bound && r.events < last {
		if undone := s.runAndUndo(bound); undone > 0 {
			r.sliceEnd.Store(r.events + undone)
			r.run(bound, undone)
		} else {
			r.sliceEnd.Store(last)
			r.run(r.next()+1, last-r.events)
		}
		if s.rounds.preempted.Load() || len(r.obs.obs) >= fullObservations {
			return
		}
	}
}

// runAndUndo runs the next events before bound in a window, undoes them all, and returns their number.
func (s *speculator) runAndUndo(bound sim.Time) (undone uint64) {
	floor := s.region.next()
	s.rounds.begin(floor, bound)
	s.open(floor, bound, repeatedEvents)
	defer func() { undone = s.commit(floor).undone }() // a handler may exit the goroutine
	s.runPass()
	return
}
