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
	// A periodic policy weighs no costs. Its changes migrate this fraction of the entities at most,
	// unless the map is far out of date. They migrate at most movedMany, or movedPartOfMany if that
	// is more.
	movedPart       = 0.08
	movedMany       = 12_000
	movedPartOfMany = 0.012
	// glaring is the imbalance that justifies a first plan before a whole lookahead has passed.
	glaring = 3
	// leastGain is the fraction of time that the best map must promise to save.
	leastGain = 0.05
	// leastFirstGain replaces that for the first change without a space, since sends are faster
	// while entities are where setup put them.
	leastFirstGain = 0.2
	// mostLoss is the fraction of a run's time that balancing may lose by its mistakes.
	mostLoss = 0.02
	// plansBeforeLeap is the number of consecutive plans that must find no smaller step before a
	// change may exceed the limit on migrations.
	plansBeforeLeap = 4
	// followCuts is the number of plans that may follow a change without waiting for waste to reach
	// the threshold.
	followCuts = 3
	// maxBackoff limits the growth of the threshold after plans that found no improvement, unless
	// a lookahead takes long.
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

	// window is the least simulated time from which load is judged, and end that of the run.
	window sim.Duration
	end    sim.Time
	// recentWall is the wall time in which the run has recently advanced by recentTime.
	recentWall time.Duration
	recentTime sim.Duration
	// changed is the simulated time at which the map came into use.
	changed sim.Time
	// perMove is the pause for each entity that migrates, and moved their number in the last plan.
	perMove time.Duration
	moved   float64
	account account
	trial   trial
}

// New returns a balancer for a run that is at simulated time at. For margin, see Limits.Margin.
func New(p Policy, nodes []Node, margin float64, at sim.Time) *Balancer {
	if p.By == nil {
		p.By = ByLoad{}
	}
	return &Balancer{
		policy: p, margin: margin, meter: meter{nodes: nodes}, planned: at, changed: at, end: sim.Never,
		perMove: moveCost/time.Duration(max(len(nodes), 1)) + 1,
	}
}

// SetTimes tells the balancer the run's least lookahead and its end.
func (b *Balancer) SetTimes(lookahead sim.Duration, end sim.Time) {
	const leastWindows = 8
	b.window, b.end = min(lookahead, sim.Duration(end)/leastWindows), end
}

// Observe records the counters of all regions, and the floor. It may be called at any rate. It
// skips readings until the floor has advanced by a lookahead, because part of the events in one
// says little about where the work is.
func (b *Balancer) Observe(now time.Duration, floor sim.Time, counters []Counters) {
	switch {
	case b.meter.last == nil:
		b.Adopted(now, firstPause, counters)
		b.account = account{opened: now, settled: now}
		b.floor = floor
	case b.meter.isOutdated(counters):
		b.meter.restart(now, counters)
		b.floor, b.wasted = floor, 0
	case now-b.meter.read < readEvery || floor <= b.floor:
	case floor.Sub(b.floor) >= b.window || b.isGlaring(now, floor, counters):
		b.read(now, floor, counters)
	}
}

// read takes a reading, and adds up the waste.
func (b *Balancer) read(now time.Duration, floor sim.Time, counters []Counters) {
	passed := now - b.meter.read
	b.meter.add(now, counters)
	b.recentWall = b.recentWall/2 + passed
	b.recentTime = (b.recentTime / 2).Add(max(floor.Sub(b.floor), 0))
	b.floor = floor
	if x := b.meter.certainImbalance(b.policy.By); x > uneven {
		b.wasted += time.Duration((x - 1) * b.meter.utilisation() * float64(passed))
	} else {
		b.wasted /= 2
	}
}

// wallFor estimates the nanoseconds of wall time that some simulated time takes.
func (b *Balancer) wallFor(d sim.Duration) float64 {
	return float64(b.recentWall) * float64(d) / float64(max(b.recentTime, 1))
}

// WorkFor estimates how long the busiest region computes for some simulated time. It is 0 until
// the load has been read.
func (b *Balancer) WorkFor(d sim.Duration) time.Duration {
	return time.Duration(min(b.wallFor(d)*b.meter.busiestShare, math.MaxInt64/2))
}

// isGlaring reports whether part of a lookahead shows that the first map is far off. Either a few
// regions have most of the entities too, or the part is large enough to have many events.
func (b *Balancer) isGlaring(now time.Duration, floor sim.Time, counters []Counters) bool {
	if b.account.first != nil {
		return false
	}
	trial := b.meter.clone()
	trial.add(now, counters)
	isCrowded := trial.imbalance(trial.weights(ByEntities{})) > glaring
	isLong := floor.Sub(b.floor) >= b.window/8 && trial.hasEvidence()
	return (isCrowded || isLong) && trial.certainImbalance(b.policy.By) > glaring
}

// Loads returns the load of each region, or nil before the first Observe.
func (b *Balancer) Loads() []Load { return slices.Clone(b.meter.loads) }

// Imbalance returns the load of the busiest worker relative to the mean.
func (b *Balancer) Imbalance() float64 { return b.meter.imbalance(b.meter.weights(b.policy.By)) }

// Urgent reports whether the run should make an extra cut for a plan.
func (b *Balancer) Urgent() bool {
	return b.policy.Mode == Auto && b.wasted > b.threshold && b.meter.read >= b.account.restUntil
}

// CannotWaitFor is Urgent, unless the cut at time next comes soon enough. An extra cut makes all
// workers wait once more for the slowest events.
func (b *Balancer) CannotWaitFor(next sim.Time) bool {
	if !b.Urgent() {
		return false
	}
	if b.needsTrial() {
		return next.Sub(b.floor) > min(b.window.Mul(trialPatience), b.end.Sub(b.floor)/2)
	}
	isEarly := b.floor.Sub(b.changed) < b.window
	return isEarly || next.Sub(b.floor) > b.window
}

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
	follows := b.policy.Mode == Auto && b.follow > 0 && t.Sub(b.planned) >= b.window
	return b.Urgent() || (follows && b.averted*float64(now-b.plannedWall) >= float64(b.threshold)/payback)
}

// Plan returns a better map than m, or nil. It takes each region's counters and samples at a cut at
// time t, before entities migrate. Observe must have been called before.
func (b *Balancer) Plan(now time.Duration, t sim.Time, m *partition.Map, counters []Counters, samples [][]Sample) *Change {
	urgent := b.Urgent()
	b.planned = t
	b.plannedWall = now
	b.follow--
	b.read(now, t, counters)
	points := b.points(samples, t.Sub(b.changed) >= b.window)
	if back := b.settle(now, m, points); back != nil {
		b.follow, b.moved = 0, back.Moved
		return back
	}
	c := b.shift(m, points)
	if c != nil && (b.needsTrial() || (b.mayTry() && b.isDispersing(m, points))) {
		b.trial = trial{tested: c.Map, promised: b.gain(m, c.Map, points), began: now}
		b.meter.restart(now, counters)
		b.wasted = b.threshold // the next reading with any waste ends the trial
		return nil
	}
	if !b.endTrial(m, points) {
		c = nil
	}
	b.leaps++
	if c == nil || !c.Leap {
		b.leaps = 0
	}
	switch {
	case c == nil && urgent:
		longest := max(maxBackoff, time.Duration(16*b.wallFor(b.window)))
		b.wasted, b.threshold = 0, max(b.threshold, min(2*max(b.threshold, b.wasted), longest))
	case c == nil:
	case c.Leap && b.leaps < plansBeforeLeap:
		b.wasted = 0
	case c.Leap && b.policy.Mode == Auto && b.wasted < b.cost(c.Moved):
		b.threshold = max(b.threshold, b.cost(c.Moved))
	default:
		b.follow, b.moved = followCuts, c.Moved
		// Waste that no map can avert, as in regions that are as thin as allowed, must not hasten plans.
		b.averted = min(b.averted, max(1-c.After/c.Before, tolerance))
		return c
	}
	return nil
}

// shift returns a better map, or nil. In mode Auto, regions may be uneven as long as the workers
// are not.
func (b *Balancer) shift(m *partition.Map, points []Point) *Change {
	limits := Limits{Margin: b.margin}
	if b.policy.Mode != Auto {
		limits.CatchUp = max(movedMany, movedPartOfMany*b.entities())
		limits.Moved = min(math.Ceil(movedPart*b.entities()), limits.CatchUp)
		return Shift(m, points, b.meter.capacities(), limits)
	}
	now := b.imbalanceUnder(m, points)
	if b.margin == 0 { // without a space, children leave the regions of their parents only for a new map
		now = b.Imbalance()
	}
	b.averted = max(1-1/now, tolerance)
	if b.averted == tolerance {
		return nil
	}

	limits.Moved = math.Inf(1)
	best := Shift(m, points, b.meter.capacities(), limits)
	if best == nil {
		best = b.changeTo(m, m, points)
	}
	if !b.pays(m, 1-b.imbalanceUnder(best.Map, points)/now, best.Moved) {
		return nil
	}
	// The pause may be half as long as the waste so far, or as that of the next two lookaheads.
	ahead := time.Duration(2 * b.averted * b.wallFor(b.window))
	limits.Moved = float64(max(b.wasted, ahead, b.threshold/2) / 2 / b.perMove)
	if best.Moved <= limits.Moved || b.margin == 0 {
		return best
	}
	return Shift(m, points, b.meter.capacities(), limits)
}

// pays reports whether it is worth migrating entities to save a fraction of the time. The load is
// expected to last a few times as long as it has, but not beyond the end of the run.
func (b *Balancer) pays(m *partition.Map, gain, moved float64) bool {
	chance := 1 / math.Sqrt(max(b.meter.evidence(), 1))
	if weighsWork(b.policy.By) && gain < chance {
		return false
	}
	if gain < leastGain || (b.margin == 0 && m.Version() == 1 && gain < leastFirstGain) {
		return false
	}
	rest := b.wallFor(b.end.Sub(b.planned))
	lasting := 2 * payback * float64(b.plannedWall-b.account.opened)
	return gain*min(rest, lasting) > 2*float64(b.cost(moved))
}

// imbalanceUnder returns the imbalance that the points would have under a map.
func (b *Balancer) imbalanceUnder(m *partition.Map, points []Point) float64 {
	weights := make([]float64, m.Len())
	for _, p := range points {
		weights[m.RegionIn(m.SheetOf(p.Region), p.Pos)] += p.Weight
	}
	return b.meter.imbalance(weights)
}

// changeTo returns the change from map m to the borders of another one.
func (b *Balancer) changeTo(m, to *partition.Map, points []Point) *Change {
	c := &Change{Map: to.WithVersion(m.Version() + 1), Before: b.Imbalance(), After: b.imbalanceUnder(to, points)}
	for _, p := range points {
		if to.RegionIn(to.SheetOf(p.Region), p.Pos) != p.Region {
			c.Moved += p.Entities
		}
	}
	return c
}

// Adopted records that the run has adopted a new map, and how long it paused for that.
func (b *Balancer) Adopted(now, pause time.Duration, counters []Counters) {
	b.meter.restart(now, counters)
	if b.cost(b.moved) > 2*b.cost(0) {
		b.perMove = (b.perMove+time.Duration(float64(pause)/b.moved))/2 + 1
	}
	b.account.saved -= pause
	b.account.settled = now
	b.changed = b.planned
	b.leaps = 0
	b.wasted = 0
	b.threshold = payback * max(pause, b.cost(0))
}

// cost estimates the pause for a change that migrates the given number of entities.
func (b *Balancer) cost(moved float64) time.Duration {
	survey := b.entities() * float64(entityCost) / float64(len(b.meter.nodes))
	return fixedCost + time.Duration(survey+moved*float64(b.perMove))
}

func (b *Balancer) entities() (n float64) {
	for _, l := range b.meter.loads {
		n += float64(l.Entities)
	}
	return n
}

// points spreads the weight of each region over its samples. With timed, their own times count.
func (b *Balancer) points(samples [][]Sample, timed bool) (points []Point) {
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
		if timed && weighsWork(b.policy.By) {
			events := b.meter.events(region)
			weighByTime(points[first:], samples[region], weight, events/(events+priorEvents))
		}
	}
	return points
}

// priorEvents is the number of timed events that say as much as the assumption of equal entities.
const priorEvents = 8

// weighByTime spreads the part trust of a region's weight by the measured times, if there are any.
func weighByTime(points []Point, samples []Sample, weight, trust float64) {
	seconds := 0.0
	for _, s := range samples {
		seconds += s.Seconds
	}
	for i := 0; seconds > 0 && i < len(points); i++ {
		points[i].Weight = (1-trust)*points[i].Weight + trust*weight*samples[i].Seconds/seconds
	}
}
