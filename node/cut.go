package node

import (
	"slices"
	"sync"

	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
)

func (w *world) cutSchedule() lbts.Cuts {
	return lbts.Cuts{Regions: w.regions, End: w.prog.End, Every: w.cutEvery, StopEvery: w.prog.StopEvery}
}

// cut is done at time t, below which every event has run, while no region runs: entities that left
// their region go to the one they are in, with their pending events, and boundary lists are made
// anew.
func (c *conductor) cut(t sim.Time) {
	w := c.w
	for _, r := range w.rs {
		c.takeInbox(r)
	}
	if !c.rebalance(t) && (t >= c.reshaped.Add(w.cutEvery) || t >= c.stopAt) {
		c.reshape(t)
		c.check(c.solver.Reopen(t, nil, c.nexts()))
	} // else it is for a checkpoint, and nothing changes hands: what was granted beyond it stays granted
	if c.saver.isDue(t) {
		c.save(t)
	}
	if w.atCut != nil {
		w.atCut(t)
	}
	c.setCut(t)
	c.changed()
}

// reshape lets entities change hands at a cut at time t and returns how many did.
func (c *conductor) reshape(t sim.Time) int {
	migrated, _ := c.w.reshape(t)
	c.migrated += migrated
	c.cuts++
	c.reshaped = t
	return migrated
}

// nexts lists the next event of every region.
func (c *conductor) nexts() []sim.Time {
	next := make([]sim.Time, len(c.w.rs))
	for i, r := range c.w.rs {
		next[i] = r.next()
	}
	return next
}

// reshape does the share of the process in a cut at time t: boundary lists are made anew for the time
// until the next cut, and entities that are in another region than the one that owns them are handed
// over. What is for other members is put into their parcels. It returns how many entities changed region.
func (w *world) reshape(t sim.Time) (migrated int, out []*parcel) {
	if w.members != nil {
		out = make([]*parcel, w.members.n)
		for i := range out {
			out[i] = new(parcel)
		}
	}
	if w.space == nil {
		return 0, out
	}
	// All regions first: an entity that has been handed over must not be looked at again.
	leaving, renewals := make([][]leaver, w.regions), make([][]renewal, w.regions)
	w.eachView(t, func(_ int, r *region) { leaving[r.id], renewals[r.id] = r.survey(t) })
	if w.remapped {
		w.remapped = false
		remnants := w.remnants()
		w.showRemnants(remnants, t)
		for _, p := range out {
			p.remnants = remnants
		}
	}
	for _, r := range w.local() {
		waiting := r.pendingOf(renewals[r.id])
		for _, n := range renewals[r.id] {
			w.renew(r, n.slot, n.boundary, waiting, t, out)
		}
	}
	for _, r := range w.local() {
		migrated += len(leaving[r.id])
		w.migrate(r, leaving[r.id], out)
	}
	return migrated, out
}

// eachView brings the view of each region of this process up to time t and calls f with the region and its index among
// them. Large regions are done side by side.
func (w *world) eachView(t sim.Time, f func(k int, r *region)) {
	var group sync.WaitGroup
	for k, r := range w.local() {
		do := func() {
			r.view.advance(t)
			f(k, r)
		}
		// While a checkpoint is being written, advance may encode states, and a model's panic must reach the caller.
		if r.due != nil {
			r.view.advance(t)
		}
		if r.view.scene.Large() {
			group.Go(do)
		} else {
			do()
		}
	}
	group.Wait()
}

// leaver is an entity that has left its region, or whose region has left it.
type leaver struct {
	slot uint32
	to   int
}

// migrate hands over the entities that leave a region.
func (w *world) migrate(r *region, leaving []leaver, out []*parcel) {
	if len(leaving) == 0 {
		return
	}
	to := make(map[uint32]*destination, len(leaving)) // looked up, never iterated
	leaves := newSlotSet(r.ents.used)                 // much faster to ask
	for _, l := range leaving {
		leaves.add(l.slot)
		to[l.slot] = w.handOver(r, l, out)
	}
	r.view.disown(leaving)
	r.queue.extract(leaves, func(m *sim.Message, cancelled bool) bool {
		if slot := place(m.Dst).slot(); leaves.has(slot) && r.ents.at(slot).gen == place(m.Dst).gen() {
			r.forward(m, to[slot], cancelled)
			return true
		}
		return false
	})
	for _, l := range leaving {
		r.vacate(l.slot)
	}
}

// destination is where an entity goes: a place in a region of this process, or the parcel of a member.
type destination struct {
	at     place
	packed *packed
}

// handOver hands an entity over to the region that it is in. The slot here stays until its events have
// been forwarded.
func (w *world) handOver(r *region, l leaver, out []*parcel) *destination {
	r.touch(l.slot)
	id := r.ents.at(l.slot).id
	for i, p := range out {
		if i != w.members.me {
			p.moves = append(p.moves, move{id, l.to})
		}
	}
	if w.isLocal(l.to) {
		return &destination{at: r.handOver(l.slot, w.rs[l.to])}
	}
	p, a := out[w.members.owner[l.to]], r.pack(l.slot, l.to)
	p.arrivals = append(p.arrivals, a)
	w.dir.set(id, makePlace(l.to, 0, 0))
	return &destination{packed: a}
}

// handOver copies an entity with its state and publication to another region and returns its place
// there. The slot here stays until its events have been forwarded.
func (r *region) handOver(slot uint32, to *region) place {
	e := r.ents.at(slot)
	there := to.settle(e.id, e.kind, r.view.places[slot])
	n := to.ents.at(there)
	gen := n.gen
	*n = *e
	n.gen = gen
	n.state = to.kinds[e.kind].store.Take(r.kinds[e.kind].store, e.state)
	to.view.setLead(there, r.view.lead(slot))
	if r.view.published(slot) {
		m := r.view.latest(slot)
		to.view.adopt(there, e.id, &m, r.view.own(slot).at, r.view.marks[slot])
		copy(to.view.boundary(there), r.view.boundary(slot))
	}
	at := makePlace(to.id, there, gen)
	r.world.dir.set(e.id, at)
	return at
}

// forward puts a pending event into the queue of the region that its receiver went to. A cancelled one
// goes too, so that cancelling it once more gives the same answer there.
func (r *region) forward(m *sim.Message, d *destination, cancelled bool) {
	if d.packed != nil {
		a := d.packed
		a.events = append(a.events, pendingEvent{*m, cancelled, nil})
		if r.blobs.used > 0 && r.isLarge(m) {
			a.events[len(a.events)-1].blob = r.blobs.take(m.Body.A)
		}
		return
	}
	to := r.world.rs[d.at.region()]
	n := *m
	n.Dst = uint64(d.at)
	if r.blobs.used > 0 && r.isLarge(m) {
		n.Body.A = to.blobs.put(r.blobs.take(m.Body.A))
	}
	to.queue.push(&n)
	if cancelled {
		to.queue.strike(eventID{m.Key, m.Seq}, m.Time)
	}
}

// vacate frees the slot of an entity that was handed over.
func (r *region) vacate(slot uint32) {
	if r.view.published(slot) {
		if !r.view.boundary(slot).has(r.id) {
			r.view.forget(r.ents.at(slot).id)
		}
		r.view.drop(slot)
	}
	r.ents.remove(slot)
}

// renewal is an entity that needs another boundary list.
type renewal struct {
	slot     uint32
	boundary regionSet
}

// survey returns which of a region's entities have left it, and which need another boundary list for the time until the
// next cut. It touches no other region.
func (r *region) survey(t sim.Time) (leaving []leaver, renewals []renewal) {
	w, v := r.world, r.view
	if v.words == 0 {
		return nil, nil
	}
	leaving = r.stranded()
	want := make(regionSet, v.words)
	for i, m := range v.marks {
		slot := uint32(i)
		if m&published == 0 || m&settled != 0 && !w.remapped {
			continue
		}
		if ahead := slot + 8; v.published(ahead) {
			v.scene.Expect(v.own(ahead).handle)
		}
		at := v.position(slot, t)
		to := w.pmap.Region(at)
		if to != r.id {
			leaving = append(leaving, leaver{slot, to})
		}
		clear(want)
		w.reach(at, want)
		want.add(to)
		if motion := v.latest(slot); !motion.Moving() || motion.Stop <= t {
			v.marks[slot] |= settled
		}
		if !slices.Equal(want, v.boundary(slot)) {
			renewals = append(renewals, renewal{slot, slices.Clone(want)})
		}
	}
	return leaving, renewals
}

// stranded returns the entities that have never published and are in another region: the map has
// changed, or a parent that had left the region spawned them.
func (r *region) stranded() (leaving []leaver) {
	v := r.view
	check := func(slot uint32) {
		if v.published(slot) || r.ents.at(slot).flags&flagLive == 0 {
			return
		}
		if to := r.world.pmap.Region(v.places[slot]); to != r.id {
			leaving = append(leaving, leaver{slot, to})
		}
	}
	if r.world.remapped {
		for slot := range r.ents.used {
			check(slot)
		}
	} else {
		slices.Sort(v.spawned)
		for _, slot := range slices.Compact(v.spawned) {
			check(slot)
		}
	}
	v.spawned = v.spawned[:0]
	return leaving
}

// pendingOf lists the publications that are not visible yet, by entity. The view of its owner has all
// those of an entity: an owner is in the boundary list.
func (r *region) pendingOf(renewals []renewal) map[sim.EntityID][]publication {
	if len(renewals) == 0 {
		return nil
	}
	lists := make(map[sim.EntityID][]publication, len(renewals)) // looked up, never iterated
	for _, n := range renewals {
		lists[r.ents.at(n.slot).id] = nil
	}
	r.view.eachPending(func(p *publication) {
		if list, ok := lists[p.id]; ok {
			lists[p.id] = append(list, *p)
		}
	})
	return lists
}

// renew makes want the boundary list of one entity.
func (w *world) renew(r *region, slot uint32, want regionSet, waiting map[sim.EntityID][]publication, t sim.Time, out []*parcel) {
	id, list := r.ents.at(slot).id, r.view.boundary(slot)
	g := ghost{id: id, waiting: waiting[id]}
	g.seen, g.visible = r.view.seen(id)
	for i := range w.regions {
		switch comes := want.has(i); {
		case comes == list.has(i):
		case !w.isLocal(i):
			out[w.members.owner[i]].ghost(i, comes, &g)
		case comes:
			w.rs[i].view.welcome(&g, t)
		}
	}
	for i := range w.regions {
		if w.isLocal(i) && i != r.id && list.has(i) && !want.has(i) { // its own region needs it until it is handed over
			w.rs[i].view.forget(g.id)
		}
	}
	copy(list, want)
}

// ghost is what a region that begins to show an entity must know of it.
type ghost struct {
	id      sim.EntityID
	visible bool
	seen    seenEntity
	waiting []publication
}

// welcome begins to show an entity.
func (v *view) welcome(g *ghost, t sim.Time) {
	if g.visible {
		v.scene.Show(v.scene.Enter(g.id), &g.seen.motion, uint16(g.seen.kind), &g.seen.public, t)
	}
	for k := range g.waiting {
		v.hear(&g.waiting[k])
	}
}
