package node

import (
	"cmp"
	"runtime"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
)

// rounds lets the workers of one process run all its regions in rounds. One worker is the leader:
// it takes the regions from the scheduler as if for one long time slice, and announces tasks. A
// round has two tasks, advancing and settling. The other workers assist, and the leader does any
// work that they do not take.
type rounds struct {
	// all holds the speculators in the order of scheduler.own. It is nil before the first round.
	all []*speculator
	// byRegion is nil for the regions of other members.
	byRegion []*speculator
	workers  int
	// safeEvents is the most events that a region runs before its bound in one round.
	safeEvents uint64
	allowed    allowance
	// isPlain is set while the rounds run only safe events. plain counts the tasks of such rounds.
	isPlain bool
	plain   uint64
	// timed is set if the regions measure their wall time, from created on.
	timed   bool
	created time.Time
	// preempted ends the time slice after the current round. Any goroutine may set it.
	preempted atomic.Bool

	_ padding
	// edge is the time from which the events of the round will be undone. It only falls.
	edge atomic.Int64

	_ padding
	// task numbers the tasks: odd ones advance, and even ones settle.
	task atomic.Uint64
	// taskTime is the argument of speculator.advance or speculator.settle.
	taskTime sim.Time
	// wantsHelp is set while more tasks may come at once.
	wantsHelp atomic.Bool

	_ padding
	// reached is the time up to which rounds have committed anything. No cut may be earlier.
	reached sim.Time
}

func (x *rounds) readEdge() sim.Time { return sim.Time(x.edge.Load()) }

func (x *rounds) lowerEdge(t sim.Time) {
	for old := x.edge.Load(); int64(t) < old && !x.edge.CompareAndSwap(old, int64(t)); {
		old = x.edge.Load()
	}
}

// isQuiet reports whether nothing uses the regions or waits for them, so that rounds can take them.
func (c *scheduler) isQuiet() bool { return !c.pacing.hold && !c.isOccupied() }

// beginRounds takes all regions for the calling worker, and calls the other workers to assist.
func (c *scheduler) beginRounds() {
	x := &c.rounds
	if x.all == nil {
		x.byRegion = make([]*speculator, c.w.regions)
		x.workers = c.workers
		x.created = time.Now()
		x.safeEvents, x.timed = cmp.Or(c.slices.fixedBudget, singleRegionBudget), c.slices.fixedBudget == 0
		x.allowed = c.w.allowance()
		for _, r := range c.own {
			x.byRegion[r.id] = newSpeculator(r, x)
			x.all = append(x.all, x.byRegion[r.id])
		}
	}
	for _, r := range c.own {
		c.takeInbox(r)
		c.ready.busy[r.id] = true
		r.queue.FollowEvents(c.speculative)
	}
	x.isPlain = !c.speculative
	c.slices.begin()
	x.preempted.Store(false)
	x.wantsHelp.Store(true)
	c.changed()
}

// endRounds returns the regions to the scheduler, after they have settled. The caller must finish
// their time slices.
func (c *scheduler) endRounds() {
	x := &c.rounds
	c.speculation = lbts.Speculation{Rounds: (x.task.Load() - x.plain) / 2}
	for _, s := range x.all {
		r := s.region
		s.takeArrived()
		if r.view != nil {
			r.view.advance(r.now)
		}
		r.sealer.seal(&r.out)
		r.progressEvents.Store(r.events)
		c.ready.busy[r.id] = false
		c.speculation = c.speculation.Plus(s.counts)
	}
	c.slices.running--
	c.changed()
}

// advance starts a round in which the events before time safe need no log. The edge must be set.
func (x *rounds) advance(worker int, safe sim.Time) {
	x.reached = max(x.reached, safe)
	x.lead(worker, safe)
}

// settle ends a round at a time no later than its edge.
func (x *rounds) settle(worker int, edge sim.Time) {
	x.reached = max(x.reached, edge)
	x.lead(worker, edge)
}

// claimPolls is the number of times the leader polls for other workers to claim their regions,
// before the leader takes the regions itself.
const claimPolls = 2000

// lead announces the next task, and returns when the task is done for all regions.
func (x *rounds) lead(worker int, t sim.Time) {
	x.taskTime = t
	if x.isPlain {
		x.plain++
	}
	task := x.task.Add(1)
	x.performOwn(worker, task)
	polls := 0
	for _, s := range x.all {
		for polls < claimPolls && s.claimed.Load() != task && x.wantsHelp.Load() {
			polls++
		}
		s.perform(task)
	}
	x.await(task)
}

// await waits until the workers that have taken a task have completed it.
func (x *rounds) await(task uint64) {
	for _, s := range x.all {
		for polls := 0; s.finished.Load() != task; polls++ {
			backOff(polls)
		}
	}
}

// dismiss releases the assisting workers. If a handler has exited the leader's goroutine, dismiss
// completes the task on new goroutines, since further handlers may exit their goroutines too.
func (x *rounds) dismiss() {
	x.wantsHelp.Store(false)
	task := x.task.Load()
	for _, s := range x.all {
		if s.claimed.Load() != task {
			go s.perform(task)
		}
	}
	x.await(task)
}

// isUnsettled reports whether the regions have advanced, and not settled yet.
func (x *rounds) isUnsettled() bool { return x.task.Load()%2 == 1 }

func (x *rounds) performOwn(worker int, task uint64) {
	for k := worker; k < len(x.all); k += x.workers {
		x.all[k].perform(task)
	}
}

// perform does a task for the region, unless another worker has taken it.
func (s *speculator) perform(task uint64) {
	if s.claimed.Load() != task-1 || !s.claimed.CompareAndSwap(task-1, task) {
		return
	}
	defer s.finished.Store(task)
	if task%2 == 1 {
		s.advance(s.rounds.taskTime)
	} else {
		s.settle(s.rounds.taskTime)
	}
}

// assist does the tasks of a worker's own regions until the leader dismisses it. It is called with mu
// held, and releases mu meanwhile.
func (c *scheduler) assist(worker int) {
	c.mu.Unlock()
	defer c.mu.Lock()
	x := &c.rounds
	for seen, polls := uint64(0), 0; x.wantsHelp.Load(); polls++ {
		if task := x.task.Load(); task != seen {
			x.performOwn(worker, task)
			seen, polls = task, 0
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
