package node

import (
	"time"

	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
)

// A run with Options.Ledger measures its work and critical path. It has one worker,
// is conservative, and does one thing at a time.

// timedWindow returns the end of the current window, or Never if the run has no ledger. A window
// lasts for the least lookahead, so its time slices depend only on time slices of earlier windows.
// Without windows, the regions of one worker would keep overtaking each other, and each time slice
// would depend on the previous time slice.
func (c *localRun) timedWindow() sim.Time {
	ledger := c.w.team.Ledger
	if ledger == nil || c.speculative || c.w.regions == 1 || c.solver.Floor() == sim.Never {
		return sim.Never
	}
	if floor := c.solver.Floor(); floor >= c.windowEnd {
		if floor.Sub(c.windowEnd) < c.w.apart {
			ledger.NextWindow()
		} else {
			ledger.EndWindow() // after so long a gap, a distant region's last window may matter
		}
		if c.w.runsAhead {
			floor = max(floor, c.effects.least())
		}
		c.windowEnd = floor.Add(c.w.apart)
	}
	return c.windowEnd
}

// setNeighbours tells the ledger, if there is one, which regions depend on each other's recent
// windows. A window and the gap after it last for less than twice the least lookahead.
func (w *world) setNeighbours(lookahead *lbts.Matrix) {
	if w.team.Ledger == nil {
		return
	}
	var neighbours [][]int
	if w.hasLocalLookahead() && !w.runsAhead {
		neighbours = make([][]int, w.regions)
	}
	for to := range neighbours {
		for from := range w.regions {
			if lookahead.At(from, to) < w.apart.Mul(2*parallel.Lag) {
				neighbours[to] = append(neighbours[to], from)
			}
		}
	}
	w.team.Ledger.SetNeighbours(neighbours)
}

// balancerTime returns the wall time by which the balancer weighs the cost of a new map. If the run
// has a ledger, it returns the ledger's computed time instead, so that the map changes as often as
// it would on many cores.
func (c *localRun) balancerTime() time.Duration {
	if ledger := c.w.team.Ledger; ledger != nil {
		return ledger.Elapsed(parallel.Events, parallel.Scheduler, parallel.Cuts)
	}
	return time.Since(c.created)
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
	c.ready.looking++
	for c.slices.running > 0 {
		c.sleep()
	}
	previous := ledger.Enter(parallel.Merging)
	return func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		ledger.Enter(previous)
		c.ready.looking--
		c.changed()
	}
}
