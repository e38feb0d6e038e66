package node

import (
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// viewLog is the part of an undoLog that concerns publications.
type viewLog struct {
	// shown lists the publications that have become visible, by the time at which they did.
	shown  history[shownPublication]
	owners history[ownerBefore]
}

// shownPublication is a publication, together with its entity's previous entry in the scene.
type shownPublication struct {
	publication
	// inScene is the entity's handle, or 0 if the publication was skipped.
	inScene spatial.Handle
	// isOwn is set if the publication was in view.sent.
	isOwn      bool
	wasVisible bool
	was        seenEntity
}

// ownerBefore holds what a publication changes besides the scene.
type ownerBefore struct {
	slot  uint32
	marks marks
	own   own
	lead  float64
	aside sim.Motion
	// sent is the tail of view.sent.
	sent uint64
	// longestHop and largestLead are copied from the region's warnings.
	longestHop, largestLead float64
}

// logPublication is called before the current entity publishes again, or hides.
func (s *speculator) logPublication() {
	r := s.region
	s.logOwner(r.slot, r.now)
	for _, i := range r.view.ghostLists.at(r.slot).regions {
		if i != r.id {
			s.logPost(i, r.now.Add(r.world.visibility))
		}
	}
}

func (s *speculator) logOwner(slot uint32, at sim.Time) {
	r := s.region
	v := r.view
	s.owners.add(at, ownerBefore{
		slot:        slot,
		marks:       v.marks[slot],
		own:         *v.own(slot),
		lead:        v.lead(slot),
		aside:       v.aside[slot],
		sent:        v.sent.tail,
		longestHop:  r.warnings.hop,
		largestLead: r.warnings.lead,
	})
}

// showDue is view.showDue with a log. It runs before the handler, whose queries then find nothing due.
func (s *speculator) showDue() {
	r := s.region
	v := r.view
	if len(v.droppedGhosts) > 0 {
		v.purge()
	}
	for {
		own := v.sent.next()
		switch v.due = min(own, v.remote.next()); {
		case v.due > r.now:
			return
		case v.due == own:
			p := v.sent.at(v.sent.head)
			s.logShown(p, p.handle, true)
			v.showSent(r.now)
		default:
			p := v.remote.first()
			s.logShown(p, v.scene.Enter(p.id), false)
			if slot, ok := v.arrivedAt(p); ok {
				s.logOwner(slot, p.visible)
			}
			v.showRemote(r.now)
		}
	}
}

// logShown is called before p becomes visible. A removed entity is only hidden until the commit,
// so that it keeps its handle.
func (s *speculator) logShown(p *publication, h spatial.Handle, isOwn bool) {
	entry := shownPublication{publication: *p, inScene: h, isOwn: isOwn, wasVisible: s.region.view.scene.Visible(h)}
	if h != 0 {
		motion, kind, public := s.region.view.scene.Shown(h)
		entry.was = seenEntity{motion, public, taggedKind(kind)}
	}
	s.shown.add(p.visible, entry)
	p.final = false
}

// settleView undoes what has changed in the view from time edge on, and commits the rest.
func (s *speculator) settleView(edge sim.Time) {
	r := s.region
	v := r.view
	for i := range s.shown {
		if x := &s.shown[i]; x.at < edge && x.change.final {
			v.scene.Remove(x.change.inScene)
		}
	}
	s.shown.settle(edge, func(x *shownPublication) {
		if x.inScene != 0 {
			if v.scene.Show(x.inScene, &x.was.motion, uint16(x.was.kind), &x.was.public, 0); !x.wasVisible {
				v.scene.Hide(x.inScene)
			}
		}
		v.due = min(v.due, x.visible)
		if x.isOwn {
			v.sent.unpop(&x.publication)
		} else {
			v.remote.push(&x.publication)
		}
	})
	s.owners.settle(edge, func(x *ownerBefore) {
		if v.mark(x.slot, x.marks); x.marks&aside != 0 {
			v.aside[x.slot] = x.aside
		}
		*v.own(x.slot) = x.own
		v.setLead(x.slot, x.lead)
		v.sent.truncate(x.sent)
		r.warnings.hop, r.warnings.lead = x.longestHop, x.largestLead
	})
}
