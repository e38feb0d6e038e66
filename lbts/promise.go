package lbts

import "github.com/simnode/simnode/sim"

// Window opens a window of the given width after the floor, and returns its end. No region at least
// that lookahead away from another can affect it within the window, except by the batches that
// Needs lists. The end does not exceed the cap, and counts as granted in MaxGiven.
func (s *Solver) Window(width sim.Duration) sim.Time {
	end := min(s.Floor().Add(width), s.limit)
	s.highest = max(s.highest, end)
	return end
}

// Reserve makes time t count as granted in MaxGiven. A takeover calls it with what rounds have
// committed, which no bound of the solver need cover.
func (s *Solver) Reserve(t sim.Time) { s.highest = max(s.highest, t) }

// Needs appends the batches in flight to region i that may affect it before time t.
func (s *Solver) Needs(i int, t sim.Time, needs []Need) []Need {
	for _, k := range s.pending[i] {
		c := &s.channel[k]
		if batch := c.needed(t); batch > 0 {
			needs = append(needs, Need{c.from, batch})
		}
	}
	return needs
}

// Neighbourhood computes the bounds of one process's regions within a window, without the Solver.
// It holds the regions that can affect them there.
type Neighbourhood struct {
	closed *Matrix
	near   []int
	// safe holds the last bound of each region, and by the region that determined it, or -1.
	safe []sim.Time
	by   []int32
}

// NewNeighbourhood returns the neighbourhood of some regions. near must list these, and every region
// with a lookahead to one of them that is below the width of a window.
func NewNeighbourhood(closed *Matrix, near []int) *Neighbourhood {
	h := &Neighbourhood{closed: closed, near: near, safe: make([]sim.Time, closed.n), by: make([]int32, closed.n)}
	h.Reset()
	return h
}

// Reset forgets all bounds. A cut requires it, since entities take their events to other regions.
func (h *Neighbourhood) Reset() {
	for _, i := range h.near {
		h.by[i] = -1
	}
}

// Bound returns the time before which no near region can still affect region i. For a region j of
// this process, times[j] is its next event time. For another, it is its last promise, and all batches
// sent before that must have arrived.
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
