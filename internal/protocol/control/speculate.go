package control

import (
	"github.com/simnode/simnode/internal/sizing/choice"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
)

// This file measures a job with one member for a choice.Chooser, which decides whether the job's
// windows are speculative. The member reports only what it has committed.

// Speculated describes the speculation of a member in this epoch.
type Speculated struct {
	Counts lbts.Speculation
	// Reached is the time up to which speculation has committed anything or, once the member is held,
	// up to which its windows have let it run. It may exceed all grants.
	Reached sim.Time
	// Promising is set if the model allows speculation, and may gain from it.
	Promising bool
	// Lookahead is the least between two regions, or else the model's. It is 0 unless Promising is set.
	Lookahead sim.Duration
	// Crowded is set if the member's node could not hold the state of the other members too.
	Crowded bool
}

// speculativeWindows is the least number of speculative windows in a run.
const speculativeWindows = 64

// synchronization is the coordinator's choice between conservative and speculative windows. The
// choice is not logged, so a new coordinator chooses again.
type synchronization struct {
	speculative bool
	chooser     choice.Chooser
	// floor is the time of the last review.
	floor sim.Time
	// before holds the counts at the last review.
	before choice.Period
}

// startSync makes the first choice, once the solver has started.
func (r *run) startSync() {
	wanted, _ := lbts.ParseSync(r.job.Spec.Sync) // checked at submission
	for i := range r.members {
		r.solver.Reserve(r.members[i].status.Speculated.Reached)
	}
	regions, m := len(r.job.Owner), &r.members[0]
	isPossible := regions > 1 && len(r.members) == 1
	chooses := isPossible && wanted == lbts.Auto && m.status.Speculated.Promising
	chooser := choice.Chooser{Costs: choice.Usual(0), Workers: m.workers, MaySpeculate: chooses}
	chooser.MostRegions, chooser.SpeculativeRegions = regions, min(regions, m.workers)
	r.sync = synchronization{
		speculative: isPossible && wanted == lbts.Speculative,
		chooser:     chooser,
		floor:       r.solver.Floor(),
		before:      r.countsSince(choice.Period{}),
	}
}

// countsSince returns how much the members' counters have grown since an earlier reading.
func (r *run) countsSince(before choice.Period) (p choice.Period) {
	for i := range r.members {
		status := &r.members[i].status
		p.AllEvents += status.Events
		p.Speculation = p.Speculation.Plus(status.Speculated.Counts)
		for _, region := range status.Counters {
			p.Busy += region.Busy
		}
	}
	p.Events = p.AllEvents - before.AllEvents
	p.Speculation = p.Speculation.Since(before.Speculation)
	p.Busy = max(p.Busy-before.Busy, 0)
	return p
}

// periodSince is countsSince for a review of so much simulated time. Members do not count windows, so
// the events are taken to be spread evenly.
func (r *run) periodSince(before choice.Period, covered sim.Duration) choice.Period {
	p := r.countsSince(before)
	lookaheads := covered / max(r.members[0].status.Speculated.Lookahead, 1)
	p.Windows = min(uint64(lookaheads), max(p.Events, 1))
	return p
}

// reviewSync reviews the choice if enough events have run since the last review. It reports whether
// the choice has changed.
func (r *run) reviewSync() bool {
	s := &r.sync
	floor := r.solver.Floor()
	if !s.chooser.MaySpeculate || floor <= s.floor {
		return false
	}
	p := r.periodSince(s.before, floor.Sub(s.floor))
	p.Layout = choice.Layout{Regions: len(r.job.Owner), Speculative: s.speculative}
	if !s.chooser.HasEvidence(p) {
		return false
	}
	s.speculative = s.chooser.Review(p).Speculative
	s.floor = floor
	s.before = r.countsSince(choice.Period{})
	return s.speculative != p.Speculative
}

// speculativeWidth returns the width of the next speculative window. A stop or a checkpoint waits
// for the end of the window, so the window is a fraction of the horizon.
func (r *run) speculativeWidth() sim.Duration {
	toHorizon := r.horizon.Line().Sub(r.solver.Floor())
	widest := sim.Duration(r.shape.End) / speculativeWindows
	return max(min(toHorizon/4, widest), 1)
}
