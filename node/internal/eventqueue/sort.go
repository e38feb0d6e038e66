package eventqueue

import (
	"math/bits"
	"slices"

	"github.com/simnode/simnode/sim"
)

// This file sorts a bucket when it is opened.

// sortGroups is the maximum number of groups in the counting sort.
const sortGroups = 1 << 12

// sort fills refs with the events of the open bucket in order. A counting sort groups them by the
// upper bits of their time within the day, and each group is then sorted by comparison.
func (q *Queue) sort() {
	n := int(q.open.n)
	q.refs = slices.Grow(q.refs[:0], n)[:n]
	if n <= smallSort {
		for i := range q.refs {
			m := &q.open.tail[i]
			q.refs[i] = Ref{m.Time, m}
		}
		insertion(q.refs)
		return
	}
	k := min(uint(bits.Len(uint(min(n, sortGroups-1)))), q.days.shift)
	g := grouping{q.counts, q.days.start(q.day), q.days.shift - k}
	lastGroup := (q.days.width - 1) >> g.shift
	counts := q.counts[:lastGroup+1]
	clear(counts)
	for c, ch := range q.open.chunks {
		g.count(ch[:min(chunkEvents, n-c*chunkEvents)])
	}
	sum, all := uint32(0), uint32(0)
	for i, c := range counts {
		counts[i] = sum
		sum += c
		all |= c
	}
	for c, ch := range q.open.chunks {
		g.place(ch[:min(chunkEvents, n-c*chunkEvents)], q.refs)
	}
	if all <= smallSort {
		insertion(q.refs)
		return
	}
	q.sortEach(counts)
}

// grouping holds the state of the counting sort. Its loops are separate functions so that their
// variables stay in registers.
type grouping struct {
	counts *[sortGroups]uint32
	base   sim.Time
	shift  uint
}

//go:noinline
func (g grouping) count(events []sim.Message) {
	counts := g.counts[:]
	for i := range events {
		counts[uint64(events[i].Time-g.base)>>(g.shift&63)%sortGroups]++
	}
}

//go:noinline
func (g grouping) place(events []sim.Message, refs []Ref) {
	counts := g.counts[:]
	for i := range events {
		m := &events[i]
		t := m.Time
		group := uint64(t-g.base) >> (g.shift & 63) % sortGroups
		at := counts[group]
		counts[group] = at + 1
		refs[at] = Ref{t, m}
	}
}

// sortEach sorts each group of refs. ends holds the end index of each group.
func (q *Queue) sortEach(ends []uint32) {
	start := uint32(0)
	for _, end := range ends {
		group := q.refs[start:end]
		start = end
		if len(group) <= smallSort {
			insertion(group)
			continue
		}
		slices.SortFunc(group, func(a, b Ref) int {
			if a.before(b) {
				return -1
			}
			return 1
		})
	}
}

// insertion sorts refs that are few, or nearly in order.
func insertion(refs []Ref) {
	latest := sim.Time(-1)
	for i, r := range refs {
		if r.t > latest {
			latest = r.t
			continue
		}
		j := i
		for ; j > 0 && r.before(refs[j-1]); j-- {
			refs[j] = refs[j-1]
		}
		refs[j] = r
	}
}

func (r Ref) before(other Ref) bool {
	return r.t < other.t || (r.t == other.t && r.m.Before(other.m))
}
