package node

import (
	"fmt"

	"github.com/simnode/simnode/sim"
)

// In tests and under package chaos, each delivery asserts that it comes in time. A broken promise
// otherwise shows only in the digest, and only if the receiver has made use of it.

func brokenPromise(sender string, to int, effect, promised sim.Time) error {
	return fmt.Errorf("internal error: %s affects region %d at %v, but nothing was to do so before %v; please report it",
		sender, to, effect, promised)
}

// checkDelivery ends the run if a batch from a local region affects another local region before the
// bound up to which that receiver has already run.
func (c *scheduler) checkDelivery(from, to int, o *outbox) {
	if effect := c.w.earliestEffect(c.w.direct, from, to, o); effect < c.ready.bounds[to] {
		c.end(brokenPromise(fmt.Sprint("region ", from), to, effect, c.ready.bounds[to]))
	}
}

// checkArrival implements recipient. o holds what has not gone straight into the queue, or is nil.
func (p *Part) checkArrival(a *arrival, o *outbox) error {
	effect := a.least
	if o != nil {
		effect = min(effect, p.w.earliestEffect(p.w.direct, a.from, a.to, o))
	}
	promised := p.bounds[a.to]
	if p.next[a.from] > 0 {
		promised = max(promised, p.next[a.from].Add(p.w.lookahead))
	}
	if effect < promised {
		return brokenPromise(fmt.Sprint("region ", a.from), a.to, effect, promised)
	}
	return nil
}
