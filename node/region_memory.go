package node

import "github.com/simnode/simnode/node/internal/eventqueue"

// regionMemory holds the buffers of a region that a later run can reuse. They are most of what a
// small run allocates. The zero value holds none.
type regionMemory struct {
	queue eventqueue.Memory
	obs   *obsBatch
	// entities is not cleared, since the Outcome of the earlier run still reads it.
	entities []entity
}

// release returns the memory of a region that will handle no further event.
func (r *region) release() regionMemory {
	r.obs.take()
	r.obs.sieves = nil
	r.obs.isCached = false
	m := regionMemory{queue: r.queue.Release(), obs: r.obs}
	if len(r.ents.pages) == 1 {
		m.entities = r.ents.pages[0][:r.ents.used]
	}
	return m
}

// allocate gives a new region its buffers, if possible from m.
func (r *region) allocate(m regionMemory) {
	r.queue, r.obs = m.queue.NewQueue(r.world.maxDayWidth()), m.obs
	if r.obs == nil {
		r.obs = new(obsBatch)
	}
	if m.entities != nil {
		clear(m.entities)
		r.ents.pages = []*entityPage{(*entityPage)(m.entities[:entityPageSize])}
	}
}
