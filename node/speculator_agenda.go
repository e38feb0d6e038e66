package node

import (
	"slices"

	"github.com/simnode/simnode/sim"
)

// step is an event for the region, before the end of the window.
type step struct {
	msg sim.Message
	// caused is the time of the step that has sent the event, or fromQueue.
	caused sim.Time
	status stepStatus
}

// fromQueue marks a step whose cause was committed before the window.
const fromQueue sim.Time = -1

type stepStatus uint8

const (
	waiting stepStatus = iota
	handled
	// skipped is a step that was cancelled, or whose receiver was removed earlier in the window.
	skipped
	// lost is a step whose receiver does not exist. No undo can change that.
	lost
	// revoked is a step whose cause was undone.
	revoked
)

// agenda holds the steps of a window, and finds the first that waits.
type agenda struct {
	steps []step
	// queued is a step that was taken from the queue and has not had its turn, or -1.
	queued int32
	// tookQueue is set once the queue holds no event before the edge.
	tookQueue bool
	// woken is a heap of the other steps that wait. It may also hold steps that were revoked since.
	woken []int32
}

func (a *agenda) begin() { *a = agenda{steps: a.steps[:0], queued: -1, woken: a.woken[:0]} }

func (a *agenda) hasSteps() bool { return !a.tookQueue || len(a.woken) > 0 }

func (a *agenda) addStep(m *sim.Message, caused sim.Time) int32 {
	n := len(a.steps)
	a.steps = slices.Grow(a.steps, 1)[:n+1]
	st := &a.steps[n]
	st.msg = *m
	st.caused, st.status = caused, waiting
	return int32(n)
}

func (a *agenda) precedes(i, j int32) bool { return a.steps[i].msg.Before(&a.steps[j].msg) }

// nextStep returns the first step in event order, or -1.
func (s *speculator) nextStep() int32 {
	if r := s.region; s.queued < 0 && !s.tookQueue {
		if r.pipeline.on {
			r.stepPipeline()
		}
		if q := r.queue; q.HasNext(s.end) {
			s.queued = s.addStep(q.TakeNext(), fromQueue)
		} else if m := q.Take(s.end); m != nil {
			s.queued = s.addStep(m, fromQueue)
		}
	}
	i := s.queued
	if len(s.woken) > 0 && (i < 0 || s.precedes(s.woken[0], i)) {
		return s.takeWoken()
	}
	s.queued = -1
	return i
}

// wake lets a step wait for its turn.
func (a *agenda) wake(i int32) {
	a.steps[i].status = waiting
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

// waits reports whether an event is a step that waits.
func (a *agenda) waits(event sim.Ref) bool {
	is := func(i int32) bool {
		st := &a.steps[i]
		return st.msg.Key == event.Key && st.msg.Seq == event.Seq && st.msg.Time == event.At && st.status == waiting
	}
	return (a.queued >= 0 && is(a.queued)) || slices.ContainsFunc(a.woken, is)
}
