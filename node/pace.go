package node

import (
	"time"

	"github.com/simnode/simnode/internal/base/alarm"
	"github.com/simnode/simnode/internal/base/limits"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
)

// longestSleep is the wall time after which a paced run's time advances although no event is due,
// for those who watch the run.
const longestSleep = 50 * time.Millisecond

// horizonSpan is the approximate wall time in which the slowest region should be able to catch up
// with the fastest.
const horizonSpan = 100 * time.Millisecond

// isPaced reports whether a pace or a pause limits the run.
func (c *localRun) isPaced() bool { return c.pace.Line() != sim.Never }

// Speed limits how fast a run advances. It does not affect results.
type Speed struct {
	// Pace is as in Options.
	Pace   float64
	Paused bool
	// Until lets a paused run advance to this time at full speed.
	Until sim.Time
}

// factor returns the factor for lbts.NewPace. For a pause it returns 1, which only turns pacing on:
// a paused run never advances its pace with wall time.
func (s Speed) factor() float64 {
	if s.Paused {
		return 1
	}
	return s.Pace
}

// followsClock reports whether the run's time advances with wall time.
func (s Speed) followsClock() bool { return s.Pace > 0 && !s.Paused }

// steer requests a new speed. It takes effect as soon as no region is running, or at once if it
// only lets a paused run go further. It has no effect after an interrupt or the end.
func (c *localRun) steer(s Speed) {
	c.mu.Lock()
	defer c.mu.Unlock()
	further := s.Paused && c.speed.Paused && !c.speedPending && (s.Until >= c.pace.Line() || c.isHeld())
	switch c.speed = s; {
	case c.interrupted || c.over:
	case further: // only Until changes, so no region has to stop
		c.pace.Lift(s.Until)
		c.updateCap()
		c.changed()
	default:
		c.speedPending = true
		c.noteStanding()
		c.setHold(true)
	}
}

// applySpeed applies the requested speed, starting at the cut that capHere has set.
func (c *localRun) applySpeed() {
	s := c.speed
	c.pace = lbts.NewPace(s.factor(), max(c.goal, min(c.reached(), c.w.prog.End)), time.Since(c.started))
	if s.Paused {
		c.pace.Lift(s.Until)
	}
	c.pacing.spin = s.factor() == 0 && limits.Processors() >= c.workers
	c.noteStanding()
	c.updateCap()
	c.notifyFull() // the alarm has to be set
}

// isHeld reports whether a pause has taken effect.
func (c *localRun) isHeld() bool {
	isAtRest := !c.speedPending && !c.pacing.hold && c.slices.running == 0
	return c.speed.Paused && isAtRest && c.solver.Floor() >= c.pace.Line() && c.pace.Line() < c.w.prog.End
}

// standing returns what the pace needs to know of the run.
func (c *localRun) standing() lbts.Standing {
	return lbts.Standing{
		Floor:  c.solver.Floor(),
		Cut:    c.goal,
		Fence:  c.w.fence(),
		Events: c.slices.handled,
		Paused: c.speed.Paused || c.speedPending,
		Ending: c.endingAt > 0 || c.reached() >= lbts.ClosingTime(c.w.prog.End),

		Governor: c.governorsRole(),
	}
}

// noteStanding tells the timekeeper of a change, except during setup.
func (c *localRun) noteStanding() {
	if !c.started.IsZero() {
		c.timekeeper.Note(&c.pace, time.Since(c.started), c.standing())
	}
}

// advancePace advances the pace to the present and updates the cap. It reports whether the run was
// still busy with what had been due before.
func (c *localRun) advancePace() (wasBusy bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.speed.followsClock() || c.over {
		return false
	}
	wasBusy = c.solver.Floor() < c.pace.Line()
	c.timekeeper.Move(&c.pace, time.Since(c.started), c.standing())
	c.updateCap()
	c.changed()
	return wasBusy
}

// setAlarm sets the alarm for the next call of advancePace, if one is needed.
func (c *localRun) setAlarm(a *alarm.Alarm) {
	c.mu.Lock()
	at, needed := c.pace.NextMove(c.standing())
	c.mu.Unlock()
	if needed {
		a.Set(min(at-time.Since(c.started), longestSleep))
	}
}

// takeOverPace keeps the schedule of old, so that the time of a change of regions or of a rollback
// does not make all later events late.
func (c *localRun) takeOverPace(old *localRun, t sim.Time) {
	c.speed = old.speed
	c.started = old.started
	c.timekeeper = old.timekeeper
	c.slices.handled = old.slices.handled
	if c.speed.followsClock() && !old.speedPending {
		c.pace = old.pace
		c.pace.Lift(t)
	} else {
		c.pace.Hold(time.Since(c.started))
	}
	if c.speed.Paused {
		c.pace.Lift(max(c.speed.Until, min(old.pace.Line(), old.goal)))
	}
	c.updateCap()
}

// reached returns the floor, limited by the pace. In a paced run, time thus advances steadily even
// through a long gap between events.
func (c *localRun) reached() sim.Time { return min(c.solver.Floor(), c.pace.Line()) }

// updateCap sets the cap to the minimum of the next cut, the pace, the horizon and the fence.
func (c *localRun) updateCap() {
	if floor := c.solver.Floor(); floor != c.horizonFloor { // spares most reports the clock
		c.horizonFloor = floor
		c.horizon.Move(time.Since(c.created), floor)
		if c.maySum() {
			c.w.sums.Raise(min(c.reached(), c.goal))
		}
	}
	if c.speed.followsClock() {
		c.noteStanding()
	}
	c.pacing.cap = min(c.goal, c.pace.Line(), c.horizon.Line(), c.w.fence(), c.timedWindow())
	c.solver.Cap(c.pacing.cap)
	if c.advances.see != nil {
		c.advances.note(min(c.horizonFloor, c.pacing.cap)) // the floor may lie beyond the time of a stop
	}
}
