package node

import (
	"slices"

	"github.com/simnode/simnode/node/internal/margins"
	"github.com/simnode/simnode/sim"
)

// migration is one process's share of a cut.
type migration struct {
	world *world
	at    sim.Time
	// departures holds what leaves each region.
	departures []transit
	// parcels holds one for each member of a cluster.
	parcels []*parcel
}

// reshape performs this process's share of a cut at time t. It rebuilds the ghost lists for the
// period until the next cut, and migrates the entities that have left their region. It returns the
// number of migrations and, in a cluster, a parcel for each member.
func (w *world) reshape(t sim.Time) (migrated int, out []*parcel) {
	m := &migration{world: w, at: t, departures: make([]transit, w.regions)}
	for w.members != nil && len(m.parcels) < w.members.n {
		m.parcels = append(m.parcels, new(parcel))
	}
	if len(w.prog.Tiles) > 0 {
		defer w.linkTiles()
		for _, r := range w.local() {
			r.applyWrites(t)
			r.tiles.copyAllRuns()
		}
		if w.remapped || w.unshared {
			w.unshared = false
			w.shareTiles(m.parcels)
			m.renewSharers()
		}
	}
	switch {
	case w.space != nil:
		m.departInSpace()
	case w.remapped:
		m.departAlongLine()
	case w.placement.HasSheets():
		m.departStrays()
	}
	w.remapped = false
	return m.exchange(), m.parcels
}

func (m *migration) departInSpace() {
	w := m.world
	if w.margins.Cut(m.at) {
		w.remapped = true // all ghost lists need a look, as with a new map
	}
	watchers := make([][]margins.Watcher, w.regions)
	w.eachView(m.at, func(_ int, r *region) {
		watchers[r.id] = r.watchers(m.at)
		leaving, renewals := migrator{r}.survey(m.at)
		addresses := migrator{r}.addresses(leaving, renewals)
		ghosts := migrator{r}.renewGhostLists(renewals)
		m.departures[r.id] = transit{ghosts, migrator{r}.depart(leaving), addresses}
		if r.ahead != nil {
			r.ahead.forgetQuiet()
		}
	})
	announced := slices.Concat(watchers...)
	w.margins.Announce(announced...)
	var remnants []*ghost
	if w.remapped {
		remnants = w.remnants()
		w.showRemnants(remnants, m.at)
	}
	for _, p := range m.parcels {
		p.watchers, p.remnants = announced, remnants
	}
}

// departAlongLine sends the entities of a model without a space where a new map puts them.
func (m *migration) departAlongLine() {
	w := m.world
	w.dir.storePlaces(w)
	// The last region of a removed entity may now be too far away to send to; see route. So mark
	// all that the map moves as removed. Migration then enters the live ones again.
	removed := makePlace(w.local()[0].id, maxSlots, 1)
	w.team.Ranges(w.scenarioEntities, 4096, func(from, to int) {
		for id := sim.EntityID(from + 1); int(id) <= to; id++ {
			if w.dir.find(id).region() != w.placement.RegionAt(id, 0, w.placement.OnLine(id)) {
				w.dir.set(id, removed)
			}
		}
	})
	w.eachRegion(func(_ int, r *region) {
		r.direct, r.strays = idRange{}, nil
		var leaving []migrant
		r.ents.each(func(slot uint32, e *entity) {
			if to := r.regionFor(slot, w.placement.OnLine(e.id)); to != r.id {
				leaving = append(leaving, migrant{slot, to})
			}
		})
		m.departures[r.id].entities = migrator{r}.depart(leaving)
	})
}

// isStray reports whether an entity belongs to another sheet than the region.
func (r *region) isStray(e *entity) bool {
	pl := r.world.placement
	return pl.HasSheets() && pl.SheetOf(e.id, e.kind) != pl.Map.SheetOf(r.id)
}

// departStrays sends the children in a model without a space to their sheets.
func (m *migration) departStrays() {
	w := m.world
	w.eachRegion(func(_ int, r *region) {
		var leaving []migrant
		slices.Sort(r.strays)
		for _, slot := range slices.Compact(r.strays) {
			// The child may be gone, and another entity in its slot.
			if e := r.ents.at(slot); e.flags&flagLive != 0 && r.isStray(e) {
				leaving = append(leaving, migrant{slot, r.regionFor(slot, w.placement.OnLine(e.id))})
			}
		}
		r.strays = r.strays[:0]
		m.departures[r.id].entities = migrator{r}.depart(leaving)
	})
}

// exchange takes the departures of each region to the local regions, or into the parcels
// for other members. It returns the number of entities.
func (m *migration) exchange() (migrated int) {
	w, departures := m.world, m.departures
	if !slices.ContainsFunc(departures, func(d transit) bool { return len(d.ghosts)+len(d.entities) > 0 }) {
		return 0
	}
	for from, d := range departures {
		for _, change := range d.ghosts {
			if to := w.rs[change.region]; to != nil {
				to.arrivals.ghosts = append(to.arrivals.ghosts, change)
			} else {
				m.parcels[w.members.owner[change.region]].ghost(change.region, change.comes, change.ghost)
			}
		}
		for _, a := range d.entities {
			m.forward(w.rs[from], a)
		}
		m.tellAddresses(d.addresses)
		migrated += len(d.entities)
	}
	w.eachRegion(func(_ int, r *region) { migrator{r}.takeArrivals(m.at) })
	return migrated
}

// forward passes a departed entity to its new region or into a parcel, and records the move for the
// sharers, or for all other members if they need it.
func (m *migration) forward(from *region, a *packedEntity) {
	w := m.world
	e := &a.header
	isForSharers := w.tellsSharers() && isSpawned(e.id)
	if isForSharers {
		m.tellSharers(move{e.id, a.to}, from.id)
	} else if w.hasOtherMembers() && !w.tellsViewers(e.id, a.marks&published != 0) {
		own := m.parcels[w.members.me]
		own.moves = append(own.moves, move{e.id, a.to})
	}
	if to := w.rs[a.to]; to != nil {
		e.state = to.kinds[e.kind].store.Take(from.kinds[e.kind].store, e.state)
		to.arrivals.entities = append(to.arrivals.entities, a)
		return
	}
	p := m.parcels[w.members.owner[a.to]]
	p.arrivals = append(p.arrivals, a)
	w.dir.set(e.id, makePlace(a.to, 0, 0))
	if w.space == nil && w.tellsViewers(e.id, false) {
		w.dir.forget(e.id) // it has no viewers
	}
	if isForSharers && !w.members.sharers[a.to].has(w.members.me) {
		w.dir.forget(e.id) // this member will not hear where the entity goes next
	}
}
