package control

import (
	"time"

	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
)

// Hold is an input of a Coordinator that lets a paused job go on to exactly Until, whatever its pace, or to its end. It
// replaces the one before. It is not in the log: it lasts until the job is resumed or the coordinator changes.
type Hold struct {
	Job   string
	Until sim.Time
	// Paused is State.Applied of a state in which the job is paused. The coordinator may not have seen that state yet.
	Paused uint64
}

func (Hold) input() {}

// holding is the Hold in force, if Job is set.
type holding struct {
	Hold
	// fresh says that the run has not taken it up yet.
	fresh bool
	// reached is how far the job has come under holds. It returns there after a recovery.
	reached sim.Time
}

func (h *holding) replace(by Hold) {
	if by.Job != h.Job {
		h.reached = 0
	}
	h.Hold, h.fresh = by, true
}

// expire forgets a hold whose job has been resumed or is over.
func (h *holding) expire(s *State, current *Job) {
	if h.Job != "" && s.Applied >= h.Paused && (current == nil || current.ID != h.Job || current.Phase == Running) {
		*h = holding{}
	}
}

// steer takes up a new hold, or gives the run its pace back.
func (c *Coordinator) steer() {
	r, h := c.run, &c.hold
	switch wanted := h.Job == r.job.ID; {
	case wanted:
		now := min(r.reached(), r.shape.End)
		if h.reached = max(h.reached, now); h.fresh || !r.steered {
			c.holdFrom(max(r.reach(), now))
		}
	case r.steered:
		r.steered = false
		r.repace(r.job.Pace, max(r.reach(), min(r.reached(), r.shape.End)), c.clock.now)
	}
}

// holdFrom bounds the run by the hold, but not before a time. A hold is a pace whose line does not move.
func (c *Coordinator) holdFrom(least sim.Time) {
	r, h := c.run, &c.hold
	r.steered, h.fresh = true, false
	r.repace(1, max(least, h.Until, h.reached), c.clock.now)
}

// repace replaces the pace without holding up a cut that has been decided on.
func (r *run) repace(factor float64, at sim.Time, now time.Duration) {
	if r.pace = lbts.NewPace(factor, at, now); r.halted || r.saves.pressed {
		r.pace.Lift(r.cap)
	}
}

// resting reports whether every event before the time of a hold has run.
func (r *run) resting() bool {
	return r.steered && r.solver.Floor() >= r.pace.Line() && r.pace.Line() < r.shape.End
}

// Position is where a Coordinator's job is, for those who watch and steer it.
type Position struct {
	// Job and Epoch are empty unless every member has its regions set up or restored, and the run has not ended.
	Job   string
	Epoch uint64
	// Now is the time before which all events have run.
	Now sim.Time
	// Steered says that a Hold is in force, and Held that all regions rest at Now because of it, with no event on the way.
	Steered, Held bool
	// Cut is the last one begun. While Cutting, entities may be between members.
	Cut     uint64
	Cutting bool
}

// Position is much cheaper than Status.
func (c *Coordinator) Position() Position {
	r := c.run
	if r == nil || r.step != going && (r.step != cutting || r.cut == 1 && r.job.Restore != nil) {
		return Position{}
	}
	p := Position{Job: r.job.ID, Epoch: r.job.Epoch, Now: min(r.reached(), r.shape.End), Cut: r.cut, Cutting: r.step == cutting}
	p.Steered = c.hold.Job == r.job.ID
	p.Held = p.Steered && !c.hold.fresh && r.resting() && r.solver.Drained() && r.failure == nil
	return p
}
