package node

import (
	"slices"
	"unsafe"

	"github.com/simnode/simnode/sim"
)

var (
	_ sim.Engine = (*region)(nil)
	_ sim.Engine = (*speculator)(nil)
)

// speculator is the sim.Engine of a region while the region runs beyond its bound. It logs each
// action that can be undone. An action that cannot be undone postpones its event: the round ends
// before the event, which is then safe in the next round.
type speculator struct {
	_ padding
	// region is not embedded, so that a new action does not compile until it has its undo here.
	region *region
	rounds *rounds
	undoLog
	// ownKinds is the region's table of kinds. guardedKinds replaces it during speculation, and
	// postpones the events of kinds whose states cannot be saved.
	ownKinds, guardedKinds []regionKind
	// postponingKinds postpones the events of all kinds.
	postponingKinds []regionKind
	// unchecked is the largest ID to which an event goes straight into an outbox. It is 0 if events
	// may need a check of their range, a large payload or an encoding.
	unchecked uint64
	// seenEdge is the round's edge when the region last read it.
	seenEdge sim.Time
	// slowAt is the time of the last event that took long in speculation. If that event was undone, it
	// waits until it is safe.
	slowAt sim.Time
	// usualKept is a moving mean of the events kept in a round.
	usualKept uint64
	// spareOut holds, by receiving region, the outbox of the round before.
	spareOut []*outbox
	share
}

func newSpeculator(r *region, x *rounds) *speculator {
	s := &speculator{
		region:       r,
		rounds:       x,
		ownKinds:     r.kinds,
		guardedKinds: slices.Clone(r.kinds),
		spareOut:     make([]*outbox, r.world.regions),
	}
	s.slowAt = -1
	if w := r.world; !w.localSends && !w.large && !r.hasWatching {
		s.unchecked = uint64(w.scenarioEntities)
	}
	postpone := func(*sim.Context, unsafe.Pointer, *sim.Message) { s.postpone() }
	for i, k := range r.world.prog.Kinds {
		postponing := r.kinds[i]
		postponing.start = postpone
		postponing.handlers = slices.Repeat([]sim.Handler{postpone}, len(k.Handlers))
		s.postponingKinds = append(s.postponingKinds, postponing)

		var how stateCopy
		// A model's own encoding may lose something, and must not make results depend on speculation.
		if k.Tiles || k.HasStateCodec() {
			s.guardedKinds[i] = postponing
		} else {
			how = newStateCopy(k.StateType(), k.Leave != nil)
		}
		s.copies = append(s.copies, how)
	}
	return s
}

// postpone ends the round before the current event. The handler runs to its end and is then undone.
func (s *speculator) postpone() { s.reaches(s.region.now) }

// reaches ends the round no later than time t.
func (s *speculator) reaches(t sim.Time) {
	if t < s.seenEdge {
		s.rounds.lowerEdge(t)
		s.region.sliceEnd.Store(0)
	}
}

// Send implements sim.Engine. Like region.Send, it is a fast path for an event that needs no checks.
func (s *speculator) Send(to sim.EntityID, d sim.Duration, event uint16, p sim.Priority, b sim.Body) {
	r := s.region
	at := place(to - r.direct.first)
	t := r.now + sim.Time(d)
	n := len(s.pushes)
	if to == r.self.id && !r.hasWatching {
		at = place(r.msg.Dst).inRegion()
	} else if uint64(at) >= r.direct.count || d < r.world.lookahead {
		s.send(to, d, event, p, b)
		return
	}
	bucket, ok := r.queue.Room(t)
	if !ok || t <= r.now || t == sim.Never || n == cap(s.pushes) {
		s.send(to, d, event, p, b)
		return
	}
	m, e := r.queue.Add(bucket, t), r.self
	m.Time = t
	m.Dst = uint64(at) | r.queue.Era
	m.Body = b
	e.seq++
	m.Key, m.Seq = sim.MakeKey(p, e.id), e.seq<<16|uint64(event)
	s.pushes = s.pushes[:n+1]
	s.pushes[n] = timed[sim.Ref]{r.now, sim.Ref{At: t, Key: m.Key, Seq: m.Seq}}
}

func (s *speculator) send(to sim.EntityID, d sim.Duration, event uint16, p sim.Priority, b sim.Body) {
	r := s.region
	ref := sim.Ref{At: r.now + sim.Time(d), Key: sim.MakeKey(p, r.self.id), Seq: (r.self.seq+1)<<16 | uint64(event)}
	if w := r.world; uint64(to)-1 < s.unchecked && to != r.self.id && d >= w.lookahead && ref.At > r.now && ref.At != sim.Never {
		if at := w.dir.find(to); at.region() != r.id && at.slot() != maxSlots {
			r.self.seq++
			o := s.logPost(at.region(), ref.At)
			o.msgs, o.least = slices.Grow(o.msgs, 1)[:len(o.msgs)+1], min(o.least, ref.At)
			m := &o.msgs[len(o.msgs)-1]
			m.Time = ref.At
			m.Key = ref.Key
			m.Seq = ref.Seq
			m.Dst = uint64(at)
			m.Body = b
			return
		}
	}
	queued := r.queue.Len()
	r.send(to, d, event, p, b)
	s.logPush(queued, ref)
}

// Schedule implements sim.Engine.
func (s *speculator) Schedule(d sim.Duration, event uint16, p sim.Priority, b sim.Body) sim.Ref {
	r := s.region
	s.Send(r.self.id, d, event, p, b)
	return sim.Ref{At: r.now.Add(d), Key: sim.MakeKey(p, r.self.id), Seq: r.self.seq<<16 | uint64(event)}
}

// Again implements sim.Engine.
func (s *speculator) Again(d sim.Duration) sim.Ref {
	queued := s.region.queue.Len()
	ref := s.region.Again(d)
	s.logPush(queued, ref)
	return ref
}

// Post implements sim.Engine.
func (s *speculator) Post(to sim.EntityID, d sim.Duration, key uint64, event uint16, b sim.Body) uint64 {
	r := s.region
	queued := r.queue.Len()
	seq := r.Post(to, d, key, event, b)
	s.logPush(queued, sim.Ref{At: r.now.Add(d), Key: key, Seq: seq})
	return seq
}

// Cancel implements sim.Engine.
func (s *speculator) Cancel(ref sim.Ref) bool {
	cancelled := s.region.Cancel(ref)
	if cancelled {
		s.onUndo(func() { s.region.queue.Uncancel(ref) })
	}
	return cancelled
}

// Publish implements sim.Engine.
func (s *speculator) Publish(m sim.Motion, public sim.Body) {
	r := s.region
	if r.view == nil || !r.view.published(r.slot) {
		s.postpone()
		return
	}
	s.logPublication()
	r.Publish(m, public)
}

// Hide implements sim.Engine.
func (s *speculator) Hide() {
	r := s.region
	if v := r.view; v != nil && v.published(r.slot) && v.marks[r.slot]&hidden == 0 {
		s.logPublication()
	}
	r.Hide()
}

// Spawn implements sim.Engine. The handler gets a state to fill, but no entity is added.
func (s *speculator) Spawn(kind uint16, _ sim.Vec) (sim.EntityID, unsafe.Pointer) {
	r := s.region
	s.postpone()
	store := r.kinds[kind].store
	state := store.Add()
	s.onUndo(func() { store.Free(state) })
	return sim.ChildID(r.self.id, r.nextSeq()), store.At(state)
}

// Remove implements sim.Engine.
func (s *speculator) Remove() { s.postpone() }

// Stop implements sim.Engine.
func (s *speculator) Stop() { s.postpone() }

// Change implements sim.Engine.
func (s *speculator) Change(*sim.Change) { s.postpone() }

// Patch implements sim.Engine.
func (s *speculator) Patch(sim.Patch) { s.postpone() }

// Self implements sim.Engine. logEvent has saved the state and the place.
func (s *speculator) Self() (kind uint16, state unsafe.Pointer, place *sim.Vec) {
	return s.region.Self()
}

// TouchTile implements sim.Engine. It ends the handler before the tile changes. Like any
// failure, that postpones the event.
func (s *speculator) TouchTile(uint32) { s.region.breach("a write to a tile cannot be undone") }

// Memos implements sim.Engine. Undo drops the entity's memos, which are then derived anew.
func (s *speculator) Memos() map[any]any {
	r, slot := s.region, s.region.slot
	s.onUndo(func() { delete(r.ents.memos, slot) })
	return r.Memos()
}
