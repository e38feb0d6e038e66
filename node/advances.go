package node

import "github.com/simnode/simnode/sim"

// advances holds the advances of the committed time until Options.Advanced is called with them, so
// that the caller's code never runs on a worker. The list is guarded by scheduler.mu.
type advances struct {
	// see is Options.Advanced.
	see  func(sim.Time)
	last sim.Time
	list []sim.Time
}

// note adds a committed time, unless it is no advance.
func (a *advances) note(t sim.Time) {
	if t > a.last {
		a.last = t
		a.list = append(a.list, t)
	}
}

// deliverAdvances passes on the advances so far.
func (c *localRun) deliverAdvances() {
	if c.advances.see == nil {
		return
	}
	c.mu.Lock()
	list := c.advances.list
	c.advances.list = nil
	c.mu.Unlock()
	for _, t := range list {
		c.advances.see(t)
	}
}
