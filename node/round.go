package node

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
)

// In a round, each region runs the events that are safe, and then speculates. Its sends wait in
// its outboxes, and the earliest of their time stamps, among all regions, is the round's edge. Then
// each region settles: it undoes the events from the edge on, and passes on the remaining sends.
// These are breathing time buckets (J. Steinman, "SPEEDES", 1991); lbts/DESIGN.md has the proof.

// allowance limits how far a region speculates in one round.
type allowance struct {
	// percent limits the speculated events to a percentage of the events that the region usually
	// keeps. Another leastSpeculated events are allowed on top.
	percent uint64
	events  uint64
	// bytes limits the saved states.
	bytes int
}

const leastSpeculated = 32

// allowance returns limits that keep the log within the cache.
func (w *world) allowance() allowance {
	return allowance{percent: 300, events: 768, bytes: 128 << 10}
}

// share is the part of a speculator that other workers use between the tasks of a round.
type share struct {
	counts lbts.Speculation
	// savedBytes is the total size of the large states that were saved.
	savedBytes uint64

	_ padding
	// claimed is the number of the last task that a worker has taken.
	// finished is the number of the last task that a worker has completed.
	claimed, finished atomic.Uint64
	// earliest is the time of the first event that is pending in the region or was sent by the
	// region. It is set when the region settles.
	earliest sim.Time
	// mustReport is set if the region has failed, or has many observations.
	mustReport bool

	_ padding
	// arrived holds the batches from the last round. A sender locks arriving to append a batch.
	arriving sync.Mutex
	arrived  []*outbox
	_        padding
}

// advance runs the region's events before time safe, and then speculates up to the edge.
func (s *speculator) advance(safe sim.Time) {
	r, x := s.region, s.rounds
	started := time.Since(x.created)
	defer s.endAdvance(started) // a handler may exit the goroutine
	s.takeArrived()
	if r.next() < safe {
		if r.sliceEnd.Store(r.events + x.safeEvents); x.preempted.Load() {
			r.sliceEnd.Store(r.events + 1)
		}
		r.run(safe, x.safeEvents)
		x.lowerEdge(r.out.earliest())
	}
	if next := r.next(); !x.isPlain && r.failure == nil && next >= safe && next < x.readEdge() {
		r.applyWrites(safe)
		s.speculate(min(leastSpeculated+s.usualKept*x.allowed.percent/100, x.allowed.events, x.safeEvents))
	}
}

// speculate handles a limited number of events with a log. It stops before an input, a phase or a write
// that becomes visible, since those cannot be undone.
func (s *speculator) speculate(events uint64) {
	r := s.region
	defer r.recoverFailure()
	r.probe.Enter()
	defer r.probe.Leave()
	r.ctx.Seal()
	s.beginLog(events)
	slow := sim.Never
	if s.slowAt >= r.next() {
		slow = s.slowAt
	}
	for end := r.events + events; r.events < end && len(r.obs.obs) < fullObservations && !s.rounds.preempted.Load(); {
		s.seenEdge = s.rounds.readEdge()
		bound := min(s.seenEdge, r.inputs.at, r.steps.at, r.tiles.due, slow)
		if r.queue.Peek() >= bound {
			break
		}
		r.sliceEnd.Store(end)
		r.handle(bound)
	}
	r.msg = nil
}

// endAdvance ends the round no later than where the region has stopped. An event that fails during
// speculation is only postponed, since the cause may be a message that has not arrived yet.
func (s *speculator) endAdvance(started time.Duration) {
	r, x := s.region, s.rounds
	if x.lowerEdge(r.next()); r.failure != nil {
		if x.lowerEdge(r.failure.Time); r.speculating != nil {
			r.failure = nil
		}
	}
	if x.timed {
		took := time.Since(x.created) - started
		r.load.busy += took
		if took > preemptAfter && r.speculating != nil { // preemption has made the slow event the last
			s.slowAt = r.now
		}
	}
}

// settle ends the region's round at time edge, and passes its batches to the local regions.
func (s *speculator) settle(edge sim.Time) {
	r := s.region
	if r.speculating != nil {
		s.endLog(edge)
	}
	r.keepValuesOfRound()
	earliest := r.next()
	for _, j := range r.out.receivers {
		o, to := r.out.byRegion[j], s.rounds.byRegion[j]
		if to == nil || o.isEmpty() {
			continue
		}
		if s.spareOut[j] == nil {
			s.spareOut[j] = newOutbox()
		}
		earliest = min(earliest, o.least)
		r.out.byRegion[j] = s.spareOut[j]
		s.spareOut[j] = o
		to.arriving.Lock()
		to.arrived = append(to.arrived, o)
		to.arriving.Unlock()
	}
	hasObservedMuch := len(r.obs.obs) >= fullObservations/4 || r.world.sums.IsHeavy()
	s.earliest, s.mustReport = earliest, r.failure != nil || hasObservedMuch
}

func (s *speculator) takeArrived() {
	if len(s.arrived) > 0 {
		s.region.applyBatches(s.arrived)
		s.arrived = s.arrived[:0]
	}
}
