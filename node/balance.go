package node

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/simnode/simnode/loadbalance"
	"github.com/simnode/simnode/partition"
	"github.com/simnode/simnode/sim"
)

// Balanced is what load balancing did in a run, since it last resumed.
type Balanced struct {
	// Map is the one in use at the end; nil without a space. Its version is 1 more than the number of changes.
	Map *partition.Map
	// Moved is how many entities changed region at the cuts that adopted a map, MostMoved how many at one cut. On several
	// nodes MostMoved is an upper bound.
	Moved, MostMoved int
	// LongestPause is the wall time of the longest of those cuts.
	LongestPause time.Duration
}

func (b *Balanced) add(moved int, pause time.Duration) {
	b.Moved, b.MostMoved, b.LongestPause = b.Moved+moved, max(b.MostMoved, moved), max(b.LongestPause, pause)
}

// counters returns those of the regions of this process, as their last turns or the last cut left them.
func (c *crew) counters() []loadbalance.Counters {
	list := make([]loadbalance.Counters, len(c.own))
	for k, r := range c.own {
		s := &c.stats[r.id]
		list[k] = loadbalance.Counters{Busy: s.Busy, Events: s.Events, Entities: s.Entities, Ghosts: max(s.Ghosts, 0)}
		if c.turnEvents > 0 { // no wall time is measured
			list[k].Busy = time.Duration(s.Events) * time.Millisecond
		}
	}
	return list
}

// recount updates the stats while no region runs.
func (c *crew) recount() {
	for _, r := range c.own {
		c.stats[r.id] = r.stats()
	}
}

// newBalancer returns the balancer of a run in one process that starts at time t.
func (c *conductor) newBalancer(p loadbalance.Policy, t sim.Time) *loadbalance.Balancer {
	w := c.w
	if w.space == nil || w.regions == 1 {
		p = loadbalance.Policy{}
	}
	b := loadbalance.New(p.AtLeast(w.lookahead), []loadbalance.Node{{Regions: w.regions, Workers: c.workers}}, w.margin, t)
	c.recount()
	b.Observe(0, t, c.counters())
	return b
}

// watchLoad brings a cut about if the load calls for a new map.
func (c *conductor) watchLoad() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.balancer.Observe(time.Since(c.made), c.reached(), c.counters())
	if c.balancer.Urgent() && !c.halted && !c.over {
		c.setHold(true)
	}
}

// rebalance makes the cut at time t one that adopts a better map, if one is due and found, and reports whether it did.
func (c *conductor) rebalance(t sim.Time) bool {
	if !c.balancer.Due(time.Since(c.made), t) {
		return false
	}
	w, begun := c.w, time.Now()
	change := c.balancer.Plan(time.Since(c.made), t, w.pmap, c.counters(), w.samples(t))
	if change == nil {
		return false
	}
	w.remap(change.Map)
	moved := c.reshape(t)
	c.check(c.restart(context.Background(), t))
	c.recount()
	c.balanced.add(moved, time.Since(begun))
	c.balancer.Adopted(time.Since(c.made), time.Since(begun), c.counters())
	return true
}

// restart makes a new solver for the current map, at a cut at time t. Earlier grants are void.
func (c *conductor) restart(ctx context.Context, t sim.Time) error {
	s, err := c.w.solver(ctx)
	if err != nil {
		return err
	}
	c.solver = s
	return s.Resume(slices.Repeat([]sim.Time{t}, c.w.regions), c.nexts())
}

// Remap sets the encoded map that the cut about to begin adopts. No region is running.
func (p *Part) Remap(encoded []byte) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.remapping = time.Now()
	m, err := p.w.decodeMap(encoded)
	if err != nil {
		return err
	}
	p.w.remap(m)
	p.shape = p.w.shape(context.Background())
	p.w.members.ahead, err = p.w.closed(context.Background())
	return err
}

// Counters returns those of each of the member's regions.
func (p *Part) Counters() []loadbalance.Counters {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.counters()
}

// Samples returns samples of each of the member's regions, which have all reached time t and are not running.
func (p *Part) Samples(t sim.Time) [][]loadbalance.Sample {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.barred = true
	p.calm()
	p.barred = false
	defer p.changed()
	for _, r := range p.own {
		p.takeInbox(r)
	}
	return p.w.samples(t)
}

// decodeMap reads a map that must fit this run.
func (w *world) decodeMap(encoded []byte) (*partition.Map, error) {
	m := new(partition.Map)
	switch err := m.UnmarshalBinary(encoded); {
	case err != nil:
		return nil, err
	case w.space == nil || m.Space().Spec() != w.space.Spec():
		return nil, errors.New("internal error: the new map is of another space")
	case m.Len() != w.regions:
		return nil, fmt.Errorf("internal error: a map of %d regions for a run with %d", m.Len(), w.regions)
	}
	return m, nil
}

// remap replaces the map. The next reshape, which must come before any event, moves entities and ghosts to fit it.
func (w *world) remap(m *partition.Map) { w.pmap, w.remapped = m, true }

// remnants lists what regions of this process still show of removed entities. They have no owner to renew their ghosts, so
// with a new map every region gets them, as after a restore. They vanish within one lookahead.
func (w *world) remnants() (list []*ghost) {
	listed := map[sim.EntityID]bool{} // looked up, never iterated
	for _, r := range w.local() {
		here := map[sim.EntityID]*ghost{} // the same
		r.view.eachPending(func(p *publication) {
			if p.final && !listed[p.id] {
				g := &ghost{id: p.id}
				g.seen, g.visible = r.view.seen(p.id)
				list, here[p.id], listed[p.id] = append(list, g), g, true
			}
		})
		if len(here) == 0 {
			continue
		}
		r.view.eachPending(func(p *publication) {
			if g := here[p.id]; g != nil {
				g.waiting = append(g.waiting, *p)
			}
		})
	}
	return list
}

// showRemnants shows removed entities in every region of this process that lacks them.
func (w *world) showRemnants(list []*ghost, t sim.Time) {
	if len(list) == 0 {
		return
	}
	local := w.local()
	for _, r := range local {
		has := map[sim.EntityID]bool{} // looked up, never iterated
		r.view.eachPending(func(p *publication) {
			if p.final {
				has[p.id] = true
			}
		})
		for _, g := range list {
			if !has[g.id] {
				r.view.welcome(g, t)
			}
		}
	}
	// Their last region may now be too far away to send to; see route.
	for _, g := range list {
		w.dir.set(g.id, makePlace(local[0].id, maxSlots, 1))
		w.dir.forget(g.id)
	}
}
