package node

import (
	"sync"
	"sync/atomic"

	"github.com/simnode/simnode/sim"
)

// roundRegion is a region as the workers of rounds share it. The worker that has claimed a task
// has the region until it has finished the task.
type roundRegion struct {
	_      padding
	region *region
	rounds *rounds
	// speculator is nil until the region's first window.
	speculator *speculator
	// spareOut holds, by receiving region, the outbox of the round before.
	spareOut []*outbox

	_ padding
	// claimed is the number of the last task that a worker has taken.
	// finished is the number of the last task that a worker has completed.
	claimed, finished atomic.Uint64
	// earliest is the time of the first event that is pending in the region or was sent by the
	// region. It is set when the region settles.
	earliest sim.Time
	// mustReport is set if the region has failed, or has many observations.
	mustReport bool
	// tally is what the region has done in the last window.
	tally tally
	// report is that of the last time slice.
	report sliceReport

	_ padding
	// arriving is locked by a sender that appends to arrived or to notices.
	arriving sync.Mutex
	// arrived holds the batches from the last round or window.
	arrived []*outbox
	// notices holds what other regions have told this one in a pass, by the parity of that pass.
	notices [2][]*notices
	_       padding
}

// perform does a task for the region, unless another worker has taken it.
func (p *roundRegion) perform(number uint64) {
	if p.claimed.Load() != number-1 || !p.claimed.CompareAndSwap(number-1, number) {
		return
	}
	defer p.finished.Store(number)
	x, r := p.rounds, p.region
	if x.timed && (x.task == runSafe || x.task == openWindow || r.speculating != nil) {
		ledger := r.world.team.Ledger
		started := ledger.Now(x.created)
		defer func() { p.noteBusy(ledger.Now(x.created) - started) }() // a handler may exit the goroutine
	}
	switch x.task {
	case runSafe:
		p.runSafe(x.end)
	case openWindow:
		p.takeArrived()
		if p.speculator == nil {
			p.speculator = newSpeculator(p)
		}
		p.speculator.open(x.floor, x.end, x.mostAttempts)
		p.speculator.runPass()
	case runPass:
		p.speculator.runPass()
	case settle:
		if r.speculating != nil {
			p.tally = p.tally.plus(p.speculator.commit(x.readEdge()))
		}
		p.settle()
	case report:
		p.takeArrived()
		if r.view != nil {
			r.view.advance(r.now)
		}
		r.progressEvents.Store(r.events)
		p.report = r.endSlice()
	}
}

// runSafe runs the region's events before a time that no event of another region can precede.
func (p *roundRegion) runSafe(end sim.Time) {
	r, x := p.region, p.rounds
	defer func() { // a handler may exit the goroutine
		if x.lowerEdge(r.next()); r.failure != nil {
			x.lowerEdge(r.failure.Time)
		}
	}()
	p.takeArrived()
	if r.next() < end {
		if r.sliceEnd.Store(r.events + x.safeEvents); x.preempted.Load() {
			r.sliceEnd.Store(r.events + 1)
		}
		r.run(end, x.safeEvents)
	}
}

// settle passes the region's batches to the other regions.
func (p *roundRegion) settle() {
	r := p.region
	r.keepValuesOfRound()
	earliest := r.next()
	for _, j := range r.out.receivers {
		o, to := r.out.byRegion[j], p.rounds.all[j]
		if o.isEmpty() {
			continue
		}
		if p.spareOut[j] == nil {
			p.spareOut[j] = newOutbox()
		}
		earliest = min(earliest, o.least)
		r.out.byRegion[j] = p.spareOut[j]
		p.spareOut[j] = o
		to.arriving.Lock()
		to.arrived = append(to.arrived, o)
		to.arriving.Unlock()
	}
	hasObservedMuch := len(r.obs.obs) >= fullObservations/4 || r.world.sums.IsHeavy()
	p.earliest, p.mustReport = earliest, r.failure != nil || hasObservedMuch
}

func (p *roundRegion) takeArrived() {
	if len(p.arrived) > 0 {
		p.region.applyBatches(p.arrived)
		p.arrived = p.arrived[:0]
	}
}
