package control

import (
	"cmp"

	"github.com/simnode/simnode/internal/results/sums"
	"github.com/simnode/simnode/sim"
)

// This file lets members sum the values of counters and samples. A member defers those observations
// until the floor has passed them, since the run could still end between two of them.
// The recorder's floor stays earlier than every deferred observation.

// Summing says which values the members may sum. It only rises within an epoch.
type Summing uint8

const (
	// SumAll allows sums of counters and samples.
	SumAll Summing = iota
	// SumSamples follows an increment whose addition could cause a rounding error. From then on, the
	// order of all members' increments matters.
	SumSamples
	// SumNothing follows an observation that the recorder will refuse. The statistics must end
	// exactly there, so no sum may span it.
	SumNothing
)

// Deferred describes the observations that a member has reported on, but has not sent yet.
type Deferred struct {
	// Any is set if there are such observations, and From is then the time of the earliest.
	Any  bool
	From sim.Time
	// Summing is what the member's own observations allow.
	Summing Summing
	// Grid is zero unless the member records, and has kept bins from a checkpoint that the other
	// members cannot tell from the scenario.
	Grid sums.Grid
}

// summingLimit is what the observations of all members allow them to sum.
type summingLimit struct {
	allowed Summing
	// grid is the recorder's Deferred.Grid.
	grid sums.Grid
	// labels holds the labels that members have observed, and counts their number by series.
	// Neither is iterated.
	labels map[sums.Label]bool
	counts map[uint16]int
}

// note takes a member's status into account. The status arrives before the floor passes the
// observations that it describes.
func (l *summingLimit) note(status *Asides) {
	l.allowed = max(l.allowed, status.Deferred.Summing)
	l.grid = cmp.Or(l.grid, status.Deferred.Grid)
	if l.labels == nil {
		l.labels = map[sums.Label]bool{}
		l.counts = map[uint16]int{}
	}
	for _, label := range status.Labels {
		if l.labels[label] || l.allowed == SumNothing {
			continue
		}
		l.labels[label] = true
		l.counts[label.Series]++
		if l.counts[label.Series] > sums.MaxKeys {
			l.allowed = SumNothing
		}
	}
}

// release sends the floor to each member that has a deferred observation earlier than the floor.
func (c *conductor) release(floor sim.Time) {
	r := c.run
	r.releasedAt = c.clock.now
	for i := range r.members {
		m := &r.members[i]
		if d := m.status.Deferred; d.Any && d.From < floor && m.released < floor {
			m.released = floor
			c.send(i, &Release{Header: c.header(), Floor: floor, Summing: r.summing.allowed, Grid: r.summing.grid})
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
	if a.assignment.stage == Going {
		a.exec.Release(m.Floor, m.Summing, m.Grid)
		a.collect()
	}
}
