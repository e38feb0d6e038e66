package node

import (
	"github.com/simnode/simnode/internal/base/prefetch"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// view is the published state that one region can see: its own entities and its ghosts, each as of
// its latest publication that is at least one lookahead old. It holds every entity that a query
// from the region can return, so queries never leave the region.
type view struct {
	_     padding
	world *world
	id    int
	// scene holds what is visible.
	scene *spatial.Scene
	// before, if not nil, is called before an entity's visible state changes.
	before func(id sim.EntityID)

	// sent holds the publications that were made in this region and are not visible yet.
	sent sentQueue
	// remote holds the pending publications that came from other regions or a checkpoint, and those
	// of entities that have migrated away.
	remote publicationHeap
	// due is a time before which no pending publication becomes visible.
	due sim.Time
	// droppedGhosts holds dropped ghosts whose publications have not been purged from remote yet.
	droppedGhosts map[sim.EntityID]bool
	// announced counts the publications that were made in this region.
	announced uint64
	// receiving and showing time the two steps of a publication from another region.
	receiving, showing callTimer

	owned
	queries queryState
	_       padding
}

// seenEntity is the visible state of an entity.
type seenEntity struct {
	motion sim.Motion
	public sim.Body
	kind   taggedKind
}

func newView(w *world, id int) *view {
	v := &view{world: w, id: id, sent: newSentQueue(), scene: spatial.NewScene(w.space), droppedGhosts: map[sim.EntityID]bool{}}
	v.aside = map[uint32]sim.Motion{}
	v.queries.earth = w.prog.Space.Kind == sim.Earth
	if w.regions > 1 {
		v.words = (w.regions + 63) / 64
	}
	v.ghostLists = newGhostLists(v.words)
	return v
}

// receive queues a publication from another region.
func (v *view) receive(p *publication) {
	if v.receiving.skips() {
		v.remote.push(p)
	} else {
		v.receiving.measure(func() { v.remote.push(p) })
	}
	v.due = min(v.due, p.visible)
}

// advance makes all publications visible that are due by time now.
func (v *view) advance(now sim.Time) {
	if now >= v.due {
		v.showDue(now)
	}
}

func (v *view) showDue(now sim.Time) {
	if len(v.droppedGhosts) > 0 {
		v.purge()
	}
	for {
		own := v.sent.next()
		switch v.due = min(own, v.remote.next()); {
		case v.due > now || v.due == sim.Never:
			return
		case v.due == own:
			v.showSent(now)
		case v.showing.skips():
			v.showRemote(now)
		default:
			v.showing.measure(func() { v.showRemote(now) })
		}
	}
}

// showSent makes the first of the region's own publications visible, and prefetches for later ones.
func (v *view) showSent(now sim.Time) {
	const step = 4
	s := &v.sent
	if s.head+3*step < s.tail && v.scene.Large() {
		prefetch.Value(s.at(s.head + 3*step))
		v.scene.Expect(s.at(s.head + 2*step).handle)
		v.scene.ExpectShow(s.at(s.head + step).handle)
	}
	if p := s.at(s.head); p.handle != 0 {
		v.show(p.handle, p, now)
	}
	s.pop()
}

// showRemote makes the first publication from another region visible. If the entity has since
// migrated here, its latest motion must be preserved.
func (v *view) showRemote(now sim.Time) {
	p := v.remote.first()
	h := v.scene.Enter(p.id)
	if slot, ok := v.arrivedAt(p); ok && !v.unseen(slot) {
		latest := v.latest(slot)
		v.show(h, p, now)
		v.storeMotion(slot, &latest)
	} else {
		v.show(h, p, now)
	}
	// Each of the next publications gets one step closer to the cell that it will change.
	next := &v.remote
	if next.pop(); v.scene.Large() && next.lookAhead(4) {
		prefetch.Value(next.ahead(3))
		v.scene.ExpectFind(next.ahead(1).id, next.ahead(2).id)
		v.scene.ExpectShow(v.scene.Find(next.ahead(0).id))
	}
}

// arrivedAt returns the slot of p's entity, if it has migrated here since it made p in another
// region.
func (v *view) arrivedAt(p *publication) (slot uint32, ok bool) {
	if p.visible > v.adopted {
		return 0, false
	}
	at := v.world.dir.find(p.id)
	return at.slot(), at.region() == v.id && v.published(at.slot()) && v.own(at.slot()).handle == v.scene.Find(p.id)
}

// show applies a publication to the scene.
func (v *view) show(h spatial.Handle, p *publication, now sim.Time) {
	if v.before != nil {
		v.before(p.id)
	}
	switch {
	case p.final:
		v.scene.Remove(h)
	case p.hide:
		v.scene.Hide(h)
	default:
		v.scene.Show(h, &p.motion, uint16(p.kind), &p.public, now)
	}
}

// seen returns the visible state of an entity, and false if it is not visible.
func (v *view) seen(id sim.EntityID) (s seenEntity, ok bool) {
	h := v.scene.Find(id)
	if !v.scene.Visible(h) {
		return s, false
	}
	motion, kind, public := v.scene.Shown(h)
	return seenEntity{motion, public, taggedKind(kind)}, true
}

// ghosts returns the number of entities in the scene that the region does not own.
func (v *view) ghosts() int { return v.scene.Len() - v.count }

// dropGhost removes a ghost from the scene, and marks its pending publications for purge.
func (v *view) dropGhost(id sim.EntityID) {
	v.scene.Remove(v.scene.Find(id))
	v.droppedGhosts[id], v.due = true, 0
}

// purge drops the pending publications of dropped ghosts.
func (v *view) purge() {
	v.remote.removeIf(func(p *publication) bool { return v.droppedGhosts[p.id] })
	clear(v.droppedGhosts)
}

// disown copies the pending publications of the leaving entities from v.sent to v.remote, and
// clears their handles so that v.sent skips them.
func (v *view) disown(leaving []migrant) {
	leaves := make(map[spatial.Handle]bool, len(leaving)) // looked up, never iterated
	for _, l := range leaving {
		if v.published(l.slot) {
			leaves[v.own(l.slot).handle] = true
		}
	}
	v.sent.each(func(p *publication) {
		if leaves[p.handle] {
			p.handle = 0
			v.receive(p)
		}
	})
}

// eachPending calls f for every publication that is not visible yet.
func (v *view) eachPending(f func(p *publication)) {
	if len(v.droppedGhosts) > 0 {
		v.purge()
	}
	v.sent.each(f)
	v.remote.each(f)
}
