package swarm

import (
	"math"
	"slices"
	"unsafe"

	"github.com/simnode/simnode/sim"
)

// dispatch sends copies of the agents to the blocks that own or can see them now, and finishes.
func (s *Swarm[S]) dispatch(c *sim.Context, t *Turn[S]) {
	// Before the first phase, no block has divided.
	hasNeighbours := s.divides() && t.block.Started
	if hasNeighbours {
		s.followNews(c, t)
	}
	self, reach := c.Self(), s.layout.reach
	inner, nearby := t.owned.grown(-reach), t.nearby()
	var far route
	for _, list := range [][]Agent[S]{t.next, t.born} {
		for i := range list {
			a := &list[i]
			switch {
			case inner.contains(&a.Position):
			case !hasNeighbours:
				s.wrap(a)
				t.parcels.addForEach(t.rootsWithin(a.Position, reach), self, a)
			case nearby.contains(&a.Position):
				receivers := t.neighboursWithin(a.Position, reach)
				s.wrap(a)
				t.parcels.addForEach(receivers, self, a)
			default:
				s.wrap(a)
				if !far.from.contains(&a.Position) {
					t.routeToRoots(&far, a.Position)
				}
				t.forwards.addForEach(far.to, 0, a)
			}
		}
	}

	// Parcels arrive just before they are needed, so that regions wait only once in a phase.
	delay := s.untilNext(c)
	t.noteDue(c, c.Now().Add(delay))
	t.parcels.send(func(to sim.EntityID, agents []Agent[S]) { s.events.parcel.Send(c, to, delay, agents) })
	t.forwards.send(func(root sim.EntityID, agents []Agent[S]) {
		s.events.forward.Send(c, root, delay/4, letter[Agent[S]]{self, c.Now().Add(delay), agents})
	})
	if hasNeighbours {
		s.considerDividing(c, t)
	}
	t.block.Started = true
	s.finish(c, t)
}

// route holds the receivers of an agent that has gone far. The agents of a herd go to the same place,
// so the route is kept for the next one.
type route struct {
	to []sim.EntityID
	// from holds further positions with the same receivers. It may be empty.
	from box
}

// routeToRoots makes a route lead to the roots that own or see a wrapped position.
func (t *Turn[S]) routeToRoots(r *route, at sim.Vec) {
	s := t.swarm
	*r = route{to: append(r.to[:0], t.rootsWithin(at, s.layout.reach)...)}
	if len(r.to) == 1 {
		r.from = s.layout.unseenIn(s.layout.box(int(r.to[0] - s.first)))
	}
}

// routeToParts makes a route lead to the parts of a root that own or see a wrapped position.
func (t *Turn[S]) routeToParts(c *sim.Context, r *route, at sim.Vec) {
	l := &t.swarm.layout
	*r = route{to: t.partsIn(c, around(at, l.reach))}
	if owned, ok := t.trail.lastPart(t.extra.Division.Tree); ok && len(r.to) == 1 {
		r.from = l.unseenIn(owned.clipped(l.box(t.swarm.numberOf(c))))
	}
}

// unseenIn returns the positions in a block that are surely out of the reach of all others.
func (l *layout) unseenIn(owned box) box { return owned.grown(-l.reach - l.slack) }

// rootsWithin returns the blocks of the layout that are within a distance of a wrapped position.
func (t *Turn[S]) rootsWithin(at sim.Vec, distance float64) []sim.EntityID {
	t.receivers = t.swarm.layout.appendBlocks(t.receivers[:0], t.swarm.first, around(at, distance))
	return t.receivers
}

// wrap checks an agent's position, and brings it into a torus.
func (s *Swarm[S]) wrap(a *Agent[S]) {
	if at := &a.Position; !(math.Abs(at.X)+math.Abs(at.Y)+math.Abs(at.Z) < maxCoordinate) {
		fail("%s has the position %v: its coordinates must be finite, and below %g m",
			s.nameOf(*a), *at, maxCoordinate)
	}
	s.layout.wrap(&a.Position)
}

// letter carries items that are due at a time. If it arrives earlier, then it is at a root, which
// passes each item on to the blocks that it concerns.
type letter[T any] struct {
	From  sim.EntityID
	Due   sim.Time
	Items []T
}

// post sorts items by the blocks that receive them.
type post[T any] struct {
	// receivers is in the order of first use, and bags has the same order.
	receivers []sim.EntityID
	bags      [][]T
	// places holds the index of each receiver.
	places map[sim.EntityID]int
	// last is the index that was used last, which saves looking it up again.
	last int
}

// addForEach adds an item for all receivers but one.
func (p *post[T]) addForEach(receivers []sim.EntityID, except sim.EntityID, item *T) {
	for _, to := range receivers {
		if to == except {
			continue
		}
		if p.last >= len(p.receivers) || p.receivers[p.last] != to {
			p.last = p.placeOf(to)
		}
		p.bags[p.last] = append(p.bags[p.last], *item)
	}
}

// placeOf returns the index of a receiver, and gives a new one an empty bag.
func (p *post[T]) placeOf(to sim.EntityID) int {
	if i, isKnown := p.places[to]; isKnown {
		return i
	}
	if p.places == nil {
		p.places = map[sim.EntityID]int{}
	}
	i := len(p.receivers)
	p.places[to] = i
	p.receivers = append(p.receivers, to)
	if i == len(p.bags) {
		p.bags = append(p.bags, nil)
	}
	p.bags[i] = p.bags[i][:0]
	return i
}

// send calls f with the items of each receiver, in pieces that fit an event, and empties the post.
func (p *post[T]) send(f func(to sim.EntityID, items []T)) {
	for i, to := range p.receivers {
		for items := range slices.Chunk(p.bags[i], perEvent[T]()) {
			f(to, items)
		}
	}
	p.receivers = p.receivers[:0]
	clear(p.places)
}

// perEvent returns the number of items that fit an event. They leave room for the rest of a letter,
// since each has 32 bytes or more.
func perEvent[T any]() int { return sim.MaxPayload/int(unsafe.Sizeof(*new(T))) - 1 }
