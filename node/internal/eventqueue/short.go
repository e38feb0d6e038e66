package eventqueue

import (
	"math"
	"slices"

	"github.com/simnode/simnode/sim"
)

// A calendar costs most if each day has one event, as in the small models that sweeps run. Such a
// queue becomes a short list: its open day never ends, so all events are late, and Queue.late is
// sorted with the first event last.

const (
	// A queue becomes a short list if it has at most shortFrom events, of which at most sparseDay
	// are in the next day.
	shortFrom, sparseDay = 128, 2
	// shortUpTo is the most events in a short list.
	shortUpTo = 256
	// scannedUpTo is the length up to which a scan finds an event's place faster than a binary search,
	// whose branches the processor cannot predict.
	scannedUpTo = 48
)

// IsShort reports whether the queue is a short list, for which every event is late.
func (q *Queue) IsShort() bool { return q.isShort }

// becomeShort moves all events to the list. None may be open or late.
func (q *Queue) becomeShort() {
	all := q.takeBuckets(sim.Never, nil)
	q.isShort = true
	q.day = math.MaxInt64
	for i := range all {
		q.pour(&all[i], q.pushLate)
	}
}

// becomeCalendar moves all events of the list to their days.
func (q *Queue) becomeCalendar() {
	q.isShort = false
	q.day = q.days.of(min(q.lateAt, q.popped.Time)) - 1
	q.limit = windowEnd(q.day)
	q.n -= len(q.late)
	for _, r := range slices.Backward(q.late) {
		*q.slot(r.t) = q.lateMsgs[r.i]
	}
	q.clearLate()
}

// insertShort moves the ref that was appended to the list to its place.
func (q *Queue) insertShort() {
	list := q.late
	last := len(list) - 1
	r := list[last]
	if last <= scannedUpTo {
		at := last
		for ; at > 0 && (list[at-1].t < r.t || (list[at-1].t == r.t && !q.lateLess(r, list[at-1]))); at-- {
			list[at] = list[at-1]
		}
		list[at] = r
	} else if r.t >= list[last-1].t {
		low, high := 0, last
		for low < high {
			middle := int(uint(low+high) / 2)
			if other := list[middle]; r.t < other.t || (r.t == other.t && q.lateLess(r, other)) {
				low = middle + 1
			} else {
				high = middle
			}
		}
		copy(list[low+1:], list[low:])
		list[low] = r
	}
	if last >= shortUpTo {
		q.becomeCalendar()
	}
}

// Upcoming is Ahead(0), and also knows the first event of a short list.
func (q *Queue) Upcoming() *sim.Message {
	if n := len(q.late); q.isShort && n > 0 {
		return &q.lateMsgs[q.late[n-1].i]
	}
	return q.Ahead(0)
}

// popShort is popAny for a short list.
func (q *Queue) popShort(bound sim.Time) *sim.Message {
	if q.lateAt >= bound {
		return nil
	}
	first := q.late[len(q.late)-1]
	m, popped := &q.lateMsgs[first.i], &q.popped // by fields, as AddLate may just have written them
	popped.Time, popped.Key = m.Time, m.Key
	popped.Seq, popped.Dst = m.Seq, m.Dst
	popped.Body = m.Body
	q.n--
	q.shorten(first)
	return &q.popped
}

// shorten drops the last entry of the list, and frees the event that has left it.
func (q *Queue) shorten(removed lateRef) {
	q.lateFree = append(q.lateFree, removed.i)
	q.late = q.late[:len(q.late)-1]
	q.lateAt = sim.Never
	if n := len(q.late); n > 0 {
		q.lateAt = q.late[n-1].t
	}
}
