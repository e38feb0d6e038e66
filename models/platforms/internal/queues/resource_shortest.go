package queues

import (
	"math"

	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// declarePostings declares what other platforms can read. With a lookahead, the postings that
// shortest uses and their order are part of released checkpoints.
func (r *resource) declarePostings() {
	posted := &r.line.posted
	paused := r.slot.Post("paused",
		"the number of interrupted requests that are waiting to resume", r.paused)
	demand := r.slot.Post("demand", "the sum of waiting, paused and busy",
		func(p *platform.Platform) int {
			return r.line.count(p) - r.line.overdueJobs(p) + r.state.Of(p).Busy
		})
	r.postedLoad = []*platform.Posting{posted.waiting, posted.busy, posted.capacity, paused}
	if r.slot.World().Instant() {
		r.postedLoad = []*platform.Posting{demand, posted.capacity}
	}
}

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
				for _, posting := range r.postedLoad {
					t.slot.Reads(posting)
				}
			}
		})
	})
}

func (t *ticket) shortest(p *platform.Platform, _ sim.None) (best sim.EntityID) {
	least := math.Inf(1)
	for _, r := range t.resources {
		for _, id := range r.line.posted.capacity.Platforms() {
			crowding := r.crowding(p, id)
			if best == 0 || crowding < least || (crowding == least && id < best) {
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
	demand := 0
	for _, posting := range r.postedLoad {
		if posting != r.line.posted.capacity {
			value, _ := posting.Of(p, id)
			demand += value
		}
	}
	return float64(demand) / float64(capacity)
}
