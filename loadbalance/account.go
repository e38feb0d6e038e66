package loadbalance

import (
	"time"

	"github.com/simnode/simnode/partition"
)

// account compares a run with one that keeps its first map. A map that is fitted to a hot spot has
// large regions elsewhere, so it is worse than the first if the hot spot moves faster than plans.
type account struct {
	// first is nil until the first plan.
	first *partition.Map
	// saved is the wall time that balancing has gained up to the wall time settled.
	saved, settled time.Duration
	// opened is the wall time of the first reading.
	opened time.Duration
	// restUntil is the wall time before which no cut is made for a plan.
	restUntil time.Duration
	// wasWorse is set if the last plan found the map worse than the first.
	wasWorse bool
	// hasMovedChildren is set once a plan without a space has found children away from their places.
	// They would have stayed with their parents, so the first map is no measure of the gain.
	hasMovedChildren bool
}

// settle books the time since the last plan. If balancing has lost too much, and the first map has
// been better twice in a row, it returns the change to that. Balancing then rests until the loss
// is small again.
func (b *Balancer) settle(now time.Duration, m *partition.Map, points []Point) *Change {
	a := &b.account
	if a.first == nil {
		a.first = m
	}
	if b.margin == 0 && b.changeTo(m, m, points).Moved > leastGain*b.entities() {
		a.hasMovedChildren = true
	}
	if b.policy.Mode != Auto || a.hasMovedChildren || a.first.Version() == m.Version() {
		a.settled = now
		return nil
	}
	ratio := b.imbalanceUnder(a.first, points) / b.imbalanceUnder(m, points)
	// The points describe only the recent past. Before that, the map was good enough to need no plan.
	a.saved += time.Duration((ratio - 1) * float64(min(now-a.settled, b.meter.span)))
	a.settled = now
	affordable := a.opened + time.Duration(-float64(a.saved)/mostLoss)
	isWorse := ratio*uneven < 1
	isWorseAgain := isWorse && a.wasWorse
	a.wasWorse = isWorse
	if now >= affordable || !isWorseAgain {
		return nil
	}
	a.restUntil, b.trial = affordable, trial{}
	back := b.changeTo(m, a.first, points)
	if (1-ratio)*b.wallFor(b.end.Sub(b.planned)) < float64(b.cost(back.Moved)) {
		return nil // the run ends too soon
	}
	return back
}
