package control

import "github.com/simnode/simnode/sim"

// This file lets members sum the values of counters and samples. A member defers those observations
// until the floor has passed them, since the run could still end between two of them.
// The recorder's floor stays earlier than every deferred observation.

// Deferrer is an Executor that may defer observations. While the executor is held, it does not
// defer any observations.
type Deferrer interface {
	// Release lets Collect return the deferred observations before the floor. Their increments may
	// be summed only if summed is set.
	Release(floor sim.Time, summed bool)
}

// Deferred describes the observations that a member has reported on, but has not sent yet.
type Deferred struct {
	// Any is set if there are such observations, and From is then the time of the earliest.
	Any  bool
	From sim.Time
	// Inexact is set once the member knows of an increment whose addition could cause a rounding
	// error. From then on, the order of all members' increments matters.
	Inexact bool
}

// release sends the floor to each member that has a deferred observation earlier than the floor.
func (c *conductor) release(floor sim.Time) {
	r := c.run
	r.releasedAt = c.clock.now
	for i := range r.members {
		m := &r.members[i]
		if d := m.status.Deferred; d.Any && d.From < floor && m.released < floor {
			m.released = floor
			c.send(i, &Release{Header: c.header(), Floor: floor, Summed: !r.inexact})
		}
	}
}

// firstDeferred returns the time of the earliest deferred observation, or Never.
func (r *run) firstDeferred() sim.Time {
	first := sim.Never
	for i := range r.members {
		if d := r.members[i].status.Deferred; d.Any {
			first = min(first, d.From)
		}
	}
	return first
}

// release handles a Release message. It acts only in the stage Going, because the member is held in
// all other stages.
func (a *Agent) release(m *Release) {
	if d, ok := a.exec.(Deferrer); ok && a.assignment.stage == Going {
		d.Release(m.Floor, m.Summed)
		a.collect()
	}
}
