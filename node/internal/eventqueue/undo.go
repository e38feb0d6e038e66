package eventqueue

import (
	"slices"
	"sort"

	"github.com/simnode/simnode/sim"
)

// This file takes back pops, pushes and cancellations, for a region that undoes events.

// Unpop puts back an event that Pop returned. If cancelled is set, it puts back a cancelled event
// that Pop discarded.
func (q *Queue) Unpop(m *sim.Message, cancelled bool) {
	if q.next > q.recycled*chunkEvents && *q.refs[q.next-1].m == *m && !q.disordered {
		q.next--
		q.n++
	} else {
		q.pushBack(m)
	}
	if cancelled {
		q.markCancelled(eventID{m.Key, m.Seq}, m.Time)
	}
}

// Uncancel takes back a call of Cancel that has returned true.
func (q *Queue) Uncancel(event sim.Ref) { q.unmark(eventID{event.Key, event.Seq}) }

// Unpush removes a queued event that was pushed after the last Freeze. It is fastest for the most
// recently pushed event.
func (q *Queue) Unpush(event sim.Ref) {
	q.n--
	switch day := q.days.of(event.At); {
	case day <= q.day:
		if !q.unpushLate(event) {
			q.unpushOpen(event)
		}
	case day < q.limit:
		i := day & (ringDays - 1)
		if q.unpushFrom(&q.ring[i], event); q.ring[i].n == 0 {
			q.filled[i>>6] &^= 1 << (i & 63)
		}
	default:
		q.unpushFrom(&q.far, event)
	}
}

func is(m *sim.Message, event sim.Ref) bool { return m.Key == event.Key && m.Seq == event.Seq }

func (q *Queue) unpushFrom(b *Bucket, event sim.Ref) {
	b.n--
	last := uint32(b.n)
	i := last
	for !is(b.at(i), event) {
		i--
	}
	*b.at(i) = *b.at(last)
	if last%chunkEvents == 0 {
		chunks := len(b.chunks) - 1
		q.pool, b.chunks = append(q.pool, b.tail), b.chunks[:chunks]
		if chunks > 0 {
			b.tail = b.chunks[chunks-1]
		}
	}
	if event.At != b.min {
		return
	}
	b.min = sim.Never
	for i := last; i > 0 && b.min > event.At; i-- {
		b.min = min(b.min, b.at(i-1).Time)
	}
}

func (q *Queue) unpushLate(event sim.Ref) bool {
	i := slices.IndexFunc(q.late, func(r lateRef) bool { return r.t == event.At && is(&q.lateMsgs[r.i], event) })
	if i >= 0 && q.isShort {
		q.removeShort(i)
	} else if i >= 0 {
		q.removeLate(i)
	}
	return i >= 0
}

// unpushOpen removes an event from the open bucket by moving its ref into the part of q.refs that
// has already been popped.
func (q *Queue) unpushOpen(event sim.Ref) {
	rest := q.refs[q.next:]
	i := sort.Search(len(rest), func(i int) bool { return rest[i].t >= event.At })
	for !is(rest[i].m, event) {
		i++
	}
	removed := rest[i]
	copy(rest[1:], rest[:i])
	rest[0] = removed
	q.disordered = true
	q.next++
}
