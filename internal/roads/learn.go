package roads

import (
	"cmp"
	"slices"

	"github.com/simnode/simnode/sim"
)

// After the first iteration, planners choose the routes. At the end of an iteration, each junction
// tells one planner how long vehicles have waited, and each planner tells all others. A few planners
// with a copy of those delays cost far less memory than a copy at each junction.

const (
	// ClosingTime is how long before the next iteration the roads are cleared and the delays sent.
	ClosingTime = 3 * Reaction
	// tripsForPlanner and maxPlanners decide the default number of planners.
	tripsForPlanner, maxPlanners = 2000, 32
	// maxNews is the most numbers in one event.
	maxNews = 100_000
)

// learning is the part of a Traffic that only iterations need.
type learning struct {
	closing         sim.Event[sim.None]
	gather, publish sim.Event[news]
	firstPlanner    sim.EntityID
	// planned lists, by planner, its trips in the order of departure.
	planned [][]int32
}

// news holds the delays of some queues. Each has its number, as in delays.Rows, and then the mean
// delay in milliseconds of the vehicles that reached it in each interval.
type news struct{ Rows []int32 }

type planner struct {
	Iteration int32
	// Next is the index of the next trip in learning.planned.
	Next int32
	// Journeys holds, in the same order, those of the last iteration.
	Journeys []journey
	Gathered []int32
	Delays   delays
}

// delays holds how much longer than alone the vehicles of an iteration have waited.
type delays struct {
	// Rows holds where the delays of a queue start in Values, or 0 if there are none. The queue at the
	// end of link i has the number 2i, and its driveway 2i + 1.
	Rows   []int32
	Values []int32
	// Interval is in milliseconds.
	Interval, Intervals int64
}

// onLink returns the delay on a link, and in its driveway if the link is a trip's first. alone is
// the time that the link takes without the delay.
func (d *delays) onLink(link int32, isFirst bool, enter, alone int64) (delay int64) {
	if isFirst {
		delay = d.at(2*link+1, enter)
	}
	return delay + d.at(2*link, enter+delay+alone)
}

// at interpolates between the middles of the intervals.
func (d *delays) at(queue int32, reached int64) int64 {
	if d.Rows[queue] == 0 {
		return 0
	}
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
	planners := sim.DefineKind[planner](b, t.Name+".planner", "chooses routes by the times of the last iteration")
	sim.Draw(planners, sim.Style[planner]{Hidden: true})
	t.closing = defineEvent(t, t.junctions, "close", sim.System, t.closeIteration)
	t.gather = defineEvent(t, planners, "gather", sim.Interaction, func(_ *sim.Context, s *planner, n news) {
		s.Gathered = append(s.Gathered, n.Rows...)
	})
	t.publish = defineEvent(t, planners, "learn", sim.Interaction, func(_ *sim.Context, s *planner, n news) {
		for row := range slices.Chunk(n.Rows, t.intervalsOfPeriod()+1) {
			s.Delays.Rows[row[0]], s.Delays.Values = int32(len(s.Delays.Values))+1, append(s.Delays.Values, row...)
		}
	})
	plan := defineEvent(t, planners, "plan", sim.Planned, t.plan)
	share := defineEvent(t, planners, "share", sim.State, func(c *sim.Context, s *planner, _ sim.None) {
		t.share(c, s)
		if trips := t.planned[c.Self()-t.firstPlanner]; len(trips) > 0 {
			plan.Schedule(c, Reaction+sim.Duration(t.trips[trips[0]].Depart), sim.None{})
		}
	})
	sim.OnStart(planners, func(c *sim.Context, _ *planner) {
		share.ScheduleAt(c, t.startOf(1)-sim.Time(2*Reaction), sim.None{})
	})
	t.planned = make([][]int32, cmp.Or(t.Planners, min(len(t.trips)/tripsForPlanner+1, maxPlanners)))
	for i := range t.trips {
		t.planned[i%len(t.planned)] = append(t.planned[i%len(t.planned)], int32(i))
	}
	for k, trips := range t.planned {
		slices.SortStableFunc(trips, func(a, b int32) int { return cmp.Compare(t.trips[a].Depart, t.trips[b].Depart) })
		// Planners stand among the junctions, so that each region gets its share of them.
		if id := sim.Add(planners, junctions[(2*k+1)*len(junctions)/(2*len(t.planned))].At, planner{}); k == 0 {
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
		q, from, number := &s.Queues[k], &t.links[i], 2*i
		if cleared := t.clear(c, s, q); int32(k) >= s.Entries {
			from, number = nil, number+1
		} else if cleared > 0 {
			s.port(int32(k)).Queued = len(q.Waiting) > 0
			t.vacate(c, from, cleared)
		}
		rows, q.Tallies = t.appendDelays(rows, number, q.Tallies, from), nil
	}
	t.sendNews(c, t.gather, t.firstPlanner+sim.EntityID(int(here)%len(t.planned)), rows)
	s.Busy = slices.DeleteFunc(s.Busy, func(k int32) bool { return len(s.Queues[k].Waiting) == 0 })
	if s.Iteration++; !t.isLast(s.Iteration) {
		c.Again(t.Period)
	}
	t.serve(c, s)
}

// clear takes all vehicles but the guests out of a queue, and returns their number.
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

// appendDelays appends the row of a queue to news, unless it has had no delays.
func (t *Traffic) appendDelays(rows []int32, number int32, tallies []tally, from *link) []int32 {
	start, usual, delay, longest := len(rows), sim.Duration(0), sim.Duration(0), sim.Duration(0)
	if from != nil {
		usual = sim.FromSeconds(from.signal.meanWait())
	}
	rows = append(rows, number)
	for i := range t.intervalsOfPeriod() {
		// If nobody came, perhaps for lack of room, a vehicle would have left after those before.
		if delay = max(delay-t.Interval, 0); i < len(tallies) && tallies[i].Came > 0 {
			delay = max(tallies[i].CameWait/sim.Duration(tallies[i].Came)-usual, 0)
		}
		rows, longest = append(rows, int32(min(delay/sim.Millisecond, unreachable))), max(longest, delay)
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
		Rows: make([]int32, 2*len(t.links)), Interval: int64(t.Interval / sim.Millisecond), Intervals: int64(t.intervalsOfPeriod()),
	}
	if s.Gathered, s.Next, s.Iteration = nil, 0, s.Iteration+1; !t.isLast(s.Iteration) {
		c.Again(t.Period)
	}
}

// plan sends a planner's next trip to its origin. In iteration n, counted from 1, one in n of the
// trips that have a faster route takes that: the method of successive averages.
func (t *Traffic) plan(c *sim.Context, s *planner, _ sim.None) {
	trips := t.planned[c.Self()-t.firstPlanner]
	trip := trips[s.Next]
	if s.Iteration == 1 {
		first, _ := t.firstJourney(trip)
		s.Journeys = append(s.Journeys, first)
	}
	j, q := &s.Journeys[s.Next], t.queryOf(trip)
	q.delays = &s.Delays
	t.router.find(q, func(fastest []int32, cost int64) {
		saving := max(t.router.costOf(q, t.router.unpack(make([]int32, 0, 256), *j))-cost, 0)
		t.saving.Observe(c, int(s.Iteration)-1, float64(saving)/1000)
		if c.Rand().IntN(int64(s.Iteration)+1) == 0 && saving > 0 {
			*j = t.router.pack(fastest)
		}
		j.Vehicle.Trip = uint32(trip) | uint32(s.Iteration)<<tripBits
		t.departure.send(c, t.entityOf(t.trips[trip].From), Reaction, j)
	})
	if s.Next++; int(s.Next) < len(trips) {
		c.Again(t.trips[trips[s.Next]].Depart.Sub(t.trips[trip].Depart))
	}
}
