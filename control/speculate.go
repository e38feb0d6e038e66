package control

import (
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
)

// This file decides whether a job's windows are speculative. The members run the rounds among
// themselves, and report only what they have committed.

// Speculator is an Executor that can speculate in rounds with the other members.
type Speculator interface {
	// Speculate lets the member take part in rounds up to a time. An end of 0 closes the window, and
	// so does a cut.
	Speculate(end sim.Time)
	// Speculated describes the rounds so far.
	Speculated() Speculated
}

// Speculated describes the rounds of a member in this epoch.
type Speculated struct {
	Counts lbts.Speculation
	// Reached is the time up to which rounds have committed anything. It may exceed all grants.
	Reached sim.Time
	// Promising is set if the model allows speculation, and may gain from it.
	Promising bool
}

const (
	// mostSpeculating is the most members that speculate by choice. Each talks to all in every round.
	mostSpeculating = 16
	// sparseEvents is the number of events in a lookahead, for each member, below which they try.
	sparseEvents = 32
	// reviewEvents and reviewRounds are the least numbers from which a review concludes anything.
	reviewEvents, reviewRounds = 256, 64
	// speculativeWindows is the least number of speculative windows in a run.
	speculativeWindows = 64
)

// synchronization is the coordinator's choice. A new coordinator chooses anew.
type synchronization struct {
	speculative bool
	// chooses is set if reviews may change the choice.
	chooses bool
	// floor, events and counts are those at the last review.
	floor  sim.Time
	events uint64
	counts lbts.Speculation
	// tries counts how often speculation has been given up. Each time, the next try waits longer.
	tries int
}

// startSync makes the first choice, once the solver has started.
func (r *run) startSync() {
	wanted, _ := lbts.ParseSync(r.job.Spec.Sync) // checked at submission
	s := synchronization{floor: r.solver.Floor()}
	if len(r.job.Owner) > 1 {
		s.speculative = wanted == lbts.Speculative
		s.chooses = wanted == lbts.Auto && len(r.members) <= mostSpeculating
	}
	for i := range r.members {
		m := &r.members[i].status.Speculated
		s.chooses = s.chooses && m.Promising
		r.solver.Reserve(m.Reached)
	}
	s.events, s.counts = r.speculationCounts()
	r.sync = s
}

func (r *run) speculationCounts() (events uint64, counts lbts.Speculation) {
	for i := range r.members {
		status := &r.members[i].status
		events, counts = events+status.Events, counts.Beside(status.Speculated.Counts)
	}
	return events, counts
}

// reviewSync judges the time since the last review if that has had enough events, and reports
// whether the choice has changed.
func (r *run) reviewSync() bool {
	s, floor := &r.sync, r.solver.Floor()
	if !s.chooses || floor <= s.floor {
		return false
	}
	total, counts := r.speculationCounts()
	events, rounds, was := total-s.events, counts.Since(s.counts), s.speculative
	switch {
	case was && rounds.Rounds < reviewRounds, !was && events < reviewEvents<<(2*s.tries):
		return false
	case was:
		if s.speculative = rounds.BeatsWaiting(events); !s.speculative {
			s.tries = min(s.tries+1, 10)
		} else {
			s.tries = max(s.tries-1, 0)
		}
	default:
		lookaheads := floor.Sub(s.floor) / max(r.solver.Lookahead(0), 1)
		s.speculative = events/uint64(sparseEvents*len(r.members)) < uint64(lookaheads)
	}
	s.floor, s.events, s.counts = floor, total, counts
	return s.speculative != was
}

// speculativeWidth returns the width of the next speculative window. A stop or a checkpoint waits
// for the end of the window, so the window is a fraction of the horizon.
func (r *run) speculativeWidth() sim.Duration {
	return max(min(r.horizon.Line().Sub(r.solver.Floor())/4, sim.Duration(r.shape.End)/speculativeWindows), 1)
}
