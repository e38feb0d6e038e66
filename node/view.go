package node

import (
	"github.com/simnode/simnode/prefetch"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// view is the published world as one region sees it: its own entities and the ghosts of others', each
// by the last publication that is at least one lookahead old. It holds every entity that an entity of
// the region may be asked about, so that queries never leave the region.
type view struct {
	_     apart
	world *world
	id    int
	// scene holds what is visible.
	scene *spatial.Scene
	// before, if not nil, is called before what is seen of an entity changes.
	before func(id sim.EntityID)

	// sent and heard are the publications that are not visible yet; none becomes so before due.
	sent  sent
	heard heard
	due   sim.Time
	// forgotten are entities that the region shows no more, whose publications are still among the heard.
	forgotten map[sim.EntityID]bool

	owned
	looks looks
	_     apart
}

// seenEntity is what others see of an entity.
type seenEntity struct {
	motion sim.Motion
	public sim.Body
	kind   taggedKind
}

func newView(w *world, id int) *view {
	v := &view{world: w, id: id, sent: newSent(), scene: spatial.NewScene(w.space), forgotten: map[sim.EntityID]bool{}}
	v.aside = map[uint32]sim.Motion{}
	v.looks.earth = w.prog.Space.Kind == sim.Earth
	if w.regions > 1 {
		v.words = (w.regions + 63) / 64
	}
	return v
}

// hear takes in a publication that was made in another region.
func (v *view) hear(p *publication) {
	v.heard.push(p)
	v.due = min(v.due, p.visible)
}

// advance makes visible what is due at time now.
func (v *view) advance(now sim.Time) {
	if now >= v.due {
		v.showDue(now)
	}
}

func (v *view) showDue(now sim.Time) {
	if len(v.forgotten) > 0 {
		v.purge()
	}
	for {
		own := v.sent.next()
		switch v.due = min(own, v.heard.next()); {
		case v.due > now || v.due == sim.Never:
			return
		case v.due == own:
			v.showSent(now)
		default:
			v.showHeard(now)
		}
	}
}

// showSent makes the first of the region's own publications visible, and asks for the memory that later ones will need.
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

// showHeard makes the first of the other publications visible. The entity may have become one of the region's own since,
// whose position must not change by that.
func (v *view) showHeard(now sim.Time) {
	p := v.heard.first()
	h := v.scene.Enter(p.id)
	if slot, ok := v.arrivedAt(p); ok && !v.unseen(slot) {
		latest := v.latest(slot)
		v.show(h, p, now)
		v.keep(slot, &latest)
	} else {
		v.show(h, p, now)
	}
	v.heard.pop()
}

// arrivedAt returns the slot of the entity that made a publication elsewhere, if it has come here since.
func (v *view) arrivedAt(p *publication) (slot uint32, ok bool) {
	if p.visible > v.adopted {
		return 0, false
	}
	at := v.world.dir.find(p.id)
	return at.slot(), at.region() == v.id && v.published(at.slot()) && v.own(at.slot()).handle == v.scene.Find(p.id)
}

// show changes what is seen of an entity.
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

// seen returns what others see of an entity, if they do.
func (v *view) seen(id sim.EntityID) (s seenEntity, ok bool) {
	h := v.scene.Find(id)
	if !v.scene.Visible(h) {
		return s, false
	}
	motion, kind, public := v.scene.Shown(h)
	return seenEntity{motion, public, taggedKind(kind)}, true
}

// ghosts returns how many entities are there that the region does not own.
func (v *view) ghosts() int { return v.scene.Len() - v.count }

// forget drops a ghost.
func (v *view) forget(id sim.EntityID) {
	v.scene.Remove(v.scene.Find(id))
	v.forgotten[id], v.due = true, 0
}

// purge drops the publications of entities that were forgotten.
func (v *view) purge() {
	all := v.heard
	v.heard = heard{}
	all.each(func(p *publication) {
		if !v.forgotten[p.id] {
			v.heard.push(p)
		}
	})
	clear(v.forgotten)
}

// disown treats the publications of entities that leave the region as those of others.
func (v *view) disown(leaving []leaver) {
	leaves := make(map[spatial.Handle]bool, len(leaving)) // looked up, never iterated
	for _, l := range leaving {
		if v.published(l.slot) {
			leaves[v.own(l.slot).handle] = true
		}
	}
	v.sent.each(func(p *publication) {
		if leaves[p.handle] {
			p.handle = 0
			v.hear(p)
		}
	})
}

// eachPending calls f for every publication that is not visible yet.
func (v *view) eachPending(f func(p *publication)) {
	if len(v.forgotten) > 0 {
		v.purge()
	}
	v.sent.each(f)
	v.heard.each(f)
}
