package node

import "github.com/simnode/simnode/sim"

// An entity on a grid has no ghosts: others find its ID in a tile. So the members that may want to
// send to the entity are the sharers of its region: the members with a region that holds one of the
// same tiles.
//
// A member's directory has a live spawned entity exactly if the member is a sharer of the entity's
// region. Thus an entry never leads to the wrong region. A missing entry does not prove that the
// entity was removed, since a message can carry an ID to any member. So needAddress rolls the job
// back if the entry of a receiver is missing.

// tellsSharers reports whether only the sharers of a region hear of its spawned entities.
func (w *world) tellsSharers() bool { return w.members != nil && w.members.addressing == toSharers }

// findSharers computes the sharers of all regions from the holders of the tiles.
func (w *world) findSharers() {
	m := w.members
	m.sharers = make([]regionSet, w.regions)
	for region, owner := range m.owner {
		m.sharers[region] = make(regionSet, (m.n+63)/64)
		m.sharers[region].add(owner)
	}
	var holders, owners []int
	for i := range w.prog.Tiles {
		if w.prog.Tiles[i].Side == 0 { // all regions hold the tiles of totals and groups
			continue
		}
		holders = w.holdersOf(uint32(i)).appendWithout(holders[:0], nil)
		owners = m.ownersOf(owners[:0], holders)
		for _, region := range holders {
			for _, owner := range owners {
				m.sharers[region].add(owner)
			}
		}
	}
}

// renewSharers fills the directories anew, after a restore or for a new map: each member keeps only
// its own spawned entities, and tells the new sharers of them. It must run before entities migrate.
func (m *migration) renewSharers() {
	w := m.world
	if !w.tellsSharers() {
		return
	}
	w.findSharers()
	w.dir.forgetSpawned()
	for _, r := range w.local() {
		r.ents.each(func(slot uint32, e *entity) {
			if isSpawned(e.id) {
				w.dir.set(e.id, makePlace(r.id, slot, e.gen))
				m.tellSharers(move{e.id, r.id}, r.id)
			}
		})
	}
}

// tellSharers tells the sharers of a spawned entity's new region where the entity is. The other
// sharers of the region that it comes from must forget the entity.
func (m *migration) tellSharers(moved move, from int) {
	members := m.world.members
	for member, p := range m.parcels {
		switch {
		case member == members.me:
		case members.sharers[moved.to].has(member):
			p.moves = append(p.moves, moved)
		case members.sharers[from].has(member):
			p.forgotten = append(p.forgotten, moved.id)
		}
	}
}

// forgetLater keeps a removed entity in the directories for as long as others may still see it, so
// that their sends to it cause no rollback. It forgets the earlier removals whose time has passed.
func (r *region) forgetLater(id sim.EntityID) {
	w, s := r.world, &r.sealer
	// Other regions are at most a lookahead behind this one.
	kept := w.visibility + w.lookahead
	for len(s.lingering) > 0 && r.now.Sub(s.lingering[0].at) >= kept {
		r.forget(s.lingering[0].id)
		s.lingering = s.lingering[1:]
	}
	s.lingering = append(s.lingering, timedEntity{id, r.now})
}
