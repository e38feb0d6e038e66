package node

import (
	"github.com/simnode/simnode/internal/base/agents"
	"github.com/simnode/simnode/sim"
)

// eachBatch yields the chosen agents of each entity of a kind that has some, in no particular order
// of the entities. w.declared.Agents must have a table for the kind. The region must not be running
// on another goroutine, and a batch is valid only during the call.
func (r *region) eachBatch(kind uint16, s agents.Selection, yield func(holder sim.EntityID, b *agents.Batch)) {
	table := r.world.declared.Agents[kind]
	var b agents.Batch
	r.ents.each(func(_ uint32, e *entity) {
		if e.kind != kind {
			return
		}
		if b.Select(table, r.kinds[kind].store.At(e.state), s); b.Len() > 0 {
			yield(e.id, &b)
		}
	})
}
