package node

import (
	"sync"
	"time"
)

// preemptAfter is the interval of wall time at which running time slices are preempted, whatever
// remains of their event budgets. Progress, reports and checkpoints happen between time slices, and
// a handler can be much slower than the budget assumed.
const preemptAfter = 25 * time.Millisecond

// start starts the workers and the goroutine that preempts long time slices. All exit when the run
// is over.
func (c *scheduler) start(group *sync.WaitGroup) {
	for id := range c.workers {
		c.startWorker(group, id)
	}
	group.Go(func() { c.preemptUntil(c.finished) })
}

// preemptUntil preempts time slices until done is closed. Once is not enough even for one time
// slice, since its worker may start late and then set its budget.
func (c *scheduler) preemptUntil(done <-chan struct{}) {
	tick := time.NewTicker(preemptAfter)
	defer tick.Stop()
	for {
		select {
		case <-done:
			return
		case <-tick.C:
			c.preempt()
		}
	}
}

// preempt ends every time slice as soon as its current handler returns.
func (c *scheduler) preempt() {
	c.rounds.preempted.Store(true)
	for _, r := range c.own {
		r.sliceEnd.Store(0)
	}
}

// setHold sets or clears the hold flag. Setting it preempts the running regions.
func (c *scheduler) setHold(on bool) {
	c.hold = on
	if on {
		c.preempt()
		c.grants.giveUpRound()
	}
	c.changed()
}
