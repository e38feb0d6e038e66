package node

import (
	"time"

	"github.com/simnode/simnode/sim"
)

// RegionStats describes a region's activity, for display.
type RegionStats struct {
	Region int
	// Now is the time of the last event handled, Next the time of the next event, and Bound the
	// time before which the region may run.
	Now, Next, Bound sim.Time
	// Events is the number of events handled.
	Events uint64
	// Queued, Entities and Ghosts count the region's pending events, own entities and ghosts.
	Queued, Entities, Ghosts int
	// Busy is the wall time for which workers have run the region.
	Busy time.Duration
}

func (r *region) stats() RegionStats {
	s := RegionStats{
		Region: r.id, Now: r.now, Events: r.events, Queued: r.queue.Len() + len(r.births.waiting()),
		Entities: r.ents.len(), Busy: r.load.busy,
	}
	if r.view != nil {
		s.Ghosts = r.view.ghosts()
	}
	return s
}

// Stats returns the statistics of the member's regions, as of the end of their last time slices.
func (p *Part) Stats() (list []RegionStats) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, r := range p.own {
		s := p.stats[r.id]
		s.Next, s.Bound = p.next[r.id], max(min(p.bounds[r.id], p.sumsDue()), p.committed)
		list = append(list, s)
	}
	return list
}
