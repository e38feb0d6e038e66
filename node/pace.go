package node

import (
	"time"

	"github.com/simnode/simnode/sim"
)

// stepEvery is between the steps in which a run is let go on that is held back to a pace.
const stepEvery = 10 * time.Millisecond

// horizonSpan is about how long the slowest region should need to catch up with the fastest.
const horizonSpan = 100 * time.Millisecond

// isPaced reports whether the run is held back to a pace.
func (c *conductor) isPaced() bool { return c.pace.Line() != sim.Never }

// steps says when the run is to be let go on: never, without a pace. The function that it returns ends that.
func (c *conductor) steps() (<-chan time.Time, func()) {
	if !c.isPaced() {
		return nil, func() {}
	}
	tick := time.NewTicker(stepEvery)
	return tick.C, tick.Stop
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
