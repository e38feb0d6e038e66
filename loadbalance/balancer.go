package loadbalance

import (
	"math"
	"slices"
	"time"

	"github.com/simnode/simnode/partition"
	"github.com/simnode/simnode/sim"
)

const (
	// readEvery is the least wall time between readings of the counters.
	readEvery = 100 * time.Millisecond
	// uneven is the imbalance from which time counts as wasted.
	uneven = 1.1
	// payback is how many times its cost must have been wasted before a change is made. Load that was uneven for that long
	// is likely to stay so, and if not, balancing has cost only a fraction of the waste.
	payback = 4
	// The estimated pause for a change: in any case, for each entity of a node, and for each that it hands over.
	fixedCost  = 4 * time.Millisecond
	entityCost = 50 * time.Nanosecond
	moveCost   = 5 * time.Microsecond
	// firstPause stands in for a pause that has not been measured, so that the noise of a start does not move borders.
	firstPause = 40 * time.Millisecond
	// One change moves at most movedPart of the entities. Beyond movedMany it moves movedPartOfMany, which keeps its pause
	// near that of any other cut.
	movedPart, movedMany, movedPartOfMany = 0.08, 12_000, 0.012
	// leapsAgreeing is how many plans in a row must find no smaller step before a change may move more.
	leapsAgreeing = 4
	// followCuts is at how many cuts after a change the balancer looks without waiting for waste.
	followCuts = 3
	// maxBackoff bounds how much more waste it takes to try again after plans that found nothing.
	maxBackoff = 10 * time.Second
)

// Balancer decides when a run gets a new map, and which. Wall times are durations since any moment.
type Balancer struct {
	policy Policy
	margin float64
	meter  meter
	// floor is the simulated time of the last reading, planned that of the last plan.
	floor, planned sim.Time
	// wasted is the wall time lost since the load became uneven; a plan is due when it reaches threshold.
	wasted, threshold time.Duration
	// looked is the wall time of the last plan.
	looked time.Duration
	// averted is the part of the time that the old map would have wasted, by the last plan.
	averted float64
	// leaps counts towards leapsAgreeing, follow down from followCuts.
	leaps, follow int
}

// New returns a balancer for a run that is at simulated time at. margin is that of Limits.
func New(p Policy, nodes []Node, margin float64, at sim.Time) *Balancer {
	if p.By == nil {
		p.By = ByLoad{}
	}
	return &Balancer{policy: p, margin: margin, meter: meter{nodes: nodes}, planned: at}
}

// Observe takes in the counters of all regions while every event below floor has run. It may be called at any rate. It
// waits for simulated time to pass, since half an instant says little about where the work is.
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

// Loads returns the load of each region; nil before the first Observe.
func (b *Balancer) Loads() []Load { return slices.Clone(b.meter.loads) }

// Imbalance returns the load of the busiest worker relative to the mean.
func (b *Balancer) Imbalance() float64 { return b.meter.imbalance(b.meter.weights(b.policy.By)) }

// Urgent reports whether the run should make a cut for the sake of a plan.
func (b *Balancer) Urgent() bool { return b.policy.Mode == Auto && b.wasted > b.threshold }

// Next returns the first time after t at which the schedule wants a cut; sim.Never without one.
func (b *Balancer) Next(t sim.Time) sim.Time {
	if b.policy.Mode != Periodic || b.policy.Every == 0 {
		return sim.Never
	}
	return (t - t%sim.Time(b.policy.Every)).Add(b.policy.Every)
}

// Due reports whether a cut at time t should take samples for Plan. After a change it looks at the following cuts too: the
// load is probably on the move, and a border that moves with a crowd saves handing it over and back. The more the
// last change averted, the sooner another one is worth its pause.
func (b *Balancer) Due(now time.Duration, t sim.Time) bool {
	if b.policy.Mode == Periodic {
		return b.policy.Every == 0 || t >= b.Next(b.planned)
	}
	return b.Urgent() || b.policy.Mode == Auto && b.follow > 0 && b.averted*float64(now-b.looked) >= float64(b.threshold)/payback
}

// Plan returns a better map than m, or nil, from the counters and samples of each region at a cut at time t, before
// entities change hands. Observe must have been called before.
func (b *Balancer) Plan(now time.Duration, t sim.Time, m *partition.Map, counters []Counters, samples [][]Sample) *Change {
	urgent := b.Urgent()
	b.planned, b.looked, b.follow = t, now, b.follow-1
	b.meter.add(now, counters)
	c := b.shift(m, b.points(samples))
	if b.leaps++; c == nil || !c.Leap {
		b.leaps = 0
	}
	switch {
	case c == nil && urgent:
		b.wasted, b.threshold = 0, max(b.threshold, min(2*b.threshold, maxBackoff))
	case c == nil:
	case c.Leap && b.leaps < leapsAgreeing:
		b.wasted = 0
	case c.Leap && b.policy.Mode == Auto && b.wasted < b.cost(c.Moved):
		b.threshold = max(b.threshold, b.cost(c.Moved))
	default:
		b.follow = followCuts
		return c
	}
	return nil
}

// shift returns a better map. In mode Auto, regions may be uneven as long as the workers are not.
func (b *Balancer) shift(m *partition.Map, points []Point) *Change {
	weights := make([]float64, m.Len())
	for _, p := range points {
		weights[m.Region(p.Pos)] += p.Weight
	}
	if b.averted = max(1-1/b.meter.imbalance(weights), tolerance); b.policy.Mode == Auto && b.averted == tolerance {
		return nil
	}
	n := b.entities()
	most := max(movedMany, movedPartOfMany*n)
	return Shift(m, points, b.meter.capacities(), Limits{Moved: min(math.Ceil(movedPart*n), most), CatchUp: most, Margin: b.margin})
}

// Adopted says that the run has a new map, for which it paused that long.
func (b *Balancer) Adopted(now, pause time.Duration, counters []Counters) {
	b.meter.restart(now, counters)
	b.leaps, b.wasted, b.threshold = 0, 0, payback*max(pause, b.cost(0))
}

// cost estimates the pause for a change that moves some entities.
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
