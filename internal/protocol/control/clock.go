package control

import "time"

// clock is a state machine's monotonic view of wall time. A gap between two steps (the process was
// stopped, or the computer slept) advances it by no more than maxStep. Otherwise a machine that
// wakes up would consider all its peers silent before it had read their messages. A step backwards
// is ignored.
type clock struct {
	maxStep   time.Duration
	lastInput time.Duration
	now       time.Duration
	// wall is the time with all gaps, which a job's pace follows.
	wall    time.Duration
	started bool
}

func (c *clock) step(now time.Duration) {
	if c.started {
		gap := max(now-c.lastInput, 0)
		c.now += min(gap, c.maxStep)
		c.wall += gap
	}
	c.lastInput, c.started = now, true
}

// mark sets the wall time, in milliseconds, with which the solver stamps subsequent reports.
func (c *conductor) mark() { c.run.solver.Mark(uint64(c.clock.now / time.Millisecond)) }
