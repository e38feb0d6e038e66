package roads

import "github.com/simnode/simnode/sim"

// A gridlock is a ring of full links, in each of which the first vehicle waits for the next link. A
// probe follows the waiting vehicles to find the ring (Chandy, Misra and Haas, 1983), so an
// ordinary jam is never mistaken for a gridlock. The ring then turns: in one link after the other,
// the first vehicle moves on. Each link gains a vehicle and loses one, so no other vehicle can
// enter the ring.

// probe is an event that follows blocked vehicles from link to link.
type probe struct {
	// Origin is the link at which the probe started, and Link is the link that it has reached.
	Origin, Link int32
	// Links counts the links that the probe has passed.
	Links int32
}

// longestRing limits the links that a probe passes. Without a limit, a probe would circle forever
// in a ring that does not include its origin.
const longestRing = 2000

// widestRing is the width in metres that gridlocks seldom exceed. A turn may end anywhere on its
// ring, and tells its origin from there. So a wider ring may make a job roll back once.
const widestRing = 2000

// probeIfDue sends a probe if the first vehicle of a link has waited for room long enough. It
// returns the time at which the next probe is due.
func (t *Traffic) probeIfDue(c *sim.Context, q *queue, open sim.Time) sim.Time {
	w := &q.Waiting[0]
	if at := max(open, w.Arrived, q.Probed).Add(t.Patience); at > c.Now() {
		return at
	}
	q.Probed = c.Now()
	t.forward(c, probe{Origin: w.Journey.Vehicle.Link}, w.next())
	return c.Now().Add(t.Patience)
}

// forward sends a probe to the end of a link. It drops the probe at a link with a lower index than
// the origin, so that only one link's probe gets around a ring.
func (t *Traffic) forward(c *sim.Context, p probe, link int32) {
	if link >= p.Origin && p.Links < longestRing {
		t.probed.Send(c, t.entityOf(t.links[link].to), Reaction, probe{p.Origin, link, p.Links + 1})
	}
}

// blocked returns the first vehicle of a link if its next link is full, and otherwise nil.
func (t *Traffic) blocked(s *junction, link int32, now sim.Time) *waiter {
	q := s.queue(t.links[link].queue)
	if q == nil || t.hasRoom(s, q.Waiting[0].next(), now) {
		return nil
	}
	return &q.Waiting[0]
}

func (t *Traffic) takeProbe(c *sim.Context, s *junction, p probe) {
	switch w := t.blocked(s, p.Link, c.Now()); {
	case w == nil || t.meetsClosure(w, c.Now()):
	case p.Link != p.Origin:
		t.forward(c, p, w.next())
	default:
		t.noteGridlock(c, s, w, p.Links)
		// Turning the ring takes one Reaction per link. Meanwhile, further turns start at the rate
		// at which vehicles can leave the link.
		lap := Reaction.Mul(int64(p.Links))
		headway := max(t.links[p.Link].headway, Reaction)
		for d := sim.Duration(0); d < lap; d += headway {
			t.turned.Schedule(c, d, p)
		}
	}
}

// turnRing moves the first vehicle of a link on, regardless of room, lights and capacity. While a
// turn is under way, its origin has one vehicle fewer and its current link one more than their
// counts of room say. The counts are corrected when the turn ends.
func (t *Traffic) turnRing(c *sim.Context, s *junction, p probe) {
	l := &t.links[p.Link]
	origin := &t.links[p.Origin]
	blocked := t.blocked(s, p.Link, c.Now()) != nil
	if !blocked && l == origin {
		return
	}
	// The turn ends here if all of the link's vehicles are still driving, or none can move on.
	q := s.queue(l.queue)
	if q == nil || t.meetsClosure(&q.Waiting[0], c.Now()) {
		t.vacate(c, s, l, -1)
		t.returnRoom(c, origin, 1)
		return
	}
	w := s.take(q, 0)
	t.notePassage(c, s, l.queue, &w)
	if blocked && w.Guest == 0 {
		next := w.next()
		t.sendOn(c, s, &w)
		t.turned.Send(c, t.entityOf(t.links[next].to), Reaction, probe{Origin: p.Origin, Link: next})
	} else {
		t.enter(c, s, &w)
		t.returnRoom(c, origin, 1)
	}
	t.serve(c, s)
}
