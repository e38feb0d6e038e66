package node

import "github.com/simnode/simnode/sim"

// pacing says how far the workers of a scheduler may go at present, and how they wait for more. A
// localRun sets it from its speed (pace.go), and a Part from the coordinator's grants.
type pacing struct {
	// hold keeps workers from starting time slices.
	hold bool
	// cap is the time that no bound exceeds. A bound at the cap counts as covering a whole bucket.
	cap sim.Time

	// spin is set if every worker has its own processor and the run has no pace, so that an idle
	// worker may busy-wait.
	spin bool
	// starved is set while other programs leave the workers too few processors to spin on.
	starved bool
	// spunInVain is the value of timeSlices.begun when a worker last went to sleep. No worker
	// busy-waits again until another time slice has run, so a run that waits for a participant is idle.
	spunInVain int
}

// maySpin reports whether an idle worker may busy-wait, given the number of time slices begun.
func (p *pacing) maySpin(begun int) bool { return p.spin && !p.starved && begun != p.spunInVain }

// setHold sets or clears the hold flag. Setting it preempts the running regions.
func (c *scheduler) setHold(on bool) {
	c.pacing.hold = on
	if on {
		c.preempt()
	}
	c.changed()
}

// wait blocks a worker until it may have work. If it may, it spins before it sleeps, since work
// comes soon while other workers are running.
func (c *scheduler) wait(worker int) {
	begun := c.slices.begun
	c.crew.wait(worker, c.pacing.maySpin(begun), func() { c.pacing.spunInVain = begun })
}
