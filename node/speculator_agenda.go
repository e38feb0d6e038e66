package node

import (
	"slices"

	"github.com/simnode/simnode/sim"
)

// windowEvent is an event for the region, before the end of the window.
type windowEvent struct {
	msg sim.Message
	// caused is the time at which it was sent, or fromQueue.
	caused sim.Time
	status eventStatus
}

// fromQueue marks an event whose cause was committed before the window.
const fromQueue sim.Time = -1

type eventStatus uint8

const (
	waiting eventStatus = iota
	handled
	// skipped is an event that was cancelled, or whose receiver was removed earlier in the window.
	skipped
	// lost is an event whose receiver does not exist. No undo can change that.
	lost
	// revoked is an event whose cause was undone.
	revoked
)

// agenda holds the events of a window, and finds the first that waits.
type agenda struct {
	events []windowEvent
	// events[next:taken] were taken from the queue, in order, and have not had their turn.
	next, taken int32
	// tookQueue is set once the queue holds no event before the edge.
	tookQueue bool
	// woken is a heap of the other events that wait. It may also hold events that were revoked since.
	woken []int32
}

func (a *agenda) begin() { *a = agenda{events: a.events[:0], woken: a.woken[:0]} }

func (a *agenda) hasWaiting() bool { return !a.tookQueue || len(a.woken) > 0 }

func (a *agenda) addEvent(m *sim.Message, caused sim.Time) int32 {
	n := len(a.events)
	a.events = slices.Grow(a.events, 1)[:n+1]
	ev := &a.events[n]
	ev.msg = *m
	ev.caused, ev.status = caused, waiting
	return int32(n)
}

func (a *agenda) precedes(i, j int32) bool { return a.events[i].msg.Before(&a.events[j].msg) }

// nextWaiting returns the first event in event order, or -1.
func (s *speculator) nextWaiting() int32 {
	if s.next == s.taken && !s.tookQueue {
		s.takeQueued()
	}
	hasQueued := s.next < s.taken
	switch {
	case len(s.woken) > 0 && (!hasQueued || s.precedes(s.woken[0], s.next)):
		return s.takeWoken()
	case hasQueued:
		s.next++
		return s.next - 1
	}
	return -1
}

// takeQueued takes the next event from the queue. Where the region would prefetch by a pipeline, it
// takes many, so that the cache misses of their receivers overlap.
func (s *speculator) takeQueued() {
	const many = 64
	r, q := s.region, s.region.queue
	s.next = int32(len(s.events))
	for n := 0; n == 0 || (n < many && r.pipeline.on); n++ {
		if q.HasNext(s.end) {
			s.addEvent(q.TakeNext(), fromQueue)
		} else if m := q.Take(s.end); m != nil {
			s.addEvent(m, fromQueue)
		} else {
			s.tookQueue = true
			break
		}
	}
	s.taken = int32(len(s.events))
	if r.pipeline.on {
		s.prefetchTaken()
	}
}

// wake lets an event wait for its turn.
func (a *agenda) wake(i int32) {
	a.events[i].status = waiting
	a.woken = append(a.woken, i)
	at := len(a.woken) - 1
	for ; at > 0 && a.precedes(i, a.woken[(at-1)/2]); at = (at - 1) / 2 {
		a.woken[at] = a.woken[(at-1)/2]
	}
	a.woken[at] = i
}

func (a *agenda) takeWoken() int32 {
	h, last := a.woken, len(a.woken)-1
	first, at := h[0], 0
	for child := 1; child < last; at, child = child, 2*child+1 {
		if child+1 < last && a.precedes(h[child+1], h[child]) {
			child++
		}
		if !a.precedes(h[child], h[last]) {
			break
		}
		h[at] = h[child]
	}
	h[at], a.woken = h[last], h[:last]
	return first
}

// waits reports whether an event waits in the agenda.
func (a *agenda) waits(event sim.Ref) bool {
	is := func(i int32) bool {
		ev := &a.events[i]
		return ev.msg.Key == event.Key && ev.msg.Seq == event.Seq && ev.msg.Time == event.At && ev.status == waiting
	}
	for i := a.next; i < a.taken; i++ {
		if is(i) {
			return true
		}
	}
	return slices.ContainsFunc(a.woken, is)
}
