package eventqueue

import (
	"slices"

	"github.com/simnode/simnode/sim"
)

// This file cancels queued events, and extracts the events of entities that migrate.

// Cancel marks an event as cancelled. The event stays queued until Pop discards it. Cancel returns
// false and does nothing if the event has already run or been cancelled; now is the current
// simulated time.
func (q *Queue) Cancel(event sim.Ref, now sim.Time) bool {
	id, at := eventID{event.Key, event.Seq}, event.At
	if _, done := q.cancelled[id]; done || at < now || (at == now && !q.pendingNow(id, at)) {
		return false
	}
	q.markCancelled(id, at)
	return true
}

// CancelTaken is Cancel for an event that has not run, and that the caller holds outside the queue.
func (q *Queue) CancelTaken(event sim.Ref) bool { return q.Cancel(event, event.At-1) }

// Uncancel takes the mark off an event, and reports whether it was cancelled.
func (q *Queue) Uncancel(event sim.Ref) bool { return q.unmark(eventID{event.Key, event.Seq}) }

// IsCancelled reports whether a queued event has been cancelled.
func (q *Queue) IsCancelled(m *sim.Message) bool {
	return q.marks[eventID{m.Key, m.Seq}.hash()] > 0 && q.cancelled.has(m)
}

// HasCancelled reports whether any event is marked as cancelled.
func (q *Queue) HasCancelled() bool { return len(q.cancelled) > 0 }

// cancelledSet holds the times of the events that were cancelled but are still queued.
type cancelledSet map[eventID]sim.Time

func (s cancelledSet) has(m *sim.Message) bool {
	_, ok := s[eventID{m.Key, m.Seq}]
	return ok
}

// markCancelled marks a queued event as cancelled.
func (q *Queue) markCancelled(id eventID, at sim.Time) {
	q.cancelled[id] = at
	q.fast = nil
	q.marks[id.hash()]++
}

// unmark undoes markCancelled, and reports whether the event was marked.
func (q *Queue) unmark(id eventID) bool {
	before := len(q.cancelled)
	if delete(q.cancelled, id); len(q.cancelled) == before {
		return false
	}
	q.marks[id.hash()]--
	return true
}

func (id eventID) hash() uint8 { return uint8((id.key + id.seq) * 0x9e3779b97f4a7c15 >> 56) }

// pendingNow reports whether an event at the current time is still queued. At any other time, the
// time stamp alone shows whether the event has run.
func (q *Queue) pendingNow(id eventID, at sim.Time) bool {
	if day := q.days.of(at); day > q.day { // a turn is not queued, so it opens no day
		b := &q.far
		if day < q.limit {
			b = &q.ring[day&(ringDays-1)]
		}
		for i := range uint32(b.n) {
			if m := b.at(i); m.Key == id.key && m.Seq == id.seq {
				return true
			}
		}
	}
	for _, r := range q.refs[q.next:] {
		if r.t > at {
			break
		}
		if r.m.Key == id.key && r.m.Seq == id.seq {
			return true
		}
	}
	for _, r := range slices.Backward(q.late) {
		if q.isShort && r.t > at {
			break
		}
		if m := &q.lateMsgs[r.i]; r.t == at && m.Key == id.key && m.Seq == id.seq {
			return true
		}
	}
	return false
}

// Extract offers each event to take, and removes the events that take accepts. take is told whether
// the event was cancelled, and must copy any event that it keeps. wanted is an optional filter:
// Extract may skip a bucket in which wanted accepts no event.
func (q *Queue) Extract(wanted func(m *sim.Message) bool, take func(m *sim.Message, cancelled bool) bool) {
	q.ExtractUntil(sim.Never, wanted, take)
}

// ExtractUntil is Extract, but may also skip the events after time last without showing them to wanted.
func (q *Queue) ExtractUntil(last sim.Time, wanted func(m *sim.Message) bool, take func(m *sim.Message, cancelled bool) bool) {
	all := q.takeBuckets(last, wanted)
	rest := make([]sim.Message, 0, len(q.refs)-q.next+len(q.late))
	for _, r := range q.refs[q.next:] {
		rest = append(rest, *r.m)
	}
	for _, r := range q.late {
		rest = append(rest, q.lateMsgs[r.i])
	}
	q.close()
	q.clearLate()
	q.n -= len(rest)
	keep := func(m *sim.Message) {
		switch gone := q.IsCancelled(m); {
		case !take(m, gone):
			q.pushBack(m)
		case gone:
			q.unmark(eventID{m.Key, m.Seq})
		}
	}
	for i := range rest {
		keep(&rest[i])
	}
	for i := range all {
		q.pour(&all[i], keep)
	}
}

// PutBack adds an event that Extract or Pop has removed, here or from a queue of the same era. Unlike
// Push it keeps the event's era, so that the next checkpoint does not save it a second time.
func (q *Queue) PutBack(m *sim.Message) { q.pushBack(m) }
