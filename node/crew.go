package node

import (
	"runtime"
	"sync"
	"sync/atomic"
)

// pollsPerSpin is the number of times an idle worker polls before it yields its processor to other
// goroutines. Yielding takes a runtime lock, for which many workers would contend.
const pollsPerSpin = 100

// crew lets idle workers wait, and wakes only as many as have work. Its methods are called with the
// scheduler's lock held.
type crew struct {
	workers []idleWorker
	// idle lists the workers that wait and have not been woken.
	idle []int
	// woken counts the workers that have been woken, and do not have the lock yet.
	woken int
}

// idleWorker is the state with which one worker waits.
type idleWorker struct {
	_       padding
	waiting atomic.Bool
	bell    sync.Cond
	// place is the worker's index in crew.idle, while it waits.
	place int
}

func newCrew(workers int, lock sync.Locker) crew {
	c := crew{workers: make([]idleWorker, workers)}
	for i := range c.workers {
		c.workers[i].bell.L = lock
	}
	return c
}

// wait releases the lock until the worker is woken. With spin, the worker polls before it sleeps.
// beforeSleep is called with the lock held.
func (c *crew) wait(worker int, spin bool, beforeSleep func()) {
	s := &c.workers[worker]
	s.waiting.Store(true)
	s.place = len(c.idle)
	c.idle = append(c.idle, worker)
	if spin {
		s.bell.L.Unlock()
		for polls := 0; polls < idlePolls && s.waiting.Load(); polls++ {
			if polls%pollsPerSpin == 0 {
				runtime.Gosched()
			}
		}
		s.bell.L.Lock()
	}
	for s.waiting.Load() {
		beforeSleep()
		s.bell.Wait()
	}
	c.woken--
}

// wake wakes a worker if it waits.
func (c *crew) wake(worker int) {
	s := &c.workers[worker]
	if !s.waiting.Load() {
		return
	}
	last := c.idle[len(c.idle)-1]
	c.idle[s.place] = last
	c.workers[last].place = s.place
	c.idle = c.idle[:len(c.idle)-1]
	c.woken++
	s.waiting.Store(false)
	s.bell.Signal()
}

// wakeFor wakes workers until each of n tasks has a worker on its way, or no idle worker is left.
func (c *crew) wakeFor(n int) {
	for c.woken < n && len(c.idle) > 0 {
		c.wake(c.idle[len(c.idle)-1])
	}
}

func (c *crew) wakeAll() { c.wakeFor(len(c.workers)) }
