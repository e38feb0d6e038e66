package node

import (
	"cmp"
	"slices"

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

// position is world.position for the end of the run, the only time for which members send any.
func (a *Assembly) position(id sim.EntityID, _ sim.Time) (sim.Vec, bool) {
	i, ok := slices.BinarySearchFunc(a.final, id, func(s finalState, id sim.EntityID) int { return cmp.Compare(s.id, id) })
	if !ok {
		return sim.Vec{}, false
	}
	return a.positions[a.final[i].kind][a.final[i].at], true
}
