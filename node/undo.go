package node

import (
	"reflect"
	"slices"
	"unsafe"

	"github.com/simnode/simnode/node/internal/undo"
	"github.com/simnode/simnode/sim"
)

// undoLog holds what the speculative events of one round have changed. Events run in time order,
// and all those of one time are kept or undone together, so each list is undone from its end by time.
type undoLog struct {
	// logTime is the time of the event that is being handled or discarded.
	logTime sim.Time
	// safeNow is region.now after the last safe event.
	safeNow sim.Time
	// safeObservations is the number of observations after the last safe event.
	safeObservations int
	handled          []handledEvent
	// copies says, by kind, how a state is saved.
	copies      []stateCopy
	largeStates undo.Log
	pushes      history[sim.Ref]
	posts       history[outboxLength]
	// payloads lists the changes of region.blobs.
	payloads history[blobChange]
	// others holds the functions that undo rare changes.
	others history[func()]
	viewLog
}

// history lists changes with their simulated times, in order.
type history[T any] []timed[T]

type timed[T any] struct {
	at     sim.Time
	change T
}

func (h *history[T]) add(at sim.Time, change T) { *h = append(*h, timed[T]{at, change}) }

// settle calls undo for the changes from time edge on, the latest first, and empties the list.
func (h *history[T]) settle(edge sim.Time, undo func(*T)) {
	list := *h
	for i := len(list) - 1; i >= 0 && list[i].at >= edge; i-- {
		undo(&list[i].change)
	}
	*h = list[:0]
}

// handledEvent is an event, together with its receiver's header and state from before the event.
type handledEvent struct {
	msg    sim.Message
	header entity
	// state holds a copy of a small state, or the mark of a large state in undoLog.largeStates.
	state [smallStateWords]uint64
}

const smallStateWords = 4

// stateCopy says how the states of a kind are saved. The zero value saves nothing.
type stateCopy struct {
	// layout is nil if the state fits into a handledEvent. words is then the size of the state.
	layout *undo.Layout
	words  int
	// onGrid is set if a handler can change the entity's place.
	onGrid bool
}

func newStateCopy(t reflect.Type, onGrid bool) stateCopy {
	layout := undo.LayoutOf(t)
	if layout.IsFlat() && t.Size()%8 == 0 && t.Size() <= 8*smallStateWords && !onGrid {
		return stateCopy{words: int(t.Size() / 8)}
	}
	return stateCopy{layout: layout, onGrid: onGrid}
}

// outboxLength is the extent of an outbox before an event or a publication was added.
type outboxLength struct {
	region                  int32
	msgs, blobs, pubs, sent int32
	away                    int
	least                   sim.Time
}

// blobChange records that a payload was taken or put. For a put, only the index is kept.
type blobChange struct {
	taken bool
	index uint64
	data  []byte
}

// logEvent saves the event that is about to be handled, and its receiver.
func (s *speculator) logEvent() {
	r, n := s.region, len(s.handled)
	s.handled = s.handled[:n+1] // beginLog has made room
	h, e := &s.handled[n], r.self
	h.msg, s.logTime = *r.msg, r.now
	h.header = *e
	how, state := &s.copies[e.kind], r.kinds[e.kind].store.At(e.state)
	for i := range how.words {
		h.state[i&(smallStateWords-1)] = *(*uint64)(unsafe.Add(state, 8*i))
	}
	if s.rounds.readEdge() != s.seenEdge {
		r.sliceEnd.Store(0)
	}
	if how.layout != nil {
		h.state[0] = uint64(s.largeStates.Mark())
		s.logLargeState(how, state)
	}
	if r.view != nil && r.now >= r.view.due {
		s.showDue()
	}
}

// largestState is the size in bytes beyond which a state takes longer to save than a round takes.
const largestState = 64 << 10

// logLargeState saves a state that does not fit into a handledEvent. If the state is too large for
// that too, the event is postponed without a call of its handler.
func (s *speculator) logLargeState(how *stateCopy, state unsafe.Pointer) {
	r := s.region
	if !s.largeStates.Save(how.layout, state, largestState) {
		r.kinds = s.postponingKinds
		return
	}
	if s.largeStates.Bytes() > s.rounds.allowed.bytes {
		s.reaches(r.now + 1)
	}
	if r.ents.used >= pipelineFrom {
		s.prefetchSlices()
	}
	if how.onGrid {
		slot, was := r.slot, r.view.places[r.slot]
		s.onUndo(func() { r.view.places[slot] = was })
	}
}

// onUndo registers f to be called if the current event is undone.
func (s *speculator) onUndo(f func()) { s.others.add(s.logTime, f) }

// logPush logs an event if it has made the queue longer than it was before.
func (s *speculator) logPush(before int, event sim.Ref) {
	if s.region.queue.Len() != before {
		s.pushes = append(s.pushes, timed[sim.Ref]{s.logTime, event})
	}
}

// logPost logs the length of the outbox for a region, and returns the outbox. It is called before
// an effect at time t is added to the outbox.
func (s *speculator) logPost(region int, t sim.Time) *outbox {
	o := s.region.out.to(region)
	s.posts = slices.Grow(s.posts, 1)[:len(s.posts)+1]
	last := &s.posts[len(s.posts)-1]
	n := &last.change
	last.at = s.logTime
	n.region = int32(region)
	n.away = len(o.away)
	n.least = o.least
	n.msgs = int32(len(o.msgs))
	n.blobs = int32(len(o.blobs))
	n.pubs = int32(len(o.pubs))
	n.sent = int32(o.sent)
	s.reaches(t)
	return o
}

// logDiscard logs an event that leaves the queue unhandled: it was cancelled, or has no receiver.
func (s *speculator) logDiscard(m sim.Message, cancelled bool) {
	s.logTime = m.Time
	s.onUndo(func() {
		if s.region.queue.Unpop(&m, cancelled); !cancelled {
			s.region.dropped--
		}
	})
}

// beginLog makes the region log a limited number of events.
func (s *speculator) beginLog(events uint64) {
	r := s.region
	s.safeNow, s.safeObservations = r.now, len(r.obs.obs)
	s.handled = slices.Grow(s.handled, int(events))
	r.speculating = s
	r.blobs.log = &s.undoLog
	r.kinds = s.guardedKinds
	r.needsSlowPath, r.load.next = true, sim.Never
	r.ctx.Redirect(s)
}

// endLog undoes the events from time edge on, and commits the earlier ones.
func (s *speculator) endLog(edge sim.Time) {
	r := s.region
	r.speculating = nil
	r.blobs.log = nil
	r.kinds = s.ownKinds
	r.needsSlowPath, r.load.next = r.world.needsSlowPath(), min(r.load.binEnd, r.load.windowEnd)
	r.ctx.Redirect(r)
	s.savedBytes += uint64(s.largeStates.Bytes())
	s.undoEvents(edge)
	s.others.settle(edge, func(undo *func()) { (*undo)() })
	// Pushes are undone only now, when all the events to be removed are back in the queue.
	s.pushes.settle(edge, func(event *sim.Ref) { r.queue.Unpush(*event) })
	s.posts.settle(edge, func(n *outboxLength) {
		o := r.out.byRegion[n.region]
		o.msgs = o.msgs[:n.msgs]
		o.blobs = o.blobs[:n.blobs]
		o.pubs = o.pubs[:n.pubs]
		o.away = o.away[:n.away]
		o.sent, o.least = int(n.sent), n.least
	})
	s.payloads.settle(edge, func(c *blobChange) {
		if c.taken {
			r.blobs.put(c.data) // reuses the index that was freed last
		} else {
			r.blobs.take(c.index)
		}
	})
	if r.view != nil {
		s.settleView(edge)
	}
	for n := len(r.obs.obs); n > s.safeObservations && r.obs.obs[n-1].Time >= edge; n-- {
		r.obs.obs = r.obs.obs[:n-1]
	}
	s.commitEvents()
}

// undoEvents restores the receivers of the events from time edge on, and queues the events again.
func (s *speculator) undoEvents(edge sim.Time) {
	r, n := s.region, len(s.handled)
	for ; n > 0 && s.handled[n-1].msg.Time >= edge; n-- {
		h := &s.handled[n-1]
		e := r.ents.at(place(h.msg.Dst).slot())
		*e = h.header
		if how := &s.copies[e.kind]; how.layout != nil {
			s.largeStates.Restore(int(h.state[0]))
		} else if how.words > 0 {
			copy(unsafe.Slice((*uint64)(r.kinds[e.kind].store.At(e.state)), how.words), h.state[:])
		}
		r.queue.Unpop(&h.msg, false)
	}
	if undone := uint64(len(s.handled) - n); undone > 0 {
		r.events -= undone
		s.counts.Undone += undone
		s.handled = s.handled[:n]
		r.ctx.ForgetUndone()
	}
}

// commitEvents counts the events that are left in the log, and empties it.
func (s *speculator) commitEvents() {
	r, kept := s.region, uint64(len(s.handled))
	r.now = s.safeNow
	if kept > 0 {
		r.now = s.handled[kept-1].msg.Time
		r.load.estimateWindows(s.handled[0].msg.Time, r.now, kept)
	}
	for i := uint64(0); i < kept && r.now >= r.load.next; i++ {
		if t := s.handled[i].msg.Time; t >= r.load.next {
			r.load.open(t, r.events-kept+i)
		}
	}
	s.counts.Kept, s.usualKept = s.counts.Kept+kept, (7*s.usualKept+kept)/8
	s.handled = s.handled[:0]
	s.largeStates.Clear()
}
