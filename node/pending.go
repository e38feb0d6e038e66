package node

import (
	"sync"

	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// This file holds the queues in which publications wait for one lookahead before they become
// visible.

// publication is the motion and attributes that an entity announced, before they become visible.
type publication struct {
	visible sim.Time
	id      sim.EntityID
	seq     uint64
	// handle is the entity's handle in the scene of the region where it published. It is set to 0
	// when the entity migrates away, so that sentQueue skips the publication.
	handle spatial.Handle
	kind   taggedKind
	// hide makes the entity invisible instead of showing a motion. final is set with hide if the
	// entity was removed.
	hide, final bool
	motion      sim.Motion
	public      sim.Body
}

// taggedKind packs an entity's kind, in the low bits, with the sim.Seen.PublicType of its
// publication.
type taggedKind uint16

const kindBits = 6

func (t taggedKind) kind() uint16       { return uint16(t) & (1<<kindBits - 1) }
func (t taggedKind) publicType() uint16 { return uint16(t) >> kindBits }

// kindLimits holds the numbers of kinds and attribute types, for validating a decoded taggedKind.
type kindLimits struct{ kinds, publicTypes int }

func kindsOf(p *sim.Program) kindLimits { return kindLimits{len(p.Kinds), p.PublicTypes()} }

const sentPageSize = 128

type sentPage [sentPageSize]publication

// sentQueue is a FIFO queue of the region's own publications, which are made in time order. They
// are numbered consecutively, and the queue holds those in [head, tail).
type sentQueue struct {
	// pages is a ring whose size is a power of two.
	pages      []*sentPage
	head, tail uint64
	// spare holds unused pages. It is a sync.Pool so that they can be garbage collected: all
	// entities may publish once and never again.
	spare *sync.Pool
}

func newSentQueue() sentQueue {
	return sentQueue{spare: &sync.Pool{New: func() any { return new(sentPage) }}}
}

func (s *sentQueue) page(n uint64) **sentPage { return &s.pages[n/sentPageSize&uint64(len(s.pages)-1)] }
func (s *sentQueue) at(n uint64) *publication { return &(*s.page(n))[n%sentPageSize] }

// next returns the time at which the first publication becomes visible, or Never.
func (s *sentQueue) next() sim.Time {
	if s.head == s.tail {
		return sim.Never
	}
	return s.at(s.head).visible
}

// push appends an entry and returns it. The caller must set all of its fields.
func (s *sentQueue) push() *publication {
	if s.tail%sentPageSize == 0 {
		s.addPage(s.tail)
	}
	s.tail++
	return s.at(s.tail - 1)
}

// addPage adds the page for publication n, which lies just after the pages in use.
func (s *sentQueue) addPage(n uint64) {
	if len(s.pages) == 0 || *s.page(n) != nil {
		before := *s
		s.pages = make([]*sentPage, max(1, 2*len(s.pages)))
		for k := s.head - s.head%sentPageSize; k < s.tail; k += sentPageSize {
			*s.page(k) = *before.page(k)
		}
	}
	*s.page(n) = s.spare.Get().(*sentPage)
}

func (s *sentQueue) dropPage(n uint64) {
	s.spare.Put(*s.page(n))
	*s.page(n) = nil
}

// truncate removes the publications from number tail on.
func (s *sentQueue) truncate(tail uint64) {
	for s.tail > tail {
		if s.tail--; s.tail%sentPageSize == 0 {
			s.dropPage(s.tail)
		}
	}
}

func (s *sentQueue) pop() {
	if s.head++; s.head%sentPageSize == 0 {
		s.dropPage(s.head - 1)
	}
}

// each calls f for the queued publications of entities that have not migrated away.
func (s *sentQueue) each(f func(p *publication)) {
	for n := s.head; n < s.tail; n++ {
		if p := s.at(n); p.handle != 0 {
			f(p)
		}
	}
}

// ref refers to a publication by the time at which it becomes visible and its index in the list.
type ref struct {
	t sim.Time
	i uint32
}

// publicationHeap holds publications from other regions, which arrive in any order. It is a binary
// heap ordered by time and sequence number; the order between different entities does not matter.
type publicationHeap struct {
	// front holds, in order, the first publications, which lookAhead has taken off the heap.
	front []ref
	// room is the memory of front.
	room []ref
	heap []ref
	list []publication
	free []uint32
}

func (h *publicationHeap) less(a, b ref) bool {
	return a.t < b.t || (a.t == b.t && h.list[a.i].seq < h.list[b.i].seq)
}

// next returns the time at which the first publication becomes visible, or Never.
func (h *publicationHeap) next() sim.Time {
	switch {
	case len(h.front) > 0:
		return h.front[0].t
	case len(h.heap) > 0:
		return h.heap[0].t
	}
	return sim.Never
}

func (h *publicationHeap) first() *publication {
	if len(h.front) > 0 {
		return h.ahead(0)
	}
	return &h.list[h.heap[0].i]
}

func (h *publicationHeap) push(p *publication) {
	r := ref{p.visible, uint32(len(h.list))}
	if n := len(h.free); n > 0 {
		r.i, h.free = h.free[n-1], h.free[:n-1]
		h.list[r.i] = *p
	} else {
		h.list = append(h.list, *p)
	}
	if n := len(h.front); n > 0 && h.less(r, h.front[n-1]) {
		for i, f := range h.front {
			if h.less(r, f) {
				h.front[i], r = r, f
			}
		}
	}
	h.pushHeap(r)
}

func (h *publicationHeap) pushHeap(r ref) {
	h.heap = append(h.heap, r)
	i := len(h.heap) - 1
	for ; i > 0 && h.less(r, h.heap[(i-1)/2]); i = (i - 1) / 2 {
		h.heap[i] = h.heap[(i-1)/2]
	}
	h.heap[i] = r
}

func (h *publicationHeap) pop() {
	var r ref
	if len(h.front) > 0 {
		r, h.front = h.front[0], h.front[1:]
	} else {
		r = h.popHeap()
	}
	h.free = append(h.free, r.i)
}

func (h *publicationHeap) popHeap() ref {
	first, last := h.heap[0], len(h.heap)-1
	r, i := h.heap[last], 0
	for child := 1; child < last; i, child = child, 2*child+1 {
		if child+1 < last && h.less(h.heap[child+1], h.heap[child]) {
			child++
		}
		if !h.less(h.heap[child], r) {
			break
		}
		h.heap[i] = h.heap[child]
	}
	h.heap[i] = r
	h.heap = h.heap[:last]
	return first
}

// lookAhead makes front hold at least n publications, and reports whether there are that many. It
// takes many at once, since the events between two calls push the heap out of the cache.
func (h *publicationHeap) lookAhead(n int) bool {
	const many = 64
	if len(h.front) < n {
		h.room = append(h.room[:0], h.front...)
		for len(h.room) < many && len(h.heap) > 0 {
			h.room = append(h.room, h.popHeap())
		}
		h.front = h.room
	}
	return len(h.front) >= n
}

// ahead returns publication i of front.
func (h *publicationHeap) ahead(i int) *publication { return &h.list[h.front[i].i] }

func (h *publicationHeap) each(f func(p *publication)) {
	for i := range h.front {
		f(h.ahead(i))
	}
	for _, r := range h.heap {
		f(&h.list[r.i])
	}
}

// eachBefore is each for the publications that become visible before time t.
func (h *publicationHeap) eachBefore(t sim.Time, f func(p *publication)) {
	for i := 0; i < len(h.front) && h.front[i].t < t; i++ {
		f(h.ahead(i))
	}
	h.eachBelow(0, t, f)
}

func (h *publicationHeap) eachBelow(i int, t sim.Time, f func(p *publication)) {
	if i < len(h.heap) && h.heap[i].t < t {
		f(&h.list[h.heap[i].i])
		h.eachBelow(2*i+1, t, f)
		h.eachBelow(2*i+2, t, f)
	}
}

func (h *publicationHeap) removeIf(unwanted func(p *publication) bool) {
	all := append(h.heap, h.front...)
	h.front = nil
	h.heap = all[:0]
	for _, r := range all {
		if unwanted(&h.list[r.i]) {
			h.free = append(h.free, r.i)
		} else {
			h.pushHeap(r)
		}
	}
}
