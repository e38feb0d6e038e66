package node

import (
	"cmp"
	"slices"
	"sort"

	"github.com/simnode/simnode/sim"
)

// This file finds the positions of entities at the end of a run.

// position returns where an entity is at time t, and false if it does not exist. The world must
// have a space, and hold all regions of the run.
func (w *world) position(id sim.EntityID, t sim.Time) (sim.Vec, bool) {
	at := w.dir.find(id)
	r, slot := w.rs[at.region()], at.slot()
	// The directory may give nowhere, or the place that a removed entity had.
	if slot >= r.ents.used || r.ents.at(slot).flags&flagLive == 0 || r.ents.at(slot).id != id {
		return sim.Vec{}, false
	}
	return r.view.position(slot, t), true
}

// locatedBlock is the block of final states in which a position was last looked up. A pass over the
// states that asks for each one's position thus reads each block once more.
type locatedBlock struct {
	number int
	data   []byte
	// states lists the states in data. It is empty if no block has been read.
	states []finalState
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
	if n != b.number || len(b.states) == 0 {
		data, err := a.sorted.spool.read(b.data[:0], blocks[n].spooled)
		a.check(err)
		*b = locatedBlock{n, data, b.states[:0]}
		for len(data) > 0 {
			s := a.firstState(data)
			b.states, data = append(b.states, s), data[len(s):]
		}
	}
	i, ok := slices.BinarySearchFunc(b.states, id, func(s finalState, id sim.EntityID) int { return cmp.Compare(s.id(), id) })
	if !ok {
		return sim.Vec{}, false
	}
	return b.states[i].position(), true
}
