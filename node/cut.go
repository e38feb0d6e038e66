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

// cut performs a cut at time t. Depending on what is due, it adopts a new map, migrates entities
// and rebuilds the ghost lists, and starts a checkpoint. All events before t must have run, and no
// region may be running.
func (c *localRun) cut(t sim.Time) {
	c.delays.beginCut()
	defer c.delays.endCut()
	w := c.w
	for _, r := range w.rs {
		c.takeInbox(r)
	}
	if !c.rebalance(t) && (t >= c.lastReshape.Add(w.cutEvery) || t >= c.stopAt) {
		c.reshape(t)
		c.check(c.solver.Reopen(t, nil, c.nextTimes()))
	} // otherwise the cut only serves a checkpoint: nothing migrates, and grants stay valid
	if c.saver.isDue(t) {
		c.startCheckpoint(t)
	}
	if w.atCut != nil {
		w.atCut(t)
	}
	c.setCut(t)
	c.changed()
}

// reshape migrates entities at the cut at time t and returns their number.
func (c *localRun) reshape(t sim.Time) int {
	migrated, _ := c.w.reshape(t)
	c.migrated += migrated
	c.cuts++
	c.lastReshape = t
	return migrated
}

// nextTimes returns the next event time of each region.
func (c *localRun) nextTimes() []sim.Time {
	next := make([]sim.Time, len(c.w.rs))
	for i, r := range c.w.rs {
		next[i] = r.next()
	}
	return next
}

// reshape performs this process's share of a cut at time t. It rebuilds the ghost lists for the
// period until the next cut, and migrates the entities that have left their region. It returns the
// number of migrations and, in a cluster, a parcel for each member.
func (w *world) reshape(t sim.Time) (migrated int, out []*parcel) {
	if w.members != nil {
		out = make([]*parcel, w.members.n)
		for i := range out {
			out[i] = new(parcel)
		}
	}
	if len(w.prog.Tiles) > 0 {
		defer w.linkTiles()
		for _, r := range w.local() {
			r.applyWrites(t)
		}
		if w.remapped || w.unshared {
			w.unshared = false
			w.shareTiles(out)
		}
	}
	if w.line != nil && w.remapped {
		w.remapped = false
		return w.migrateAlongLine(out), out
	}
	if w.space == nil {
		return w.migrateStrays(out), out
	}
	// Survey all regions before migrating, so that no entity is surveyed twice.
	leaving, renewals := make([][]migrant, w.regions), make([][]ghostListChange, w.regions)
	events := make([][]pendingEvent, w.regions)
	w.eachView(t, func(_ int, r *region) {
		leaving[r.id], renewals[r.id] = r.survey(t)
		events[r.id] = r.takeEvents(leaving[r.id])
	})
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
			w.setGhostList(r, n.slot, n.ghostList, waiting, t, out)
		}
	}
	for _, r := range w.local() {
		migrated += len(leaving[r.id])
		w.migrate(r, leaving[r.id], events[r.id], out)
	}
	return migrated, out
}

// concurrentFrom is the number of entities from which a region's share of a cut is worth a goroutine.
const concurrentFrom = 256

// eachView advances the view of each local region to time t, and calls f with the region and its
// index among the local regions. All but small regions are processed concurrently.
func (w *world) eachView(t sim.Time, f func(k int, r *region)) {
	var group sync.WaitGroup
	for k, r := range w.local() {
		if r.view == nil {
			f(k, r)
			continue
		}
		do := func() {
			r.view.advance(t)
			f(k, r)
		}
		// During a capture, advance may encode states. Call it on this goroutine, so that a panic
		// of the model reaches the caller.
		if r.due != nil {
			r.view.advance(t)
		}
		if r.ents.used >= concurrentFrom || r.view.scene.Large() {
			group.Go(do)
		} else {
			do()
		}
	}
	group.Wait()
}

// migrant is an entity that must migrate, because it or the region's border has moved.
type migrant struct {
	slot uint32
	to   int
}

// takeEvents removes the pending events of the leaving entities from the queue, and returns them.
// Their large payloads stay in r.blobs.
func (r *region) takeEvents(leaving []migrant) (events []pendingEvent) {
	if len(leaving) == 0 {
		return nil
	}
	leaves := newSlotSet(r.ents.used)
	for _, l := range leaving {
		leaves.add(l.slot)
	}
	events = make([]pendingEvent, 0, len(leaving))
	mayLeave := func(m *sim.Message) bool { return leaves.has(place(m.Dst).slot()) }
	r.queue.Extract(mayLeave, func(m *sim.Message, cancelled bool) bool {
		slot := place(m.Dst).slot()
		take := leaves.has(slot) && r.ents.at(slot).gen == place(m.Dst).gen()
		if take {
			events = append(events, pendingEvent{*m, cancelled, nil})
		}
		return take
	})
	return events
}

// migrate moves the entities that leave r to their new regions, with the events from takeEvents.
func (w *world) migrate(r *region, leaving []migrant, events []pendingEvent, out []*parcel) {
	if len(leaving) == 0 {
		return
	}
	to := make(map[uint32]*destination, len(leaving)) // looked up, never iterated
	for _, l := range leaving {
		to[l.slot] = w.migrateEntity(r, l, out)
	}
	if r.view != nil {
		r.view.disown(leaving)
	}
	for i := range events {
		e := &events[i]
		r.forward(&e.msg, to[place(e.msg.Dst).slot()], e.cancelled)
	}
	for _, l := range leaving {
		r.vacate(l.slot)
	}
}

// destination is where a migrating entity goes: a place in a local region, or a record in a parcel.
type destination struct {
	at     place
	packed *packedEntity
}

// migrateEntity copies a migrating entity to its new region or into a parcel, and records the move
// for the other members. The old slot stays in use until its events have been forwarded.
func (w *world) migrateEntity(r *region, l migrant, out []*parcel) *destination {
	r.touch(l.slot)
	id := r.ents.at(l.slot).id
	if w.hasOtherMembers() {
		own := out[w.members.me]
		own.moves = append(own.moves, move{id, l.to})
	}
	if w.isLocal(l.to) {
		return &destination{at: r.copyEntityTo(l.slot, w.rs[l.to])}
	}
	p, a := out[w.members.owner[l.to]], r.pack(l.slot, l.to)
	p.arrivals = append(p.arrivals, a)
	w.dir.set(id, makePlace(l.to, 0, 0))
	return &destination{packed: a}
}

// copyEntityTo copies an entity with its state and publication to another local region, and returns
// its new place. The old slot stays in use until its events have been forwarded.
func (r *region) copyEntityTo(slot uint32, to *region) place {
	e := r.ents.at(slot)
	there := to.addEntity(e.id, e.kind, sim.Vec{})
	n := to.ents.at(there)
	gen := n.gen
	*n = *e
	n.gen = gen
	n.state = to.kinds[e.kind].store.Take(r.kinds[e.kind].store, e.state)
	if r.view != nil {
		r.view.copyTo(slot, e.id, to.view, there)
	}
	at := makePlace(to.id, there, gen)
	r.world.dir.set(e.id, at)
	return at
}

// copyTo copies an entity's position or publication to a slot of another region.
func (v *view) copyTo(slot uint32, id sim.EntityID, to *view, there uint32) {
	to.places[there] = v.places[slot]
	to.setLead(there, v.lead(slot))
	if v.published(slot) {
		m := v.latest(slot)
		to.adopt(there, id, &m, v.own(slot).at, v.marks[slot])
		to.ghostLists.set(there, v.ghostList(slot))
	}
}

// forward moves a pending event to its receiver's destination. Cancelled events move too, so that a
// second Cancel gives the same answer in the new region.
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
	to.queue.PushPending(&n, cancelled)
}

// vacate frees the slot of an entity that has migrated. If the entity's ghost list includes r, it
// stays in r's view as a ghost.
func (r *region) vacate(slot uint32) {
	if r.view != nil && r.view.published(slot) {
		if !r.view.ghostList(slot).has(r.id) {
			r.view.dropGhost(r.ents.at(slot).id)
		}
		r.view.drop(slot)
	}
	r.ents.remove(slot)
}

// ghostListChange is an entity whose ghost list must change, with the new list.
type ghostListChange struct {
	slot      uint32
	ghostList regionSet
}

// survey returns the entities that have left the region, and those that need a different ghost list
// until the next cut. It accesses no other region.
func (r *region) survey(t sim.Time) (leaving []migrant, renewals []ghostListChange) {
	w, v := r.world, r.view
	if v.words == 0 {
		return nil, nil
	}
	if leaving = r.stranded(); w.limits.SpawnRadius > 0 {
		v.forgetLeads(t)
	}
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
		to := r.regionFor(slot, at)
		if to != r.id {
			leaving = append(leaving, migrant{slot, to})
		}
		clear(want)
		w.addGhostRegions(at, want)
		want.add(to)
		if motion := v.latest(slot); !motion.Moving() || motion.Stop <= t {
			v.marks[slot] |= settled
		}
		if !slices.Equal(want, v.ghostList(slot)) {
			renewals = append(renewals, ghostListChange{slot, slices.Clone(want)})
		}
	}
	return leaving, renewals
}

// stranded returns the entities that have never published and lie in another region, because the
// map has changed, they have moved on a grid, or their parent spawned them outside its region.
func (r *region) stranded() (leaving []migrant) {
	v := r.view
	check := func(slot uint32) {
		if v.published(slot) || r.ents.at(slot).flags&flagLive == 0 {
			return
		}
		if to := r.regionFor(slot, v.places[slot]); to != r.id {
			leaving = append(leaving, migrant{slot, to})
		}
	}
	if r.world.remapped || r.world.hasGrid {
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

// pendingOf returns the pending publications of the entities in renewals. The owner's view has all
// of them, because a ghost list includes the owner.
func (r *region) pendingOf(renewals []ghostListChange) map[sim.EntityID][]publication {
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

// setGhostList sets an entity's ghost list to want, and adds and removes ghosts to match: directly
// in local regions, and through the parcels in out for the others.
func (w *world) setGhostList(r *region, slot uint32, want regionSet, waiting map[sim.EntityID][]publication, t sim.Time, out []*parcel) {
	id, list := r.ents.at(slot).id, r.view.ghostList(slot)
	g := ghost{id: id, waiting: waiting[id]}
	g.seen, g.visible = r.view.seen(id)
	var room [16]int
	for _, i := range want.appendWithout(room[:0], list) {
		if w.isLocal(i) {
			w.rs[i].view.addGhost(&g, t)
		} else {
			out[w.members.owner[i]].ghost(i, true, &g)
		}
	}
	for _, i := range list.appendWithout(room[:0], want) {
		if !w.isLocal(i) {
			out[w.members.owner[i]].ghost(i, false, &g)
		} else if i != r.id {
			// r is excepted because it needs the entity until it has migrated; see vacate.
			w.rs[i].view.dropGhost(g.id)
		}
	}
	r.view.ghostLists.set(slot, want)
}

// ghost holds what a region needs to create a ghost: the entity's visible state and its pending
// publications.
type ghost struct {
	id      sim.EntityID
	visible bool
	seen    seenEntity
	waiting []publication
}

// addGhost adds a ghost to the view.
func (v *view) addGhost(g *ghost, t sim.Time) {
	if g.visible {
		v.scene.Show(v.scene.Enter(g.id), &g.seen.motion, uint16(g.seen.kind), &g.seen.public, t)
	}
	for k := range g.waiting {
		v.receive(&g.waiting[k])
	}
}
