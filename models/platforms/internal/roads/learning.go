package roads

import (
	"slices"

	"github.com/simnode/simnode/sim"
)

// At the end of an iteration, each junction tells one planner how long vehicles have waited, and
// each planner tells all others which intervals it needs. They then pass on only those. A planner
// needs the delays from its first departure until its last vehicle has arrived, since a route that
// is still under way after that is no faster.

const (
	// sharingTime is how long it takes the delays to reach all planners, and a route its origin.
	sharingTime = 3 * Reaction
	// spareIntervals is how many intervals a planner keeps after that of its last arrival. Mean delays
	// can make a route seem slower than it was.
	spareIntervals = 2
	// maxNews limits the length of news.Rows in one event.
	maxNews = 100_000
)

// learning is the part of planning that brings the delays to the planners.
type learning struct {
	arrived, asking, sharing sim.Event[sim.None]
	// need carries a planner's horizon.
	need            sim.Event[int32]
	gather, publish sim.Event[news]
}

// news carries the delays of some queues, one row per queue. A row is the queue's number, as in
// delays.Rows, followed by the mean delay in milliseconds of the vehicles that arrived in each
// interval. A junction reports all intervals, and a planner is told those that it needs.
type news struct{ Rows []int32 }

func (p *planning) defineLearning() {
	t := p.traffic
	p.arrived = defineEvent(t, p.planners, "arrived", sim.Interaction,
		func(c *sim.Context, s *planner, _ sim.None) {
			s.UnderWay--
			s.LastArrival = c.Now()
		})
	p.asking = defineEvent(t, p.planners, "ask_for_delays", sim.State, p.ask)
	p.need = defineEvent(t, p.planners, "need", sim.Interaction,
		func(c *sim.Context, s *planner, horizon int32) { s.Horizons[c.Source()-p.firstPlanner] = horizon })
	p.gather = defineEvent(t, p.planners, "gather", sim.Interaction,
		func(_ *sim.Context, s *planner, n news) { s.Gathered = append(s.Gathered, n.Rows...) })
	p.sharing = defineEvent(t, p.planners, "share", sim.State, p.share)
	p.publish = defineEvent(t, p.planners, "learn", sim.Interaction,
		func(_ *sim.Context, s *planner, n news) { s.Delays.addRows(n.Rows) })
	sim.OnStart(p.planners, p.awaitClosing)
}

// awaitClosing makes a planner learn from its current iteration, unless that is the last.
func (p *planning) awaitClosing(c *sim.Context, s *planner) {
	if t := p.traffic; !t.isLast(s.Iteration) {
		p.asking.ScheduleAt(c, t.closingOf(s.Iteration), sim.None{})
	}
}

// reportArrival tells its planner that a vehicle has arrived before the end of its iteration.
func (p *planning) reportArrival(c *sim.Context, v *vehicle) {
	id, _ := p.plannerOf(v.trip())
	p.arrived.Send(c, id, Reaction, sim.None{})
}

// report sends the delays of a junction to one of the planners.
func (p *planning) report(c *sim.Context, junction int32, rows []int32) {
	to := p.firstPlanner + sim.EntityID(int(junction)%len(p.planned))
	sendNews(c, p.gather, to, rows, p.traffic.intervalsOfPeriod())
}

func sendNews(c *sim.Context, e sim.Event[news], to sim.EntityID, rows []int32, intervals int) {
	for some := range slices.Chunk(rows, maxNews/(intervals+1)*(intervals+1)) {
		e.Send(c, to, Reaction, news{some})
	}
}

// firstInterval returns the first interval whose delays some trips need. Delays are interpolated, so
// that is the one before their first departure.
func (p *planning) firstInterval(trips []int32) int {
	if len(trips) == 0 {
		return 0
	}
	t := p.traffic
	return max(t.intervalAt(0, t.trips[trips[0]].Depart)-1, 0)
}

// ask tells all planners a planner's horizon.
func (p *planning) ask(c *sim.Context, s *planner, _ sim.None) {
	t := p.traffic
	horizon := t.intervalsOfPeriod() - 1
	if trips := p.tripsOf(c.Self()); len(trips) == 0 {
		horizon = 0
	} else if s.UnderWay == 0 {
		lastDeparture := t.startOf(s.Iteration) + t.trips[trips[len(trips)-1]].Depart
		horizon = min(horizon, t.intervalAt(s.Iteration, max(s.LastArrival, lastDeparture))+spareIntervals)
	}
	s.Horizons = make([]int32, len(p.planned))
	for k := range p.planned {
		p.need.Send(c, p.firstPlanner+sim.EntityID(k), Reaction, int32(horizon))
	}
	p.sharing.Schedule(c, Reaction, sim.None{})
}

// share begins a planner's next iteration, and passes what it has gathered on to all planners.
func (p *planning) share(c *sim.Context, s *planner, _ sim.None) {
	t := p.traffic
	for k, trips := range p.planned {
		id := p.firstPlanner + sim.EntityID(k)
		first, end := p.firstInterval(trips), int(s.Horizons[k])+1
		if id == c.Self() {
			s.Delays = t.noDelays(end - first)
			s.Delays.Start = int64(first) * s.Delays.Interval
		}
		var needed []int32
		for row := range slices.Chunk(s.Gathered, t.intervalsOfPeriod()+1) {
			if some := row[1:][first:end]; len(trips) > 0 && slices.Max(some) > 0 {
				needed = append(append(needed, row[0]), some...)
			}
		}
		sendNews(c, p.publish, id, needed, end-first)
	}
	s.Gathered = nil
	s.Horizons = nil
	s.UnderWay = 0
	s.Iteration++
	p.assessing.Schedule(c, Reaction, sim.None{})
}
