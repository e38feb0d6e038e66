package node

import (
	"slices"

	"github.com/simnode/simnode/sim"
)

// A member can send an event only if its directory has the region of the receiver. This file
// decides whom the owner of an entity tells of its birth, its migrations and its removal. If sends
// go only to visible entities, it tells the viewers: the members that have a ghost of the entity.
// On a grid it tells the sharers; see sharers.go.

// addressing says who must know where an entity is.
type addressing uint8

const (
	toAll addressing = iota
	// toViewers follows from Limits.LocalSends. Without a space, all must know where the scenario's
	// entities are, and nobody can send to others.
	toViewers
	// toViewersByGuess applies to spawned entities only. A send to a spawned entity of which the
	// region has no ghost makes the job roll back.
	toViewersByGuess
	// toSharers applies to the spawned entities of a model with a grid. It is a guess too: a send
	// to a spawned entity that the directory lacks makes the job roll back.
	toSharers
)

// chooseAddressing returns the addressing of an epoch whose margins allow for jumps of hop.
func (w *world) chooseAddressing(hop float64) addressing {
	p := w.prog
	// A guess must not have failed before, and participants must not have to wait for a rollback.
	mayGuess := hop == 0 && !p.Journal.Live() && w.members.n >= leastGuessingMembers
	switch {
	case w.hasGrid && mayGuess && !w.declared.Expected.Division:
		return toSharers
	case p.HasClaims || len(p.Tiles) > 0:
	case w.localSends && w.limits.Distant == 0:
		return toViewers
	case w.localSends || w.declared.NearbySends == nil || w.space == nil || w.limits.Speed == 0:
	case w.margins.Followed != 0 || w.margins.SpawnsAway: // ghosts may be needed anywhere
	case mayGuess:
		return toViewersByGuess
	}
	return toAll
}

func isSpawned(id sim.EntityID) bool { return id >= 1<<60 }

// followsGhosts reports whether the addresses of spawned entities go only to their viewers.
func (a addressing) followsGhosts() bool { return a == toViewers || a == toViewersByGuess }

// tellsBirths reports whether other members must hear of births and deaths, whatever they see.
func (w *world) tellsBirths() bool {
	return w.hasOtherMembers() && !w.members.addressing.followsGhosts()
}

// tellsViewers reports whether only the viewers of an entity must know where it is. That is never
// so for a scenario entity that has not published yet: it has no viewers, and nobody announces its
// first publication.
func (w *world) tellsViewers(id sim.EntityID, hasPublished bool) bool {
	if !w.hasOtherMembers() {
		return false
	}
	if isSpawned(id) {
		return w.members.addressing.followsGhosts()
	}
	return w.members.addressing == toViewers && hasPublished
}

// needAddress aborts the handler if the directory may not have heard of a spawned receiver. at is
// what the directory holds.
func (r *region) needAddress(to sim.EntityID, at place) {
	w := r.world
	switch w.members.addressing {
	case toViewersByGuess:
		isHere := at != nowhere && w.isLocal(at.region())
		if !isHere && r.view.scene.Find(to) == 0 {
			r.guessedWrong("sends to a spawned entity that is out of sight, against the hint ExpectNearbySends")
		}
	case toSharers:
		if at == nowhere {
			r.guessedWrong("sends to a spawned entity that is far away on the grid, or was removed earlier")
		}
	}
}

// notice tells the viewers of a spawned entity that it has first published, or is removed. It goes
// into the same frame as that publication.
type notice struct {
	id        sim.EntityID
	isRemoved bool
	// ghostList holds the regions of the viewers.
	ghostList []int
}

// noticeViewers queues a notice of the current entity, if its viewers need one.
func (r *region) noticeViewers(isRemoved bool) {
	if id := r.self.id; isSpawned(id) && r.world.tellsViewers(id, true) {
		r.sealer.notices = append(r.sealer.notices, notice{id, isRemoved, r.view.ghostLists.at(r.slot).regions})
	}
}

// sealNotices appends the region's notices to the pieces of their viewers.
func (s *sealer) sealNotices() {
	m := s.world.members
	var viewers []int
	for _, n := range s.notices {
		viewers = m.ownersOf(viewers[:0], n.ghostList)
		for _, member := range viewers {
			if member == m.me {
				continue
			}
			p := s.pieceFor(member)
			if n.isRemoved {
				p.data = append(p.data, segmentDeaths)
			} else {
				p.data = le.AppendUint16(append(p.data, segmentAddresses), uint16(s.region))
			}
			p.data = le.AppendUint64(le.AppendUint32(p.data, 1), uint64(n.id))
		}
	}
	s.notices = slices.Delete(s.notices, 0, len(s.notices))
}

// ownersOf adds the owners of some regions to a list, each once.
func (m *members) ownersOf(list, regions []int) []int {
	for _, region := range regions {
		if !slices.Contains(list, m.owner[region]) {
			list = append(list, m.owner[region])
		}
	}
	return list
}

// address tells one member, at a cut, which region has an entity.
type address struct {
	member int
	move
	// isForgotten is set instead if the member no longer has a ghost of a spawned entity.
	isForgotten bool
}

// addresses returns what the old and new viewers of the region's entities must learn at a cut. It
// must run before the ghost lists are renewed.
func (r migrator) addresses(leaving []migrant, renewals []ghostListChange) (list []address) {
	if w := r.world; !w.hasOtherMembers() || !w.members.addressing.followsGhosts() {
		return nil
	}
	list = make([]address, 0, 2*(len(leaving)+len(renewals)))
	var regions []int
	destinations := make(map[uint32]int, len(leaving)) // looked up, never iterated
	for _, l := range leaving {
		destinations[l.slot] = l.to
	}
	for _, renewal := range renewals {
		to, leaves := destinations[renewal.slot]
		if !leaves {
			to = r.id
		}
		delete(destinations, renewal.slot)
		regions = renewal.ghostList.appendWithout(regions[:0], nil)
		list = r.appendAddresses(list, migrant{renewal.slot, to}, regions)
	}
	for _, l := range leaving {
		if _, keepsList := destinations[l.slot]; keepsList {
			list = r.appendAddresses(list, l, r.ghostRegions(l.slot))
		}
	}
	return list
}

// appendAddresses does the work of addresses for one entity, which gets a new ghost list.
func (r migrator) appendAddresses(list []address, l migrant, ghostList []int) []address {
	m, id := r.world.members, r.ents.at(l.slot).id
	if !r.world.tellsViewers(id, r.view.published(l.slot)) {
		return list
	}
	const usualViewers = 32 // so many need no allocation
	had := m.ownersOf(append(make([]int, 0, usualViewers), m.me), r.ghostRegions(l.slot))
	wanted := m.ownersOf(append(make([]int, 0, usualViewers), m.owner[l.to]), ghostList)
	for _, member := range wanted {
		if member != m.me && (l.to != r.id || !slices.Contains(had, member)) {
			list = append(list, address{member: member, move: move{id, l.to}})
		}
	}
	for _, member := range had {
		if isSpawned(id) && !slices.Contains(wanted, member) {
			list = append(list, address{member: member, move: move{id: id}, isForgotten: true})
		}
	}
	return list
}

func (r migrator) ghostRegions(slot uint32) []int {
	if !r.view.published(slot) {
		return nil
	}
	return r.view.ghostLists.at(slot).regions
}

// tellAddresses puts addresses into their parcels, once the entities have departed.
func (m *migration) tellAddresses(list []address) {
	for _, a := range list {
		switch p := m.parcels[a.member]; {
		case !a.isForgotten:
			p.moves = append(p.moves, a.move)
		case a.member == m.world.members.me:
			m.world.dir.forget(a.id)
		default:
			p.forgotten = append(p.forgotten, a.id)
		}
	}
}
