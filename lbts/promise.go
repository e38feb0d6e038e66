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

// Promises computes the bounds of one process's regions within a window, and tracks the bounds that
// they wait for. It is a Solver of only the near regions, whose cap is the end of the window. So a
// change of one region's time costs about the same for any number of regions.
type Promises struct {
	solver Solver
	// near holds the regions in the solver's order, and index the place of each in near, or -1.
	near, index []int
}

// NewPromises returns Promises without a window, in which all times are 0. near must list the
// process's regions, and every region that can affect one of them directly within the width of a
// window.
func NewPromises(closed *Matrix, near []int) *Promises {
	p := &Promises{near: near, index: make([]int, closed.n)}
	for i := range p.index {
		p.index[i] = -1
	}
	among := NewMatrix(len(near))
	for to, i := range near {
		p.index[i] = to
		for from, j := range near {
			among.d[to*among.n+from] = closed.At(j, i)
		}
	}
	p.solver.adopt(among)
	return p
}

// SetTime sets the next event time of a region of this process, or the last promise of another
// region. All batches sent before that promise must have arrived. Far regions are ignored.
func (p *Promises) SetTime(region int, t sim.Time) {
	if k := p.index[region]; k >= 0 {
		p.solver.setEffective(k, t)
	}
}

// SetWindow sets the end of the window, or closes the window if end is 0.
func (p *Promises) SetWindow(end sim.Time) {
	p.solver.Cap(end)
	// A bound held only within the last window: far regions and cuts bring events after its end.
	for k := range p.solver.by {
		p.solver.by[k] = -1
	}
}

// Bound returns the time before which nothing can still affect a region of this process. It does
// not exceed the end of the window.
func (p *Promises) Bound(region int) sim.Time { return p.solver.Offer(p.index[region]) }

// Await asks Due to list a region once its Bound exceeds t. It replaces the region's previous wait.
func (p *Promises) Await(region int, t sim.Time) { p.solver.Await(p.index[region], t) }

// Due is like Solver.Due. It may also list regions of other processes.
func (p *Promises) Due(list []int) []int {
	start := len(list)
	list = p.solver.Due(list)
	for k := start; k < len(list); k++ {
		list[k] = p.near[list[k]]
	}
	return list
}
