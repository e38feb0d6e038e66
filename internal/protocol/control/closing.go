package control

import (
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
)

// closingTime returns the time of the closing checkpoint while the run has yet to cut there, and
// otherwise sim.Never.
func (r *run) closingTime() sim.Time {
	at := lbts.ClosingTime(r.shape.End)
	if !r.checkpoints.closing || r.cutAt >= at || r.failure != nil {
		return sim.Never
	}
	return at
}

// awaitsCommit reports whether the end must wait for a checkpoint to be committed or abandoned: that
// of a stop, the closing one, or the last one by simulated time.
func (r *run) awaitsCommit() bool {
	if r.stopping {
		return r.checkpoints.atStop && r.checkpoints.open != nil
	}
	return (r.checkpoints.closing || r.takesEvery()) && r.checkpoints.open != nil
}

// scheduleStopCheckpoint is scheduleCheckpoint for a run that is stopping. Its last cut saves it at
// the time that it has reached, unless checkpoints cannot be stored at present.
func (c *conductor) scheduleStopCheckpoint(floor sim.Time) {
	r := c.run
	s := &r.checkpoints
	hasNewWork := floor > r.cutAt && floor < r.shape.End && !s.savedStop
	s.due = s.atStop && hasNewWork && s.open == nil && !s.failing && r.failure == nil
	if s.due && !r.numberReserved() {
		c.reserveNumber()
	}
}

// A checkpoint must lie before the end of its run. A run is therefore granted its last instant only
// once all regions have reached it. A job that is paused during its last events, however long they
// take, can then still be saved, suspended and handed over.

// grantable returns the largest bound that may be granted, given that the last instant is granted
// only once all regions have reached it.
func (r *run) grantable() sim.Time {
	last := lbts.ClosingTime(r.shape.End)
	if r.shape.End == sim.Never || r.solver.Floor() >= last {
		return sim.Never
	}
	return last
}

// restingTime returns the time at which a paused or suspending run stays for its checkpoints, even
// if no event is left. It is sim.Never for other runs, and for one that has passed that time. A job
// that only makes way for another, or that cannot be saved, ends rather than rests.
func (r *run) restingTime() sim.Time {
	paused := r.job.Phase == Paused && !r.steered
	suspending := r.job.Phase == Suspending && r.job.Cause != Outranked && !r.checkpoints.failing
	passed := max(r.maxGranted(), r.floorSent, r.checkpoints.recorded) >= r.shape.End
	if !(paused || suspending) || passed || r.shape.End == sim.Never {
		return sim.Never
	}
	return lbts.ClosingTime(r.shape.End)
}

// awaitsCheckpoint reports whether a user or a handover waits for a checkpoint that has not been
// started. A paused run that is past its resting time can take none, and ends instead.
func (r *run) awaitsCheckpoint() bool {
	return (r.job.Asked || r.handoverDue()) && r.checkpoints.open == nil && r.handover.next == nil
}
