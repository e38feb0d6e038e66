package roads

import (
	"cmp"
	"math"
	"slices"

	"github.com/simnode/simnode/sim"
)

// junction is the state of a junction's entity. It holds the queues of its entries, the links that
// end there, and counts the room on its exits, the links that start there.
type junction struct {
	// Ports holds all the state that a vehicle touches if it need not wait, and fills the first of
	// the struct's three cache lines. The engine also prefetches the second, which has what most
	// waits need.
	Ports [4]port
	// Queues begins with the Busy queues in which vehicles wait. The rest is memory for later queues.
	Queues []queue
	// Wake is when serve will be called next, or 0.
	Wake      sim.Time
	Busy      int32
	Entries   int32
	Iteration int32
	// Reporting is set while the event that ends the current interval is scheduled.
	Reporting bool
	History   history
	// Annex has at most one element.
	Annex []annex
	// Planned counts the trips of the first iteration from here whose routes have been searched.
	Planned int32
	// Ended counts the trips that have ended here, and that the Ending has not been told of.
	Ended int32
}

// annex holds what few junctions need.
type annex struct {
	// Ports continues junction.Ports.
	Ports []port
	// Contests is indexed by exit, and ends with the last exit for whose room queues have competed.
	Contests []contest
}

// newJunction returns the state of a junction with empty roads.
func (ls *linkSet) newJunction(entries, exits []int32) junction {
	s := junction{Entries: int32(len(entries))}
	if more := max(len(entries), len(exits)) - len(s.Ports); more > 0 {
		s.Annex = []annex{{Ports: make([]port, more)}}
	}
	for k, link := range exits {
		s.port(int32(k)).Room = ls.links[link].room
	}
	return s
}

// port is an entry and an exit of a junction, which share nothing but their index.
type port struct {
	// Open is the time from which the entry's capacity lets the next vehicle leave.
	Open sim.Time
	// Room is the number of vehicles that may still take the exit. Guests and gridlocks can make it
	// negative.
	Room int32
	// Passed counts the vehicles that have left the entry without a wait, and are in no tally yet.
	Passed uint16
	// Queued is set while vehicles wait at the entry.
	Queued bool
	// Owed is the room on the entry that its start has not been told of yet.
	Owed uint8
}

func (s *junction) port(k int32) *port {
	if int(k) < len(s.Ports) {
		return &s.Ports[k]
	}
	return &s.Annex[0].Ports[int(k)-len(s.Ports)]
}

// contest decides which queue gets the last room on an exit, by start-time fair queueing (Goyal,
// Vin and Cheng, 1996): each vehicle advances its queue's share by the headway of its link.
type contest struct {
	Clock  sim.Duration
	Shares []sim.Duration
}

// defineArrival defines the events of arrive, which are most of the traffic's events.
func (t *Traffic) defineArrival() {
	t.arrival = newJourneyEvent(t, "arrive")
	sim.Handle(t.junctions, t.arrival.short, func(c *sim.Context, s *junction, v vehicle) {
		var w waiter
		w.Journey.Vehicle = v
		t.arrive(c, s, &w)
	})
	sim.Handle(t.junctions, t.arrival.long, func(c *sim.Context, s *junction, j journey) {
		t.arrive(c, s, &waiter{Journey: j})
	})
	sim.ExpectRead(t.builder, t.arrival.short, t.links, func(v *vehicle) *int32 { return &v.Link })
	sim.ExpectRead(t.builder, t.arrival.short, t.links, func(v *vehicle) *int32 { return &v.Next })
}

// arrive handles a vehicle that has driven to the end of its link.
func (t *Traffic) arrive(c *sim.Context, s *junction, w *waiter) {
	v := &w.Journey.Vehicle
	l := &t.links[v.Link]
	if i := v.iteration(); !t.isLast(i) && c.Now() >= t.closingOf(i) {
		t.abandon(c, v)
		t.returnRoom(c, l, 1)
		return
	}
	w.Arrived = c.Now()
	if t.passesAtOnce(c, s, l, w) {
		t.vacate(c, s, l, 1)
	} else {
		t.vacate(c, s, l, 0)
	}
}

// passesAtOnce lets a vehicle leave its link if nothing holds it up, and otherwise queues it.
func (t *Traffic) passesAtOnce(c *sim.Context, s *junction, from *link, w *waiter) bool {
	p := s.port(from.queue)
	now := c.Now()
	if p.Queued || p.Open > now || !t.hasRoom(s, w.next(), now) || from.signal.greenFrom(now) != now {
		t.join(c, s, from.queue, w)
		return false
	}
	// The first vehicle of an interval makes sure that endInterval is scheduled. The count is also
	// moved to the tally before it can overflow.
	p.Passed++
	if p.Passed == 1 || p.Passed == math.MaxUint16 {
		t.notePassed(c, s, from.queue)
	}
	p.Open = t.openAfter(from, now)
	t.enter(c, s, w)
	return true
}

// depart handles a trip at the time of its departure.
func (t *Traffic) depart(c *sim.Context, s *junction, j journey) {
	t.driving.Add(c, 1)
	if t.schedule == nil || !t.postpone(c, &j) {
		t.start(c, s, &j)
	}
}

// start puts a vehicle on its first link, or into the driveway of that link.
func (t *Traffic) start(c *sim.Context, s *junction, j *journey) {
	w := waiter{Journey: *j, Arrived: c.Now()}
	k := s.Entries + t.links[w.next()].exit
	if s.queue(k) != nil || !t.hasRoom(s, w.next(), c.Now()) {
		t.join(c, s, k, &w)
		return
	}
	t.notePassage(c, s, k, &w)
	t.enter(c, s, &w)
}

// join queues a vehicle that cannot continue now.
func (t *Traffic) join(c *sim.Context, s *junction, k int32, w *waiter) {
	w.Journey.Rest = slices.Clone(w.Journey.Rest)
	q := s.add(k, w)
	t.noteQueue(c, s, q)
	if len(q.Waiting) == 1 {
		t.wakeAt(c, s, t.due(c, s, q))
	}
}

// linkOf returns the link that ends at a queue, or nil for a driveway.
func (t *Traffic) linkOf(q *queue) *link {
	if link := q.Waiting[0].Journey.Vehicle.Link; link != noLink {
		return &t.links[link]
	}
	return nil
}

// due returns the first time from now on at which the first vehicle of a queue may leave. While
// that vehicle lacks room, due looks for a detour or a gridlock, and returns when to look again.
func (t *Traffic) due(c *sim.Context, s *junction, q *queue) sim.Time {
	from := t.linkOf(q)
	w, now := &q.Waiting[0], c.Now()
	if w.Guest == 0 && t.meetsClosure(w, now) {
		t.detour(c, w, from)
	}
	hasRoom := t.hasRoom(s, w.next(), now)
	switch {
	case from == nil && hasRoom:
		return now
	case hasRoom:
		return from.signal.greenFrom(max(s.port(q.Index).Open, now))
	}
	change := t.nextChange(&t.links[w.next()], now)
	if from == nil || t.meetsClosure(w, now) {
		return change
	}
	return min(change, t.probeIfDue(c, q, s.port(q.Index).Open))
}

// serve releases every vehicle that may leave now, and schedules the next call.
func (t *Traffic) serve(c *sim.Context, s *junction) {
	now := c.Now()
	for s.Busy > 0 {
		t.park(c, s)
		var chosen *queue
		wake := sim.Never
		for i := range s.busy() {
			q := &s.Queues[i]
			if due := t.due(c, s, q); due > now {
				wake = min(wake, due)
			} else if chosen == nil || t.shareOf(s, q) < t.shareOf(s, chosen) {
				chosen = q
			}
		}
		if chosen == nil {
			t.wakeAt(c, s, wake)
			return
		}
		t.release(c, s, chosen)
	}
}

// shareOf returns the rank of a queue among the queues that compete for the same exit. The lowest
// rank goes first.
func (t *Traffic) shareOf(s *junction, q *queue) sim.Duration {
	next := q.Waiting[0].next()
	if next == noLink || len(s.Annex) == 0 {
		return 0
	}
	contests, exit := s.Annex[0].Contests, t.links[next].exit
	if int(exit) >= len(contests) {
		return 0
	}
	x := &contests[exit]
	if int(q.Index) >= len(x.Shares) {
		return x.Clock
	}
	return max(x.Clock, x.Shares[q.Index])
}

// release lets the first vehicle of a queue go.
func (t *Traffic) release(c *sim.Context, s *junction, q *queue) {
	from, k := t.linkOf(q), q.Index
	if link := q.Waiting[0].next(); link != noLink && t.freeRoom(s, &t.links[link], c.Now()) == 1 {
		next, share := &t.links[link], t.shareOf(s, q)
		x := s.contest(next.exit, k)
		x.Clock = share
		x.Shares[k] = share + cmp.Or(from, next).headway
	}
	w := s.take(q, 0)
	t.notePassage(c, s, k, &w)
	if from != nil {
		s.port(k).Open = t.openAfter(from, c.Now())
		t.vacate(c, s, from, 1)
	}
	t.enter(c, s, &w)
}

// contest returns the contest for an exit, with room for the share of queue k.
func (s *junction) contest(exit, k int32) *contest {
	if len(s.Annex) == 0 {
		s.Annex = make([]annex, 1)
	}
	a := &s.Annex[0]
	a.Contests = reaching(a.Contests, int(exit))
	x := &a.Contests[exit]
	x.Shares = reaching(x.Shares, int(k))
	return x
}

// enter takes room for a vehicle, and sends it on.
func (t *Traffic) enter(c *sim.Context, s *junction, w *waiter) {
	if w.Guest == 0 && w.next() != noLink && t.assigned == nil {
		s.port(t.links[w.next()].exit).Room--
	}
	t.sendOn(c, s, w)
}

// sendOn puts a vehicle on its next link, or ends its trip.
func (t *Traffic) sendOn(c *sim.Context, s *junction, w *waiter) {
	switch v := &w.Journey.Vehicle; {
	case w.Guest != 0:
		t.permits[v.Turns.Low].Send(c, w.Guest, t.lookahead, Ticket(v.Trip))
	case w.next() == noLink:
		t.finish(c, s, v)
	default:
		next := &t.links[w.next()]
		t.router.advance(&w.Journey, &next.fork)
		t.arrival.send(c, t.entityOf(next.to), t.timeOn(next, c.Now()), &w.Journey)
	}
}

// wakeAt schedules a call of serve, unless an earlier call is already scheduled.
func (t *Traffic) wakeAt(c *sim.Context, s *junction, at sim.Time) {
	if at != sim.Never && (s.Wake == 0 || at < s.Wake) {
		s.Wake = at
		t.wake.ScheduleAt(c, at, sim.None{})
	}
}

func (t *Traffic) takeWake(c *sim.Context, s *junction, _ sim.None) {
	if s.Wake == c.Now() {
		s.Wake = 0
		t.serve(c, s)
	}
}
