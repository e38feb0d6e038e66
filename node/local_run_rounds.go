package node

import (
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
)

// inRounds implements grantSource. After a failure, the events that precede the failure run in
// ordinary time slices.
func (c *localRun) inRounds() bool { return (c.speculative || c.inPlainRounds) && c.failure == nil }

// setPlainRounds starts or ends plain rounds, at a cut. In them, a region stops only once in a lookahead.
func (c *localRun) setPlainRounds(on bool) {
	c.chooser.plain = on
	if on = on && c.w.regions > 1; on == c.inPlainRounds {
		return
	}
	c.inPlainRounds = on
	widest := c.w.maxDayWidth()
	if on {
		widest = c.w.lookahead
	}
	for _, r := range c.own {
		r.queue.SetWidest(widest)
	}
}

// allowsPlainRounds reports whether regions would lose nothing by waiting for each other in each
// lookahead, and whether all workers have a processor to spin on.
func (c *localRun) allowsPlainRounds() bool {
	w := c.w
	isFree := !c.pacing.starved && !c.isPaced() && w.team.Ledger == nil
	return isFree && !w.hasLocalLookahead() && !w.runsAhead && w.prog.Steps.Every == 0
}

// runRounds implements grantSource. It runs rounds until the cap is reached or it is preempted.
func (c *localRun) runRounds(worker int) bool {
	if !c.inRounds() || !c.isQuiet() || c.solver.Floor() >= c.pacing.cap {
		return false
	}
	var passed func(sim.Time)
	if c.maySum() && !c.w.runsAhead {
		passed = c.w.sums.Raise
	}
	started := c.balancerTime()
	c.leadRounds(worker, c.solver.Floor(), c.pacing.cap, passed, func() {
		c.roundsTime += c.balancerTime() - started
		c.reportAll()
	})
	return true
}

// reportAll tells the solver the next events of all regions at once. It requires this when regions
// have passed events to each other without reporting the events.
func (c *localRun) reportAll() {
	reports := make([]lbts.Report, len(c.own))
	for i, r := range c.own {
		reports[i] = (lbts.Report{Region: i, Next: r.next()})
		if r.failure != nil {
			reports[i].Next = min(r.next(), r.failure.Time)
		}
	}
	c.check(c.solver.ReportAll(reports))
}
