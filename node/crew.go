package node

import (
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/limits"
	"github.com/simnode/simnode/sim"
)

const (
	// turnTime is the target minimum duration of a time slice when other regions wait for the
	// report. It is long compared with a report, and short compared with running one lookahead of
	// events.
	turnTime = 20 * time.Microsecond
	// slowTurn is the target maximum duration of such a time slice.
	slowTurn = 2 * time.Millisecond
	// fewest and most bound the event budget of a time slice.
	fewest, most = 16, 4096
	// loneTurn is the budget in a run with one region, where nothing waits for reports.
	loneTurn = 1 << 15
	// capturingTurn is the budget while a capture still has entities of the region to save.
	capturingTurn = 1 << 11
	// fullObservations is the number of pending observations that wakes the goroutine that delivers
	// them. Workers block at four times this number.
	fullObservations = 1 << 16
	// spins is the number of times that an idle worker polls for work before it sleeps.
	spins = 20000
)

// governor tells a crew how far its regions may run. conductor implements it with a local solver,
// and Part with grants from the coordinator. Its methods are called with crew.mu held.
type governor interface {
	// effective returns the time of region i's next event, including events in flight to it that
	// the implementation knows of.
	effective(i int) sim.Time
	// bound returns the time before which region i may run events.
	bound(i int) sim.Time
	// settled receives a region's report after a time slice; next is its next event time. Its
	// batches for local regions are already in their inboxes.
	settled(r *region, next sim.Time)
	// delivered is called for each batch of events that goes into the inbox of region to. least is
	// the batch's earliest event time.
	delivered(from, to int, least sim.Time)
	// idle is called when no region is running and none can run. It reports whether the worker
	// should wait for a change.
	idle() bool
	// eager reports whether r should run although its bound ends inside a bucket. Regions that can
	// run a whole bucket still take precedence.
	eager(r *region) bool
	// held is called when the hold flag is set and no region is running.
	held()
}

// crew assigns regions to workers. mu guards all of its state, except that a running region belongs
// to its worker.
type crew struct {
	w        *world
	mu       sync.Mutex
	wake     *sync.Cond
	governor governor

	// own lists the local regions, those of this process.
	own     []*region
	workers int
	// spin is set if every worker has its own processor, so that an idle worker may busy-wait.
	spin    bool
	busy    []bool
	running int
	// captured is the checkpoint being written, if any. It reserves a region for each batch of
	// entities that it saves.
	captured *Capture
	// wanted marks the regions that the capture is waiting for. Workers skip them.
	wanted []bool
	// wants and slicing count the regions that the capture is waiting for and has reserved.
	wants, slicing int
	// barred keeps the capture from reserving regions.
	barred bool
	// looking counts the looks that are waiting for all regions to stop.
	looking int
	// patient lets a checkpoint finish after the run has ended. Only tests set it.
	patient bool
	// inbox holds, by region, the batches that the region has not processed yet.
	inbox [][]*outbox
	// taken holds, by region, the previous inbox slice, whose capacity is reused.
	taken [][]*outbox
	spare []*outbox
	// version counts changes that may give a waiting worker something to do.
	version atomic.Uint64
	waiting int
	// hold keeps workers from starting time slices.
	hold bool
	// cap is the time that no bound exceeds. A bound at the cap counts as covering a whole bucket.
	cap sim.Time

	over     bool
	finished chan struct{}
	failure  *Failure
	// fault is an internal error of the engine, as opposed to a failure of the model.
	fault error

	pending  []pendingObs
	npending int
	full     chan struct{}

	// stats holds each region's statistics as of its last time slice.
	stats []RegionStats
	// balanced accumulates the migrations caused by new maps.
	balanced Balanced

	// turns counts the time slices run.
	turns int
	// turnEvents, if not 0, is a fixed event budget for time slices, regardless of their cost.
	turnEvents uint64
	// yield is set when a time slice woke a goroutine that may need this worker's processor.
	yield bool
}

// pendingObs holds observations of one region that the collector has not received yet.
type pendingObs struct {
	region int
	obs    []sim.Observation
}

func newCrew(w *world, workers int, p governor) *crew {
	c := &crew{
		w: w, governor: p, own: w.local(), workers: workers, spin: limits.Processors() >= workers,
		busy: make([]bool, w.regions), wanted: make([]bool, w.regions), inbox: make([][]*outbox, w.regions), taken: make([][]*outbox, w.regions),
		stats: make([]RegionStats, w.regions), finished: make(chan struct{}), full: make(chan struct{}, 1),
	}
	c.wake = sync.NewCond(&c.mu)
	return c
}

// work is a worker's loop. It sets *done when the run is over; *done stays false if a handler exits
// the goroutine.
func (c *crew) work(id int, done *bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for !c.over {
		if c.npending > 4*fullObservations {
			c.notifyFull()
			c.sleep()
			continue
		}
		if c.hold && c.running == 0 {
			c.governor.held()
		}
		if i, bound := c.choose(id); i >= 0 {
			c.turn(i, bound)
			c.giveWay()
			continue
		}
		if c.running+c.slicing+c.wants+c.looking > 0 || c.governor.idle() {
			c.wait()
		}
	}
	*done = true
}

// giveWay yields the processor if the last time slice woke another goroutine.
func (c *crew) giveWay() {
	if !c.yield {
		return
	}
	c.yield = false
	c.mu.Unlock()
	runtime.Gosched()
	c.mu.Lock()
}

// employ starts a worker, and replaces it if a handler exits its goroutine.
func (c *crew) employ(workers *sync.WaitGroup, id int) {
	workers.Go(func() {
		done := false
		defer func() {
			if !done {
				c.employ(workers, id)
			}
		}()
		c.work(id, &done)
	})
}

// turn runs one time slice of region i, up to bound, and reports. It is called with mu held, and
// releases mu while the region runs.
func (c *crew) turn(i int, bound sim.Time) {
	r := c.w.rs[i]
	in := c.inbox[i]
	c.inbox[i] = c.taken[i][:0]
	c.busy[i] = true
	c.running++
	c.turns++
	budget, limit := c.budget(r)
	r.pause.Store(r.events + limit)
	c.mu.Unlock()
	// This is deferred because a handler may exit the goroutine.
	defer func() {
		r.seal()
		c.mu.Lock()
		c.running--
		c.busy[i] = false
		c.spare = append(c.spare, in...)
		c.taken[i] = in
		c.settle(r)
		c.changed()
	}()

	start := time.Now()
	r.takeIn(in)
	r.run(bound, budget)
	if r.view != nil {
		r.view.advance(r.now)
	}
	if c.turnEvents == 0 {
		r.busy += int64(time.Since(start))
	}
}

// budget returns the minimum and maximum number of events for r's next time slice, based on the
// mean cost of its events so far. It does not affect results.
func (c *crew) budget(r *region) (least, limit uint64) {
	const overrun = 8 // the factor allowed for finishing a bucket
	switch {
	case c.turnEvents > 0:
		return c.turnEvents, overrun * c.turnEvents
	case r.due != nil:
		return capturingTurn, overrun * capturingTurn
	case c.w.regions == 1:
		return loneTurn, overrun * loneTurn
	}
	each := r.busy/int64(r.events+1) + 1
	least = uint64(min(max(int64(turnTime)/each, fewest), most))
	return least, min(overrun*least, uint64(int64(slowTurn)/each+1))
}

// settle moves r's outboxes to their receivers' inboxes, reports to the governor, and queues r's
// observations.
func (c *crew) settle(r *region) {
	for j := range r.out {
		o := r.out[j]
		if o == nil || len(o.msgs)+len(o.pubs) == 0 {
			continue
		}
		if len(o.msgs) > 0 {
			c.governor.delivered(r.id, j, o.least)
		}
		c.inbox[j] = append(c.inbox[j], o)
		r.out[j] = c.newOutbox()
	}
	next := r.next()
	for _, o := range c.inbox[r.id] {
		next = min(next, o.least)
	}
	if r.failure != nil && (c.failure == nil || r.failure.before(c.failure)) {
		c.failure = r.failure
	}
	c.stats[r.id] = r.stats()
	c.governor.settled(r, next)
	if obs := r.obs.hand(); len(obs) > 0 {
		c.pending = append(c.pending, pendingObs{r.id, obs})
		if c.npending += len(obs); c.npending > fullObservations {
			c.notifyFull()
		}
	}
}

func (c *crew) newOutbox() *outbox {
	if n := len(c.spare); n > 0 {
		o := c.spare[n-1]
		c.spare = c.spare[:n-1]
		return o
	}
	return newOutbox()
}

// choose returns the region that worker id should run and its bound, or -1 if there is none. It
// prefers a region whose grant covers the whole bucket of its next event, and among those the
// worker's own regions. Any other runnable region is chosen only if the governor is eager. Ties go
// to the region that is farthest behind.
func (c *crew) choose(id int) (int, sim.Time) {
	if c.hold || c.looking > 0 {
		return -1, 0
	}
	best, bestBound, bestRank, bestNext := -1, sim.Time(0), 0, sim.Never
	for k, r := range c.own {
		i := r.id
		if c.busy[i] || c.wanted[i] || r.failure != nil && r.stopped() {
			continue
		}
		next := c.governor.effective(i)
		if c.failure != nil && next > c.failure.Time {
			continue
		}
		bound := c.governor.bound(i)
		if c.failure != nil {
			bound = min(bound, c.failure.Time.Add(1))
		}
		if next >= bound {
			continue
		}
		rank := c.rank(r, k%c.workers == id, bound, r.queue.worthwhile(next))
		if rank > bestRank || rank == bestRank && rank > 0 && next < bestNext {
			best, bestBound, bestRank, bestNext = i, bound, rank, next
		}
	}
	return best, bestBound
}

// rank returns a worker's preference for running r: higher is better, and 0 means not at all. whole
// is the end of the bucket of r's next event.
func (c *crew) rank(r *region, mine bool, bound, whole sim.Time) int {
	switch {
	case bound >= min(whole, c.cap) && mine:
		return 3
	case bound >= min(whole, c.cap):
		return 2
	case c.governor.eager(r):
		return 1
	}
	return 0
}

// end ends the run and keeps the first fault. The caller holds mu.
func (c *crew) end(fault error) {
	if c.fault == nil {
		c.fault = fault
	}
	if !c.over {
		c.over = true
		close(c.finished)
		c.preempt()
	}
	c.changed()
}

// stop ends the run. The caller must not hold mu.
func (c *crew) stop() {
	c.mu.Lock()
	c.end(nil)
	c.mu.Unlock()
}

// changed wakes the waiting workers.
func (c *crew) changed() {
	c.version.Add(1)
	if c.waiting > 0 {
		c.wake.Broadcast()
	}
}

// wait blocks until the next call of changed. It spins before it sleeps, since a change comes soon
// while other workers are running.
func (c *crew) wait() {
	seen := c.version.Load()
	if c.spin {
		c.mu.Unlock()
		for range spins {
			if c.version.Load() != seen {
				break
			}
			runtime.Gosched()
		}
		c.mu.Lock()
	}
	if c.version.Load() == seen {
		c.sleep()
	}
}

func (c *crew) sleep() {
	c.waiting++
	c.wake.Wait()
	c.waiting--
}

func (c *crew) notifyFull() {
	select {
	case c.full <- struct{}{}:
	default:
	}
}
