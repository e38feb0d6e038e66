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
	// ClosingTime is how long before the next iteration the roads are cleared and the delays sent.
	ClosingTime = 3 * Reaction
	// By default there is one planner for every tripsForPlanner trips, up to maxPlanners.
	tripsForPlanner = 2000
	maxPlanners     = 32
	// maxNews limits the length of news.Rows in one event.
	maxNews = 100_000
)

// learning is the part of a Traffic that only iterations need.
type learning struct {
	closing         sim.Event[sim.None]
	gather, publish sim.Event[news]
	firstPlanner    sim.EntityID
	// planned lists the trips of each planner, in the order of departure.
	planned [][]int32
}

// news carries the delays of some queues, one row per queue. A row is the queue's number, as in
// delays.Rows, followed by the mean delay in milliseconds of the vehicles that arrived in each
// interval.
type news struct{ Rows []int32 }

type planner struct {
	Iteration int32
	// Next is the index of the next trip in learning.planned.
	Next int32
	// Journeys holds the latest journey of each trip, in the order of learning.planned.
	Journeys []journey
	Gathered []int32
	Delays   delays
}

// delays holds how much longer the vehicles of an iteration waited than they would on empty roads.
type delays struct {
	// Rows holds the index in Values of each queue's first delay, or 0 if the queue had no delays.
	// The queue at the end of link i has the number 2i, and the link's driveway has 2i + 1.
	Rows   []int32
	Values []int32
	// Interval is in milliseconds.
	Interval, Intervals int64
}

// onLink returns the delay of a vehicle that enters a link at the time enter. For the first link of
// a trip, it includes the delay in the driveway. alone is the link's travel time without delays.
func (d *delays) onLink(link int32, isFirst bool, enter, alone int64) (delay int64) {
	if isFirst {
		delay = d.at(2*link+1, enter)
	}
	return delay + d.at(2*link, enter+delay+alone)
}

// at returns the delay of a vehicle that reaches a queue at the given time. It interpolates between
// the midpoints of the intervals.
func (d *delays) at(queue int32, reached int64) int64 {
	if d.Rows[queue] == 0 {
		return 0
	}
	// One more statement would make this function too large to inline into the route search.
	row, since := d.Values[d.Rows[queue]:], max(reached-d.Interval/2, 0)
	i := since / d.Interval
	if i >= d.Intervals-1 {
		return int64(row[d.Intervals-1])
	}
	return int64(row[i]) + int64(row[i+1]-row[i])*(since-i*d.Interval)/d.Interval
}

func (t *Traffic) intervalsOfPeriod() int { return int((t.Period-1)/t.Interval) + 1 }

func (t *Traffic) addPlanners() {
	b, junctions := t.builder, t.Network.Junctions
	planners := sim.DefineKind[planner](b, t.Name+".planner",
		"chooses routes based on the travel times of the last iteration")
	sim.Draw(planners, sim.Style[planner]{Hidden: true})
	t.closing = defineEvent(t, t.junctions, "close", sim.System, t.closeIteration)
	t.gather = defineEvent(t, planners, "gather", sim.Interaction,
		func(_ *sim.Context, s *planner, n news) {
			s.Gathered = append(s.Gathered, n.Rows...)
		})
	t.publish = defineEvent(t, planners, "learn", sim.Interaction,
		func(_ *sim.Context, s *planner, n news) {
			for row := range slices.Chunk(n.Rows, t.intervalsOfPeriod()+1) {
				s.Delays.Rows[row[0]] = int32(len(s.Delays.Values)) + 1
				s.Delays.Values = append(s.Delays.Values, row...)
			}
		})
	plan := defineEvent(t, planners, "plan", sim.Planned, t.plan)
	share := defineEvent(t, planners, "share", sim.State,
		func(c *sim.Context, s *planner, _ sim.None) {
			t.share(c, s)
			if trips := t.planned[c.Self()-t.firstPlanner]; len(trips) > 0 {
				plan.Schedule(c, Reaction+sim.Duration(t.trips[trips[0]].Depart), sim.None{})
			}
		})
	sim.OnStart(planners, func(c *sim.Context, _ *planner) {
		share.ScheduleAt(c, t.startOf(1)-sim.Time(2*Reaction), sim.None{})
	})
	byDefault := min(len(t.trips)/tripsForPlanner+1, maxPlanners)
	t.planned = make([][]int32, cmp.Or(t.Planners, byDefault))
	for i := range t.trips {
		t.planned[i%len(t.planned)] = append(t.planned[i%len(t.planned)], int32(i))
	}
	for k, trips := range t.planned {
		slices.SortStableFunc(trips, func(a, b int32) int {
			return cmp.Compare(t.trips[a].Depart, t.trips[b].Depart)
		})
		// Spread the planners evenly over the junctions, so that each region gets its share.
		home := (2*k + 1) * len(junctions) / (2 * len(t.planned))
		id := sim.Add(planners, junctions[home].At, planner{})
		if k == 0 {
			t.firstPlanner = id
		}
	}
}

// closeIteration clears a junction for the next iteration, and sends its delays to a planner.
func (t *Traffic) closeIteration(c *sim.Context, s *junction, _ sim.None) {
	here := t.junctionOf(c.Self())
	var rows []int32
	t.tallyPassed(s, c.Now())
	for k, i := range slices.Concat(t.router.entries[here], t.router.exits[here]) {
		q := &s.Queues[k]
		from := &t.links[i]
		number := 2 * i
		cleared := t.clear(c, s, q)
		if int32(k) >= s.Entries { // a driveway
			from = nil
			number++
		} else if cleared > 0 {
			s.port(int32(k)).Queued = len(q.Waiting) > 0
			t.vacate(c, from, cleared)
		}
		rows = t.appendDelays(rows, number, q.Tallies, from)
		q.Tallies = nil
	}
	t.sendNews(c, t.gather, t.firstPlanner+sim.EntityID(int(here)%len(t.planned)), rows)
	s.Busy = slices.DeleteFunc(s.Busy, func(k int32) bool { return len(s.Queues[k].Waiting) == 0 })
	s.Iteration++
	if !t.isLast(s.Iteration) {
		c.Again(t.Period)
	}
	t.serve(c, s)
}

// clear removes all vehicles except guests from a queue, and returns how many it removed.
func (t *Traffic) clear(c *sim.Context, s *junction, q *queue) int32 {
	before := len(q.Waiting)
	q.Waiting = slices.DeleteFunc(q.Waiting, func(w waiter) bool {
		if w.Guest == 0 {
			t.noteWait(s, q, &w, c.Now())
			t.abandon(c, &w.Journey.Vehicle)
		}
		return w.Guest == 0
	})
	return int32(before - len(q.Waiting))
}

// appendDelays appends a queue's row of news to rows, unless the queue had no delays.
func (t *Traffic) appendDelays(rows []int32, number int32, tallies []tally, from *link) []int32 {
	start := len(rows)
	var usual, delay, longest sim.Duration
	if from != nil {
		usual = sim.FromSeconds(from.signal.meanWait())
	}
	rows = append(rows, number)
	for i := range t.intervalsOfPeriod() {
		// An interval may have no arrivals because the link was full. A vehicle would then have
		// left just after the vehicles of the previous interval.
		delay = max(delay-t.Interval, 0)
		if i < len(tallies) && tallies[i].Came > 0 {
			delay = max(tallies[i].CameWait/sim.Duration(tallies[i].Came)-usual, 0)
		}
		rows = append(rows, int32(min(delay/sim.Millisecond, unreachable)))
		longest = max(longest, delay)
	}
	if longest == 0 {
		return rows[:start]
	}
	return rows
}

func (t *Traffic) sendNews(c *sim.Context, e sim.Event[news], to sim.EntityID, rows []int32) {
	width := t.intervalsOfPeriod() + 1
	for some := range slices.Chunk(rows, maxNews/width*width) {
		e.Send(c, to, Reaction, news{some})
	}
}

// share begins a planner's next iteration, and passes what it has gathered on to all planners.
func (t *Traffic) share(c *sim.Context, s *planner) {
	for k := range t.planned {
		t.sendNews(c, t.publish, t.firstPlanner+sim.EntityID(k), s.Gathered)
	}
	s.Delays = delays{
		Rows:      make([]int32, 2*len(t.links)),
		Interval:  int64(t.Interval / sim.Millisecond),
		Intervals: int64(t.intervalsOfPeriod()),
	}
	s.Gathered = nil
	s.Next = 0
	s.Iteration++
	if !t.isLast(s.Iteration) {
		c.Again(t.Period)
	}
}

// plan chooses the route of a planner's next trip, and sends the vehicle to its origin. In
// iteration n, counted from 1, a trip switches to a faster route with probability 1/n. This is the
// method of successive averages.
func (t *Traffic) plan(c *sim.Context, s *planner, _ sim.None) {
	trips := t.planned[c.Self()-t.firstPlanner]
	trip := trips[s.Next]
	if s.Iteration == 1 {
		first, _ := t.firstJourney(trip)
		s.Journeys = append(s.Journeys, first)
	}
	j := &s.Journeys[s.Next]
	if t.keepsRoute(c, s, j) || t.reviewRoute(c, s, j, trip) {
		j.Vehicle.Trip = uint32(trip) | uint32(s.Iteration)<<tripBits
		t.departure.send(c, t.entityOf(t.trips[trip].From), Reaction, j)
	} else {
		t.planNoRoute(c, s.Iteration, trip)
	}
	s.Next++
	if int(s.Next) < len(trips) {
		c.Again(t.trips[trips[s.Next]].Depart.Sub(t.trips[trip].Depart))
	}
}

func (s *planner) maySwitch(r *sim.Rand) bool { return r.IntN(int64(s.Iteration)+1) == 0 }

// keepsRoute spares the search for a trip that is sure to have a route, and may not switch. It uses
// up a random number only then. The last iteration searches for all trips, for the result gap.
func (t *Traffic) keepsRoute(c *sim.Context, s *planner, j *journey) bool {
	hasRoute := j.Vehicle.Turns != turnList{} && t.schedule == nil
	stream := *c.Rand()
	if !hasRoute || t.isLast(s.Iteration) || s.maySwitch(&stream) {
		return false
	}
	*c.Rand() = stream
	return true
}

// reviewRoute compares a journey with the fastest route, and reports whether there is a route.
func (t *Traffic) reviewRoute(c *sim.Context, s *planner, j *journey, trip int32) bool {
	q := t.queryOf(trip)
	q.delays = &s.Delays
	return t.router.find(q, func(fastest []int32, cost int64) {
		current := t.router.unpack(make([]int32, 0, 256), *j)
		saving := max(t.router.costOf(q, current)-cost, 0)
		t.saving.Observe(c, int(s.Iteration)-1, float64(saving)/1000)
		if s.maySwitch(c.Rand()) && saving > 0 {
			*j = t.router.pack(fastest)
		}
	})
}
