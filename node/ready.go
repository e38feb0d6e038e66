package node

import (
	"math/bits"

	"github.com/simnode/simnode/internal/base/timeheap"
	"github.com/simnode/simnode/sim"
)

// This file decides which region a worker runs next. A region is running, ready in the queue of
// its worker, or waiting for a higher bound. The grantSource names the waiting regions whose bounds
// have risen, so a time slice need not look at the others.

// choose returns the region that a worker should run and its bound, or -1 if there is none. It wakes
// other workers for the remaining regions that are ready.
func (c *scheduler) choose(worker int) (int, sim.Time) {
	if c.pacing.hold || c.ready.looking > 0 || c.grants.inRounds() {
		return -1, 0
	}
	c.ready.due = c.grants.dueRegions(c.ready.due[:0])
	if c.ready.rescan {
		c.ready.rescan = false
		c.ready.due = c.appendOwn(c.ready.due[:0])
	}
	for _, i := range c.ready.due {
		c.enqueueIfReady(i)
	}
	for c.ready.count > 0 {
		i := c.ready.take(worker)
		// The cap may have fallen since the region was queued, or a capture may have taken it.
		if next, bound := c.reach(i); next < bound {
			c.crew.wakeFor(c.ready.count)
			return i, bound
		}
		c.enqueueIfReady(i)
	}
	return c.chooseEagerly()
}

// appendOwn appends the numbers of the local regions.
func (c *scheduler) appendOwn(list []int) []int {
	for _, r := range c.own {
		list = append(list, r.id)
	}
	return list
}

// reach returns the time of region i's next event, and the bound of a time slice. next is Never if
// no bound would let the region run now.
func (c *scheduler) reach(i int) (next, bound sim.Time) {
	if c.ready.busy[i] || c.capture.wanted[i] {
		return sim.Never, 0
	}
	next = c.grants.effective(i)
	limit := c.w.fence()
	if c.failure != nil {
		if r := c.w.rs[i]; next > c.failure.Time || (r.failure != nil && r.stopped()) {
			return sim.Never, 0
		}
		limit = min(limit, c.failure.Time.Add(1))
	}
	return next, min(c.grants.bound(i), limit)
}

// enqueueIfReady queues region i if its bound covers the whole bucket of its next event. Otherwise it
// has the region wait for such a bound.
func (c *scheduler) enqueueIfReady(i int) {
	if c.ready.queued[i] {
		return
	}
	next, bound := c.reach(i)
	if next == sim.Never {
		return
	}
	needed := max(min(c.w.rs[i].queue.Worthwhile(next), c.w.fence(), c.pacing.cap), next+1)
	if bound < needed {
		c.grants.await(i, needed)
		return
	}
	c.ready.add(i, next)
	c.crew.wake(c.ready.home[i])
}

// chooseEagerly is like choose, but considers regions whose bounds end inside a bucket. It picks
// the region that is farthest behind.
func (c *scheduler) chooseEagerly() (best int, bestBound sim.Time) {
	best = -1
	if c.grants.isPatient() {
		return best, 0
	}
	bestNext, candidates := sim.Never, 0
	for _, r := range c.own {
		next, bound := c.reach(r.id)
		if next >= bound || !c.grants.eager(r) {
			continue
		}
		candidates++
		if next < bestNext {
			best = r.id
			bestNext, bestBound = next, bound
		}
	}
	c.crew.wakeFor(candidates - 1)
	return best, bestBound
}

// readiness knows which local regions run, and which could.
type readiness struct {
	readyQueues
	// busy marks the regions that run, or that a capture or a round has taken.
	busy []bool
	// bounds holds the bound of each region's last time slice.
	bounds []sim.Time
	// looking counts the looks that are waiting for all regions to stop.
	looking int
	// due is the memory for the regions that choose looks at.
	due []int
	// rescan makes choose look at all regions, after a change that the grantSource does not track.
	rescan bool
}

func newReadiness(own []*region, regions, workers int) readiness {
	return readiness{
		readyQueues: newReadyQueues(own, regions, workers), busy: make([]bool, regions), bounds: make([]sim.Time, regions),
	}
}

// readyQueues holds the regions that can run, in a queue for each worker. A region always joins
// the same queue, so that its memory stays in the cache of one processor.
type readyQueues struct {
	queues []timeheap.Heap[sim.Time, int]
	// filled has a bit for each queue that holds a region.
	filled []uint64
	// home holds the worker of each region.
	home []int
	// queued marks the regions that are in a queue.
	queued []bool
	count  int
}

func newReadyQueues(own []*region, regions, workers int) readyQueues {
	q := readyQueues{
		queues: make([]timeheap.Heap[sim.Time, int], workers),
		filled: make([]uint64, (workers+63)/64),
		home:   make([]int, regions),
		queued: make([]bool, regions),
	}
	for k, r := range own {
		q.home[r.id] = k % workers
	}
	return q
}

func (q *readyQueues) add(region int, next sim.Time) {
	worker := q.home[region]
	q.queues[worker].Push(next, region)
	q.filled[worker/64] |= 1 << (worker % 64)
	q.queued[region] = true
	q.count++
}

// take removes the region that is farthest behind from the worker's queue. If the worker's queue is
// empty, take steals from another queue. At least one queue must hold a region.
func (q *readyQueues) take(worker int) int {
	for word := 0; len(q.queues[worker]) == 0; word++ {
		if q.filled[word] != 0 {
			worker = 64*word + bits.TrailingZeros64(q.filled[word])
		}
	}
	region := q.queues[worker].Pop()
	if len(q.queues[worker]) == 0 {
		q.filled[worker/64] &^= 1 << (worker % 64)
	}
	q.queued[region] = false
	q.count--
	return region
}
