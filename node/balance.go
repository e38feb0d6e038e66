package node

import (
	"context"
	"slices"
	"time"

	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/loadbalance"
	"github.com/simnode/simnode/partition"
	"github.com/simnode/simnode/sim"
)

// Balanced describes what load balancing did since the run started or last resumed.
type Balanced struct {
	// Map is the map in use at the end, or nil for one region without a space. Its version is the
	// number of changes plus 1. If the entities are dealt out at the end, it is the first map.
	Map *partition.Map
	// Moved is the number of entities that migrated at cuts that adopted a new map or dealt them out,
	// and MostMoved the largest number at one such cut. On several nodes, MostMoved is an upper bound.
	Moved, MostMoved int
	// LongestPause is the wall time of the longest cut that adopted a new map.
	LongestPause time.Duration
}

func (b *Balanced) add(moved int, pause time.Duration) {
	b.Moved += moved
	b.MostMoved = max(b.MostMoved, moved)
	b.LongestPause = max(b.LongestPause, pause)
}

// counters returns the load counters of the local regions, as of their last time slice or the last
// cut.
func (c *scheduler) counters() []loadbalance.Counters {
	list := make([]loadbalance.Counters, len(c.own))
	for k, r := range c.own {
		s := &c.stats[r.id]
		list[k] = loadbalance.Counters{Busy: s.Busy, Events: s.Events, Entities: s.Entities, Ghosts: max(s.Ghosts, 0)}
		if c.slices.fixedBudget > 0 { // wall time is not measured in this mode
			list[k].Busy = time.Duration(s.Events) * time.Millisecond
		}
	}
	return list
}

// recount refreshes the statistics of the local regions. No region may be running.
func (c *scheduler) recount() {
	for _, r := range c.own {
		c.stats[r.id] = r.stats()
	}
}

// newBalancer returns the balancer of a run in one process that starts at time t.
func (c *localRun) newBalancer(p loadbalance.Policy, t sim.Time) *loadbalance.Balancer {
	w := c.w
	if w.placement.Map == nil || w.regions == 1 || w.placement.IsDealt {
		p = loadbalance.Policy{}
	}
	nodes := []loadbalance.Node{{Regions: w.regions, Workers: min(w.team.Size(), w.regions)}}
	b := loadbalance.New(p.AtLeast(w.lookahead), nodes, w.margins.Local, t)
	b.SetTimes(w.lookahead, w.prog.End)
	c.recount()
	b.Observe(c.balancerTime(), t, c.counters())
	return b
}

// watchLoad passes the current load to the balancer, and forces a cut if a new map is urgent.
func (c *localRun) watchLoad() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.ready.looking > 0 {
		return
	}
	c.balancer.Observe(c.balancerTime(), c.reached(), c.counters())
	if c.balancer.CannotWaitFor(c.goal) && !c.interrupted && !c.over {
		c.setHold(true)
	}
}

// rebalance adopts a new map at the cut at time t, if balancing is due and finds a better map. It
// reports whether the map changed.
func (c *localRun) rebalance(t sim.Time) bool {
	if !c.balancer.Due(c.balancerTime(), t) {
		return false
	}
	w, started := c.w, c.balancerTime()
	samples := w.samples(t)
	if w.tolls != nil {
		w.tolls.forPlan(c.scheduler, samples)
	}
	change := c.balancer.Plan(started, t, w.placement.Map, c.counters(), samples)
	if change == nil {
		return false
	}
	w.remap(change.Map)
	moved := c.reshape(t)
	c.check(c.resetSolver(context.Background(), t))
	c.recount()
	w.team.Ledger.Enter(parallel.Cuts) // books the time so far
	pause := c.balancerTime() - started
	c.balanced.add(moved, pause)
	c.balancer.Adopted(started+pause, pause, c.counters())
	return true
}

// resetSolver makes a new solver for the current map, at a cut at time t. Earlier grants are void.
func (c *localRun) resetSolver(ctx context.Context, t sim.Time) error {
	s, err := c.w.solver(ctx)
	if err != nil {
		return err
	}
	c.solver = s
	c.resetEffects()
	return s.Resume(slices.Repeat([]sim.Time{t}, c.w.regions), c.nextTimes())
}

// Remap replaces the map with the encoded one. The next call of Cut moves entities and ghosts to
// match it. No region may be running.
func (p *Part) Remap(encoded []byte) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.remapping = time.Now()
	m, err := p.w.placement.Decode(encoded)
	if err != nil {
		return err
	}
	p.w.remap(m)
	return p.followMap(context.Background())
}

// Counters returns the load counters of each of the member's regions.
func (p *Part) Counters() []loadbalance.Counters {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.counters()
}

// Samples returns load samples of each of the member's regions. All of them must have reached time
// t, and none may be running.
func (p *Part) Samples(t sim.Time) [][]loadbalance.Sample {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.capture.blocked = true
	p.waitForCapture()
	p.capture.blocked = false
	defer p.changed()
	for _, r := range p.own {
		p.takeInbox(r)
	}
	return p.w.samples(t)
}

// remap replaces the map. The caller must call reshape, which moves entities and ghosts to match
// it, before any event runs.
func (w *world) remap(m *partition.Map) {
	w.placement.Map, w.remapped = m, true
	if w.space != nil {
		w.margins.SetMap(m)
	}
	for _, r := range w.local() {
		clear(r.costs.seconds) // the entities that arrive would have none
	}
}

// remnants lists the removed entities whose removal is not yet visible in some local region. They
// have no owner to update their ghost lists, so after a change of map every region gets a ghost of
// them, as after a restore. They disappear within one lookahead.
func (w *world) remnants() (list []*ghost) {
	listed := map[sim.EntityID]bool{} // looked up, never iterated
	for _, r := range w.local() {
		here := map[sim.EntityID]*ghost{} // looked up, never iterated
		r.view.eachPending(func(p *publication) {
			if p.final && !listed[p.id] {
				g := &ghost{id: p.id}
				g.seen, g.visible = r.view.seen(p.id)
				list = append(list, g)
				here[p.id] = g
				listed[p.id] = true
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

// showRemnants adds ghosts of removed entities to every local region that lacks them.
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
				r.view.addGhost(g, t)
			}
		}
	}
	// Mark the entities as removed, since their last region may now be too far away to send to. See
	// route.
	for _, g := range list {
		w.dir.set(g.id, makePlace(local[0].id, maxSlots, 1))
		w.dir.forget(g.id)
	}
}
