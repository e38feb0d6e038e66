package control

import (
	"time"

	"github.com/simnode/simnode/internal/live/governor"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
)

// Hold is a Coordinator input that lets a paused job run to exactly Until, or to its end,
// regardless of its pace. It replaces any earlier Hold. It is not in the log, and lasts until the
// job is resumed or the coordinator changes.
type Hold struct {
	Job   string
	Until sim.Time
	// Paused is State.Applied of a state in which the job is paused. The hold cannot expire before
	// the coordinator has seen that state, since an older one may show the job as running.
	Paused uint64
}

func (Hold) input() {}

// activeHold is the Hold in force. Its Job is empty if there is none.
type activeHold struct {
	Hold
	// fresh is set until the hold has been applied to the run.
	fresh bool
	// reached is the latest time that the job has reached under a Hold. After a recovery the job
	// runs to that time again.
	reached sim.Time
}

func (h *activeHold) replace(by Hold) {
	h.Hold, h.fresh = by, true
}

// expire clears the hold if its job has been resumed or has no nodes. job may be nil.
func (h *activeHold) expire(s *State, job *Job) {
	if h.Job != "" && s.Applied >= h.Paused && (job == nil || !job.Active() || job.Phase == Running) {
		*h = activeHold{}
	}
}

// steer applies a new hold, or restores the job's pace after a hold has expired.
func (c *conductor) steer() {
	r, h := c.run, &c.hold
	switch wanted := h.Job == r.job.ID; {
	case wanted:
		now := min(r.reached(), r.shape.End)
		h.reached = max(h.reached, now)
		if h.fresh || !r.steered {
			c.holdFrom(max(r.maxGranted(), now))
		}
	case r.steered:
		r.steered = false
		r.resetPace(r.job.Pace, max(r.maxGranted(), min(r.reached(), r.shape.End)), c.clock.wall)
	}
}

// holdFrom lets the run go on to the latest of three times, and no further: least, the hold's
// Until, and the time already reached under a hold. It does so with a pace that is never advanced.
func (c *conductor) holdFrom(least sim.Time) {
	r, h := c.run, &c.hold
	r.steered, h.fresh = true, false
	r.resetPace(1, max(least, h.Until, h.reached), c.clock.wall)
}

// resetPace replaces the pace, without delaying a cut or stop that has already been decided on.
func (r *run) resetPace(factor float64, at sim.Time, now time.Duration) {
	r.pace = lbts.NewPace(factor, at, now)
	if r.stopping || r.checkpoints.capLowered {
		r.pace.Lift(r.cap)
	}
}

// atHold reports whether the run has reached the time of a hold, short of its end.
func (r *run) atHold() bool {
	return r.steered && r.solver.Floor() >= r.pace.Line() && r.pace.Line() < r.shape.End
}

// Position describes the progress of a job, for callers that watch and steer it.
type Position struct {
	// Job and Epoch are zero unless every member has set up or restored its regions, and the run
	// has not ended.
	Job   string
	Epoch uint64
	// Now is the time before which all events have run.
	Now sim.Time
	// Steered is set while a Hold is in force. Held is set if the Hold has stopped all regions at
	// Now, with no event in flight.
	Steered, Held bool
	// Cut is the number of the last cut started.
	Cut uint64
	// Cutting is set during a cut, when entities may be in transit between members.
	Cutting bool
	// Ending is set if the run is complete at Now, and waits for its participants to leave.
	Ending bool
	// Reading is zero unless the job has a governor.
	Reading governor.Reading
}

// Position is PositionOf the run that has had its nodes longest.
func (c *Coordinator) Position() Position { return c.PositionOf(c.firstRun()) }

// PositionOf returns a job's progress. It is much cheaper than StatusOf.
func (c *Coordinator) PositionOf(job string) Position {
	if j := c.find(job); j != nil {
		return j.position()
	}
	return Position{}
}

func (c *conductor) position() Position {
	r := c.run
	if r == nil || (r.step != stepRunning && (r.step != stepCutting || (r.cut == 1 && r.job.Restore != nil))) {
		return Position{}
	}
	p := Position{Job: r.job.ID, Epoch: r.job.Epoch, Now: min(r.reached(), r.shape.End), Cut: r.cut, Cutting: r.step == stepCutting}
	if p.Ending = r.endingAt > 0; p.Ending {
		p.Now = r.endingAt
	} else if r.job.Gate != nil && r.stopAsked() {
		p.Now = min(p.Now, r.stopAt) // the floor may lie beyond the time at which the run stops
	}
	if r.job.Gate.IsGoverned() {
		p.Reading = r.timekeeper.Gauge(&r.pace)
		p.Reading.Now, p.Reading.Ending = min(p.Now, r.fence()), p.Ending
		p.Reading.Pace, p.Reading.Epoch = r.job.Pace, r.job.Epoch
		p.Reading.Paused = r.steered || r.job.Phase == Paused
	}
	p.Steered = c.hold.Job == r.job.ID
	p.Held = p.Steered && !c.hold.fresh && r.atHold() && r.solver.Drained() && r.failure == nil
	return p
}
