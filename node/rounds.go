package node

import (
	"cmp"
	"runtime"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/sim"
)

// rounds lets the workers of one process advance all regions of a run together: in rounds, each of
// which runs the safe events of one lookahead, or in speculative windows (window.go). One worker
// is the leader: it takes the regions from the scheduler as if for one long time slice, and
// announces tasks. The other workers assist, and the leader does any work that they do not take.
type rounds struct {
	// all is indexed by region. It is nil before the first round.
	all     []*roundRegion
	workers int
	// safeEvents is the most events that a region runs in one round.
	safeEvents uint64
	// mostAttempts is the most events that a region runs in the first pass of a window.
	mostAttempts int
	// timed is set if the regions measure their wall time, from created on.
	timed   bool
	created time.Time
	// preempted ends the time slice after the current round or window, and overdue cuts that window
	// short. Any goroutine may set them.
	preempted, overdue atomic.Bool

	_ padding
	// edge is the time up to which the round or window gets. It only falls.
	edge atomic.Int64

	_ padding
	// number counts the tasks. The leader raises it when it has set task, floor and end.
	number     atomic.Uint64
	task       task
	floor, end sim.Time
	// wantsHelp is set while more tasks may come at once.
	wantsHelp atomic.Bool

	_ padding
	// hasNotices is set by a region that leaves notices for the next pass.
	hasNotices atomic.Bool

	_ padding
	// reached is the time up to which anything has been committed. No cut may be earlier.
	reached sim.Time
	windows windows
}

// task is what the workers do for every region before they wait for each other.
type task uint8

const (
	// settle ends a round or a window.
	settle task = iota
	runSafe
	// openWindow includes the window's first pass.
	openWindow
	runPass
	// report ends the time slice.
	report
)

func (x *rounds) readEdge() sim.Time { return sim.Time(x.edge.Load()) }

func (x *rounds) lowerEdge(t sim.Time) {
	for old := x.edge.Load(); int64(t) < old && !x.edge.CompareAndSwap(old, int64(t)); {
		old = x.edge.Load()
	}
}

// isQuiet reports whether nothing uses the regions or waits for them, so that rounds can take them.
func (c *scheduler) isQuiet() bool { return !c.pacing.hold && !c.isOccupied() }

// leadRounds advances all regions from floor, the time of their first event, until they reach end,
// are preempted or have something to report. It calls passed, unless that is nil, with each time
// before which all is committed. It is called with mu held, and releases mu meanwhile. With mu held
// again, it calls ended, and then finishes the time slices of the regions.
func (c *scheduler) leadRounds(worker int, floor, end sim.Time, passed func(sim.Time), ended func()) {
	x, ledger := &c.rounds, c.w.team.Ledger
	speculates := c.speculative
	c.beginRounds()
	stage := ledger.Enter(parallel.Events)
	c.mu.Unlock()
	// This is deferred because a handler may exit the goroutine.
	defer func() {
		x.dismiss()
		x.abandon(worker)
		c.mu.Lock()
		ledger.Enter(stage)
		c.endRounds()
		ended()
		for _, p := range x.all {
			c.finishSlice(p.region, &p.report)
		}
	}()
	for due := false; floor < end && !due; {
		if speculates && !x.windows.needsRound {
			x.runWindow(worker, floor, end)
		} else {
			x.runRound(worker, floor, min(floor.Add(c.w.lookahead), end))
		}
		floor, due = sim.Never, x.preempted.Load()
		for _, p := range x.all {
			floor, due = min(floor, p.earliest), due || p.mustReport
		}
		if passed != nil && !due { // the floor does not allow for a failure
			passed(min(floor, end))
		}
	}
	x.lead(worker, report)
}

// beginRounds takes all regions for the calling worker, and calls the other workers to assist.
func (c *scheduler) beginRounds() {
	x := &c.rounds
	if x.all == nil {
		x.workers = c.workers
		x.created = time.Now()
		x.safeEvents, x.timed = cmp.Or(c.slices.fixedBudget, singleRegionBudget), c.slices.fixedBudget == 0
		x.mostAttempts = leastAttempts
		x.windows = windows{length: c.w.lookahead, needsRound: true}
		for _, r := range c.own {
			x.all = append(x.all, &roundRegion{region: r, rounds: x, spareOut: make([]*outbox, c.w.regions)})
		}
	}
	for _, r := range c.own {
		c.takeInbox(r)
		c.ready.busy[r.id] = true
		r.queue.FollowEvents(c.speculative)
	}
	c.slices.begin()
	x.preempted.Store(false)
	x.overdue.Store(false)
	x.wantsHelp.Store(true)
	c.changed()
}

// endRounds returns the regions to the scheduler, after they have reported.
func (c *scheduler) endRounds() {
	x := &c.rounds
	c.speculation = x.windows.counts
	for _, p := range x.all {
		c.ready.busy[p.region.id] = false
	}
	c.slices.running--
	c.changed()
}

// runRound runs the events before end, all of which must be safe.
func (x *rounds) runRound(worker int, floor, end sim.Time) {
	x.begin(floor, end)
	x.reached = max(x.reached, end)
	x.lead(worker, runSafe)
	x.lead(worker, settle)
	x.windows.needsRound = x.readEdge() < end
}

func (x *rounds) begin(floor, end sim.Time) {
	x.floor, x.end = floor, end
	x.edge.Store(int64(end))
}

// abandon ends the time slice if a handler has exited the leader's goroutine. It calls no handler.
func (x *rounds) abandon(worker int) {
	switch x.task {
	case report:
		return
	case runSafe:
		x.lead(worker, settle)
	case openWindow, runPass:
		x.lowerEdge(x.floor)
		x.finishWindow(worker)
	}
	x.lead(worker, report)
}

// claimPolls is the number of times the leader polls for other workers to claim their regions,
// before the leader takes the regions itself.
const claimPolls = 2000

// lead announces the next task, and returns when the task is done for all regions.
func (x *rounds) lead(worker int, t task) {
	x.task = t
	number := x.number.Add(1)
	if team := x.all[0].region.world.team; team.Ledger != nil {
		team.Each(len(x.all), func(i int) { x.all[i].perform(number) })
		team.Ledger.Barrier()
		return
	}
	x.performOwn(worker, number)
	polls := 0
	for _, p := range x.all {
		for polls < claimPolls && p.claimed.Load() != number && x.wantsHelp.Load() {
			polls++
		}
		p.perform(number)
	}
	x.await(number)
}

// await waits until the workers that have taken a task have completed it.
func (x *rounds) await(number uint64) {
	for _, p := range x.all {
		for polls := 0; p.finished.Load() != number; polls++ {
			backOff(polls)
		}
	}
}

// dismiss releases the assisting workers. If a handler has exited the leader's goroutine, dismiss
// completes the task on new goroutines, since further handlers may exit their goroutines too.
func (x *rounds) dismiss() {
	x.wantsHelp.Store(false)
	number := x.number.Load()
	for _, p := range x.all {
		if p.claimed.Load() != number {
			go p.perform(number)
		}
	}
	x.await(number)
}

// performOwn does a task for the worker's own regions, and then for those that others have not got to.
func (x *rounds) performOwn(worker int, number uint64) {
	for k := worker; k < len(x.all); k += x.workers {
		x.all[k].perform(number)
	}
	for k := len(x.all) - 1; k >= x.workers; k-- {
		x.all[k].perform(number)
	}
}

// assist does the tasks of a worker's own regions until the leader dismisses it. It is called with mu
// held, and releases mu meanwhile.
func (c *scheduler) assist(worker int) {
	c.mu.Unlock()
	defer c.mu.Lock()
	x := &c.rounds
	for seen, polls := uint64(0), 0; x.wantsHelp.Load(); polls++ {
		if number := x.number.Load(); number != seen {
			x.performOwn(worker, number)
			seen, polls = number, 0
		}
		backOff(polls)
	}
}

// tightPolls is the number of times a worker polls before it yields its processor. These polls take
// a few microseconds.
const tightPolls = 4000

// backOff delays a worker according to the number of times it has polled without success.
func backOff(polls int) {
	switch {
	case polls < tightPolls:
	case polls < tightPolls+idleSpins:
		runtime.Gosched()
	default:
		time.Sleep(50 * time.Microsecond)
	}
}
