package node

import (
	"time"

	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/limits"
	"github.com/simnode/simnode/sim"
)

// stepEvery is between the steps in which a run is let go on that is held back to a pace.
const stepEvery = 10 * time.Millisecond

// horizonSpan is about how long the slowest region should need to catch up with the fastest.
const horizonSpan = 100 * time.Millisecond

// isPaced reports whether the run is held back to a pace.
func (c *conductor) isPaced() bool { return c.pace.Line() != sim.Never }

// Speed is how fast a run may go. It changes no result.
type Speed struct {
	// Pace is as in Options.
	Pace   float64
	Paused bool
	// Until lets a paused run go on to that time, as fast as it can.
	Until sim.Time
}

// factor is that of its lbts.Pace. A pause is a pace that is never stepped.
func (s Speed) factor() float64 {
	if s.Paused {
		return 1
	}
	return s.Pace
}

// steps says when a run at this speed is let go on: never without a pace, or while it is paused.
func (s Speed) steps() <-chan time.Time {
	if s.Pace == 0 || s.Paused {
		return nil
	}
	return time.Tick(stepEvery)
}

// steer has the run take another speed as soon as no region runs.
func (c *conductor) steer(s Speed) {
	c.mu.Lock()
	defer c.mu.Unlock()
	further := s.Paused && c.speed.Paused && !c.steered && (s.Until >= c.pace.Line() || c.isHeld())
	switch c.speed = s; {
	case c.halted || c.over:
	case further: // no region has to stop for it
		c.pace.Lift(s.Until)
		c.restrain()
		c.changed()
	default:
		c.steered = true
		c.setHold(true)
	}
}

// takeSpeed applies it from the cut that capHere has set.
func (c *conductor) takeSpeed() {
	s := c.speed
	c.pace = lbts.NewPace(s.factor(), max(c.goal, min(c.reached(), c.w.prog.End)), time.Since(c.begun))
	if s.Paused {
		c.pace.Lift(s.Until)
	}
	c.spin = s.factor() == 0 && limits.Processors() >= c.workers
	c.restrain()
}

// isHeld reports whether a pause has taken effect.
func (c *conductor) isHeld() bool {
	return c.speed.Paused && !c.steered && !c.hold && c.running == 0 && c.solver.Floor() >= c.pace.Line() && c.pace.Line() < c.w.prog.End
}

// step lets the run go on as far as its pace allows now.
func (c *conductor) step(now time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.pace.Move(now, c.solver.Floor())
	c.restrain()
	c.changed()
}

// reached is the time below which every event has run. Where no event comes for long, time passes at the pace too.
func (c *conductor) reached() sim.Time { return min(c.solver.Floor(), c.pace.Line()) }

// restrain bounds regions by the next cut, the pace and the horizon.
func (c *conductor) restrain() {
	c.horizon.Move(time.Since(c.made), c.solver.Floor())
	c.cap = min(c.goal, c.pace.Line(), c.horizon.Line())
	c.solver.Cap(c.cap)
}
