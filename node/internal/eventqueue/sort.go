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
			q.refs[i] = Ref{q.open.tail[i].Time, uint32(i)}
		}
		q.insertion(q.refs)
		return
	}
	k := min(uint(bits.Len(uint(min(n, sortGroups-1)))), q.days.shift)
	g := grouping{q.counts, q.days.start(q.day), q.days.shift - k}
	counts := q.counts[:1<<k]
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
		g.place(ch[:min(chunkEvents, n-c*chunkEvents)], uint32(c*chunkEvents), q.refs)
	}
	if all <= smallSort {
		q.insertion(q.refs)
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
func (g grouping) place(events []sim.Message, first uint32, refs []Ref) {
	counts := g.counts[:]
	for i := range events {
		t := events[i].Time
		group := uint64(t-g.base) >> (g.shift & 63) % sortGroups
		at := counts[group]
		counts[group] = at + 1
		refs[at] = Ref{t, first + uint32(i)}
	}
}

// sortEach sorts each group of refs. ends holds the end index of each group.
func (q *Queue) sortEach(ends []uint32) {
	start := uint32(0)
	for _, end := range ends {
		group := q.refs[start:end]
		start = end
		if len(group) <= smallSort {
			q.insertion(group)
			continue
		}
		slices.SortFunc(group, func(a, b Ref) int {
			if q.less(a, b) {
				return -1
			}
			return 1
		})
	}
}

func (q *Queue) insertion(refs []Ref) {
	for i := 1; i < len(refs); i++ {
		if refs[i-1].t < refs[i].t {
			continue
		}
		r := refs[i]
		j := i
		for j > 0 && (r.t < refs[j-1].t || (r.t == refs[j-1].t && q.open.at(r.i).Before(q.open.at(refs[j-1].i)))) {
			refs[j] = refs[j-1]
			j--
		}
		refs[j] = r
	}
}

func (q *Queue) less(a, b Ref) bool {
	if a.t != b.t {
		return a.t < b.t
	}
	return q.open.at(a.i).Before(q.open.at(b.i))
}
