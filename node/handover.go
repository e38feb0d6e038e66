package node

import (
	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/internal/base/paging"
	"github.com/simnode/simnode/sim"
)

// handover passes all states to the regions of the next world, by kind. An image that is taken
// meanwhile holds a ticket in place of each state. So a change of regions copies no more than a few
// states at a time, and a fault in a model's own encoding cannot make results depend on it.
type handover []declared.Handover

// startHandover takes the states out of the regions, for a world with so many regions. The entities
// get tickets in place of their indexes.
func (w *world) startHandover(regions int) {
	for k, kind := range w.prog.Kinds {
		var stores []any
		for _, r := range w.rs {
			stores = append(stores, r.kinds[k].store)
		}
		// As at the start, small states move to keep those of a region together. In a file they
		// would have to be read back.
		size := w.rs[0].kinds[k].store.Size()
		isPaged := w.declared.Paging != nil && paging.CanHold(kind.StateType())
		moves := regions > 1 && size < unmovedState && !isPaged
		w.handover = append(w.handover, w.declared.StartHandover(stores, moves))
	}
	for _, r := range w.rs {
		r.ents.each(func(_ uint32, e *entity) { e.state = w.handover[e.kind].Claim(r.id, e.state) })
	}
}

// appendState appends what a record holds of an entity's state: its encoding, or its ticket.
func (r *region) appendState(dst []byte, e *entity) []byte {
	if r.world.handover != nil {
		return le.AppendUint32(dst, e.state)
	}
	return r.kinds[e.kind].store.Append(dst, e.state)
}

// newStore returns a region's store for a restore to fill.
func (w *world) newStore(kind int) *sim.Store {
	if w.handover != nil {
		return w.handover[kind].NewStore().(*sim.Store)
	}
	return w.prog.Kinds[kind].NewStore()
}

// loadState reverses appendState, and returns the index of the state in the region's store.
func (r *region) loadState(kind uint16, data []byte) (uint32, error) {
	w, store := r.world, r.kinds[kind].store
	if w.handover != nil {
		return w.handover[kind].Give(store, le.Uint32(data)), nil
	}
	w.countRestored(len(data))
	i := store.Add()
	return i, store.Load(i, data)
}

// endHandover ends the handover, if there is one, once all entities have their states.
func (w *world) endHandover() {
	for _, h := range w.handover {
		h.End()
	}
	w.handover = nil
}

// restoreOnce is Restore for an image that is not needed again. It drops each chunk once that has
// been read.
func (m *Image) restoreOnce(states handover) *Restore {
	r := &Restore{At: m.At, handover: states}
	for _, chunks := range m.Regions {
		r.Regions = append(r.Regions, func(yield func(uint64, byte, []byte) error) error {
			for i, c := range chunks {
				chunks[i].Data = nil
				if err := yield(c.Number, c.Kind, c.Data); err != nil {
					return err
				}
			}
			return nil
		})
	}
	return r
}
