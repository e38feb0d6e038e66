package node

import (
	"time"

	"github.com/simnode/simnode/sim"
)

// RegionStats tell people what a region is doing.
type RegionStats struct {
	Region int
	// Now is the time of the last event handled, Next that of the next one, Bound that below which it may
	// run.
	Now, Next, Bound sim.Time
	// Events handled, Queued events that are pending, entities that it owns and ghosts that it shows.
	Events                   uint64
	Queued, Entities, Ghosts int
	// Busy is the wall time for which workers have run it.
	Busy time.Duration
}

func (r *region) stats() RegionStats {
	s := RegionStats{Region: r.id, Now: r.now, Events: r.events, Queued: r.queue.n, Entities: r.ents.len(), Busy: time.Duration(r.busy)}
	if r.view != nil {
		s.Ghosts = r.view.ghosts()
	}
	return s
}

// Stats returns what the member's regions are doing, as of the end of their last turns.
func (p *Part) Stats() (list []RegionStats) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, r := range p.own {
		s := p.stats[r.id]
		s.Next, s.Bound = p.next[r.id], p.bounds[r.id]
		list = append(list, s)
	}
	return list
}
