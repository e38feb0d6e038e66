package node

import (
	"slices"

	"github.com/simnode/simnode/sim"
)

// Entities and ghosts move in three steps. Each region collects its departures, one goroutine sorts
// the departures by destination, and each region adds its arrivals. Regions do their steps in
// parallel.

// migrant is an entity that must migrate, because it or the region's border has moved.
type migrant struct {
	slot uint32
	to   int
}

// transit holds the ghost changes and entities that leave a region, or arrive in it, at a cut.
type transit struct {
	ghosts   []ghostChange
	entities []*packedEntity
}

// ghostChange is a ghost that a region must add or remove.
type ghostChange struct {
	region int
	comes  bool
	ghost  *ghost
}

// migrate moves entities of a model without a space, and returns how many it moved. leaving is
// indexed by the region that the entities leave.
func (w *world) migrate(leaving [][]migrant, out []*parcel) int {
	departures := make([]transit, w.regions)
	w.eachRegion(func(_ int, r *region) { departures[r.id].entities = migrator{r}.depart(leaving[r.id]) })
	return w.exchange(departures, 0, out)
}

// depart removes entities from the region, and returns them with their pending events.
func (r migrator) depart(leaving []migrant) []*packedEntity {
	if len(leaving) == 0 {
		return nil
	}
	packed := make([]*packedEntity, len(leaving))
	bySlot := make(map[uint32]*packedEntity, len(leaving)) // looked up, never iterated
	leaves := newSlotSet(r.ents.used)
	for i, l := range leaving {
		r.touch(l.slot)
		packed[i] = r.pack(l.slot, l.to)
		bySlot[l.slot] = packed[i]
		leaves.add(l.slot)
	}
	mayLeave := func(m *sim.Message) bool { return leaves.has(place(m.Dst).slot()) }
	r.queue.Extract(mayLeave, func(m *sim.Message, cancelled bool) bool {
		slot := place(m.Dst).slot()
		if !leaves.has(slot) || r.ents.at(slot).gen != place(m.Dst).gen() {
			return false
		}
		event := pendingEvent{msg: *m, cancelled: cancelled}
		if r.blobs.used > 0 && r.isLarge(m) {
			event.blob = r.blobs.take(m.Body.A)
		}
		receiver := bySlot[slot]
		receiver.events = append(receiver.events, event)
		return true
	})
	if r.view != nil {
		r.view.disown(leaving)
	}
	for _, l := range leaving {
		r.vacate(l.slot)
	}
	return packed
}

// vacate frees the slot of an entity that has migrated. If the entity's ghost list includes r, the
// entity stays in r's view as a ghost.
func (r migrator) vacate(slot uint32) {
	if r.view != nil && r.view.published(slot) {
		if !r.view.ghostList(slot).has(r.id) {
			r.view.dropGhost(r.ents.at(slot).id)
		}
		r.view.drop(slot)
	}
	r.ents.remove(slot)
}

// exchange takes the departures of each region at time t to the local regions, or into the parcels
// for other members. It returns the number of entities.
func (w *world) exchange(departures []transit, t sim.Time, out []*parcel) (migrated int) {
	if !slices.ContainsFunc(departures, func(d transit) bool { return len(d.ghosts)+len(d.entities) > 0 }) {
		return 0
	}
	for from, d := range departures {
		for _, change := range d.ghosts {
			if to := w.rs[change.region]; to != nil {
				to.arrivals.ghosts = append(to.arrivals.ghosts, change)
			} else {
				out[w.members.owner[change.region]].ghost(change.region, change.comes, change.ghost)
			}
		}
		for _, a := range d.entities {
			w.forward(w.rs[from], a, out)
		}
		migrated += len(d.entities)
	}
	w.eachRegion(func(_ int, r *region) { migrator{r}.takeArrivals(t) })
	return migrated
}

// forward passes a departed entity to its new region or into a parcel, and records the move for the
// other members.
func (w *world) forward(from *region, a *packedEntity, out []*parcel) {
	e := &a.header
	if w.hasOtherMembers() {
		own := out[w.members.me]
		own.moves = append(own.moves, move{e.id, a.to})
	}
	if to := w.rs[a.to]; to != nil {
		e.state = to.kinds[e.kind].store.Take(from.kinds[e.kind].store, e.state)
		to.arrivals.entities = append(to.arrivals.entities, a)
		return
	}
	p := out[w.members.owner[a.to]]
	p.arrivals = append(p.arrivals, a)
	w.dir.set(e.id, makePlace(a.to, 0, 0))
}

// takeArrivals applies and empties r.arrivals. Ghosts come first: an entity replaces its ghost.
func (r migrator) takeArrivals(t sim.Time) {
	in := &r.arrivals
	for _, change := range in.ghosts {
		if change.comes {
			r.view.addGhost(change.ghost, t)
		} else {
			r.view.dropGhost(change.ghost.id)
		}
	}
	for _, a := range in.entities {
		r.arrive(a)
	}
	in.ghosts = slices.Delete(in.ghosts, 0, len(in.ghosts))
	in.entities = slices.Delete(in.entities, 0, len(in.entities))
}

// arrive adds an entity from another local region. Its state is already in r's store.
func (r migrator) arrive(a *packedEntity) {
	slot := r.addEntity(a.header.id, a.header.kind, a.anchor)
	e := r.ents.at(slot)
	a.header.gen = e.gen
	*e = a.header
	at := makePlace(r.id, slot, e.gen)
	r.world.dir.set(e.id, at)
	if r.view != nil {
		r.view.setLead(slot, a.lead)
	}
	if a.marks&published != 0 {
		r.view.adopt(slot, e.id, &a.motion, a.anchorAt, a.marks)
		r.view.ghostLists.set(slot, a.ghostList)
	}
	for i := range a.events {
		event := &a.events[i]
		event.msg.Dst = uint64(at)
		if event.blob != nil {
			event.msg.Body.A = r.blobs.put(event.blob)
		}
		r.queue.PushPending(&event.msg, event.cancelled)
	}
}
