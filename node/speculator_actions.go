package node

import (
	"slices"
	"unsafe"

	"github.com/simnode/simnode/internal/base/prefetch"
	"github.com/simnode/simnode/internal/base/profile"
	"github.com/simnode/simnode/sim"
)

// This file implements sim.Engine in a window, but for the space. Each action is logged so that it
// can be undone, or else postpones its event: the window ends before the event, which then runs in a
// round.

var (
	_ sim.Engine = (*region)(nil)
	_ sim.Engine = (*speculator)(nil)
)

// postpone ends the window before the current event. The handler runs to its end and is then undone.
func (s *speculator) postpone() { s.rounds.lowerEdge(s.region.now) }

// refuse is postpone, and aborts the handler. The round tells what is wrong, if anything is.
func (s *speculator) refuse() {
	s.postpone()
	s.region.breach("the event has run too early")
}

// Send implements sim.Engine.
func (s *speculator) Send(to sim.EntityID, d sim.Duration, event uint16, p sim.Priority, b sim.Body) {
	r := s.region
	at := place(to - r.direct.first)
	switch t, n := r.now+sim.Time(d), len(s.later); {
	case t < s.end || r.hasWatching || n == cap(s.later):
	case to == r.self.id:
		at = place(r.msg.Dst).inRegion()
		fallthrough
	case uint64(at) < r.direct.count && d >= r.world.lookahead: // the common event needs no lookup
		s.later = s.later[:n+1]
		m := &s.later[n]
		m.Time, m.Dst = t, uint64(at|makePlace(r.id, 0, 0))
		m.Key, m.Seq = sim.MakeKey(p, r.self.id), r.nextSeq()<<16|uint64(event)
		m.Body = b
		return
	}
	s.send(to, d, event, p, b)
}

func (s *speculator) send(to sim.EntityID, d sim.Duration, event uint16, p sim.Priority, b sim.Body) {
	r := s.region
	if to == r.self.id {
		s.Schedule(d, event, p, b)
		return
	}
	if w := r.world; r.hasWatching || d < w.lookahead {
		s.refuse()
	} else if w.localSends {
		s.checkLocal(to, d, event)
	}
	r.sends++
	s.emit(r.now.Add(d), sim.MakeKey(p, r.self.id), r.nextSeq()<<16|uint64(event), s.find(to, event), b)
}

// checkLocal is the check of Limits.LocalSends in region.send.
func (s *speculator) checkLocal(to sim.EntityID, d sim.Duration, event uint16) {
	r := s.region
	switch distant := r.world.limits.Distant; {
	case distant > 0 && d >= distant:
	case r.view != nil:
		s.look(r.sight(), sim.AnyKind, to).checkReach(to, event)
	default:
		r.checkEdge(to, d, event)
	}
}

// find returns the place of a receiver. One that is gone has a place here, where its event is lost.
func (s *speculator) find(to sim.EntityID, event uint16) place {
	r := s.region
	at := r.world.dir.find(to)
	if at.slot() != maxSlots {
		return at
	}
	if at == nowhere {
		r.checkExists(to, event)
	}
	return makePlace(r.id, maxSlots, 1)
}

// here returns the place of the current entity.
func (s *speculator) here() place {
	r := s.region
	return makePlace(r.id, r.slot, r.self.gen)
}

// Schedule implements sim.Engine.
func (s *speculator) Schedule(d sim.Duration, event uint16, p sim.Priority, b sim.Body) sim.Ref {
	r := s.region
	if r.hasWatching {
		r.checkScheduled(event)
	}
	if d <= 0 {
		r.checkDelay(d, event, r.self)
	}
	ref := sim.Ref{At: r.now.Add(d), Key: sim.MakeKey(p, r.self.id), Seq: r.nextSeq()<<16 | uint64(event)}
	s.emit(ref.At, ref.Key, ref.Seq, s.here(), b)
	return ref
}

// Again implements sim.Engine.
func (s *speculator) Again(d sim.Duration) sim.Ref {
	r := s.region
	m := r.msg
	if m.Event() == sim.StartEvent || m.Priority() > sim.Statistics {
		s.refuse()
	}
	b := m.Body
	if r.blobs.used > 0 && r.isLarge(m) {
		data := r.Payload(m)
		copy(s.NewPayload(&b, len(data)), data)
	}
	return s.Schedule(d, m.Event(), m.Priority(), b)
}

// Post implements sim.Engine.
func (s *speculator) Post(to sim.EntityID, d sim.Duration, key uint64, event uint16, b sim.Body) uint64 {
	r := s.region
	seq, at := r.nextSeq()<<16|uint64(event), s.here()
	switch {
	case to != r.self.id && d < r.world.lookahead:
		s.refuse()
	case to != r.self.id:
		at = s.find(to, event)
	case d <= 0:
		r.checkDelay(d, event, r.self)
	}
	s.emit(r.now.Add(d), key, seq, at, b)
	return seq
}

// emit makes an event. One after the window waits for the commit.
func (s *speculator) emit(t sim.Time, key, seq uint64, to place, b sim.Body) {
	if t < s.end {
		s.emitInWindow(&sim.Message{Time: t, Key: key, Seq: seq, Dst: uint64(to), Body: b})
		return
	}
	n := len(s.later)
	s.later = slices.Grow(s.later, 1)[:n+1]
	m := &s.later[n]
	m.Time, m.Dst = t, uint64(to)
	m.Key, m.Seq = key, seq
	m.Body = b
}

// emitInWindow passes an event to the agenda of its receiver's region.
func (s *speculator) emitInWindow(m *sim.Message) {
	r := s.region
	if region := place(m.Dst).region(); region != r.id {
		s.effects = append(s.effects, effect{kind: sentAway, index: s.tellEvent(region, m), region: int32(region)})
		return
	}
	if slot := place(m.Dst).slot(); slot < r.ents.used {
		prefetch.Value(r.ents.at(slot))
	}
	i := s.addEvent(m, r.now)
	s.wake(i)
	s.effects = append(s.effects, effect{kind: sentHere, index: i})
}

// Cancel implements sim.Engine. The queue holds the mark, wherever the event is.
func (s *speculator) Cancel(ref sim.Ref) (isCancelled bool) {
	r := s.region
	if m := (sim.Message{Key: ref.Key}); ref.At == r.now && m.Source() == r.self.id && s.waits(ref) {
		isCancelled = r.queue.CancelTaken(ref)
	} else {
		isCancelled = r.Cancel(ref)
	}
	if isCancelled {
		s.effects = append(s.effects, effect{kind: cancelled, index: int32(len(s.cancellations))})
		s.cancellations = append(s.cancellations, ref)
	}
	return isCancelled
}

// Spawn implements sim.Engine. The region calls logSpawn.
func (s *speculator) Spawn(kind uint16, at sim.Vec) (sim.EntityID, unsafe.Pointer) {
	return s.region.Spawn(kind, at)
}

// logSpawn is called when the current entity has added a child in a slot, and starts the child.
func (s *speculator) logSpawn(slot uint32) {
	r := s.region
	s.fileEntries()
	s.coverSlots()
	s.effects = append(s.effects, effect{kind: spawned, index: int32(slot)})
	if e := r.ents.at(slot); r.kinds[e.kind].start != nil {
		s.emitInWindow(startMessage(r.now, makePlace(r.id, slot, e.gen), e.id))
	}
}

// fileEntries brings the directory up to date, which find does not wait for.
func (s *speculator) fileEntries() {
	if r := s.region; len(r.steps.unfiled) > 0 {
		r.file()
	}
}

// Remove implements sim.Engine. handle calls logRemoval when the handler has returned.
func (s *speculator) Remove() { s.region.Remove() }

// logRemoval takes the current entity out of the space. The entity keeps its slot and its state
// until the commit.
func (s *speculator) logRemoval() {
	r := s.region
	s.effects = append(s.effects, effect{kind: removed, index: int32(r.slot)})
	if r.view != nil {
		x := s.logOwner()
		r.leaveSpace()
		s.logPublication(x)
	}
}

// Stop implements sim.Engine.
func (s *speculator) Stop() { s.postpone() }

// Change implements sim.Engine.
func (s *speculator) Change(*sim.Change) { s.postpone() }

// Patch implements sim.Engine.
func (s *speculator) Patch(sim.Patch) { s.postpone() }

// TouchTile implements sim.Engine. It ends the handler before the tile changes.
func (s *speculator) TouchTile(uint32) { s.refuse() }

// The remaining actions need no entry of their own in the log.

// MissTile implements sim.Engine. Like any failure, it postpones the event.
func (s *speculator) MissTile(tile uint32) { s.region.MissTile(tile) }

// Kind implements sim.Engine.
func (s *speculator) Kind() uint16 { return s.region.Kind() }

// Self implements sim.Engine. The state and the place have been saved.
func (s *speculator) Self() (kind uint16, state unsafe.Pointer, place *sim.Vec) {
	return s.region.Self()
}

// Memos implements sim.Engine. Undo drops the entity's memos, which are then derived anew.
func (s *speculator) Memos() map[any]any { return s.region.Memos() }

// Observe implements sim.Engine. An attempt knows which observations are its own.
func (s *speculator) Observe(series uint16, op sim.Op, v float64) {
	s.region.Observe(series, op, v)
}

// ObserveRow implements sim.Engine.
func (s *speculator) ObserveRow(series uint16, size int) []byte {
	return s.region.ObserveRow(series, size)
}

// Logging implements sim.Engine.
func (s *speculator) Logging() bool { return s.region.Logging() }

// Log implements sim.Engine.
func (s *speculator) Log(line string) { s.region.Log(line) }

// Timer implements sim.Engine. A profile includes the time of events that are undone.
func (s *speculator) Timer() *profile.Timer { return s.region.timer }

// NewPayload implements sim.Engine. The commit frees the payloads that no event needs.
func (s *speculator) NewPayload(b *sim.Body, size int) []byte {
	data := s.spareBlobs.take(size)
	b.A = s.region.blobs.put(data)
	return data
}

// Payload implements sim.Engine.
func (s *speculator) Payload(m *sim.Message) []byte { return s.region.Payload(m) }
