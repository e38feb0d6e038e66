package node

import "github.com/simnode/simnode/sim"

// This file cancels queued events, and extracts those that migrate.

// cancel marks the event id, which is scheduled for time at, as cancelled. The event stays queued
// until pop discards it. cancel returns false and does nothing if the event has already run or been
// cancelled; now is the current simulated time.
func (q *queue) cancel(id eventID, at, now sim.Time) bool {
	if at < now {
		return false
	}
	if _, done := q.cancelled[id]; done {
		return false
	}
	if at == now && !q.pendingNow(id, at) {
		return false
	}
	q.markCancelled(id, at)
	return true
}

// markCancelled marks a queued event as cancelled.
func (q *queue) markCancelled(id eventID, at sim.Time) { q.cancelled[id], q.fastEnd = at, 0 }

// pendingNow reports whether an event at the current time is still queued. At any other time, the
// time stamp alone shows whether the event has run.
func (q *queue) pendingNow(id eventID, at sim.Time) bool {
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
		if m := q.open.at(r.i); m.Key == id.key && m.Seq == id.seq {
			return true
		}
	}
	for _, r := range q.late {
		if m := &q.lateMsgs[r.i]; r.t == at && m.Key == id.key && m.Seq == id.seq {
			return true
		}
	}
	return false
}

// extract removes every event for which take returns true; take must copy the event, and receives
// whether it was cancelled. If slots is not nil, buckets without events for those slots may be
// skipped.
func (q *queue) extract(slots slotSet, take func(m *sim.Message, cancelled bool) bool) {
	all := q.takeBuckets(slots)
	rest := make([]sim.Message, 0, len(q.refs)-q.next+len(q.late))
	for _, r := range q.refs[q.next:] {
		rest = append(rest, *q.open.at(r.i))
	}
	for _, r := range q.late {
		rest = append(rest, q.lateMsgs[r.i])
	}
	q.close()
	q.late, q.lateMsgs, q.lateFree = q.late[:0], q.lateMsgs[:0], q.lateFree[:0]
	q.n -= len(rest)
	keep := func(m *sim.Message) {
		id := eventID{m.Key, m.Seq}
		_, gone := q.cancelled[id]
		switch {
		case !take(m, gone):
			q.pushBack(m)
		case gone:
			delete(q.cancelled, id)
		}
	}
	for i := range rest {
		keep(&rest[i])
	}
	for i := range all {
		q.pour(&all[i], keep)
	}
}
