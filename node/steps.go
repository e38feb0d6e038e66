package node

import (
	"cmp"
	"slices"
	"unsafe"

	"github.com/simnode/simnode/internal/lots"
	"github.com/simnode/simnode/prefetch"
	"github.com/simnode/simnode/sim"
)

// A phase activates each of its entities by an event that is never queued. These events come last
// among those of the phase's time, so the events that an activation causes without delay run before
// the next one. A phase lasts one instant and no cut can split it, so it leaves nothing to save.

// stepping is a region's place in the phases of a model with steps.
type stepping struct {
	// phase is the index of the next or current phase, and at its time, or Never without steps.
	phase int
	at    sim.Time
	// isOpen is set once turns has been filled for the phase.
	isOpen bool
	// turns lists the entities to activate: the key of the event, and the place of the entity.
	turns []lots.Entry
	// done counts the turns that have been taken.
	done   int
	sorter *lots.Sorter
	// msg is the event of the current turn.
	msg sim.Message
	// lines is memory for prefetchTurns.
	lines []uintptr
}

// seek moves to the first phase at or after t.
func (s *stepping) seek(p *sim.Program, t sim.Time) {
	s.phase, s.at = p.Steps.NextPhase(t)
	s.isOpen = false
}

// runSteps does the work of region.run for a model with phases.
func (r *region) runSteps(bound sim.Time) {
	s := &r.steps
	for {
		r.handle(min(bound, s.at.Add(1)))
		if s.at >= bound || r.events >= r.sliceEnd.Load() {
			return
		}
		if !s.isOpen {
			r.openPhase()
		}
		if r.activate(); s.done == len(s.turns) {
			s.seek(r.world.prog, s.at+1)
		}
	}
}

// openPhase lists the entities of the phase in the order of their turns.
func (r *region) openPhase() {
	s, p := &r.steps, r.world.prog
	phase := &p.Steps.Phases[s.phase]
	s.isOpen, s.done, r.now = true, 0, s.at
	s.msg = sim.Message{Time: s.at, Seq: uint64(phase.Event)}
	r.applyWrites(s.at + 1)

	s.turns = r.members(phase.Kinds, s.turns[:0])
	if p.Steps.Activation == sim.AllAtOnce {
		if r.world.stepwise {
			slices.SortFunc(s.turns, func(a, b lots.Entry) int { return cmp.Compare(a.Lot, b.Lot) })
		}
		return
	}
	seed := p.LotSeed(s.at)
	for i := range s.turns {
		s.turns[i].Lot = lots.Draw(seed, s.turns[i].Lot)
	}
	if s.sorter == nil {
		s.sorter = new(lots.Sorter)
	}
	s.turns = s.sorter.Sort(s.turns)
}

// members fills an empty list with the IDs and places of the region's entities of the given kinds,
// in the order of slots.
func (r *region) members(kinds sim.KindSet, list []lots.Entry) []lots.Entry {
	if kinds&^r.world.tileKinds == 0 {
		for _, slot := range r.tiles.own {
			if e := r.ents.at(slot); kinds>>e.kind&1 != 0 {
				list = append(list, lots.Entry{Lot: uint64(e.id), Value: uint64(makePlace(0, slot, e.gen))})
			}
		}
		return list
	}
	n := 0
	list = slices.Grow(list, len(r.ents.pages)*entityPageSize)
	for i, page := range r.ents.pages {
		room := (*[entityPageSize]lots.Entry)(list[n : n+entityPageSize])
		k := uint(0)
		for j := range page {
			// Write first and count afterwards, since the kind in a slot cannot be predicted.
			e := &page[j]
			room[k%entityPageSize] = lots.Entry{Lot: uint64(e.id), Value: uint64(e.gen)<<slotBits | uint64(i*entityPageSize+j)}
			k += uint(uint8(kinds>>(e.kind&63)) & e.flags & flagLive)
		}
		n += int(k)
	}
	return list[:n]
}

// activate takes turns until the phase or the time slice ends.
func (r *region) activate() {
	s := &r.steps
	m, event := &s.msg, s.msg.Event()
	phaseKey := sim.PhaseKey(0)
	large := r.ents.used >= prefetchTurnsFrom
	for s.done < len(s.turns) && r.events < r.sliceEnd.Load() {
		if large && s.done%turnBatch == 0 {
			r.prefetchTurns()
		}
		turn := s.turns[s.done]
		s.done++
		slot := place(turn.Value).slot()
		e := r.ents.at(slot)
		if e.gen != place(turn.Value).gen() {
			continue // removed earlier in the phase
		}
		m.Key, m.Dst = phaseKey|turn.Lot, turn.Value
		r.slot, r.observed, r.msg, r.self = slot, 0, m, e
		if e.last < r.checkpointedAt || m.Time >= r.load.next || r.world.trace {
			r.slowPath()
		}
		if m.Time != e.last {
			e.last, e.zeroDelays = m.Time, 0
		}
		r.events++
		e.digest = chain(e.digest, mixHead(m, &m.Body))
		r.ctx.Begin(m.Time, e.id, &e.rng, m)
		k, queued := &r.kinds[e.kind], r.queue.n
		k.handlers[event](r.ctx, k.store.At(e.state), m)
		if e.flags&flagRemoving != 0 {
			r.remove(slot, e)
		}
		if r.queue.n != queued && r.queue.peek() == m.Time {
			r.handle(m.Time + 1)
		}
	}
}

const (
	// turnBatch is the number of turns for which prefetchTurns loads data at once.
	turnBatch = 1 << 3
	// prefetchTurnsFrom is the number of entities from which that pays. It is lower than
	// prefetchFrom because a turn has more data than an event, and costs less.
	prefetchTurnsFrom = 4000
)

// prefetchTurns prefetches the headers and places for the batch after the next. For the next batch,
// which has those, it prefetches what they point to.
func (r *region) prefetchTurns() {
	s, hasGrid := &r.steps, r.world.hasGrid
	batch := func(n int) []lots.Entry {
		first := min(s.done+n*turnBatch, len(s.turns))
		return s.turns[first:min(first+turnBatch, len(s.turns))]
	}
	lines := s.lines[:0]
	for _, turn := range batch(2) {
		slot := place(turn.Value).slot()
		if lines = append(lines, uintptr(unsafe.Pointer(r.ents.at(slot)))); r.view != nil {
			lines = append(lines, uintptr(unsafe.Pointer(&r.view.places[slot]))+8)
		}
	}
	for _, turn := range batch(1) {
		slot := place(turn.Value).slot()
		e := r.ents.at(slot)
		if e.flags&flagLive == 0 {
			continue
		}
		lines = append(lines, uintptr(r.kinds[e.kind].store.At(e.state)))
		if hasGrid && r.ents.used >= prefetchFrom {
			lines = r.ctx.Expect(e.kind, &r.view.places[slot], lines)
		} else if v := r.view; v != nil && v.published(slot) && v.scene.Large() {
			v.scene.Expect(v.own(slot).handle)
		}
	}
	prefetch.Lines(lines)
	s.lines = lines
}

// upcoming returns the turn after the next, or nil.
func (s *stepping) upcoming() *lots.Entry {
	if s.done+1 >= len(s.turns) {
		return nil
	}
	return &s.turns[s.done+1]
}
