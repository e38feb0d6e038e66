package sweep

import (
	"sync"
	"time"
)

const (
	// smallShare is the reciprocal of the share of a sweep's time that a precaution may take.
	smallShare = 20
	// costlyRun is the least wall time of a costly run. A shorter run would also feel the cold
	// memory of a fresh process, which no start shows.
	costlyRun = 100 * time.Millisecond
	// trialAfter is the number of costly runs for each worker after which one gets a used worker.
	trialAfter = 10
)

// runCosts tells a pool which runs are costly: those beside which the start of a worker is a small
// share. It goes by wall times, which change no result. It is safe for concurrent use.
type runCosts struct {
	workers int
	// measure is measuredCost except in tests.
	measure func(reply) runCost

	mu sync.Mutex
	// starts has the cost of the fresh workers so far.
	starts meanTime
	// all and byPoint have the work of the runs so far.
	all     meanTime
	byPoint map[int]meanTime
	// costly counts the runs that were expected to be costly.
	costly int
	// keepsWorkers is set once workers are known to do work in their first run that they need not
	// do again.
	keepsWorkers bool
}

// runCost divides the wall time of a run.
type runCost struct {
	// start is what a used worker may be spared: the start of the process, and the setup.
	start time.Duration
	work  time.Duration
}

func measuredCost(r reply) runCost {
	return runCost{start: r.startup + r.Setup, work: r.Wall - r.Setup}
}

type meanTime struct {
	n     int
	total time.Duration
}

func (m meanTime) plus(t time.Duration) meanTime { return meanTime{m.n + 1, m.total + t} }

func (m meanTime) mean() time.Duration { return m.total / time.Duration(max(m.n, 1)) }

func newRunCosts(workers int) *runCosts {
	return &runCosts{workers: workers, measure: measuredCost, byPoint: map[int]meanTime{}}
}

// choose reports whether the next run of a point gets a fresh worker. A point without runs is judged
// by all runs of the pool.
//
// A model may compute something once for each process, in a handler or for its results, and then
// only its first run is costly. One trial in a used worker shows that.
func (c *runCosts) choose(point int) (isFresh, isTrial bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	work, isKnown := c.byPoint[point]
	if !isKnown {
		work = c.all
	}
	if c.keepsWorkers || !c.isCostly(work.mean()) {
		return false, false
	}
	c.costly++
	isTrial = c.costly == trialAfter*c.workers
	return !isTrial, isTrial
}

// isCostly needs c.mu to be held.
func (c *runCosts) isCostly(work time.Duration) bool {
	return work >= max(costlyRun, smallShare*c.starts.mean())
}

// note records the cost of a run. isTrial is what choose has returned for the run.
func (c *runCosts) note(r reply, isTrial bool) {
	if r.Row.Error != "" {
		return
	}
	cost := c.measure(r)
	c.mu.Lock()
	defer c.mu.Unlock()
	if r.Replayed || (isTrial && cost.work < c.all.mean()/smallShare) {
		c.keepsWorkers = true
	}
	if r.Row.Isolated {
		c.starts = c.starts.plus(cost.start)
	}
	c.all = c.all.plus(cost.work)
	c.byPoint[r.Row.Point] = c.byPoint[r.Row.Point].plus(cost.work)
}
