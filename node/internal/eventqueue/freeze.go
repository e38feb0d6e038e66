package eventqueue

import (
	"maps"
	"math/bits"
	"slices"

	"github.com/simnode/simnode/sim"
)

// The top 16 bits of a queued event's Dst hold the era in which the event was queued. Each
// checkpoint starts a new era, so the era tells whether an event was queued after the last committed
// checkpoint. Eras are multiples of FirstEra, and LastEra is also the mask of their bits.
const (
	EraShift = 48
	FirstEra = 1 << EraShift
	LastEra  = (1<<16 - 1) << EraShift
)

// Snapshot holds a queue's events, and can be read while the queue is in use. The snapshot shares
// its chunks with the queue. Until Thaw, the queue reuses no shared chunk, and only appends beyond
// the snapshot's events.
type Snapshot struct {
	// buckets holds the buckets that have not been read yet.
	buckets   []frozenBucket
	late      []sim.Message
	cancelled cancelledSet
}

// frozenBucket is the snapshot of one bucket: the first n events of its chunks or, for the open
// bucket, the events in refs.
type frozenBucket struct {
	chunks []*chunk
	n      uint32
	refs   []Ref
}

// Freeze returns a snapshot that is valid until Thaw. It shares the queue's chunks, and copies the
// open bucket's refs, the late events and the cancelled set.
func (q *Queue) Freeze() *Snapshot {
	s := &Snapshot{cancelled: maps.Clone(q.cancelled)}
	for w, set := range q.filled {
		for ; set != 0; set &= set - 1 {
			s.add(&q.ring[w<<6+bits.TrailingZeros64(set)])
		}
	}
	s.add(&q.far)
	if q.next < len(q.refs) {
		s.buckets = append(s.buckets, frozenBucket{refs: slices.Clone(q.refs[q.next:])})
		q.open.frozen = int32(len(q.open.chunks))
	}
	for _, r := range q.late {
		s.late = append(s.late, q.lateMsgs[r.i])
	}
	q.frozen = true
	return s
}

func (s *Snapshot) add(b *Bucket) {
	b.frozen = int32(len(b.chunks))
	if b.n > 0 {
		s.buckets = append(s.buckets, frozenBucket{chunks: b.chunks[:len(b.chunks):len(b.chunks)], n: uint32(b.n)})
	}
}

// Renumber restarts the era numbers. Events of eras up to held get era 0, and later events get
// FirstEra, which becomes the current era.
func (q *Queue) Renumber(held uint64) {
	for m := range q.All {
		later := m.Dst&LastEra > held
		m.Dst &^= LastEra
		if later {
			m.Dst |= FirstEra
		}
	}
	q.Era = FirstEra
}

// All yields the queued events, cancelled ones included, with the days in order.
func (q *Queue) All(yield func(m *sim.Message) bool) {
	for _, r := range q.refs[q.next:] {
		if !yield(r.m) {
			return
		}
	}
	for _, r := range q.late {
		if !yield(&q.lateMsgs[r.i]) {
			return
		}
	}
	for day := range int64(ringDays + 1) {
		b := &q.far
		if day < ringDays {
			b = &q.ring[(q.day+1+day)&(ringDays-1)]
		}
		for i := range uint32(b.n) {
			if !yield(b.at(i)) {
				return
			}
		}
	}
}

// Thaw invalidates the snapshot and lets the queue reuse its chunks.
func (q *Queue) Thaw() {
	q.frozen = false
	q.pool = append(q.pool, q.spent...)
	q.spent = nil
}

// release returns chunk i of b to the pool, or defers the return until Thaw if the chunk is frozen.
func (q *Queue) release(b *Bucket, i int) {
	if q.frozen && i < int(b.frozen) {
		q.spent = append(q.spent, b.chunks[i])
		return
	}
	q.pool = append(q.pool, b.chunks[i])
}

// Read calls f for the events of the next n buckets, and for the late events after the last bucket.
// It reports whether all events have been read, and stops at the first error.
func (s *Snapshot) Read(n int, f func(m *sim.Message) error) (done bool, err error) {
	for ; n > 0 && len(s.buckets) > 0; n, s.buckets = n-1, s.buckets[1:] {
		if err := s.buckets[0].each(f); err != nil {
			return false, err
		}
	}
	if len(s.buckets) > 0 {
		return false, nil
	}
	for i := range s.late {
		if err := f(&s.late[i]); err != nil {
			return false, err
		}
	}
	return true, nil
}

func (b *frozenBucket) each(f func(m *sim.Message) error) error {
	for _, r := range b.refs {
		if err := f(r.m); err != nil {
			return err
		}
	}
	for i := range b.n {
		if err := f(b.chunks[i/chunkEvents].at(i)); err != nil {
			return err
		}
	}
	return nil
}

// IsCancelled reports whether an event had been cancelled when the snapshot was taken.
func (s *Snapshot) IsCancelled(m *sim.Message) bool {
	return len(s.cancelled) > 0 && s.cancelled.has(m)
}
