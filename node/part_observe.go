package node

import (
	"slices"

	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/sim"
)

// This file turns a Part's observations into frames for the recorder. A sum can replace a counter's
// increments only if the run does not end between two of the increments, and no addition has a
// rounding error. Both conditions depend on other members. So a frame with many increments is
// encoded both with and without sums, and is deferred until the coordinator says which encoding to
// send.

// Adder sums the increments of counters on a member. *record.Adder implements Adder.
type Adder interface {
	// Count returns the number of increments in obs. As long as IsExact returns true, every
	// observation is passed to Count.
	Count(obs []sim.Observation) int
	// IsExact reports whether this member's increments so far may be summed, provided that the same
	// holds on all other members. Once false, the result stays false.
	IsExact() bool
	// Sum shortens obs in place by summing increments. obs must be in event order.
	Sum(obs []sim.Observation) []sim.Observation
}

// leastIncrements is the minimum mean number of increments per time slice for summing to pay off.
const leastIncrements = 16

// mostDeferredBytes limits the total size of the deferred frames. If the limit is exceeded, the
// frames are sent without sums.
const mostDeferredBytes = 16 << 20

// frameQueue holds a member's deferred observation frames. Workers do not use it.
type frameQueue struct {
	// adder is nil if nothing is summed.
	adder  Adder
	frames []deferredFrame
	// size is the sum of the lengths of the plain frames.
	size int
	// first is the earliest time in the frames, if there are any.
	first sim.Time
	// released is the next frame to send. The concatenation of two frames is also a valid frame.
	released []byte
	// scratch is the buffer for encoding. The encoder reserves several times as much space as
	// increments need.
	scratch []byte
}

// deferredFrame holds the observations of some time slices.
type deferredFrame struct {
	// first and last are the earliest and the latest time of the observations.
	first, last sim.Time
	// plain is the encoding that has every increment.
	// summed is the encoding with sums, or nil if there are too few increments to sum.
	plain, summed []byte
}

// Release implements control.Deferrer.
func (p *Part) Release(floor sim.Time, summed bool) { p.observed.release(floor, summed) }

// collectObservations adds to c the observations that need not wait any longer. A member that is
// held defers none, because a cut, a takeover or the end needs them all.
func (p *Part) collectObservations(c *control.Collected, pending []pendingObs, held bool) {
	q := &p.observed
	q.add(pending)
	for _, slice := range pending {
		p.w.rs[slice.region].obs.recycle(slice.obs)
	}
	if held || q.size > mostDeferredBytes {
		q.release(sim.Never, false)
	}
	c.Observations, q.released = q.released, nil
	c.Deferred = q.status()
	c.Changed = c.Changed || c.Observations != nil
}

// add encodes the observations of some time slices, and may overwrite them.
func (q *frameQueue) add(pending []pendingObs) {
	if len(pending) == 0 {
		return
	}
	worthSumming := q.countIncrements(pending)
	if !worthSumming && len(q.frames) == 0 {
		q.released = appendObservations(q.released, pending)
		return
	}
	q.scratch = appendObservations(q.scratch[:0], pending)
	f := deferredFrame{first: sim.Never, plain: slices.Clone(q.scratch)}
	for _, slice := range pending {
		f.first = min(f.first, slice.obs[0].Time)
		f.last = max(f.last, slice.obs[len(slice.obs)-1].Time)
	}
	if worthSumming {
		for i, slice := range pending {
			sortObservations(slice.obs)
			pending[i].obs = q.adder.Sum(slice.obs)
		}
		f.summed = appendObservations(nil, pending)
	}
	q.push(f)
}

func (q *frameQueue) push(f deferredFrame) {
	if len(q.frames) == 0 || f.first < q.first {
		q.first = f.first
	}
	q.size += len(f.plain)
	q.frames = append(q.frames, f)
}

// countIncrements passes time slices to the adder, and reports whether they are worth summing.
func (q *frameQueue) countIncrements(pending []pendingObs) bool {
	if q.adder == nil || !q.adder.IsExact() {
		return false
	}
	increments, all := 0, 0
	for _, slice := range pending {
		increments += q.adder.Count(slice.obs)
		all += len(slice.obs)
	}
	return q.adder.IsExact() && 2*increments > all && increments >= leastIncrements*len(pending)
}

// release releases the frames in order. It stops at the first frame that would be sent with sums
// and has an observation at or after floor.
func (q *frameQueue) release(floor sim.Time, summed bool) {
	frames := q.frames
	q.frames, q.size = nil, 0
	for _, f := range frames {
		useSums := summed && f.summed != nil
		switch {
		case len(q.frames) > 0 || useSums && f.last >= floor:
			q.push(f)
		case useSums:
			q.released = append(q.released, f.summed...)
		default:
			q.released = append(q.released, f.plain...)
		}
	}
}

func (q *frameQueue) status() control.Deferred {
	d := control.Deferred{Inexact: q.adder != nil && !q.adder.IsExact()}
	if len(q.frames) > 0 {
		d.Any, d.From = true, q.first
	}
	return d
}
