package node

import (
	"github.com/simnode/simnode/internal/base/lots"
	"github.com/simnode/simnode/sim"
)

// With sim.InBatches, the engine runs each batch as a phase of its own. An entity's batch follows
// from its ID and the time of the phase's first batch. So a cut between two batches leaves nothing
// to save, and a region may deal its entities again at any time.
//
// A child must have no turn in the phase of its birth. It therefore gets the first of its parent's
// next IDs whose batch has begun already.

// batches is a region's place in the batches of its next or current phase.
type batches struct {
	// kinds are those that are dealt into batches. There are none if the phase has no batches.
	kinds sim.KindSet
	// index is that of the next or current batch.
	index int
	seed  uint64
	// dealt lists the region's entities by batch, if isDealt is set. Some may have left since.
	dealt   [lots.Batches][]lots.Entry
	isDealt bool
}

// seek moves to the entry of Steps.Phases that has an index and runs at a time.
func (b *batches) seek(p *sim.Program, entry int, at sim.Time) {
	b.kinds = 0
	if at == sim.Never {
		return
	}
	phases, first := p.Steps.Phases, entry
	for first > 0 && phases[first-1].Event == phases[entry].Event {
		first--
	}
	if first+1 == len(phases) || phases[first+1].Event != phases[entry].Event {
		return
	}
	b.kinds = phases[first+1].Kinds
	b.index = entry - first
	b.seed = p.LotSeed(at.Add(phases[first].Offset - phases[entry].Offset))
	if b.index == 0 {
		b.isDealt = false
	}
}

// batch is members for the open batch. Kinds that are not dealt take part as a whole.
func (r *region) batch(kinds sim.KindSet) []lots.Entry {
	s := &r.steps
	b := &s.batches
	if !b.isDealt {
		for i := range b.dealt {
			b.dealt[i] = b.dealt[i][:0]
		}
		s.listed = r.members(b.kinds, s.listed)
		for _, member := range s.listed {
			list := &b.dealt[lots.Batch(b.seed, member.Lot)]
			*list = append(*list, member)
		}
		b.isDealt = true
	}
	s.listed = r.members(kinds&^b.kinds, s.listed)
	b.dealt[b.index] = append(b.dealt[b.index], s.listed...)
	return b.dealt[b.index]
}

// hasTurnAhead reports whether a phase has begun, and a later batch of it would activate an entity.
func (s *stepping) hasTurnAhead(id sim.EntityID, kind uint16) bool {
	b := &s.batches
	if b.kinds>>kind&1 == 0 {
		return false
	}
	begun := b.index
	if s.isOpen {
		begun++
	}
	return begun > 0 && lots.Batch(b.seed, uint64(id)) >= begun
}
