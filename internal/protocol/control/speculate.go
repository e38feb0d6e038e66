package control

import (
	"time"

	"github.com/simnode/simnode/internal/sizing/choice"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
)

// This file measures a job for a choice.Chooser, which decides whether the job's windows are
// speculative. The members run the rounds among themselves, and report only what they have
// committed.

// Speculated describes the rounds of a member in this epoch.
type Speculated struct {
	Counts lbts.Speculation
	// Reached is the time up to which rounds have committed anything or, once the member is held, up
	// to which its windows have let it run. It may exceed all grants.
	Reached sim.Time
	// Promising is set if the model allows speculation, and may gain from it.
	Promising bool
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
	regions, nodes := len(r.job.Owner), len(r.members)
	chooses := wanted == lbts.Auto && regions > 1 && nodes == 1
	for i := range r.members {
		m := &r.members[i].status.Speculated
		chooses = chooses && m.Promising
		r.solver.Reserve(m.Reached)
	}
	r.sync = synchronization{
		speculative: wanted == lbts.Speculative && regions > 1 && nodes == 1,
		chooser:     choice.Chooser{Costs: choice.Usual(0), Nodes: nodes, MostRegions: regions, MaySpeculate: chooses},
		floor:       r.solver.Floor(),
		before:      r.countsSince(choice.Period{}),
	}
}

// countsSince returns how much the members' counters have grown since an earlier reading.
func (r *run) countsSince(before choice.Period) (p choice.Period) {
	for i := range r.members {
		status := &r.members[i].status
		p.AllEvents += status.Events
		p.Speculation = p.Speculation.Beside(status.Speculated.Counts)
		for _, region := range status.Counters {
			p.Busy += region.Busy
		}
	}
	p.Events = p.AllEvents - before.AllEvents
	p.Speculation = p.Speculation.Since(before.Speculation)
	p.Busy = max(p.Busy-before.Busy, 0)
	return p
}

// linkProbes is the number of pings that measure a link. Only the fastest answer is used, since
// slower answers include time spent waiting for a busy member.
const linkProbes = 32

// probeLink pings member i if the choice still needs a measurement of its link.
func (c *conductor) probeLink(i int) {
	if m := &c.run.members[i]; c.run.sync.chooser.MaySpeculate && m.pongs < linkProbes {
		m.pinged = c.clock.now
		c.send(i, &Ping{c.header()})
	}
}

// timePong notes that member i has answered its last Ping.
func (c *conductor) timePong(i int) {
	m := &c.run.members[i]
	if took := c.clock.now - m.pinged; m.pongs == 0 || took < m.roundTrip {
		m.roundTrip = took
	}
	m.pongs++
	c.probeLink(i)
}

// roundTrip returns the round trip of the slowest link that has been measured.
func (r *run) roundTrip() (longest time.Duration) {
	for i := range r.members {
		if m := &r.members[i]; m.pongs >= linkProbes {
			longest = max(longest, m.roundTrip)
		}
	}
	return longest
}

// reviewSync reviews the choice if enough events have run since the last review. It reports whether
// the choice has changed.
func (r *run) reviewSync() bool {
	s := &r.sync
	floor := r.solver.Floor()
	if !s.chooser.MaySpeculate || floor <= s.floor {
		return false
	}
	p := r.countsSince(s.before)
	p.Layout = choice.Layout{Regions: len(r.job.Owner), Speculative: s.speculative}
	// Members do not count windows, so the events are taken to be spread evenly.
	lookaheads := floor.Sub(s.floor) / max(r.solver.Lookahead(0), 1)
	p.Windows = min(uint64(lookaheads), max(p.Events, 1))
	if !s.chooser.HasEvidence(p) {
		return false
	}
	s.chooser.Costs.SetRoundTrip(r.roundTrip())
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
