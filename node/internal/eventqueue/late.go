package eventqueue

import "github.com/simnode/simnode/sim"

// PushLate adds a copy of an event for which Slot has returned nil. Late events are kept in a 4-ary
// heap of refs into lateMsgs.
func (q *Queue) PushLate(m *sim.Message) {
	q.n++
	q.lateAt = min(q.lateAt, m.Time)
	i := uint32(len(q.lateMsgs))
	if n := len(q.lateFree); n > 0 {
		i = q.lateFree[n-1]
		q.lateFree = q.lateFree[:n-1]
		q.lateMsgs[i] = *m
	} else {
		q.lateMsgs = append(q.lateMsgs, *m)
	}
	q.late = append(q.late, Ref{m.Time, i})
	if q.isShort {
		q.insertShort()
	} else {
		q.siftUp(len(q.late) - 1)
	}
}

func (q *Queue) clearLate() {
	q.late = q.late[:0]
	q.lateMsgs = q.lateMsgs[:0]
	q.lateFree = q.lateFree[:0]
	q.lateAt = sim.Never
}

func (q *Queue) lateFirst(m *sim.Message) bool {
	top := q.late[0]
	return top.t < m.Time || top.t == m.Time && q.lateMsgs[top.i].Before(m)
}

// popLate removes and returns the first late event if it is before bound, and nil otherwise.
func (q *Queue) popLate(bound sim.Time) *sim.Message {
	top := q.late[0]
	if top.t >= bound {
		return nil
	}
	q.removeLate(0)
	q.n--
	q.ran++
	q.ranLate++
	q.popped = q.lateMsgs[top.i]
	return &q.popped
}

// removeLate removes entry i of the heap.
func (q *Queue) removeLate(i int) {
	last := len(q.late) - 1
	q.lateFree = append(q.lateFree, q.late[i].i)
	q.late[i] = q.late[last]
	q.late = q.late[:last]
	if i < last {
		if q.siftDown(i); i > 0 {
			q.siftUp(i)
		}
	}
	if q.lateAt = sim.Never; last > 0 {
		q.lateAt = q.late[0].t
	}
}

func (q *Queue) lateLess(a, b Ref) bool {
	return a.t < b.t || a.t == b.t && q.lateMsgs[a.i].Before(&q.lateMsgs[b.i])
}

func (q *Queue) siftUp(i int) {
	r := q.late[i]
	for i > 0 {
		parent := (i - 1) / 4
		if !q.lateLess(r, q.late[parent]) {
			break
		}
		q.late[i] = q.late[parent]
		i = parent
	}
	q.late[i] = r
}

func (q *Queue) siftDown(i int) {
	r := q.late[i]
	for {
		best, first := -1, 4*i+1
		for c := first; c < min(first+4, len(q.late)); c++ {
			if best < 0 || q.lateLess(q.late[c], q.late[best]) {
				best = c
			}
		}
		if best < 0 || !q.lateLess(q.late[best], r) {
			break
		}
		q.late[i] = q.late[best]
		i = best
	}
	q.late[i] = r
}
