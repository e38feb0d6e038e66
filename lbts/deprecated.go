package lbts

import "github.com/simnode/simnode/sim"

// Neighbourhood computes the bounds of one process's regions within a window, without the Solver.
// It holds the regions that can affect the process's regions within the window.
//
// Deprecated: Use Promises, which does not look at all regions for each bound.
type Neighbourhood struct {
	closed *Matrix
	near   []int
	// safe[i] is the last bound of region i.
	safe []sim.Time
	// by[i] is the region that determined safe[i], or -1.
	by []int32
}

// NewNeighbourhood returns the neighbourhood of a set of regions. near must list every region in
// the set, and every region whose lookahead to a region in the set is less than a window's width.
//
// Deprecated: Use NewPromises.
func NewNeighbourhood(closed *Matrix, near []int) *Neighbourhood {
	h := &Neighbourhood{closed: closed, near: near, safe: make([]sim.Time, closed.n), by: make([]int32, closed.n)}
	h.Reset()
	return h
}

// Reset forgets all bounds. It must be called at a cut, since entities take their events to other
// regions.
func (h *Neighbourhood) Reset() {
	for _, i := range h.near {
		h.by[i] = -1
	}
}

// Bound returns the time before which no near region can still affect region i. If region j belongs
// to this process, times[j] is its next event time. Otherwise times[j] is the region's last
// promise, and all batches sent before that promise must have arrived.
func (h *Neighbourhood) Bound(i int, times []sim.Time) sim.Time {
	// A bound stays valid, so it is computed again only when it may have risen.
	if j := int(h.by[i]); j >= 0 && times[j].Add(h.closed.At(j, i)) == h.safe[i] {
		return h.safe[i]
	}
	h.safe[i], h.by[i] = sim.Never, -1
	for _, j := range h.near {
		if t := times[j].Add(h.closed.At(j, i)); t < h.safe[i] {
			h.safe[i], h.by[i] = t, int32(j)
		}
	}
	return h.safe[i]
}
