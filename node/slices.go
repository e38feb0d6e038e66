package node

import (
	"slices"
	"time"

	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/sim"
)

// This file runs the time slices that a worker has chosen, and reports their results.

const (
	// minSliceTime is the target minimum duration of a time slice when other regions wait for the
	// report. It is long compared with a report, and short compared with running one lookahead of
	// events.
	minSliceTime = 20 * time.Microsecond
	// sliceTimePerWorker raises that minimum, so that many workers seldom meet at the lock.
	sliceTimePerWorker = 5 * time.Microsecond
	// maxSliceTime is the target maximum duration of a time slice in a run with several regions.
	maxSliceTime = 2 * time.Millisecond
	// minBudget and maxBudget bound the event budget that is derived from minSliceTime.
	minBudget, maxBudget = 16, 4096
	// singleRegionBudget is the event budget of a time slice in a run with one region, where
	// nothing waits for reports.
	singleRegionBudget = 1 << 15
	// captureBudget is the event budget of a time slice while a checkpoint is in progress.
	captureBudget = 1 << 11
)

// timeSlices counts the time slices of a scheduler.
type timeSlices struct {
	// origin lets a time slice read only the monotonic clock.
	origin time.Time
	// begun counts all time slices, and running those that have not ended.
	begun, running int
	// handled counts the events of the time slices that have ended.
	handled uint64
	// fixedBudget, if not 0, is the event budget of all time slices, regardless of their cost.
	fixedBudget uint64
	// yield is set when a time slice woke a goroutine that may need this worker's processor.
	yield bool

	// seen is the value of begun at the last call of letPreemptionRest.
	seen int
	// preemptionRests is set while preemptWhileBusy waits for a signal on resumed.
	preemptionRests bool
	resumed         chan struct{}
}

func newTimeSlices() timeSlices {
	return timeSlices{origin: time.Now(), resumed: make(chan struct{}, 1)}
}

// begin counts a time slice that is about to run.
func (s *timeSlices) begin() {
	s.running++
	s.begun++
	if s.preemptionRests {
		s.preemptionRests = false
		wait.Signal(s.resumed)
	}
}

// letPreemptionRest reports whether no time slice has run since its last call. If so, the next time
// slice signals resumed.
func (s *timeSlices) letPreemptionRest() bool {
	s.preemptionRests = s.running == 0 && s.begun == s.seen
	s.seen = s.begun
	return s.preemptionRests
}

// runSlice runs one time slice of region i, up to bound, and reports. It is called with mu held,
// and releases mu while the region runs.
func (c *scheduler) runSlice(i int, bound sim.Time) {
	r := c.w.rs[i]
	in := c.mail.inbox[i]
	c.mail.inbox[i] = c.mail.spareInbox[i][:0]
	c.ready.busy[i], c.ready.bounds[i] = true, bound
	if r.ahead != nil {
		r.ahead.limit = c.grants.aheadLimit()
	}
	c.slices.begin()
	budget, limit := c.budget(r)
	speculates := c.speculative
	r.sliceEnd.Store(r.events + limit)
	ledger := c.w.team.Ledger
	ledger.Enter(parallel.Events)
	c.mu.Unlock()
	// This is deferred because a handler may exit the goroutine.
	defer func() {
		if r.ahead != nil {
			r.ahead.limit = 0
		}
		r.sealer.seal(&r.out)
		report := r.endSlice()
		c.mu.Lock()
		ledger.EndSlice(i)
		c.slices.running--
		c.ready.busy[i] = false
		c.mail.spare = append(c.mail.spare, in...)
		c.mail.spareInbox[i] = in
		c.finishSlice(r, &report)
		c.enqueueIfReady(i)
		c.wakeSleepers()
	}()

	start := ledger.Now(c.slices.origin)
	eventsBefore, busyBefore := r.events, r.load.busy
	r.queue.FollowEvents(c.w.widensDays() || speculates)
	if c.w.tolls != nil {
		c.w.tolls.forBatches(in)
	}
	r.applyBatches(in)
	if c.w.regions > 1 {
		r.startTiming(c.slices.origin)
		defer r.endTiming()
	}
	r.run(bound, budget)
	if r.view != nil {
		r.view.advance(r.now)
	}
	if c.slices.fixedBudget == 0 {
		r.load.lastSlice = ledger.Now(c.slices.origin) - start
		r.load.busy += r.load.lastSlice
	}
	if c.countsOutlook {
		r.outlookCounter.count(r, bound, r.events-eventsBefore, r.load.busy-busyBefore)
	}
}

// budget returns two event counts for r's next time slice: after least it ends with the current
// bucket, and at limit it ends at once. With several regions, they normally follow the mean cost of
// r's events so far. They do not affect results.
func (c *scheduler) budget(r *region) (least, limit uint64) {
	const overrun = 8 // the factor allowed for finishing a bucket
	switch {
	case c.slices.fixedBudget > 0:
		return c.slices.fixedBudget, overrun * c.slices.fixedBudget
	case r.track.due != nil:
		return captureBudget, overrun * captureBudget
	case c.w.regions == 1:
		return singleRegionBudget, overrun * singleRegionBudget
	}
	each := int64(r.load.busy)/int64(r.events+1) + 1
	limit = uint64(int64(maxSliceTime)/each + 1)
	// Nobody waits for the report while there is a ready region for each worker.
	if workers := c.w.team.Size(); (workers == 1 || c.ready.count >= workers) && !c.w.hasOtherMembers() {
		return limit, limit
	}
	wanted := max(minSliceTime, sliceTimePerWorker*time.Duration(c.w.team.Size()))
	least = uint64(min(max(int64(wanted)/each, minBudget), maxBudget))
	// A single worker need not report in the middle of a bucket, since no other worker waits for
	// it.
	if r.inLockstep() || c.workers == 1 {
		return least, limit
	}
	return least, min(overrun*least, limit)
}

// sliceReport is what a region tells the scheduler after a time slice.
type sliceReport struct {
	// next is the time of the region's next event, and effect that of its next effect on others.
	next, effect sim.Time
	stats        RegionStats
	observed     pendingObs
}

// endSlice does the part of a report that needs no lock.
func (r *region) endSlice() sliceReport {
	report := sliceReport{next: r.next(), stats: r.stats()}
	if r.world.needsEffects() {
		report.effect = r.nextEffect()
	}
	report.observed = r.takeObservations(report.next)
	return report
}

// takeObservations returns the observations of a time slice that must be merged in event order, and
// passes the others to the sums. next is the time of the region's next event.
func (r *region) takeObservations(next sim.Time) pendingObs {
	seen := r.obs.seen
	obs := r.obs.take()
	if r.ahead != nil {
		obs = r.ahead.release(obs, next)
	}
	made := len(obs)
	if r.world.sums != nil {
		obs = r.keepValues(obs, seen)
	}
	taken := pendingObs{region: r.id, count: len(obs)}
	switch {
	case len(obs) == 0:
	case r.world.members != nil:
		taken.encoded = r.encodeObservations(obs)
	case 2*len(obs) < made: // so few must not hold the memory of all
		taken.obs, taken.isCopy = slices.Clone(obs), true
	default:
		taken.obs = obs
		r.obs.renew(made)
	}
	return taken
}

// finishSlice passes r's batches on, reports to the grantSource, and queues r's observations.
func (c *scheduler) finishSlice(r *region, report *sliceReport) {
	c.passBatches(r)
	arrived := sim.Never
	for _, o := range c.mail.inbox[r.id] {
		arrived = min(arrived, o.least)
	}
	next := min(report.next, arrived)
	if c.w.needsEffects() {
		c.setEffect(r, min(report.effect, arrived))
	}
	if r.failure != nil && (c.failure == nil || r.failure.before(c.failure)) {
		c.failure = r.failure
	}
	c.slices.handled += report.stats.Events - c.stats[r.id].Events
	c.stats[r.id] = report.stats
	c.grants.report(r, next)
	if report.observed.count > 0 {
		c.pending = append(c.pending, report.observed)
		c.npending += report.observed.count
	}
	if c.npending > c.w.fullBatch || c.w.sums.IsHeavy() {
		c.notifyFull()
	}
}
