package node

import "github.com/simnode/simnode/sim"

// How events leave the queue without being handled.

// cancel takes back a pending event whose time is not before now; false if it is not pending.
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
	q.strike(id, at)
	return true
}

// strike notes that a pending event was taken back.
func (q *queue) strike(id eventID, at sim.Time) { q.cancelled[id], q.clear = at, 0 }

// pendingNow looks for an event at the present time, which is the only one at which an event that has
// run cannot be told from one to come by its time.
func (q *queue) pendingNow(id eventID, at sim.Time) bool {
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

// extract removes every event for which take returns true, after take has copied it. Whether an event
// was cancelled goes with it. Unless slots is nil, take wants events for those only.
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
