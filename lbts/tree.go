package lbts

import (
	"math/bits"
	"slices"

	"github.com/simnode/simnode/sim"
)

// few is the number of regions for which a plain pass over an array beats any index.
const few = 16

// tree is a tournament tree over an array with one time per region. Node 1 is the root, and node k
// has the children 2k and 2k+1. Each leaf stands for a block of few consecutive regions, and each
// node holds the least time below it. An array of a single block has the empty tree.
type tree []sim.Time

// treeSize returns the length of the tree for n regions.
func treeSize(n int) int {
	if n <= few {
		return 0
	}
	return 2 << bits.Len(uint((n-1)/few))
}

// block returns the range of the regions of a leaf, out of n. The last leaves may have none.
func (t tree) block(leaf, n int) (from, to int) {
	from = min((leaf-len(t)/2)*few, n)
	return from, min(from+few, n)
}

// build computes all nodes of a tree. It also serves for a tree of lookaheads.
func build[T ~int64](nodes, values []T) {
	leaves := len(nodes) / 2
	for k := range leaves {
		nodes[leaves+k] = T(sim.Never)
		if from := k * few; from < len(values) {
			nodes[leaves+k] = slices.Min(values[from:min(from+few, len(values))])
		}
	}
	for k := leaves - 1; k > 0; k-- {
		nodes[k] = min(nodes[2*k], nodes[2*k+1])
	}
}

// update repairs a tree that is not empty after times[i], which was old, has changed.
func (t tree) update(times []sim.Time, i int, old sim.Time) {
	k, least := len(t)/2+i/few, times[i]
	if least > t[k] {
		if old > t[k] {
			return
		}
		from, to := t.block(k, len(times))
		least = slices.Min(times[from:to])
	}
	for ; k > 0 && t[k] != least; k /= 2 {
		t[k] = least
		least = min(least, t[k^1])
	}
}

// least returns the least of the times.
func (t tree) least(times []sim.Time) sim.Time {
	if len(t) > 0 {
		return t[1]
	}
	least := sim.Never
	for _, x := range times {
		least = min(least, x)
	}
	return least
}

// rank returns the first region with the least time, and the least time of the others.
func (t tree) rank(times []sim.Time) (lead int, second sim.Time) {
	from, second := 0, sim.Never
	if len(t) > 0 {
		k := 1
		for k < len(t)/2 {
			if k *= 2; t[k+1] < t[k] {
				k++
			}
			second = min(second, t[k^1])
		}
		from = (k - len(t)/2) * few
		times = times[from:min(from+few, len(times))]
	}
	first := times[0]
	for j, x := range times[1:] {
		if x < first {
			second = min(second, first)
			first = x
			lead = j + 1
		} else if x < second {
			second = x
		}
	}
	return from + lead, second
}

// search finds the bound of one region by branch and bound: no region below a node can reach it
// before the node's least effective time plus the node's least lookahead.
type search struct {
	eff   []sim.Time
	low   tree           // over eff
	reach []sim.Duration // lookahead from each region
	near  []sim.Duration // tree over reach

	// least is the lowest sum so far, and by its region. No term is negative, so sums fit a uint64.
	least uint64
	by    int
}

// visit lowers least to the lowest sum below node k.
func (q *search) visit(k int) {
	if k >= len(q.low)/2 {
		from, to := q.low.block(k, len(q.eff))
		if t, by := leastSum(q.eff[from:to], q.reach[from:to]); uint64(t) < q.least {
			q.least, q.by = uint64(t), from+by
		}
		return
	}
	k *= 2
	first, second := uint64(q.low[k])+uint64(q.near[k]), uint64(q.low[k+1])+uint64(q.near[k+1])
	if second < first {
		k++
		first, second = second, first
	}
	if first < q.least {
		q.visit(k)
	}
	if second < q.least {
		q.visit(k ^ 1)
	}
}

// leastSum returns the least eff[j] + reach[j] and its j, or Never and -1.
func leastSum(eff []sim.Time, reach []sim.Duration) (sim.Time, int) {
	eff = eff[:len(reach)]
	least, by := uint64(sim.Never), -1
	for j, d := range reach {
		// Neither is negative, so the sum fits a uint64. Taking the minimum saturates it at Never.
		if t := uint64(eff[j]) + uint64(d); t < least {
			least, by = t, j
		}
	}
	return sim.Time(least), by
}
