package node

import (
	"sync"
	"time"
)

// longestTurn is after how much wall time a turn ends, whatever is left of its budget of events. Progress, reports and
// checkpoints happen between turns, and a handler can be much slower than those before it.
const longestTurn = 25 * time.Millisecond

// start starts the workers and the goroutine that preempts long turns. All end when the run is over.
func (c *crew) start(group *sync.WaitGroup) {
	for id := range c.workers {
		c.employ(group, id)
	}
	group.Go(func() {
		tick := time.NewTicker(longestTurn)
		defer tick.Stop()
		for {
			select {
			case <-c.finished:
				return
			case <-tick.C:
				c.preempt()
			}
		}
	})
}

// preempt ends every turn as soon as its current handler has returned.
func (c *crew) preempt() {
	for _, r := range c.own {
		r.pause.Store(0)
	}
}

// setHold keeps regions from running, or lets them run again.
func (c *crew) setHold(on bool) {
	if c.hold = on; on {
		c.preempt()
	}
	c.changed()
}
