package node

import (
	"cmp"
	"slices"
	"unsafe"

	"github.com/simnode/simnode/internal/geo/places"
	"github.com/simnode/simnode/node/internal/undo"
	"github.com/simnode/simnode/sim"
)

// windowLog holds what the events of a window have done. Its lists only grow until the commit, and an
// entry that was undone is marked.
type windowLog struct {
	attempts []attempt
	// lastAttempt holds, by slot, the entity's last attempt that has not been undone, or noAttempt.
	lastAttempt []int32
	// hasSkipped is set if an entity may have an attempt although its header is unchanged.
	hasSkipped bool
	states     undo.Log
	// later holds the events after the window, with their receivers' regions. One that was undone has
	// the time Never.
	later         []sim.Message
	effects       []effect
	cancellations []sim.Ref
	undone        uint64

	// These hold the region's values from before the window.
	firstEvent       uint64
	firstObservation int
	committedNow     sim.Time
	binEnd           sim.Time
}

// noAttempt is an index in windowLog.attempts that stands for none.
const noAttempt = -1

// attempt is one turn of an event, with its receiver as it was before.
type attempt struct {
	header entity
	// state holds a copy of a small state.
	state [smallStateWords]uint64
	event int32
	// previous is the entity's attempt before this one, or noAttempt.
	previous int32
	// from says where its entries begin. They end where those of the next attempt begin.
	from logLengths
}

const smallStateWords = 4

// logLengths holds the lengths of the lists of a window.
type logLengths struct {
	states                                undo.Mark
	later, effects, observations, queries int32
}

// effect is an action of a handler that an undo must take back.
type effect struct {
	kind          effectKind
	index, region int32
}

type effectKind uint8

const (
	undoneEffect effectKind = iota
	sentHere                // index is in agenda.events
	sentAway                // index is the number of the event that region was told
	cancelled               // index is in cancellations
	spawned                 // index is the child's slot
	removed                 // index is the slot
	changedOwner            // index is in windowView.owners
)

func (s *speculator) beginLog(floor sim.Time) {
	r := s.region
	s.firstEvent, s.firstObservation = r.events, len(r.obs.obs)
	s.committedNow, s.binEnd = r.now, r.load.holdBin(floor, r.events)
	s.coverSlots()
}

func (s *speculator) coverSlots() {
	for len(s.lastAttempt) < int(s.region.ents.used) {
		s.lastAttempt = append(s.lastAttempt, noAttempt)
	}
}

func (s *speculator) lengths() logLengths {
	return logLengths{
		s.states.Mark(), int32(len(s.later)), int32(len(s.effects)),
		int32(len(s.region.obs.obs)), int32(len(s.queries)),
	}
}

// beginAttempt logs that the entity in a slot has the turn of an event. The caller must save the state.
func (s *speculator) beginAttempt(event, previous int32, slot uint32, e *entity) *attempt {
	n := len(s.attempts)
	s.attempts = slices.Grow(s.attempts, 1)[:n+1]
	x := &s.attempts[n]
	x.header = *e
	x.event, x.previous = event, previous
	x.from = s.lengths()
	s.lastAttempt[slot] = int32(n)
	return x
}

// rollBack undoes the attempts of the entity in a slot from time t on, with all that they have caused in
// this region. Their events wait again.
func (s *speculator) rollBack(slot uint32, t sim.Time) {
	for i := s.lastAttempt[slot]; i != noAttempt; i = s.lastAttempt[slot] {
		x := &s.attempts[i]
		ev := &s.events[x.event]
		if ev.msg.Time < t {
			return
		}
		s.lastAttempt[slot] = x.previous
		if ev.status == handled {
			s.undoAttempt(slot, i)
		}
		s.wake(x.event)
	}
}

// undoAttempt undoes an entity's last attempt.
func (s *speculator) undoAttempt(slot uint32, i int32) {
	r, x := s.region, &s.attempts[i]
	from, to := x.from, s.lengths()
	if int(i)+1 < len(s.attempts) {
		to = s.attempts[i+1].from
	}
	s.undone++
	e := r.ents.at(slot)
	*e = x.header
	if words := s.copies[e.kind].words; words > 0 {
		copy(unsafe.Slice((*uint64)(r.kinds[e.kind].store.At(e.state)), words), x.state[:])
	}
	s.states.Restore(from.states, to.states)
	delete(r.ents.memos, slot)
	for k := from.later; k < to.later; k++ {
		s.later[k].Time = sim.Never
	}
	for k := from.observations; k < to.observations; k++ {
		r.obs.obs[k].Time = sim.Never
	}
	for k := from.queries; k < to.queries; k++ {
		s.queries[k].at = undoneQuery
	}
	for k := to.effects - 1; k >= from.effects; k-- {
		s.undoEffect(s.effects[k])
		s.effects[k].kind = undoneEffect
	}
}

func (s *speculator) undoEffect(x effect) {
	switch x.kind {
	case sentHere:
		s.revoke(x.index)
	case sentAway:
		n := s.noticesFor(int(x.region))
		n.revoked = append(n.revoked, x.index)
	case cancelled:
		s.region.queue.Uncancel(s.cancellations[x.index])
	case spawned:
		s.unspawn(uint32(x.index))
	case changedOwner:
		s.restoreOwner(&s.owners[x.index])
	}
}

// revoke takes back an event whose cause was undone.
func (s *speculator) revoke(i int32) {
	if ev := &s.events[i]; ev.status == handled || ev.status == skipped {
		s.rollBack(place(ev.msg.Dst).slot(), ev.msg.Time)
	}
	s.events[i].status = revoked
}

// unspawn deletes a child. Whoever has learned its ID will be undone too, and the slot's new
// generation keeps their events from another entity meanwhile.
func (s *speculator) unspawn(slot uint32) {
	r := s.region
	s.rollBack(slot, 0)
	e := r.ents.at(slot)
	r.kinds[e.kind].store.Free(e.state)
	r.world.dir.forget(e.id)
	r.ents.remove(slot)
}

// commit ends the window. It undoes the events from the edge on, and does what the others would have
// done to the queue, the outboxes and the view.
func (s *speculator) commit(edge sim.Time) tally {
	r := s.region
	for i := len(s.attempts) - 1; i >= 0 && edge < s.end; i-- {
		s.rollBack(place(s.events[s.attempts[i].event].msg.Dst).slot(), edge)
	}
	s.endPost()
	s.commitView(edge)
	t := tally{kept: s.commitEvents(edge), undone: s.undone, savedBytes: s.states.Copied}
	t.logBytes = uint64(s.states.Bytes())
	s.commitLater()
	s.commitObservations()
	for _, x := range s.effects {
		if x.kind == removed {
			r.remove(uint32(x.index), r.ents.at(uint32(x.index)))
		}
	}
	s.fileEntries()

	if len(s.attempts) > 0 {
		r.ctx.ForgetUndone()
	}
	r.ctx.Redirect(r)
	r.speculating, r.events = nil, s.firstEvent+t.kept
	s.states.Clear()
	s.attempts, s.later = s.attempts[:0], s.later[:0]
	s.effects, s.cancellations = s.effects[:0], s.cancellations[:0]
	s.undone, s.hasSkipped = 0, false
	return t
}

// commitEvents queues the events from the edge on, and returns the number of events that were handled.
func (s *speculator) commitEvents(edge sim.Time) (kept uint64) {
	r, now := s.region, s.committedNow
	for i := range s.events {
		ev := &s.events[i]
		m := &ev.msg
		if slot := place(m.Dst).slot(); int(slot) < len(s.lastAttempt) {
			s.lastAttempt[slot] = noAttempt
		}
		switch {
		case ev.status == handled:
			kept, now = kept+1, max(now, m.Time)
			if m.Time >= s.binEnd {
				r.load.countAhead(m.Time)
			}
		case ev.status == revoked || ev.caused >= edge:
		case m.Time >= edge && ev.caused == fromQueue:
			r.queue.PutBack(m)
			continue
		case m.Time >= edge:
			r.queue.Push(m)
			continue
		case !r.queue.Uncancel(sim.Ref{Key: m.Key, Seq: m.Seq}):
			r.dropped++
		}
		if r.blobs.used > 0 && r.isLarge(m) {
			data := r.blobs.take(m.Body.A)
			if ev.caused != fromQueue { // no checkpoint has seen it
				s.spareBlobs.keep(data)
			}
		}
	}
	r.now = now
	r.load.releaseBin(s.binEnd)
	return kept
}

func (s *speculator) commitLater() {
	r, q := s.region, s.region.queue
	for i := range s.later {
		m := &s.later[i]
		if region := place(m.Dst).region(); region != r.id || m.Time == sim.Never {
			r.post(region, false, m)
		} else if bucket, hasRoom := q.Room(m.Time); hasRoom {
			queued := q.Add(bucket, m.Time)
			*queued = *m
			queued.Dst = uint64(place(m.Dst).inRegion()) | q.Era
		} else {
			q.Push(m)
		}
	}
}

// commitObservations drops the observations that were undone, and sorts the others by time.
func (s *speculator) commitObservations() {
	b, first := s.region.obs, s.firstObservation
	own := b.obs[first:]
	if s.undone > 0 {
		own = slices.DeleteFunc(own, func(o sim.Observation) bool { return o.Time == sim.Never })
		b.obs = b.obs[:first+len(own)]
	}
	for i := 1; i < len(own); i++ {
		if own[i].Time < own[i-1].Time {
			sortByTime(own, i)
			break
		}
	}
	if b.sieves == nil {
		return
	}
	at, _ := slices.BinarySearch(b.placed, first)
	b.placed = b.placed[:at]
	for i := range own {
		if own[i].Op == places.Op {
			b.placed = append(b.placed, first+i)
		}
	}
}

// sortByTime is a stable sort of a list whose first n are in order. They are those of
// the first pass, and so nearly all.
func sortByTime(list []sim.Observation, n int) {
	rest := slices.Clone(list[n:])
	slices.SortStableFunc(rest, func(a, b sim.Observation) int { return cmp.Compare(a.Time, b.Time) })
	for to := len(list) - 1; len(rest) > 0; to-- {
		if last := len(rest) - 1; n > 0 && list[n-1].Time > rest[last].Time {
			n--
			list[to] = list[n]
		} else {
			list[to], rest = rest[last], rest[:last]
		}
	}
}
