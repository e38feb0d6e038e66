package node

import (
	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/sim"
)

// A run whose context has a parallel.Ledger measures its work and critical path. It has one worker,
// is conservative, and does one thing at a time.

// timedWindow returns the end of the current window, or Never if the run has no ledger. A window
// lasts for the least lookahead, so its time slices depend only on those of earlier windows. On their
// own, the regions of one worker would overtake each other in turn, and each slice would depend on
// the one before.
func (c *localRun) timedWindow() sim.Time {
	ledger := c.w.team.Ledger
	if ledger == nil || c.w.regions == 1 || c.solver.Floor() == sim.Never {
		return sim.Never
	}
	if floor := c.solver.Floor(); floor >= c.windowEnd {
		ledger.EndWindow()
		c.windowEnd = floor.Add(c.w.apart)
	}
	return c.windowEnd
}

// stopForLedger stops the worker of a run with a ledger, so that the caller can deliver
// observations.
func (c *localRun) stopForLedger() (resume func()) {
	ledger := c.w.team.Ledger
	if ledger == nil {
		return func() {}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.looking++
	for c.running > 0 {
		c.sleep()
	}
	previous := ledger.Enter(parallel.Merging)
	return func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		ledger.Enter(previous)
		c.looking--
		c.changed()
	}
}
