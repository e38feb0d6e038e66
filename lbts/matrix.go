package lbts

import (
	"fmt"
	"math"
	"math/bits"
	"slices"
	"strings"

	"github.com/simnode/simnode/sim"
)

// Matrix holds the lookahead between regions. At(i, j) is the minimum delay of any effect of region
// i on region j, or sim.Forever if i cannot affect j.
type Matrix struct {
	n int
	// d holds the entry (from, to) at to*n+from, so that the entries for one receiver are
	// contiguous. It is nil if sparse holds the entries instead.
	d      []sim.Duration
	sparse *sparse
	// most is the limit that Set applies to the entries of d.
	most sim.Duration
	// err is the error of the first invalid Set, which Close returns.
	err    error
	closed bool
}

// NewMatrix returns a matrix of n regions that cannot affect one another. It takes 8 n² bytes; see
// NewBounded for many regions.
func NewMatrix(n int) *Matrix {
	if n < 1 {
		return &Matrix{err: fmt.Errorf("lookahead of %d regions: there must be at least 1", n)}
	}
	m := &Matrix{n: n, d: make([]sim.Duration, n*n), most: sim.Forever}
	for i := range m.d {
		m.d[i] = sim.Forever
	}
	return m
}

// Regions returns the number of regions.
func (m *Matrix) Regions() int { return m.n }

// Set sets the minimum delay of a direct effect of one region on another. A region out of range, a
// region paired with itself (which needs no lookahead) and a negative delay are errors, which Close
// returns.
func (m *Matrix) Set(from, to int, d sim.Duration) {
	if err := m.check(from, to, d); err != nil {
		if m.err == nil {
			m.err = err
		}
		return
	}
	m.closed = false
	if m.sparse != nil {
		m.sparse.set(from, to, d)
		return
	}
	m.d[to*m.n+from] = min(d, m.most)
}

func (m *Matrix) check(from, to int, d sim.Duration) error {
	switch {
	case m.err != nil:
		return m.err
	case from < 0 || from >= m.n || to < 0 || to >= m.n:
		return fmt.Errorf("lookahead from region %d to region %d: regions are 0 to %d", from, to, m.n-1)
	case from == to:
		return fmt.Errorf("lookahead from region %d to itself: set it only between different regions", from)
	case d < 0:
		return fmt.Errorf("lookahead from region %d to region %d is %d ns: it must be 0 or more", from, to, d)
	}
	return nil
}

// At returns the lookahead from one region to another. After Close, At(i, i) is the shortest cycle
// through other regions.
func (m *Matrix) At(from, to int) sim.Duration {
	if m.sparse != nil {
		return m.sparse.at(from, to)
	}
	return m.d[to*m.n+from]
}

// Least returns the shortest lookahead from any other region to region to, or sim.Forever.
func (m *Matrix) Least(to int) sim.Duration {
	if m.sparse != nil {
		return m.sparse.least(to)
	}
	least := sim.Forever
	for from := range m.n {
		if from != to {
			least = min(least, m.At(from, to))
		}
	}
	return least
}

// copyOf makes m a copy of a closed matrix, and reuses its memory.
func (m *Matrix) copyOf(closed *Matrix) {
	d := append(m.d[:0], closed.d...)
	*m = *closed
	if m.sparse == nil {
		m.d = d
		return
	}
	s := *m.sparse
	s.rows, m.sparse = slices.Clone(s.rows), &s
	for to, row := range s.rows {
		s.rows[to] = slices.Clone(row)
	}
}

// Close replaces each entry with the length of the shortest path, and the diagonal with the
// shortest cycle. Sums saturate at sim.Forever. It returns a *ZeroCycle if a cycle has zero
// lookahead. After an error the matrix is unchanged. Close is idempotent.
func (m *Matrix) Close() error {
	if m.err != nil {
		return m.err
	}
	if m.closed {
		return nil
	}
	if c := m.zeroCycle(); c != nil {
		return c
	}
	if m.sparse != nil {
		m.sparse.close()
		m.closed = true
		return nil
	}
	if d, ok := m.uniform(); ok {
		// No indirect path is shorter, and the shortest cycle is a round trip.
		for i := range m.n {
			m.d[i*m.n+i] = d.Add(d)
		}
		m.closed = true
		return nil
	}
	m.shorten()
	m.closed = true
	return nil
}

// uniform returns the lookahead between different regions, and whether it is the same for all
// pairs. Of a sparse matrix it returns that of the far pairs in any case.
func (m *Matrix) uniform() (sim.Duration, bool) {
	if s := m.sparse; s != nil {
		return s.far, !slices.ContainsFunc(s.rows, func(row []pair) bool { return len(row) > 0 })
	}
	if m.n < 2 {
		return 0, false
	}
	d := m.d[1]
	for to := range m.n {
		for from, x := range m.d[to*m.n : (to+1)*m.n] {
			if x != d && from != to {
				return 0, false
			}
		}
	}
	return d, true
}

// shorten computes the shortest paths to each region in turn, and returns the number of rows that
// it read. Regions are taken in bit-reversed order, so that each soon has finished regions nearby.
func (m *Matrix) shorten() (rows int) {
	done, open := make([]bool, m.n), make([]bool, m.n)
	least := slices.Min(m.d)
	width := bits.Len(uint(m.n - 1))
	for i := range uint64(1) << width {
		if to := int(bits.Reverse64(i) >> (64 - width)); to < m.n {
			rows += m.shortenTo(to, least, done, open)
			done[to] = true
		}
	}
	return rows
}

// shortenTo computes the shortest paths to one region, trying the nearest intermediate regions
// first (E. W. Dijkstra, "A note on two problems in connexion with graphs", 1959). open marks the
// regions still to be tried. A region whose path leads through a region that is done is skipped,
// because that region's row already covers all paths through it. least is the smallest entry of the
// matrix.
func (m *Matrix) shortenTo(to int, least sim.Duration, done, open []bool) (rows int) {
	row := m.d[to*m.n : (to+1)*m.n]
	for k := range open {
		open[k] = k != to
	}
	for ; ; rows++ {
		k := 0
		last := sim.Forever
		longest := sim.Duration(0)
		for j, d := range row {
			if d < last && open[j] {
				k, last = j, d
			}
			longest = max(longest, d)
		}
		if last.Add(least) >= longest {
			return rows
		}
		open[k] = false
		for from, d := range m.d[k*m.n : (k+1)*m.n] {
			// Neither is negative, so the sum fits a uint64.
			if sum := uint64(d) + uint64(last); sum < uint64(row[from]) || (sum == uint64(row[from]) && done[k]) {
				row[from], open[from] = sim.Duration(sum), !done[k]
			}
		}
	}
}

// ZeroCycle is the error for a cycle of regions with zero lookahead. None of them could ever know
// that its next event is safe to run.
type ZeroCycle struct {
	// Regions lists the cycle in order. The last region affects the first.
	Regions []int
}

func (e *ZeroCycle) Error() string {
	var b strings.Builder
	b.WriteString("lookahead is 0 all around the cycle of regions ")
	for _, r := range e.Regions {
		fmt.Fprintf(&b, "%d to ", r)
	}
	fmt.Fprintf(&b, "%d: none of these regions can advance; give the model a lookahead of at least 1 ns or run it in one region",
		e.Regions[0])
	return b.String()
}

// zeroCycle finds the shortest cycle of zero lookahead through the first region that has one.
func (m *Matrix) zeroCycle() *ZeroCycle {
	zero := func(row []pair) bool { return slices.ContainsFunc(row, func(p pair) bool { return p.d == 0 }) }
	if !slices.Contains(m.d, 0) && (m.sparse == nil || !slices.ContainsFunc(m.sparse.rows, zero)) {
		return nil
	}
	for start := range m.n {
		if c := m.zeroCycleFrom(start); c != nil {
			return &ZeroCycle{c}
		}
	}
	return nil
}

// zeroCycleFrom searches breadth-first along edges of zero lookahead for a path back to start.
func (m *Matrix) zeroCycleFrom(start int) []int {
	before := slices.Repeat([]int{-1}, m.n)
	queue := []int{start}
	for len(queue) > 0 {
		at := queue[0]
		queue = queue[1:]
		for to := range m.n {
			if to == at || m.At(at, to) != 0 {
				continue
			}
			if to == start {
				return pathTo(before, start, at)
			}
			if before[to] < 0 {
				before[to] = at
				queue = append(queue, to)
			}
		}
	}
	return nil
}

// pathTo follows before from end back to start and returns the path in order.
func pathTo(before []int, start, end int) []int {
	var path []int
	for at := end; at != start; at = before[at] {
		path = append(path, at)
	}
	path = append(path, start)
	slices.Reverse(path)
	return path
}

// SetSpatial sets all entries to the lookahead of regions in space, not yet closed:
//
//	L + max(0, gap - range - 2 slack) / speed
//
// The result is in ticks, rounded down. l is the model's lookahead, gap(i, j) a lower bound on the
// distance between two regions, rng how far an entity can see or act, slack how far an entity can
// stray from its region before the next cut, and speed its maximum speed. Lengths are in metres,
// and speed is in metres per second.
//
// The slack counts twice, because the sender and the receiver may both have strayed towards each
// other. The speed counts once, although both may move, because the slack already covers the
// receiver's movement until the next cut.
//
// The lookahead is just l if there is no speed limit (speed is 0, negative, infinite or NaN), or if
// the rest of the formula is NaN. An infinite gap with otherwise finite values gives sim.Forever.
// A negative range or slack counts as 0.
func (m *Matrix) SetSpatial(l sim.Duration, gap func(i, j int) float64, rng, slack, speed float64) {
	for to := range m.n {
		for from := range m.n {
			if from != to {
				m.Set(from, to, l.Add(travel(gap(from, to), rng, slack, speed)))
			}
		}
	}
}

// travel returns the time to cover gap, less the range and twice the slack. It rounds down, because
// rounding up by a single tick would make the lookahead unsafe.
func travel(gap, rng, slack, speed float64) sim.Duration {
	if !(speed > 0) || math.IsInf(speed, 0) || !finite(rng) || !finite(slack) || math.IsNaN(gap) || math.IsInf(gap, -1) {
		return 0
	}
	if math.IsInf(gap, 1) {
		return sim.Forever
	}
	rng, slack = max(rng, 0), max(slack, 0)
	if gap <= rng {
		return 0
	}
	// The way is shortened by more than all rounding errors together.
	way := gap - rng - 2*slack - float64((gap+2*slack)*0x1p-50)
	if !(way > 0) {
		return 0
	}
	if ticks := float64(way/speed) * float64(sim.Second); ticks < 0x1p63 {
		return sim.Duration(ticks)
	}
	return sim.Forever
}

func finite(x float64) bool { return !math.IsNaN(x) && !math.IsInf(x, 0) }
