package node

import (
	"time"

	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/limits"
	"github.com/simnode/simnode/sim"
)

// stepEvery is the wall time between advances of a paced run's cap.
const stepEvery = 10 * time.Millisecond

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

// steps returns a channel that ticks whenever the pace should advance. It is nil if the run is
// unpaced or paused.
func (s Speed) steps() <-chan time.Time {
	if s.Pace == 0 || s.Paused {
		return nil
	}
	return time.Tick(stepEvery)
}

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
	c.spin = s.factor() == 0 && limits.Processors() >= c.workers
	c.updateCap()
}

// isHeld reports whether a pause has taken effect.
func (c *localRun) isHeld() bool {
	return c.speed.Paused && !c.speedPending && !c.hold && c.running == 0 && c.solver.Floor() >= c.pace.Line() && c.pace.Line() < c.w.prog.End
}

// advancePace advances the pace to wall time now and updates the cap.
func (c *localRun) advancePace(now time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.pace.Move(now, c.solver.Floor())
	c.updateCap()
	c.changed()
}

// reached returns the floor, limited by the pace. In a paced run, time thus advances steadily even
// through a long gap between events.
func (c *localRun) reached() sim.Time { return min(c.solver.Floor(), c.pace.Line()) }

// updateCap sets the cap to the minimum of the next cut, the pace, the horizon and the fence.
func (c *localRun) updateCap() {
	if floor := c.solver.Floor(); floor != c.horizonFloor { // spares most reports the clock
		c.horizonFloor = floor
		c.horizon.Move(time.Since(c.created), floor)
	}
	c.cap = min(c.goal, c.pace.Line(), c.horizon.Line(), c.w.fence(), c.timedWindow())
	c.solver.Cap(c.cap)
	if c.advances.see != nil {
		c.advances.note(min(c.horizonFloor, c.cap)) // the floor may lie beyond the time of a stop
	}
}
