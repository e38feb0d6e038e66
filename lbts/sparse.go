package lbts

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/simnode/simnode/sim"
)

// nearest is the number of regions whose lookahead to one region a sparse Matrix keeps. In a plane
// those are the regions within three or four borders.
const nearest = 64

// pair is the lookahead from a region, in the row of the receiver.
type pair struct {
	from int
	d    sim.Duration
}

// sparse holds the lookahead of many regions: that of near pairs, and one bound for all the others.
type sparse struct {
	// far is the lookahead of the pairs that no row lists. A row may still list some beyond it.
	far sim.Duration
	// rows holds the near pairs by receiver, in the order of the senders.
	rows [][]pair
	// cycle holds the shortest cycle through each region, once the matrix is closed.
	cycle []sim.Duration
}

// NewBounded returns a matrix of n regions in which no lookahead exceeds most, which must not be
// negative. Its size is linear in n: beyond 128 regions it keeps only the 64 shortest lookaheads to
// each region, and lowers most to the shortest that it has dropped. At is then a lower bound, which
// is safe. It only keeps regions from running further ahead of the slowest than that.
func NewBounded(n int, most sim.Duration) *Matrix {
	if n > denseRegions && most > 0 {
		return &Matrix{n: n, sparse: &sparse{far: most, rows: make([][]pair, n)}}
	}
	m := NewMatrix(n)
	m.most = most
	for k := 0; k < len(m.d) && m.err == nil; k++ {
		if from, to := k%n, k/n; from != to {
			m.Set(from, to, most)
		}
	}
	return m
}

func find(row []pair, from int) (k int, ok bool) {
	for end := len(row); k < end; {
		if mid := (k + end) / 2; row[mid].from < from {
			k = mid + 1
		} else {
			end = mid
		}
	}
	return k, k < len(row) && row[k].from == from
}

func (s *sparse) at(from, to int) sim.Duration {
	if from == to {
		if s.cycle == nil {
			return sim.Forever
		}
		return s.cycle[to]
	}
	if k, ok := find(s.rows[to], from); ok {
		return min(s.rows[to][k].d, s.far)
	}
	return s.far
}

// set keeps far above 0, since all pairs would otherwise form cycles without lookahead.
func (s *sparse) set(from, to int, d sim.Duration) {
	s.cycle = nil
	row := s.rows[to]
	if k, ok := find(row, from); ok {
		row[k].d = d
		return
	} else if d < s.far {
		row = slices.Insert(row, k, pair{from, d})
	}
	if len(row) > nearest {
		if longest := slices.MaxFunc(row, byLookahead).d; longest > 0 {
			s.far = min(s.far, longest)
		}
		row = s.trim(row)
	}
	s.rows[to] = row
}

func byLookahead(a, b pair) int { return cmp.Compare(a.d, b.d) }

// trim removes the pairs that far covers.
func (s *sparse) trim(row []pair) []pair {
	return slices.DeleteFunc(row, func(p pair) bool { return p.d >= s.far })
}

// close finds the shortest paths that are shorter than far, which it lowers until few are. Cutting
// off all shortest paths at one value keeps the triangle inequality, on which safety rests.
func (s *sparse) close() {
	direct := s.rows
	for to := range direct {
		direct[to] = s.trim(direct[to])
		slices.SortFunc(direct[to], byLookahead)
	}
	s.rows = make([][]pair, len(direct))
	best := slices.Repeat([]sim.Duration{sim.Forever}, len(direct))
	for to := range direct {
		s.rows[to] = s.shortestTo(to, direct, best)
	}
	for to, row := range s.rows {
		s.rows[to] = s.trim(row)
		slices.SortFunc(s.rows[to], func(a, b pair) int { return a.from - b.from })
	}
	s.cycle = slices.Repeat([]sim.Duration{s.far.Add(s.far)}, len(direct))
	for to, row := range s.rows {
		for _, p := range row {
			round := p.d.Add(s.at(to, p.from))
			s.cycle[to], s.cycle[p.from] = min(s.cycle[to], round), min(s.cycle[p.from], round)
		}
	}
}

// shortestTo returns the regions nearest to one, by Dijkstra's method. The rows of direct are
// sorted by lookahead. best is scratch space, which holds sim.Forever before and after.
func (s *sparse) shortestTo(to int, direct [][]pair, best []sim.Duration) (row []pair) {
	best[to] = 0
	var open []int
	for at := (pair{to, 0}); ; {
		for _, p := range direct[at.from] {
			d := at.d.Add(p.d)
			if d >= s.far {
				break
			}
			if best[p.from] == sim.Forever {
				open = append(open, p.from)
			}
			best[p.from] = min(best[p.from], d)
		}
		if len(open) == 0 {
			break
		}
		k := 0
		for i, j := range open {
			if best[j] < best[open[k]] {
				k = i
			}
		}
		if at = (pair{open[k], best[open[k]]}); len(row) >= nearest && at.d > 0 {
			s.far = at.d
			break
		}
		row, open[k] = append(row, at), open[len(open)-1]
		open = open[:len(open)-1]
	}
	for _, j := range append(open, to) {
		best[j] = sim.Forever
	}
	for _, p := range row {
		best[p.from] = sim.Forever
	}
	return row
}

// least returns the shortest lookahead from another region to region to.
func (s *sparse) least(to int) sim.Duration {
	least := s.far
	for _, p := range s.rows[to] {
		least = min(least, p.d)
	}
	return least
}

// nearBound returns the least eff[j] + At(j, i) over region i and those near it, and its j or -1.
func (s *sparse) nearBound(eff []sim.Time, i int) (sim.Time, int) {
	least, by := sim.Never, -1
	if t := eff[i].Add(s.cycle[i]); t < least {
		least, by = t, i
	}
	for _, p := range s.rows[i] {
		if t := eff[p.from].Add(p.d); t < least {
			least, by = t, p.from
		}
	}
	return least, by
}

// boundSparse is searchBound for a sparse lookahead. It names no region if a far one determines the
// bound.
func (s *Solver) boundSparse(i int) (sim.Time, int) {
	s.rank()
	slowest := s.eff[s.lead]
	if i == s.lead {
		slowest = s.second
	}
	t, by := s.closed.sparse.nearBound(s.eff, i)
	if far := slowest.Add(s.closed.sparse.far); far < t {
		return far, -1
	}
	return t, by
}

// bounds returns a function that computes the bound of a region from the given effective times, and
// the first region found to determine it. The matrix must be closed.
func (m *Matrix) bounds(eff []sim.Time) func(i int) (sim.Time, int) {
	if m.sparse == nil {
		return func(i int) (sim.Time, int) { return boundOf(m, eff, i) }
	}
	lead, _ := tree(nil).rank(eff)
	second, _ := tree(nil).rank(slices.Delete(slices.Clone(eff), lead, lead+1))
	if second >= lead {
		second++
	}
	return func(i int) (sim.Time, int) {
		slowest := lead
		if i == lead {
			slowest = second
		}
		t, by := m.sparse.nearBound(eff, i)
		if far := eff[slowest].Add(m.sparse.far); far < t {
			return far, slowest
		}
		return t, by
	}
}

// List returns the lookahead between different regions in one of three forms, which their lengths
// tell apart:
//
//   - n*n entries, with that of (from, to) at to*n+from;
//   - one entry for all pairs;
//   - one entry for all pairs but some, followed by two for each of those: sim.Forever less
//     to*n+from, and the lookahead.
//
// In each form, the least entry is the least lookahead.
func (m *Matrix) List() []sim.Duration {
	if s := m.sparse; s != nil {
		list := []sim.Duration{s.far}
		for to, row := range s.rows {
			for _, p := range row {
				if p.d < s.far {
					list = append(list, sim.Forever-sim.Duration(to*m.n+p.from), p.d)
				}
			}
		}
		if len(list) < m.n*m.n {
			return list
		}
	}
	list := make([]sim.Duration, m.n*m.n)
	for k := range list {
		list[k] = sim.Forever
		if k%m.n != k/m.n {
			list[k] = m.At(k%m.n, k/m.n)
		}
	}
	return list
}

// FromList returns the bounded matrix of n regions that a List describes. If the list is invalid,
// Close returns an error.
func FromList(n int, list []sim.Duration) *Matrix {
	switch {
	case n <= 1:
		return NewMatrix(n)
	case len(list) == n*n:
		m := NewBounded(n, sim.Forever)
		for k, d := range list {
			if from, to := k%n, k/n; from != to {
				m.Set(from, to, d)
			}
		}
		return m
	case len(list)%2 == 0 || len(list) > n*n:
		return &Matrix{err: fmt.Errorf("lookahead of %d entries for %d regions: expected one for all pairs, or one for each", len(list), n)}
	}
	m := NewBounded(n, list[0])
	for k := 1; k < len(list); k += 2 {
		place := sim.Forever - list[k]
		m.Set(int(place%sim.Duration(n)), int(place/sim.Duration(n)), list[k+1])
	}
	return m
}
