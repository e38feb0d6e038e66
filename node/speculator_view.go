package node

import (
	"cmp"
	"math"
	"slices"
	"sort"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// windowView lets the scene show any time of a window. Meanwhile the view's queues of publications
// stand still, and nothing is due.
type windowView struct {
	// timeline holds the publications that become visible in the window, in that order.
	timeline []*publication
	// applied holds, for the first of those, what the scene showed before.
	applied []shownBefore
	// heard holds the publications that other regions have made in the window.
	heard []publication
	// owners holds the changes of the region's own entities.
	owners []ownerChange
	// firstSent is the tail of view.sent before the window.
	firstSent uint64
	// longestHop and largestLead are those of the region's warnings.
	longestHop, largestLead float64

	queries    []pastQuery
	metresPerY float64
	// firstChange is the earliest time at which a publication of this window can become visible.
	firstChange sim.Time
	// lastQuery is a time that no query in the list is after.
	lastQuery sim.Time
}

type shownBefore struct {
	handle spatial.Handle
	// isNew is set if the scene lacked the entity.
	isNew, wasVisible bool
	was               seenEntity
}

// ownerChange holds what an event has changed in the view's record of its entity.
type ownerChange struct {
	slot  uint32
	marks marks
	// place is the entity's entry in owned.places.
	place  sim.Vec
	lead   float64
	ghosts ghostList
	// sent is the tail of view.sent before the change.
	sent uint64
	// change has the entity's motion from before. It has a publication if isPublished is set.
	change      viewChange
	isPublished bool
}

// viewChange adds a publication to the timeline, or withdraws it. It is always the last publication
// of its entity, which therefore changes between just two states from then on.
type viewChange struct {
	publication
	kind        uint16
	isWithdrawn bool
	// before is the entity's motion without the publication, if hadMotion is set.
	hadMotion bool
	before    sim.Motion
}

// pastQuery says where and when an event has looked.
type pastQuery struct {
	at     sim.Time
	centre sim.Vec
	radius float64
	kinds  sim.KindSet
	// only is the one entity that the query was about, or 0.
	only sim.EntityID
	slot uint32
}

// undoneQuery is the time of a query that was undone.
const undoneQuery sim.Time = -1

// openView puts the pending publications on the timeline.
func (s *speculator) openView(floor sim.Time) {
	v := s.region.view
	if v == nil {
		return
	}
	if len(v.droppedGhosts) > 0 {
		v.purge()
	}
	v.due = sim.Never
	s.firstSent = v.sent.tail
	s.longestHop, s.largestLead = s.region.warnings.hop, s.region.warnings.lead
	s.firstChange, s.lastQuery = floor.Add(v.world.visibility), undoneQuery
	for n := v.sent.head; n < v.sent.tail && v.sent.at(n).visible < s.end; n++ {
		if p := v.sent.at(n); p.handle != 0 {
			s.timeline = append(s.timeline, p)
		}
	}
	own := len(s.timeline)
	v.remote.eachBefore(s.end, func(p *publication) {
		s.timeline = append(s.timeline, p)
		if slot, ok := v.arrivedAt(p); ok && v.inScene(slot) { // p would replace its latest motion
			v.aside[slot] = v.latest(slot)
			v.marks[slot] |= aside
		}
	})
	if len(s.timeline) > own {
		slices.SortFunc(s.timeline, func(a, b *publication) int {
			return cmp.Or(cmp.Compare(a.visible, b.visible), cmp.Compare(a.seq, b.seq))
		})
	}
}

// showAt makes the scene show what is visible at time t.
func (s *speculator) showAt(t sim.Time) {
	v, n := s.region.view, len(s.applied)
	for n > 0 && s.timeline[n-1].visible > t {
		n--
	}
	for s.rewind(n); n < len(s.timeline) && s.timeline[n].visible <= t; n++ {
		p := s.timeline[n]
		if v.before != nil {
			v.before(p.id)
		}
		x := shownBefore{handle: v.scene.Find(p.id)}
		if x.isNew = x.handle == 0; x.isNew {
			x.handle = v.scene.Enter(p.id)
		} else {
			motion, kind, public := v.scene.Shown(x.handle)
			x.was, x.wasVisible = seenEntity{motion, public, taggedKind(kind)}, v.scene.Visible(x.handle)
		}
		s.applied = append(s.applied, x)
		if p.hide { // a removed entity keeps its handle until the commit
			v.scene.Hide(x.handle)
		} else {
			v.scene.Show(x.handle, &p.motion, uint16(p.kind), &p.public, t)
		}
	}
}

// rewind leaves no more than the first n publications applied.
func (s *speculator) rewind(n int) {
	scene := s.region.view.scene
	for ; len(s.applied) > n; s.applied = s.applied[:len(s.applied)-1] {
		x := &s.applied[len(s.applied)-1]
		if x.isNew {
			scene.Remove(x.handle)
		} else if scene.Show(x.handle, &x.was.motion, uint16(x.was.kind), &x.was.public, 0); !x.wasVisible {
			scene.Hide(x.handle)
		}
	}
}

// changeView changes the timeline, and undoes the queries whose results may change with it.
func (s *speculator) changeView(x *viewChange) {
	i := sort.Search(len(s.timeline), func(i int) bool { return s.timeline[i].visible > x.visible })
	if x.isWithdrawn {
		for i--; s.timeline[i].id != x.id; i-- {
		}
		s.rewind(i)
		s.timeline = slices.Delete(s.timeline, i, i+1)
	} else {
		s.rewind(i)
		s.heard = append(s.heard, x.publication)
		s.timeline = slices.Insert(s.timeline, i, &s.heard[len(s.heard)-1])
	}
	if s.lastQuery >= x.visible {
		s.undoQueries(x)
	}
}

// undoQueries undoes the queries that have an entity in range with a publication, or without it.
func (s *speculator) undoQueries(x *viewChange) {
	var motions []*sim.Motion
	if x.hadMotion {
		motions = append(motions, &x.before)
	}
	if !x.hide {
		motions = append(motions, &x.motion)
	}
	w := s.region.world
	south, north := s.span(motions, x.visible)
	for i := range s.queries {
		q := &s.queries[i]
		if q.at < x.visible || q.kinds>>x.kind&1 == 0 || (q.only != 0 && q.only != x.id) {
			continue
		}
		reach := fp.Unfused(q.radius*roundingFactor) + w.margins.Tolerance
		if y := fp.Unfused(q.centre.Y * s.metresPerY); y+reach < south || y-reach > north {
			continue
		}
		for _, m := range motions {
			if !(w.space.Distance(q.centre, w.space.Position(*m, q.at)) > reach) {
				s.rollBack(q.slot, q.at)
				break
			}
		}
	}
}

// roundingFactor lengthens a distance by more than any error of rounding.
const roundingFactor = 1 + 1e-6

// span returns the metres along the Y axis between which some motions stay, from a time until the end
// of the window. That rules out most queries at little cost.
func (s *speculator) span(motions []*sim.Motion, from sim.Time) (south, north float64) {
	space := s.region.world.space
	south, north = math.Inf(1), math.Inf(-1)
	for _, m := range motions {
		y := fp.Unfused(space.Position(*m, from).Y * s.metresPerY)
		way := fp.Unfused(space.Speed(*m) * s.end.Sub(from).Seconds() * roundingFactor)
		south, north = min(south, y-way), max(north, y+way)
	}
	return south, north
}

// metresPerY returns the least distance between two positions whose Y differs by 1.
func metresPerY(space sim.Space) float64 {
	switch {
	case space.Kind == sim.Earth:
		return spatial.EarthRadius * math.Pi / 180
	case space.Periodic[1]:
		return 0
	}
	return 1
}

// look makes the scene show the present, logs a query, and returns the region that answers it.
func (s *speculator) look(radius float64, kinds sim.KindSet, only sim.EntityID) *region {
	r := s.region
	if r.view == nil {
		s.refuse()
	}
	if len(s.timeline) > 0 {
		s.showAt(r.now)
	}
	if r.now >= s.firstChange {
		s.queries = append(s.queries, pastQuery{r.now, r.view.position(r.slot, r.now), radius, kinds, only, r.slot})
		s.lastQuery = max(s.lastQuery, r.now)
	}
	return r
}

// logOwner is called before the current entity changes its place, publishes, hides or leaves.
func (s *speculator) logOwner() *ownerChange {
	r := s.region
	v, slot := r.view, r.slot
	if v == nil {
		s.refuse()
	}
	s.effects = append(s.effects, effect{kind: changedOwner, index: int32(len(s.owners))})
	s.owners = append(s.owners, ownerChange{slot: slot, place: v.places[slot], lead: v.lead(slot), sent: v.sent.tail})
	x := &s.owners[len(s.owners)-1]
	if v.published(slot) {
		x.marks, x.ghosts = v.marks[slot], *v.ghostLists.at(slot)
		x.change.before, x.change.hadMotion = v.latest(slot), true
	}
	return x
}

// logPublication follows logOwner and the change. If that was a publication, the region has
// announced it as usual. logPublication takes that back until the commit, and tells the timelines.
func (s *speculator) logPublication(x *ownerChange) {
	r := s.region
	v := r.view
	if w := &r.warnings; w.hop != s.longestHop || w.lead != s.largestLead {
		w.hop, w.lead = s.longestHop, s.largestLead
		s.postpone() // these belong to no entity
	}
	if v.sent.tail == x.sent {
		return
	}
	if !x.change.hadMotion {
		x.ghosts = *v.ghostLists.at(x.slot)
	}
	x.change.publication, x.change.kind = *v.sent.at(x.sent), r.self.kind
	x.isPublished, v.due = true, sim.Never
	for _, region := range x.ghosts.regions {
		if region != r.id {
			r.out.to(region).pubs = r.out.to(region).pubs[:0]
		}
	}
	s.tellViewers(x)
}

// tellViewers changes the timelines of all regions that see an entity of this one.
func (s *speculator) tellViewers(x *ownerChange) {
	if x.change.visible >= s.end {
		return
	}
	for _, region := range x.ghosts.regions {
		if region != s.region.id {
			n := s.noticesFor(region)
			n.changes = append(n.changes, x.change)
		}
	}
	s.changeView(&x.change)
}

// restoreOwner undoes a change.
func (s *speculator) restoreOwner(x *ownerChange) {
	r := s.region
	v, slot := r.view, x.slot
	if x.isPublished {
		x.isPublished, x.change.isWithdrawn = false, true
		s.tellViewers(x)
	}
	switch was := x.change.hadMotion; {
	case !was && v.published(slot):
		v.scene.Remove(v.own(slot).handle)
		v.drop(slot)
	case was && !v.published(slot):
		v.count++
		v.ghostLists.set(slot, x.ghosts.set)
	}
	if x.change.hadMotion {
		if v.mark(slot, x.marks); x.marks&aside != 0 {
			v.aside[slot] = x.change.before
		}
	}
	v.places[slot] = x.place
	v.setLead(slot, x.lead)
}

// commitView leaves the scene as it is just before the edge, and the later publications pending.
func (s *speculator) commitView(edge sim.Time) {
	v := s.region.view
	if v == nil {
		return
	}
	s.showAt(edge - 1)
	for i, x := range s.applied {
		if s.timeline[i].final {
			v.scene.Remove(x.handle)
		}
	}
	for v.sent.truncate(s.firstSent); v.sent.next() < edge; {
		v.sent.pop()
	}
	for v.remote.next() < edge {
		v.remote.pop()
	}
	s.commitPublications(edge)
	v.due = min(v.sent.next(), v.remote.next())
	s.timeline, s.applied = s.timeline[:0], s.applied[:0]
	s.heard, s.owners = s.heard[:0], s.owners[:0]
	s.queries = s.queries[:0]
}

// commitPublications announces those of the window's publications that are not visible yet.
func (s *speculator) commitPublications(edge sim.Time) {
	r := s.region
	v := r.view
	kept := make([]*ownerChange, 0, len(s.owners))
	for i := range s.owners {
		if x := &s.owners[i]; x.isPublished {
			kept = append(kept, x)
		}
	}
	slices.SortStableFunc(kept, func(a, b *ownerChange) int { return cmp.Compare(a.change.visible, b.change.visible) })
	for _, x := range kept {
		p, number := &x.change.publication, uint64(0)
		if p.visible >= edge {
			*v.sent.push() = *p
			number = v.sent.tail
			for _, region := range x.ghosts.regions {
				if region != r.id {
					r.out.to(region).publish(p)
				}
			}
		}
		if !p.hide {
			v.own(x.slot).sent = number
		}
	}
}
