package platforms

import (
	"math"

	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// declareShortest declares the function by which a ticket chooses among several resources.
func (t *ticket) declareShortest() {
	const doc = "the platform whose resource had the lowest (waiting + paused + busy) / capacity one lookahead ago; the " +
		"first in a tie"
	shortest := platform.Function(t.slot, "shortest", "", doc, t.shortest).Drifts()
	shortest.OnUse(func(u platform.Use) {
		t.slot.Later(func() {
			for _, r := range t.resources {
				if r.slot.Spawned() {
					u.Errorf("list them under platforms",
						"platforms with %s are spawned, so other platforms cannot read their queues", r.slot)
				}
				r.line.posted.waiting.Use()
				r.line.posted.busy.Use()
				r.line.posted.capacity.Use()
				r.postedPaused.Use()
			}
		})
	})
}

func (t *ticket) shortest(p *platform.Platform, _ sim.None) (best sim.EntityID) {
	least := math.Inf(1)
	for _, r := range t.resources {
		for _, id := range r.line.posted.waiting.Platforms() {
			crowding := r.crowding(p, id)
			if best == 0 || crowding < least || crowding == least && id < best {
				best, least = id, crowding
			}
		}
	}
	return best
}

// crowding returns the demand for each unit of capacity, as the platform with an ID has posted it.
func (r *resource) crowding(p *platform.Platform, id sim.EntityID) float64 {
	capacity, _ := r.line.posted.capacity.Of(p, id)
	if capacity == 0 {
		return math.Inf(1)
	}
	waiting, _ := r.line.posted.waiting.Of(p, id)
	paused, _ := r.postedPaused.Of(p, id)
	busy, _ := r.line.posted.busy.Of(p, id)
	return float64(waiting+paused+busy) / float64(capacity)
}
