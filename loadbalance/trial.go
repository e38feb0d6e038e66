package loadbalance

import (
	"time"

	"github.com/simnode/simnode/partition"
)

// trial tests a map against later load without adopting it. Workers share their regions, but nodes
// do not, so a map that is fitted to a passing hot spot costs a cluster much more than it gains.
type trial struct {
	// tested is the map on trial, or nil.
	tested *partition.Map
	// promised is the fraction of time that it would have saved when it was planned.
	promised float64
	// began is the wall time of that plan.
	began time.Duration
	// passed is set once a map has kept enough of its promise.
	passed bool
}

const (
	// leastKept is the part of its promise that a map must keep.
	leastKept = 0.5
	// restAfterTrial is the pause after a failed trial, in lengths of the trial. With slow events,
	// even its two cuts are costly.
	restAfterTrial = 8
	// trialPatience is the number of lookaheads for which a trial waits for a cut that is due anyway.
	trialPatience = 8
)

// needsTrial reports whether a change has to wait for a trial. Load that follows the number of
// entities needs none, since those move slowly.
func (b *Balancer) needsTrial() bool {
	crowding := b.meter.imbalance(b.meter.weights(ByEntities{}))
	return b.mayTry() && crowding-1 < (b.Imbalance()-1)/2
}

func (b *Balancer) mayTry() bool {
	return b.policy.Mode == Auto && len(b.meter.nodes) > 1 && b.trial == trial{}
}

// isDispersing reports whether this cut ends most of the imbalance even with the same map, as when
// children leave the region of their parent. That crowd is then no reason to skip a trial.
func (b *Balancer) isDispersing(m *partition.Map, points []Point) bool {
	return b.margin > 0 && glaring*b.imbalanceUnder(m, points) < b.Imbalance()
}

// endTrial ends the trial, if there is one, and returns false if it has failed.
func (b *Balancer) endTrial(m *partition.Map, points []Point) bool {
	t := b.trial
	if t.tested == nil {
		return true
	}
	b.trial = trial{passed: b.gain(m, t.tested, points) >= leastKept*t.promised}
	if !b.trial.passed {
		// A trial stays open while the load is even, and that time has cost nothing.
		length := min(b.plannedWall-t.began, b.meter.span)
		b.account.restUntil = b.plannedWall + restAfterTrial*length
	}
	return b.trial.passed
}

// gain returns the fraction of time that a change between two maps would save.
func (b *Balancer) gain(from, to *partition.Map, points []Point) float64 {
	return 1 - b.imbalanceUnder(to, points)/b.imbalanceUnder(from, points)
}
