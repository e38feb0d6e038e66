package roads

import (
	"cmp"
	"slices"

	"github.com/simnode/simnode/sim"
)

// With iterations, planners keep the journeys of the trips. Each planner has the trips of one part
// of the day. Between two iterations, it learns the delays that its trips can meet (learning.go),
// and revises their routes (revising.go). Then it sends each vehicle to its origin in time.

const (
	// By default there is one planner for every tripsForPlanner trips, up to maxPlanners.
	tripsForPlanner = 2000
	maxPlanners     = 32
)

// planning chooses the routes of a Traffic's trips. Its events exist only with iterations.
type planning struct {
	traffic      *Traffic
	planners     sim.Kind[planner]
	plannerEnds  sim.Projection[plannerEnd]
	firstPlanner sim.EntityID
	// planned lists the trips of each planner, in the order of departure. placeOf holds the place of
	// each trip in all those lists together.
	planned  [][]int32
	placeOf  []int32
	remember sim.Event[plan]
	nextTrip sim.Event[sim.None]
	learning
	revising
	// convergence is nil unless the traffic iterates until a gap.
	convergence *convergence
	surveyed    oncePerEnd[*survey]
}

type planner struct {
	Iteration int32
	// Plans is in the order of planning.planned, or empty if no trip has had a route yet.
	Plans []plan
	// Next is the index in Plans of the next trip to revise or to send.
	Next int32
	// UnderWay counts the vehicles that have been sent and have not arrived, and LastArrival is when
	// the planner has last heard of an arrival.
	UnderWay    int32
	LastArrival sim.Time

	// The other fields are used between two iterations.

	// Horizons holds, for each planner, the last interval whose delays it needs.
	Horizons []int32
	Gathered []int32
	Delays   delays
	// Offers holds the fastest routes of the trips that have been searched to measure the gap.
	Offers []offer
}

// plan is what a planner knows of a trip.
type plan struct {
	Journey journey
	// Least is the time of the trip's fastest route on empty roads, in milliseconds.
	Least int64
}

func (p *planning) addPlanners() {
	t := p.traffic
	b, junctions := t.builder, t.Network.Junctions
	p.planners = sim.DefineKind[planner](b, t.Name+".planner",
		"chooses routes based on the travel times of the last iteration")
	p.plannerEnds = sim.Project(p.planners, p.endOfPlanner)
	sim.Draw(p.planners, sim.Style[planner]{Internal: true})
	t.closing = defineEvent(t, t.junctions, "close", sim.System, t.closeIteration)
	p.remember = defineEvent(t, p.planners, "remember", sim.Interaction, p.takePlan)
	p.nextTrip = defineEvent(t, p.planners, "plan", sim.Planned, p.sendNext)
	p.defineLearning()
	p.defineRevising()
	p.divideTrips(cmp.Or(t.Planners, min(len(t.trips)/tripsForPlanner+1, maxPlanners)))
	for k := range p.planned {
		// Spread the planners evenly over the junctions, so that each region gets its share.
		home := (2*k + 1) * len(junctions) / (2 * len(p.planned))
		id := sim.Add(p.planners, junctions[home].At, planner{})
		if k == 0 {
			p.firstPlanner = id
		}
	}
	if t.converges() {
		p.convergence = addConvergence(p)
	}
}

// divideTrips gives each planner as many trips as the first, until none are left.
func (p *planning) divideTrips(planners int) {
	type departure struct {
		at          sim.Time
		index, trip int32
	}
	trips := p.traffic.trips
	// Tables are often in the order of departure, which makes the sort quick.
	departures := make([]departure, len(trips))
	for i, trip := range trips {
		departures[trip.index] = departure{trip.Depart, trip.index, int32(i)}
	}
	slices.SortFunc(departures, func(a, b departure) int {
		return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.index, b.index))
	})
	ordered := make([]int32, len(trips))
	p.placeOf = make([]int32, len(trips))
	for place, d := range departures {
		ordered[place] = d.trip
		p.placeOf[d.trip] = int32(place)
	}
	each := (len(trips) + planners - 1) / planners
	p.planned = make([][]int32, planners)
	for k := range p.planned {
		p.planned[k] = ordered[min(k*each, len(trips)):min((k+1)*each, len(trips))]
	}
}

func (p *planning) tripsOf(id sim.EntityID) []int32 { return p.planned[id-p.firstPlanner] }

// plannerOf returns the planner of a trip, and the trip's index in planner.Plans.
func (p *planning) plannerOf(trip int32) (id sim.EntityID, index int32) {
	each := int32(len(p.planned[0]))
	return p.firstPlanner + sim.EntityID(p.placeOf[trip]/each), p.placeOf[trip] % each
}

// planFirst is firstJourney that also tells the trip's planner, if there is any.
func (p *planning) planFirst(c *sim.Context, trip int32) (j journey, ok bool) {
	first := p.firstPlan(trip)
	if ok = first.Journey.hasRoute(); ok && p.planned != nil {
		id, _ := p.plannerOf(trip)
		p.remember.Send(c, id, Reaction, first)
	}
	return first.Journey, ok
}

// firstJourney returns the journey of a trip in the first iteration, and whether the trip has a
// route.
func (p *planning) firstJourney(trip int32) (j journey, ok bool) {
	j = p.firstPlan(trip).Journey
	return j, j.hasRoute()
}

func (p *planning) firstPlan(trip int32) (first plan) {
	t := p.traffic
	if t.assigned == nil {
		t.router.find(p.queryOf(trip), func(route []int32, cost int64) {
			first = plan{t.router.pack(route), cost}
		})
	} else if route := t.assigned.routes[t.trips[trip].index]; route != nil {
		first.Journey = t.router.pack(route)
	}
	first.Journey.Vehicle.Trip = uint32(trip)
	return first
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

func (p *planning) takePlan(c *sim.Context, s *planner, first plan) {
	if len(s.Plans) == 0 {
		s.Plans = make([]plan, len(p.tripsOf(c.Self())))
	}
	_, index := p.plannerOf(first.Journey.Vehicle.trip())
	first.Journey.Rest = slices.Clone(first.Journey.Rest)
	s.Plans[index] = first
	s.UnderWay++
}

// startSending schedules the sending of a planner's first vehicle.
func (p *planning) startSending(c *sim.Context, s *planner) {
	t := p.traffic
	s.Next = 0
	if trips := p.tripsOf(c.Self()); len(trips) > 0 {
		at := t.startOf(s.Iteration) + t.trips[trips[0]].Depart - sim.Time(Reaction)
		p.nextTrip.ScheduleAt(c, at, sim.None{})
	}
}

// sendNext sends the vehicle of a planner's next trip to its origin, and repeats the current event
// for the trip after that. Delays and closures end, so a trip has a route in all iterations or none.
func (p *planning) sendNext(c *sim.Context, s *planner, _ sim.None) {
	t := p.traffic
	trips := p.tripsOf(c.Self())
	trip := &t.trips[trips[s.Next]]
	if len(s.Plans) > 0 && s.Plans[s.Next].Journey.hasRoute() {
		j := s.Plans[s.Next].Journey
		j.Vehicle.Trip = uint32(trips[s.Next]) | uint32(s.Iteration)<<tripBits
		t.departure.send(c, t.entityOf(trip.From), Reaction, &j)
		s.UnderWay++
	} else if t.isLast(s.Iteration) {
		t.stranded.Send(c, t.entityOf(trip.From), Reaction, sim.None{})
	}
	s.Next++
	if int(s.Next) < len(trips) {
		c.Again(t.trips[trips[s.Next]].Depart.Sub(trip.Depart))
	}
}
