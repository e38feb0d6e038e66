package loadbalance

import (
	"math"
	"slices"
	"time"

	"github.com/simnode/simnode/partition"
	"github.com/simnode/simnode/sim"
)

const (
	// readEvery is the minimum wall time between readings of the counters.
	readEvery = 100 * time.Millisecond
	// uneven is the imbalance above which time counts as wasted.
	uneven = 1.1
	// payback is the multiple of a change's cost that must have been wasted before the change is
	// made. Load that has been uneven for that long is likely to stay so. If it does not, balancing
	// has cost only a fraction of the waste.
	payback = 4
	// The estimated pause for a change has a fixed part, a part for each entity of a node, and a
	// part for each entity that migrates from the node.
	fixedCost  = 4 * time.Millisecond
	entityCost = 50 * time.Nanosecond
	moveCost   = 5 * time.Microsecond
	// firstPause is the assumed pause until one has been measured. It keeps the noise at the start
	// of a run from moving borders.
	firstPause = 40 * time.Millisecond
	// One change migrates at most the fraction movedPart of the entities, and at most the larger of
	// movedMany entities and the fraction movedPartOfMany. That keeps its pause near that of any
	// other cut.
	movedPart       = 0.08
	movedMany       = 12_000
	movedPartOfMany = 0.012
	// plansBeforeLeap is the number of consecutive plans that must find no smaller step before a
	// change may exceed the limit on migrations.
	plansBeforeLeap = 4
	// followCuts is the number of plans that may follow a change without waiting for waste to reach
	// the threshold.
	followCuts = 3
	// maxBackoff limits the growth of the threshold after plans that found no improvement.
	maxBackoff = 10 * time.Second
)

// Balancer decides when a run gets a new map, and computes that map. Wall times are durations since
// an arbitrary origin.
type Balancer struct {
	policy Policy
	margin float64
	meter  meter
	// floor and planned are the simulated times of the last reading and the last plan.
	floor, planned sim.Time
	// wasted is the wall time lost since the load became uneven. A plan is due when it exceeds
	// threshold.
	wasted, threshold time.Duration
	// plannedWall is the wall time of the last plan.
	plannedWall time.Duration
	// averted is the fraction of time that the old map would have wasted, as estimated by the last
	// plan.
	averted float64
	// leaps counts consecutive plans up to plansBeforeLeap, and follow counts down from followCuts.
	leaps, follow int
}

// New returns a balancer for a run that is at simulated time at. For margin, see Limits.Margin.
func New(p Policy, nodes []Node, margin float64, at sim.Time) *Balancer {
	if p.By == nil {
		p.By = ByLoad{}
	}
	return &Balancer{policy: p, margin: margin, meter: meter{nodes: nodes}, planned: at}
}

// Observe records the counters of all regions, and the floor. It may be called at any rate. It
// skips readings until the floor has advanced, because part of the events at one simulated time
// says little about where the work is.
func (b *Balancer) Observe(now time.Duration, floor sim.Time, counters []Counters) {
	passed := now - b.meter.read
	switch {
	case b.meter.last == nil:
		b.Adopted(now, firstPause, counters)
	case passed < readEvery || floor <= b.floor:
		return
	default:
		b.meter.add(now, counters)
		if x := b.Imbalance(); x > uneven {
			b.wasted += time.Duration((x - 1) * b.meter.utilisation() * float64(passed))
		} else {
			b.wasted /= 2
		}
	}
	b.floor = floor
}

// Loads returns the load of each region, or nil before the first Observe.
func (b *Balancer) Loads() []Load { return slices.Clone(b.meter.loads) }

// Imbalance returns the load of the busiest worker relative to the mean.
func (b *Balancer) Imbalance() float64 { return b.meter.imbalance(b.meter.weights(b.policy.By)) }

// Urgent reports whether the run should make an extra cut for a plan.
func (b *Balancer) Urgent() bool { return b.policy.Mode == Auto && b.wasted > b.threshold }

// Next returns the first time after t at which a periodic policy needs a cut, or sim.Never.
func (b *Balancer) Next(t sim.Time) sim.Time {
	if b.policy.Mode != Periodic || b.policy.Every == 0 {
		return sim.Never
	}
	return (t - t%sim.Time(b.policy.Every)).Add(b.policy.Every)
}

// Due reports whether a cut at time t should take samples for Plan. After a change, plans are due
// at the following cuts too: the load is probably moving, and a border that moves with a crowd
// saves migrating it back and forth. The more waste the last change averted, the sooner the next
// plan is due.
func (b *Balancer) Due(now time.Duration, t sim.Time) bool {
	if b.policy.Mode == Periodic {
		return b.policy.Every == 0 || t >= b.Next(b.planned)
	}
	return b.Urgent() || b.policy.Mode == Auto && b.follow > 0 && b.averted*float64(now-b.plannedWall) >= float64(b.threshold)/payback
}

// Plan returns a better map than m, or nil. It takes each region's counters and samples at a cut at
// time t, before entities migrate. Observe must have been called before.
func (b *Balancer) Plan(now time.Duration, t sim.Time, m *partition.Map, counters []Counters, samples [][]Sample) *Change {
	urgent := b.Urgent()
	b.planned = t
	b.plannedWall = now
	b.follow--
	b.meter.add(now, counters)
	c := b.shift(m, b.points(samples))
	if b.leaps++; c == nil || !c.Leap {
		b.leaps = 0
	}
	switch {
	case c == nil && urgent:
		b.wasted, b.threshold = 0, max(b.threshold, min(2*b.threshold, maxBackoff))
	case c == nil:
	case c.Leap && b.leaps < plansBeforeLeap:
		b.wasted = 0
	case c.Leap && b.policy.Mode == Auto && b.wasted < b.cost(c.Moved):
		b.threshold = max(b.threshold, b.cost(c.Moved))
	default:
		b.follow = followCuts
		// Waste that no map can avert, as in regions that are as thin as allowed, must not hasten plans.
		b.averted = min(b.averted, max(1-c.After/c.Before, tolerance))
		return c
	}
	return nil
}

// shift returns a better map, or nil. In mode Auto, regions may be uneven as long as the workers
// are not.
func (b *Balancer) shift(m *partition.Map, points []Point) *Change {
	weights := make([]float64, m.Len())
	for _, p := range points {
		weights[m.RegionIn(m.SheetOf(p.Region), p.Pos)] += p.Weight
	}
	if b.averted = max(1-1/b.meter.imbalance(weights), tolerance); b.policy.Mode == Auto && b.averted == tolerance {
		return nil
	}
	n := b.entities()
	most := max(movedMany, movedPartOfMany*n)
	return Shift(m, points, b.meter.capacities(), Limits{Moved: min(math.Ceil(movedPart*n), most), CatchUp: most, Margin: b.margin})
}

// Adopted records that the run has adopted a new map, and how long it paused for that.
func (b *Balancer) Adopted(now, pause time.Duration, counters []Counters) {
	b.meter.restart(now, counters)
	b.leaps = 0
	b.wasted = 0
	b.threshold = payback * max(pause, b.cost(0))
}

// cost estimates the pause for a change that migrates the given number of entities.
func (b *Balancer) cost(moved float64) time.Duration {
	return fixedCost + time.Duration((b.entities()*float64(entityCost)+moved*float64(moveCost))/float64(len(b.meter.nodes)))
}

func (b *Balancer) entities() (n float64) {
	for _, l := range b.meter.loads {
		n += float64(l.Entities)
	}
	return n
}

// points spreads the weight of each region over its samples.
func (b *Balancer) points(samples [][]Sample) (points []Point) {
	for region, weight := range b.meter.weights(b.policy.By) {
		first := len(points)
		for _, s := range samples[region] {
			w, ties := b.policy.By.Entity(s)
			points = append(points, Point{s.Pos, s.Entities, w * s.Entities, ties * s.Entities, region})
		}
		if total := weightOf(points[first:]); total > 0 {
			for i := first; i < len(points); i++ {
				points[i].Weight *= weight / total
			}
		}
	}
	return points
}
