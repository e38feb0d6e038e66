package lbts

import (
	"slices"

	"github.com/simnode/simnode/sim"
)

// waits tracks what the regions wait for, so that Due need not look at all of them. A region whose
// offer does not exceed the awaited time is held by something: by the line, which is the same for
// all regions, or by one region. It is looked at again only when that lets go.
type waits struct {
	// until is the awaited time of each region that the line holds, and Never for the others. The
	// line is the cap, or the floor plus a uniform or far lookahead if that is earlier.
	until []sim.Time
	low   tree // over until

	held   [][]hold // by the region that holds them
	holder []int32  // region that holds the region, or -1
	place  []int32  // index of the region in held[holder]

	due   regionSet
	moved regionSet // regions whose effective time has changed since the last call of Due
}

// hold says that a region is held as long as its holder's effective time does not exceed until.
type hold struct {
	region int
	until  sim.Time
}

// regionSet lists regions, each at most once.
type regionSet struct {
	list []int
	has  []bool
}

func newRegionSet(n int) regionSet { return regionSet{make([]int, 0, n), make([]bool, n)} }

func (r *regionSet) add(i int) {
	if !r.has[i] {
		r.has[i], r.list = true, append(r.list, i)
	}
}

func (r *regionSet) empty() {
	for _, i := range r.list {
		r.has[i] = false
	}
	r.list = r.list[:0]
}

// waiting returns the waits. They exist only for callers of Await and Due.
func (s *Solver) waiting() *waits {
	n := s.n
	if s.waits == nil {
		s.waits = &waits{
			until: make([]sim.Time, n), low: make(tree, treeSize(n)),
			held: make([][]hold, n), holder: make([]int32, n), place: make([]int32, n),
			due: newRegionSet(n), moved: newRegionSet(n),
		}
		s.waits.restart()
	}
	return s.waits
}

// restart makes all regions due.
func (w *waits) restart() {
	for i := range w.until {
		w.until[i] = sim.Never
		w.held[i] = w.held[i][:0]
		w.holder[i] = -1
		w.due.add(i)
	}
	build(w.low, w.until)
}

func (w *waits) setUntil(i int, t sim.Time) {
	if old := w.until[i]; old != t {
		w.until[i] = t
		if len(w.low) > 0 {
			w.low.update(w.until, i, old)
		}
	}
}

// unhold takes region i from the list of its holder, if it has one.
func (w *waits) unhold(i int) {
	if j := w.holder[i]; j >= 0 {
		list, k := w.held[j], w.place[i]
		last := list[len(list)-1]
		list[k], w.place[last.region] = last, k
		w.held[j], w.holder[i] = list[:len(list)-1], -1
	}
}

// Await asks Due to list region i once its offer exceeds t. It replaces the region's previous wait.
func (s *Solver) Await(i int, t sim.Time) {
	w := s.waiting()
	w.unhold(i)
	until := sim.Never
	switch {
	case s.Offer(i) > t:
		w.due.add(i)
	case s.uniform || s.line() <= t:
		until = t
	default:
		j := s.by[i] // set by Offer, since a near region or a cycle is below the line
		w.holder[i], w.place[i] = j, int32(len(w.held[j]))
		w.held[j] = append(w.held[j], hold{i, t - sim.Time(s.closed.At(int(j), i))})
	}
	w.setUntil(i, until)
}

// Due appends to list, in ascending order, the regions whose offer exceeds the time given to Await,
// and those whose effective time has changed since the last call. It may list others, so the caller
// checks each region, and calls Await for it again. All regions are due at first, and after Resume
// and Reopen.
func (s *Solver) Due(list []int) []int {
	w := s.waiting()
	for _, j := range w.moved.list {
		w.due.add(j)
		for k := len(w.held[j]) - 1; k >= 0; k-- {
			if h := w.held[j][k]; s.eff[j] > h.until {
				w.unhold(h.region)
				w.due.add(h.region)
			}
		}
	}
	w.moved.empty()
	line := s.line()
	if s.uniform || s.closed.sparse != nil {
		s.rank()
		if s.Offer(s.lead) > w.until[s.lead] { // only the lead's bound can be beyond the line
			w.setUntil(s.lead, sim.Never)
			w.due.add(s.lead)
		}
	}
	if w.low.least(w.until) < line {
		w.release(1, line)
	}
	slices.Sort(w.due.list)
	list = append(list, w.due.list...)
	w.due.empty()
	return list
}

// line returns the time that no offer exceeds, except that of the region farthest behind and those
// granted before.
func (s *Solver) line() sim.Time {
	if s.uniform || s.closed.sparse != nil {
		return min(s.limit, s.Floor().Add(s.lookahead))
	}
	return s.limit
}

// release makes the regions below node k due that wait for a time before line.
func (w *waits) release(k int, line sim.Time) {
	from, to := 0, len(w.until)
	if len(w.low) > 0 {
		if w.low[k] >= line {
			return
		}
		if k < len(w.low)/2 {
			w.release(2*k, line)
			w.release(2*k+1, line)
			w.low[k] = min(w.low[2*k], w.low[2*k+1])
			return
		}
		from, to = w.low.block(k, to)
	}
	for i := from; i < to; i++ {
		if w.until[i] < line {
			w.until[i] = sim.Never
			w.due.add(i)
		}
	}
	if len(w.low) > 0 {
		w.low[k] = slices.Min(w.until[from:to])
	}
}
