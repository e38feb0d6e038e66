package roads

import "github.com/simnode/simnode/sim"

// A gridlock is a ring of full links, in each of which the first vehicle waits for the next link. A
// probe that follows those vehicles finds it (Chandy, Misra and Haas, 1983), so that an ordinary
// jam is never taken for one. The ring then turns: in one link after the other, the first vehicle
// moves on. Each link gains a vehicle and loses one, so nobody else gets in.

// probe is on its way around what may be a ring.
type probe struct {
	// Origin is the link that has sent it, and Link the one that it has reached.
	Origin, Link int32
	// Links counts those that it has passed.
	Links int32
}

// longestRing ends a probe that has run into a ring to which its origin does not belong.
const longestRing = 2000

// probeIfDue sends a probe if the first vehicle of a link has lacked room for long enough. It
// returns the time of the next.
func (t *Traffic) probeIfDue(c *sim.Context, q *queue, open sim.Time) sim.Time {
	w := &q.Waiting[0]
	if at := max(open, w.Arrived, q.Probed).Add(t.Patience); at > c.Now() {
		return at
	}
	q.Probed = c.Now()
	t.forward(c, probe{Origin: w.Journey.Vehicle.Link}, w.Next)
	return c.Now().Add(t.Patience)
}

// forward sends a probe to the end of a link. Only that of a ring's first link gets around.
func (t *Traffic) forward(c *sim.Context, p probe, link int32) {
	if link >= p.Origin && p.Links < longestRing {
		t.probed.Send(c, t.entityOf(t.links[link].to), Reaction, probe{p.Origin, link, p.Links + 1})
	}
}

// blocked returns the first vehicle of a link if its next link is full, and otherwise nil.
func (t *Traffic) blocked(s *junction, link int32) *waiter {
	q := &s.Queues[t.links[link].queue]
	if len(q.Waiting) == 0 || t.hasRoom(s, q.Waiting[0].Next) {
		return nil
	}
	return &q.Waiting[0]
}

func (t *Traffic) takeProbe(c *sim.Context, s *junction, p probe) {
	switch w := t.blocked(s, p.Link); {
	case w == nil:
	case p.Link != p.Origin:
		t.forward(c, p, w.Next)
	default:
		t.noteGridlock(c, s, w, p.Links)
		// A turn takes a second for each link. Further ones follow it meanwhile, as vehicles would.
		for d := sim.Duration(0); d < Reaction.Mul(int64(p.Links)); d += max(t.links[p.Link].headway, Reaction) {
			t.turned.Schedule(c, d, p)
		}
	}
}

// turnRing moves the first vehicle of a link on, whatever the room, lights and capacity. Until then
// the origin has lost a vehicle and the link has gained one, of which their room knows nothing.
func (t *Traffic) turnRing(c *sim.Context, s *junction, p probe) {
	l, origin, blocked := &t.links[p.Link], &t.links[p.Origin], t.blocked(s, p.Link) != nil
	if !blocked && l == origin {
		return
	}
	if len(s.Queues[l.queue].Waiting) == 0 { // all that fill the link are still driving
		t.vacate(c, l, -1)
		t.vacate(c, origin, 1)
		return
	}
	w := s.take(l.queue, 0)
	if t.notePassage(c, s, l.queue, &w); blocked && w.Guest == 0 {
		t.sendOn(c, &w)
		t.turned.Send(c, t.entityOf(t.links[w.Next].to), Reaction, probe{Origin: p.Origin, Link: w.Next})
	} else {
		t.enter(c, s, &w)
		t.vacate(c, origin, 1)
	}
	t.serve(c, s)
}
