package node

import (
	"sort"
	"unsafe"

	"github.com/simnode/simnode/sim"
)

// This file finds the states and positions that a model sees at the end of a run.

// finalStates yields the states of the final kinds. The world must hold all regions of the run.
func (w *world) finalStates(yield func(id sim.EntityID, kind uint16, state unsafe.Pointer) bool) {
	w.states(func(id sim.EntityID, kind uint16, state unsafe.Pointer) bool {
		return !w.prog.IsFinalKind(kind) || yield(id, kind, state)
	})
}

// sentStates yields the final states as members would send them, which is projected.
func (w *world) sentStates(yield func(id sim.EntityID, kind uint16, state unsafe.Pointer) bool) {
	project, areWhole := w.declared.Project, true
	for kind := range w.prog.Kinds {
		areWhole = areWhole && w.prog.IsFinalKind(uint16(kind)) && project[kind] == nil
	}
	if areWhole {
		w.states(yield)
		return
	}
	w.finalStates(func(id sim.EntityID, kind uint16, state unsafe.Pointer) bool {
		if project[kind] != nil {
			state = project[kind](state)
		}
		return yield(id, kind, state)
	})
}

// wholeStates yields the final states that members have sent as they are, and not projected.
func (a *Assembly) wholeStates(yield func(id sim.EntityID, kind uint16, state unsafe.Pointer) bool) {
	project := a.prog.Declared().Project
	a.each(func(id sim.EntityID, kind uint16, state unsafe.Pointer) bool {
		return project[kind] != nil || yield(id, kind, state)
	})
}

// position returns where an entity is at time t, and false if it does not exist or is of no final
// kind. The world must have a space, and hold all regions of the run.
func (w *world) position(id sim.EntityID, t sim.Time) (sim.Vec, bool) {
	at := w.dir.find(id)
	r, slot := w.rs[at.region()], at.slot()
	// The directory may give nowhere, or the place that a removed entity had.
	if slot >= r.ents.used || r.ents.at(slot).flags&flagLive == 0 || r.ents.at(slot).id != id {
		return sim.Vec{}, false
	}
	if !w.prog.IsFinalKind(r.ents.at(slot).kind) {
		return sim.Vec{}, false
	}
	return r.view.position(slot, t), true
}

// locatedBlock is the block of final states in which a position was last looked up. A pass over the
// states that asks for each one's position thus reads each block once more.
type locatedBlock struct {
	number int
	data   []byte
	// spans lists the spans in data. It is empty if no block has been read.
	spans []stateSpan
}

// position is world.position for the end of the run, the only time for which members send any.
func (a *Assembly) position(id sim.EntityID, _ sim.Time) (sim.Vec, bool) {
	a.check(a.Err())
	a.mu.Lock()
	defer a.mu.Unlock()
	blocks, b := a.sorted.blocks, &a.located
	n := sort.Search(len(blocks), func(i int) bool { return blocks[i].first > id }) - 1
	if n < 0 {
		return sim.Vec{}, false
	}
	if n != b.number || len(b.spans) == 0 {
		data, err := a.spool.read(b.data[:0], blocks[n].spooled)
		a.check(err)
		*b = locatedBlock{n, data, b.spans[:0]}
		for len(data) > 0 {
			s := firstSpan(data)
			b.spans, data = append(b.spans, s), data[len(s):]
		}
	}
	s := b.spans[sort.Search(len(b.spans), func(i int) bool { return b.spans[i].first() > id })-1]
	if id > s.last() {
		return sim.Vec{}, false
	}
	return s.position(int(id - s.first())), true
}
