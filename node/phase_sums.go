package node

import (
	"sync"

	"github.com/simnode/simnode/sim"
)

// phaseSums holds one patch for each total, to which all regions of a single process add what a
// phase has added. A patch from each region to each would cost the square of their number.
//
// The region that ends the phase first sends the patch to all. None applies it before its bound has
// passed the patch's time, and by then every region has ended the phase.
type phaseSums struct {
	mu     sync.Mutex
	byTile map[uint32]sim.Patch
}

// shareSums passes on the patches that the region's phase has made to totals.
func (r *region) shareSums(patches []sim.Patch) {
	r.ctx.Seal() // other regions may now add to the words
	for _, p := range patches {
		if isFirst := r.world.phaseSums.add(p, r.world.declared.AddSums); isFirst {
			r.sendPatch(p)
		}
	}
}

// add adds a patch to that of its total and time, or reports that it is the first.
func (s *phaseSums) add(p sim.Patch, addSums func(into, from []uint64)) (isFirst bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if first, ok := s.byTile[p.Tile]; ok && first.Visible == p.Visible {
		addSums(first.Words, p.Words)
		return false
	}
	if s.byTile == nil {
		s.byTile = map[uint32]sim.Patch{}
	}
	s.byTile[p.Tile] = p
	return true
}
