package node

import "github.com/simnode/simnode/internal/live/governor"

// Gauge returns a reading for the run's governor, or false if the run is not set up yet.
func (l *Lens) Gauge() (governor.Reading, bool) {
	run, release := l.use()
	defer release()
	if run == nil {
		return governor.Reading{}, false
	}
	r := run.local.gauge()
	r.Ending = l.Arrival().Ending
	return r, true
}

func (c *localRun) gauge() governor.Reading {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.noteStanding()
	r := c.timekeeper.Gauge(&c.pace)
	r.Now = min(c.reached(), c.w.fence(), c.w.prog.End)
	r.Pace = c.speed.Pace
	return r
}

func (c *localRun) governorsRole() governor.Role {
	if c.role == nil {
		return governor.Absent
	}
	return c.role()
}
