package roads

import (
	"cmp"
	"slices"

	"github.com/simnode/simnode/sim"
)

// After the first iteration, planners choose the routes. At the end of an iteration, each junction
// tells one planner how long vehicles have waited, and each planner tells all others. A few
// planners with a copy of those delays cost far less memory than a copy at each junction.

const (
	// sharingTime is how long it takes the delays to reach all planners, and a route its origin.
	sharingTime = 3 * Reaction
	// By default there is one planner for every tripsForPlanner trips, up to maxPlanners.
	tripsForPlanner = 2000
	maxPlanners     = 32
	// maxNews limits the length of news.Rows in one event.
	maxNews = 100_000
)

// planning chooses the routes of a Traffic's trips. Its events exist only with iterations.
type planning struct {
	traffic           *Traffic
	gather, publish   sim.Event[news]
	sharing, nextTrip sim.Event[sim.None]
	planners          sim.Kind[planner]
	plannerEnds       sim.Projection[plannerEnd]
	firstPlanner      sim.EntityID
	// convergence is nil unless the traffic iterates until a gap.
	convergence *convergence
	// planned lists the trips of each planner, in the order of departure.
	planned  [][]int32
	surveyed oncePerEnd[*survey]
}

// news carries the delays of some queues, one row per queue. A row is the queue's number, as in
// delays.Rows, followed by the mean delay in milliseconds of the vehicles that arrived in each
// interval.
type news struct{ Rows []int32 }

type planner struct {
	Iteration int32
	// Next is the index of the next trip in planning.planned.
	Next int32
	// Journeys holds the latest journey of each trip, in the order of planning.planned.
	Journeys []journey
	Gathered []int32
	Delays   delays
}

func (p *planning) addPlanners() {
	t := p.traffic
	b, junctions := t.builder, t.Network.Junctions
	planners := sim.DefineKind[planner](b, t.Name+".planner",
		"chooses routes based on the travel times of the last iteration")
	p.planners = planners
	p.plannerEnds = sim.Project(planners, p.endOfPlanner)
	sim.Draw(planners, sim.Style[planner]{Hidden: true})
	t.closing = defineEvent(t, t.junctions, "close", sim.System, t.closeIteration)
	p.gather = defineEvent(t, planners, "gather", sim.Interaction,
		func(_ *sim.Context, s *planner, n news) {
			s.Gathered = append(s.Gathered, n.Rows...)
		})
	p.publish = defineEvent(t, planners, "learn", sim.Interaction,
		func(_ *sim.Context, s *planner, n news) { s.Delays.addRows(n.Rows) })
	p.nextTrip = defineEvent(t, planners, "plan", sim.Planned, p.plan)
	p.sharing = defineEvent(t, planners, "share", sim.State, p.share)
	sim.OnStart(planners, func(c *sim.Context, _ *planner) { p.shareAfter(c, 0) })
	byDefault := min(len(t.trips)/tripsForPlanner+1, maxPlanners)
	p.planned = make([][]int32, cmp.Or(t.Planners, byDefault))
	for i := range t.trips {
		p.planned[i%len(p.planned)] = append(p.planned[i%len(p.planned)], int32(i))
	}
	for k, trips := range p.planned {
		slices.SortStableFunc(trips, func(a, b int32) int {
			return cmp.Compare(t.trips[a].Depart, t.trips[b].Depart)
		})
		// Spread the planners evenly over the junctions, so that each region gets its share.
		home := (2*k + 1) * len(junctions) / (2 * len(p.planned))
		id := sim.Add(planners, junctions[home].At, planner{})
		if k == 0 {
			p.firstPlanner = id
		}
	}
	if t.converges() {
		p.convergence = addConvergence(p)
	}
}

func (p *planning) tripsOf(id sim.EntityID) []int32 { return p.planned[id-p.firstPlanner] }

// shareAfter schedules share for when the delays of an iteration have been gathered.
func (p *planning) shareAfter(c *sim.Context, iteration int32) {
	p.sharing.ScheduleAt(c, p.traffic.closingOf(iteration).Add(Reaction), sim.None{})
}

func (p *planning) sendNews(c *sim.Context, e sim.Event[news], to sim.EntityID, rows []int32) {
	width := p.traffic.intervalsOfPeriod() + 1
	for some := range slices.Chunk(rows, maxNews/width*width) {
		e.Send(c, to, Reaction, news{some})
	}
}

// share begins a planner's next iteration, and passes what it has gathered on to all planners.
func (p *planning) share(c *sim.Context, s *planner, _ sim.None) {
	t := p.traffic
	for k := range p.planned {
		p.sendNews(c, p.publish, p.firstPlanner+sim.EntityID(k), s.Gathered)
	}
	s.Delays = t.noDelays(t.intervalsOfPeriod())
	s.Gathered = nil
	s.Next = 0
	s.Iteration++
	if p.convergence != nil {
		p.convergence.assess.Schedule(c, Reaction, sim.None{})
		return
	}
	if !t.isLast(s.Iteration) {
		c.Again(t.Period)
	}
	if at, hasTrips := p.firstPlan(c, s); hasTrips {
		p.nextTrip.ScheduleAt(c, at, sim.None{})
	}
}

// firstPlan returns when a planner plans the first trip of its iteration.
func (p *planning) firstPlan(c *sim.Context, s *planner) (at sim.Time, hasTrips bool) {
	t := p.traffic
	trips := p.tripsOf(c.Self())
	if len(trips) == 0 {
		return 0, false
	}
	return t.startOf(s.Iteration) + t.trips[trips[0]].Depart - sim.Time(Reaction), true
}

// plan plans a planner's next trip. In iteration n, counted from 1, a trip switches to a faster
// route with probability 1/n. This is the method of successive averages.
func (p *planning) plan(c *sim.Context, s *planner, _ sim.None) {
	p.sendNext(c, s, func(j *journey, trip int32) bool {
		return p.keepsRoute(c, s, j) || p.reviewRoute(c, s, j, trip, func(saving, _ int64) bool {
			return s.maySwitch(c.Rand()) && saving > 0
		})
	})
}

// sendNext sends the vehicle of a planner's next trip to its origin, and repeats the current event
// for the trip after that. choose may change the journey, and reports whether it has a route.
func (p *planning) sendNext(c *sim.Context, s *planner, choose func(j *journey, trip int32) bool) {
	t := p.traffic
	trips := p.tripsOf(c.Self())
	trip := trips[s.Next]
	if int(s.Next) == len(s.Journeys) {
		first, _ := p.firstJourney(trip)
		s.Journeys = append(s.Journeys, first)
	}
	j := &s.Journeys[s.Next]
	if choose(j, trip) {
		j.Vehicle.Trip = uint32(trip) | uint32(s.Iteration)<<tripBits
		t.departure.send(c, t.entityOf(t.trips[trip].From), Reaction, j)
	} else {
		p.planNoRoute(c, s.Iteration, trip)
	}
	s.Next++
	if int(s.Next) < len(trips) {
		c.Again(t.trips[trips[s.Next]].Depart.Sub(t.trips[trip].Depart))
	}
}

func (s *planner) maySwitch(r *sim.Rand) bool { return r.IntN(int64(s.Iteration)+1) == 0 }

// keepsRoute spares the search for a trip that is sure to have a route, and may not switch. It uses
// up a random number only then. The last iteration searches for all trips, for the result gap.
func (p *planning) keepsRoute(c *sim.Context, s *planner, j *journey) bool {
	t := p.traffic
	hasRoute := j.hasRoute() && t.schedule == nil
	stream := *c.Rand()
	if !hasRoute || t.isLast(s.Iteration) || s.maySwitch(&stream) {
		return false
	}
	*c.Rand() = stream
	return true
}

// reviewRoute compares a journey with the fastest route, and reports whether there is a route.
// switches decides from the saving and the time of the fastest route, in milliseconds.
func (p *planning) reviewRoute(
	c *sim.Context, s *planner, j *journey, trip int32, switches func(saving, time int64) bool,
) bool {
	t := p.traffic
	q := p.queryOf(trip)
	q.delays = &s.Delays
	current := t.router.unpack(make([]int32, 0, 256), *j)
	return p.findFastest(q, current, func(fastest []int32, cost int64) {
		saving := max(t.router.costOf(q, current)-cost, 0)
		t.saving.Observe(c, int(s.Iteration)-1, float64(saving)/1000)
		if switches(saving, cost) {
			*j = t.router.pack(fastest)
		}
	})
}

// planNoRoute is called by a planner that has found no route for a trip, which would start after
// Reaction.
func (p *planning) planNoRoute(c *sim.Context, iteration, trip int32) {
	t := p.traffic
	if t.isLast(iteration) {
		t.stranded.Send(c, t.entityOf(t.trips[trip].From), Reaction, sim.None{})
	}
}

// firstJourney returns the journey of a trip in the first iteration, and whether the trip has a
// route.
func (p *planning) firstJourney(trip int32) (j journey, ok bool) {
	t := p.traffic
	if t.assigned == nil {
		ok = t.router.find(p.queryOf(trip), func(route []int32, _ int64) { j = t.router.pack(route) })
	} else if route := t.assigned.routes[t.trips[trip].index]; route != nil {
		j, ok = t.router.pack(route), true
	}
	j.Vehicle.Trip = uint32(trip)
	return j, ok
}

func (p *planning) queryOf(index int32) query {
	t := p.traffic
	trip := &t.trips[index]
	return query{
		from: trip.From, to: trip.To, onto: noLink,
		salt: uint32(trip.index+1) * 0x9e3779b9, depart: milliseconds(trip.Depart),
		schedule: t.expected,
	}
}

// report sends the delays of a junction to one of the planners.
func (p *planning) report(c *sim.Context, junction int32, rows []int32) {
	p.sendNews(c, p.gather, p.firstPlanner+sim.EntityID(int(junction)%len(p.planned)), rows)
}
