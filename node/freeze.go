package node

import (
	"maps"
	"slices"

	"github.com/simnode/simnode/sim"
)

// frozenQueue is a snapshot of a queue that can be read while the queue is in use. It shares the
// queue's chunks. Until it thaws, the queue reuses none of them, and only appends beyond the
// snapshot's events.
type frozenQueue struct {
	buckets []frozenBucket
	late    []sim.Message
	// cancelled is a copy of the queue's set of cancelled events.
	cancelled map[eventID]sim.Time
	n         int
}

// frozenBucket is the snapshot of one bucket: the first n events of its chunks or, for the open
// bucket, those in refs.
type frozenBucket struct {
	chunks []*chunk
	n      uint32
	refs   []ref
}

// freeze returns a snapshot that is valid until thaw. It shares the queue's chunks, and copies the
// open bucket's refs, the late events and the cancelled set.
func (q *queue) freeze() *frozenQueue {
	f := &frozenQueue{cancelled: maps.Clone(q.cancelled), n: q.n}
	for i := range q.ring {
		f.add(&q.ring[i])
	}
	f.add(&q.far)
	if q.next < len(q.refs) {
		f.buckets = append(f.buckets, frozenBucket{chunks: slices.Clone(q.open.chunks), refs: slices.Clone(q.refs[q.next:])})
		q.open.frozen = int32(len(q.open.chunks))
	}
	for _, r := range q.late {
		f.late = append(f.late, q.lateMsgs[r.i])
	}
	q.frozen = true
	return f
}

func (f *frozenQueue) add(b *bucket) {
	if b.frozen = int32(len(b.chunks)); b.n > 0 {
		f.buckets = append(f.buckets, frozenBucket{chunks: b.chunks[:len(b.chunks):len(b.chunks)], n: uint32(b.n)})
	}
}

// renumber restarts the era numbers. Events of eras up to held get era 0, and the others get
// firstEra, which becomes the current era.
func (q *queue) renumber(held place) {
	set := func(m *sim.Message) {
		if at := place(m.Dst); at.era() > held {
			m.Dst = uint64(at.in(firstEra))
		} else {
			m.Dst = uint64(at.in(0))
		}
	}
	for i := range q.ring {
		q.ring[i].each(set)
	}
	q.far.each(set)
	for _, r := range q.refs[q.next:] {
		set(q.open.at(r.i))
	}
	for i := range q.lateMsgs {
		set(&q.lateMsgs[i])
	}
	q.era = firstEra
}

func (b *bucket) each(f func(m *sim.Message)) {
	for i := range uint32(b.n) {
		f(b.at(i))
	}
}

// thaw invalidates the snapshot and lets the queue reuse its chunks.
func (q *queue) thaw() {
	q.frozen = false
	q.pool = append(q.pool, q.spent...)
	q.spent = nil
}

// release returns chunk i of b to the pool, or defers that until thaw if the chunk is frozen.
func (q *queue) release(b *bucket, i int) {
	if q.frozen && i < int(b.frozen) {
		q.spent = append(q.spent, b.chunks[i])
		return
	}
	q.pool = append(q.pool, b.chunks[i])
}

// each calls f for the bucket's events until f returns false, and reports whether f never did.
func (b *frozenBucket) each(f func(m *sim.Message) bool) bool {
	at := func(i uint32) *sim.Message { return &b.chunks[i/chunkEvents][i%chunkEvents] }
	for _, r := range b.refs {
		if !f(at(r.i)) {
			return false
		}
	}
	for i := range b.n {
		if !f(at(i)) {
			return false
		}
	}
	return true
}

func (f *frozenQueue) isCancelled(m *sim.Message) bool {
	if len(f.cancelled) == 0 {
		return false
	}
	_, ok := f.cancelled[eventID{m.Key, m.Seq}]
	return ok
}
