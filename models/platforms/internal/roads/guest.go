package roads

import (
	"math"
	"slices"

	"github.com/simnode/simnode/sim"
)

// Ticket identifies one of a guest's requests.
type Ticket uint32

// request announces a guest at the end of a link. It replaces any earlier request that the guest
// has in the same queue.
type request struct {
	Link int32
	// Next is the link that the guest wants to enter. It is noLink if the guest has left the queue,
	// and the constant parks if the guest's destination lies on Link.
	Next int32
	// Beyond is the number of vehicles that fit between a parking guest's destination and the end
	// of the link.
	Beyond int32
	Ticket Ticket
	// Permit is the index in Traffic.permits of the event that answers the request.
	Permit uint32
}

// parks is the value of request.Next for a guest whose destination lies on the link.
const parks = -2

// Gate lets guests queue with the other vehicles. A guest is an entity that drives by itself. It
// uses the capacity of each link, and takes up room while it waits.
type Gate struct {
	traffic *Traffic
	permit  uint32
}

// NewGate returns a gate whose guests get the event permit when they may continue.
func (t *Traffic) NewGate(permit sim.Event[Ticket]) Gate {
	t.permits = append(t.permits, permit)
	return Gate{t, uint32(len(t.permits) - 1)}
}

// Route is Router.Between for a guest that sets out now, and plans with the changes that last for a
// time. delay is what those changes cost the guest, in seconds. t may be nil.
func (t *Traffic) Route(r *Router, from, to int32, now sim.Time) (route []int32, delay float64, ok bool) {
	if t == nil || t.schedule == nil {
		route, ok = r.Between(from, to)
		return route, 0, ok
	}
	q := query{schedule: t.scheduleAt(now), depart: milliseconds(t.intoIteration(now))}
	route, ok = r.between(from, to, q)
	whole := append(slices.Clip(route), to)
	return route, float64(r.costOf(q, whole)-r.costOf(query{}, whole)) / 1000, ok
}

// Ask queues a guest at the end of a link, from where it wants to enter the next. A guest that
// waits there already keeps its place. If nothing holds the guest up, the permit comes after two
// lookaheads.
func (g Gate) Ask(c *sim.Context, link, next int32, ticket Ticket) {
	g.send(c, request{Link: link, Next: next, Ticket: ticket})
}

// AskToPark is like Ask for a guest whose destination lies at a share of a link's length. The
// permit comes when the queue ahead of the guest no longer reaches back to the destination.
func (g Gate) AskToPark(c *sim.Context, link int32, share float64, ticket Ticket) {
	beyond := math.Round(max(1-share, 0) * float64(g.traffic.links[link].room))
	g.send(c, request{Link: link, Next: parks, Beyond: int32(beyond), Ticket: ticket})
}

func (g Gate) send(c *sim.Context, r request) {
	t := g.traffic
	r.Permit = g.permit
	t.asked.Send(c, t.entityOf(t.links[r.Link].to), t.lookahead, r)
}

// Withdraw takes a guest out of the queue of a link, if it is still there.
func (g Gate) Withdraw(c *sim.Context, link int32) { g.Ask(c, link, noLink, 0) }

func (t *Traffic) takeRequest(c *sim.Context, s *junction, r request) {
	l := &t.links[r.Link]
	q, waiting := s.queue(l.queue), s.waiting(l.queue)
	v := vehicle{
		Trip:     uint32(r.Ticket),
		crossing: crossing{Link: r.Link, Next: r.Next},
		Turns:    turnList{uint64(r.Permit), uint64(r.Beyond)},
	}
	w := waiter{Journey: journey{Vehicle: v}, Arrived: c.Now(), Guest: c.Source()}
	i := slices.IndexFunc(waiting, func(other waiter) bool { return other.Guest == w.Guest })
	switch {
	case i >= 0 && r.Next == noLink:
		s.take(q, i)
		t.vacate(c, s, l, 1)
		t.serve(c, s)
	case i >= 0:
		q.Waiting[i].Journey = w.Journey
		q.Parking = q.Parking || r.Next == parks
		t.serve(c, s)
	case r.Next == noLink:
	case r.Next == parks && len(waiting) <= int(r.Beyond):
		t.sendOn(c, s, &w)
	case r.Next == parks:
		t.join(c, s, l.queue, &w)
		s.queue(l.queue).Parking = true
		t.vacate(c, s, l, -1)
	case !t.passesAtOnce(c, s, l, &w):
		t.vacate(c, s, l, -1)
	}
}

// park releases the parking guests that have advanced to their destinations.
func (t *Traffic) park(c *sim.Context, s *junction) {
	for b := s.Busy - 1; b >= 0; b-- {
		if q := &s.Queues[b]; q.Parking {
			t.parkFrom(c, s, q)
		}
	}
}

func (t *Traffic) parkFrom(c *sim.Context, s *junction, q *queue) {
	l := t.linkOf(q)
	// Guests can overfill a link. Those behind the vehicles that fill it cannot park yet.
	staying := q.Waiting[:0]
	behind := q.Waiting
	for len(behind) > 0 && len(staying) <= int(l.room) {
		w := behind[0]
		behind = behind[1:]
		if beyond := int(w.Journey.Vehicle.Turns.High); w.next() == parks && len(staying) <= beyond {
			t.sendOn(c, s, &w)
		} else {
			staying = append(staying, w)
		}
	}
	parked := len(q.Waiting) - len(behind) - len(staying)
	if len(behind) == 0 {
		q.Waiting = staying
	} else { // closing the gap from the front avoids copying a long queue
		q.Waiting = q.Waiting[parked:]
		copy(q.Waiting, staying)
	}
	q.Parking = slices.ContainsFunc(q.Waiting, func(w waiter) bool { return w.next() == parks })
	s.dropIfEmpty(q)
	t.vacate(c, s, l, int32(parked))
}
