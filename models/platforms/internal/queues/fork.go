package queues

import (
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// This file declares how parts adjust their states and pending events at a fork.

// noHolding is a special payload of resource.end. Instead of ending a holding, the event applies
// the capacity that a fork has set.
const noHolding = 0

// declareForks lets a fork change the queue limit, and also the capacity if it is a fixed number
// and no rule calls resize.
func (r *resource) declareForks() {
	r.slot.Adjustable("queue")
	r.slot.Later(func() {
		capacity, fixed := r.Capacity.Fixed()
		if !fixed || r.resizing.Used() {
			return
		}
		r.slot.Adjustable("capacity")
		r.slot.OnFork(func(p *platform.Platform) {
			if float64(r.state.Of(p).Capacity) != capacity {
				r.end.Schedule(p.Context(), 0, noHolding)
			}
		})
	})
}

// declareForks lets a fork change a capacity that is fixed.
func (b *buffer) declareForks() {
	resize := platform.DefineEvent(b.slot, "resize", sim.State,
		func(p *platform.Platform, _ sim.None) { b.applyCapacity(p) })
	if _, fixed := b.Capacity.Fixed(); !fixed {
		return
	}
	b.slot.Adjustable("capacity")
	b.slot.OnFork(func(p *platform.Platform) {
		if b.state.Of(p).Capacity != b.whole(p, "capacity", b.Capacity) {
			resize.Schedule(p.Context(), 0, sim.None{})
		}
	})
}
