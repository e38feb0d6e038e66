package loadbalance

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/simnode/simnode/internal/base/duty"
)

// Counters holds a region's cumulative work since setup, and its current numbers of entities and
// ghosts.
type Counters struct {
	Busy             time.Duration
	Events           uint64
	Entities, Ghosts int
	// Duty is the time that the region's node has spent on coordinating and recording. Only the
	// node's first region has it.
	Duty duty.Time
}

// Node is a process with a block of consecutive regions.
type Node struct {
	Regions, Workers int
	// Capacity is the relative speed of one of the node's workers, or 0 if the user has not given
	// it.
	Capacity float64
}

func (n Node) workers() float64 { return float64(max(min(n.Workers, n.Regions), 1)) }
func (n Node) speed() float64   { return cmp.Or(n.Capacity, 1) }

// Load holds a region's smoothed recent work, and its current numbers of entities and ghosts.
type Load struct {
	// Busy is the fraction of wall time in which a worker ran the region. Events is the number of
	// events per second.
	Busy, Events     float64
	Entities, Ghosts int
}

// meter turns counters into loads.
type meter struct {
	nodes []Node
	loads []Load
	// duties holds, by region, the smoothed fraction of wall time that Counters.Duty takes.
	duties []float64
	// last is the previous reading.
	last []Counters
	// read is the wall time of that reading, and span is the wall time over which loads is
	// averaged.
	read, span time.Duration
	// busiestShare is the highest Load.Busy.
	busiestShare float64
}

// restart discards the history. The old loads remain for display until the next reading.
func (m *meter) restart(now time.Duration, counters []Counters) {
	m.last = append(m.last[:0], counters...)
	m.read = now
	m.span = 0
	if m.loads == nil {
		m.loads = make([]Load, len(counters))
		m.duties = make([]float64, len(counters))
	}
	for i, c := range counters {
		m.loads[i].Entities, m.loads[i].Ghosts = c.Entities, c.Ghosts
	}
}

// add takes a reading, and reduces the weight of all earlier ones by a fifth. Regions run one after
// another within the same simulated time, so a shorter memory would mostly show which ran last.
func (m *meter) add(now time.Duration, counters []Counters) {
	past := m.span
	if m.hasEvidence() {
		past = past / 5 * 4
	}
	span := past + max(now-m.read, 1)
	for i, c := range counters {
		l := &m.loads[i]
		l.Busy = (l.Busy*past.Seconds() + (c.Busy - m.last[i].Busy).Seconds()) / span.Seconds()
		l.Events = (l.Events*past.Seconds() + float64(c.Events-m.last[i].Events)) / span.Seconds()
		m.duties[i] = (m.duties[i]*past.Seconds() + time.Duration(c.Duty-m.last[i].Duty).Seconds()) / span.Seconds()
	}
	m.restart(now, counters)
	m.span, m.busiestShare = span, m.busiest().Busy
}

// isOutdated reports whether so many entities have left their regions since the last call that the
// loads no longer apply, as after the first cut of a source that spawns them all.
func (m *meter) isOutdated(counters []Counters) bool {
	var all, left, arrived int
	for i, c := range counters {
		l := &m.loads[i]
		all += c.Entities
		left += max(l.Entities-c.Entities, 0)
		arrived += max(c.Entities-l.Entities, 0)
		l.Entities = c.Entities
	}
	return 2*min(left, arrived) > all
}

func (m *meter) clone() meter {
	c := *m
	c.loads, c.last = slices.Clone(m.loads), slices.Clone(m.last)
	c.duties = slices.Clone(m.duties)
	return c
}

// events returns the number of events on which the load of a region is based.
func (m *meter) events(region int) float64 { return m.loads[region].Events * m.span.Seconds() }

// hasEvidence reports whether the busiest region has had enough events to forget some.
func (m *meter) hasEvidence() bool {
	const enough = 64
	return m.evidence() >= enough
}

// evidence returns the number of events on which the load of the busiest region is based.
func (m *meter) evidence() float64 { return m.busiest().Events * m.span.Seconds() }

func (m *meter) busiest() Load {
	return slices.MaxFunc(m.loads, func(a, b Load) int { return cmp.Compare(a.Busy, b.Busy) })
}

// certainImbalance is the imbalance without what chance explains among few events.
func (m *meter) certainImbalance(by Strategy) float64 {
	const deviations = 2.5
	weights := m.weights(by)
	all := sum(weights)
	if !weighsWork(by) || !(all > 0) {
		return m.imbalance(weights)
	}
	for i := range weights {
		weights[i] /= 1 + deviations/math.Sqrt(max(m.events(i), 1))
	}
	return m.imbalance(weights) * sum(weights) / all
}

// ghostCost is the approximate cost of a ghost, relative to an entity.
const ghostCost = 0.25

// weights returns the weight of each region. Work is measured as busy time, unless capacities are
// given. Busy time would then count a node's slowness twice, so work is estimated from events and
// ghosts.
func (m *meter) weights(by Strategy) []float64 {
	given := slices.ContainsFunc(m.nodes, func(n Node) bool { return n.Capacity > 0 })
	list := make([]float64, len(m.loads))
	for i, l := range m.loads {
		work := l.Busy
		if given {
			work = l.Events * (1 + ghostCost*float64(max(l.Ghosts, 0))/float64(max(l.Entities, l.Ghosts, 1)))
		}
		list[i] = by.Region(work, l.Entities)
	}
	return list
}

// mostDuty is the largest part of a worker that duties count for. No map could relieve a node that
// had no capacity left.
const mostDuty = 0.75

// speedOf returns the mean speed that its duties leave the workers of a node, given its first region.
func (m *meter) speedOf(n Node, first int) float64 {
	if m.duties == nil {
		return n.speed()
	}
	return n.speed() * (1 - min(m.duties[first], mostDuty)/n.workers())
}

// capacities returns the capacity of each region.
func (m *meter) capacities() (list []float64) {
	for _, n := range m.nodes {
		speed := m.speedOf(n, len(list))
		for range n.Regions {
			list = append(list, speed*n.workers()/float64(n.Regions))
		}
	}
	return list
}

// imbalance returns the load of the busiest worker relative to the mean, or 1 if there is no load.
// The workers of a node share its regions, but a region has one worker at a time.
func (m *meter) imbalance(weights []float64) float64 {
	mean, largest := sum(weights)/sum(m.capacities()), 0.0
	if !(mean > 0) {
		return 1
	}
	first := 0
	for _, n := range m.nodes {
		own := weights[first : first+n.Regions]
		largest = max(largest, max(sum(own)/n.workers(), slices.Max(own))/m.speedOf(n, first))
		first += n.Regions
	}
	return largest / mean
}

// utilisation returns the fraction of wall time in which the average worker is busy.
func (m *meter) utilisation() float64 {
	busy, workers := 0.0, 0.0
	for _, l := range m.loads {
		busy += l.Busy
	}
	for _, n := range m.nodes {
		workers += n.workers()
	}
	return busy / workers
}
