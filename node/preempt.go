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
	group.Go(c.preemptWhileBusy)
}

// preemptWhileBusy preempts time slices until the run is over. It sleeps while the run is idle.
func (c *scheduler) preemptWhileBusy() {
	every := preemptAfter
	if ledger := c.w.team.Ledger; ledger != nil { // one worker does the work of all
		every *= time.Duration(min(ledger.Cores(), c.w.regions))
	}
	tick := time.NewTicker(every)
	defer tick.Stop()
	for {
		select {
		case <-c.finished:
			return
		case <-c.slices.resumed:
			tick.Reset(every)
		case <-tick.C:
			c.preempt()
			if c.letPreemptionRest() {
				tick.Stop()
			}
		}
	}
}

// letPreemptionRest reports whether the run has been idle since its last call.
func (c *scheduler) letPreemptionRest() bool {
	if !c.mu.TryLock() { // the run is busy, and preemption must not wait for it
		return false
	}
	defer c.mu.Unlock()
	return c.slices.letPreemptionRest()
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

// preempt ends every time slice as soon as its current handler returns. A speculative window may
// finish, unless it is preempted twice.
func (c *scheduler) preempt() {
	if c.rounds.preempted.Swap(true) {
		c.rounds.overdue.Store(true)
	}
	for _, r := range c.own {
		r.sliceEnd.Store(0)
	}
}
