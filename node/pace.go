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
	if !c.halted && !c.over {
		c.steered = &s
		c.setHold(true)
	}
}

// takeSpeed applies it from the cut that capHere has set. A pause is a pace that is never stepped.
func (c *conductor) takeSpeed(s Speed) {
	if s.Paused {
		s.Pace = 1
	}
	c.pace = lbts.NewPace(s.Pace, max(c.goal, min(c.reached(), c.w.prog.End)), time.Since(c.begun))
	c.spin = s.Pace == 0 && limits.Processors() >= c.workers
	c.restrain()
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
