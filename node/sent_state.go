package node

import (
	"fmt"

	"github.com/simnode/simnode/internal/base/bytesize"
	"github.com/simnode/simnode/sim"
)

// maxSentState is the size in bytes of the largest encoded state that a member sends. It leaves
// room for the rest of a message on a link.
const maxSentState = 2e9

// checkSent returns an error that names an entity if its state is too large to be sent.
func (w *world) checkSent(id sim.EntityID, kind uint16, state []byte) error {
	if len(state) <= w.members.maxState {
		return nil
	}
	return fmt.Errorf("the state of entity %d of kind %s has %s, but nodes send one another at most %s: "+
		"divide the state among several entities, or run in one process",
		id, w.prog.Kinds[kind].Name, bytesize.Format(uint64(len(state))), bytesize.Format(uint64(w.members.maxState)))
}

// checkArrivals applies checkSent to the entities in parcels.
func (w *world) checkArrivals(parcels []*parcel) error {
	for _, p := range parcels {
		for _, a := range p.arrivals {
			if err := w.checkSent(a.header.id, a.header.kind, a.state); err != nil {
				return err
			}
		}
	}
	return nil
}
