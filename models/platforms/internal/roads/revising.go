package roads

import (
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/models/platforms/internal/roads/internal/hierarchy"
	"github.com/simnode/simnode/sim"
)

// Once a planner has the delays, it measures the gap on its part of the sample, and then lets some
// trips look for faster routes. Where many trips of an interval look, the hierarchy gets the delays
// of one instant, and proposes their routes. Proposals are judged by the delays over time, like any
// other route.

const (
	// largestBatch limits the trips that one event revises.
	largestBatch = 100_000
	// A snapshot costs about as much as one exact search for every statesPerSearch states.
	statesPerSearch = 300
	// In a network of fewer than leastStates states, a search takes no longer than to drive the trip.
	leastStates = 5000
	// Some faster routes show in no snapshot, so one in exactEvery revisions takes none.
	exactEvery = 4
)

// revising is the part of planning that changes routes.
type revising struct {
	assessing sim.Event[sim.None]
	revision  sim.Event[decision]
}

// decision tells the planners how to revise their routes.
type decision struct {
	Converged bool
	// One in Inertia trips looks for a faster route.
	Inertia float64
}

// offer is the fastest route of the trip at an index of planner.Plans, and its time in milliseconds.
type offer struct {
	Index   int32
	Journey journey
	Time    int64
}

func (p *planning) defineRevising() {
	p.assessing = defineEvent(p.traffic, p.planners, "assess", sim.State, p.assess)
	p.revision = defineEvent(p.traffic, p.planners, "revise", sim.Planned, p.revise)
}

// assess finds what a planner's trips of the sample could have saved. With a fixed number of
// iterations, one in n trips then looks for a faster route in iteration n, counted from 1. This is
// the method of successive averages.
func (p *planning) assess(c *sim.Context, s *planner, _ sim.None) {
	t := p.traffic
	var all savings
	for i := range s.Plans {
		j := &s.Plans[i].Journey
		if !j.hasRoute() || !p.isSampled(j.Vehicle.trip()) {
			continue
		}
		x := p.savingsOf(j, &s.Delays)
		if x.Trips == 0 {
			continue
		}
		all.add(x.savings)
		t.saving.Observe(c, int(s.Iteration)-1, float64(x.Saved)/1000)
		o := offer{Index: int32(i), Time: x.Time - x.Saved}
		if x.Saved > 0 {
			o.Journey = t.router.pack(x.faster)
		}
		s.Offers = append(s.Offers, o)
	}
	s.Next = 0
	if v := p.convergence; v != nil {
		v.submit.Send(c, v.judge, Reaction, all)
	} else {
		p.revision.Schedule(c, 0, decision{Inertia: float64(s.Iteration + 1)})
	}
}

// seeker is a trip that looks for a faster route. Its times are in milliseconds.
type seeker struct {
	index int32
	// time is that of the trip's route, and it switches to a route that takes less than wanted.
	time, wanted int64
}

// revise revises a planner's next trips that depart in one interval, and repeats itself for the rest.
func (p *planning) revise(c *sim.Context, s *planner, d decision) {
	seekers := p.chooseSeekers(c, s, d)
	snapshot := p.snapshotFor(s, p.tripsOf(c.Self()), seekers)
	for _, seeker := range seekers {
		p.seek(s, seeker, snapshot)
	}
	if int(s.Next) < len(s.Plans) {
		p.revision.Schedule(c, 0, d)
	} else {
		p.finishRevising(c, s)
	}
}

func (p *planning) finishRevising(c *sim.Context, s *planner) {
	t := p.traffic
	s.Offers = nil
	if !t.hasSurprises() || !t.isLast(s.Iteration) { // the last survey needs those
		s.Delays = delays{}
	}
	p.awaitClosing(c, s)
	p.startSending(c, s)
}

// chooseSeekers advances planner.Next over a batch of trips. It returns those that look for a faster
// route, unless they would not take even the route of empty roads without any delay.
func (p *planning) chooseSeekers(c *sim.Context, s *planner, d decision) (seekers []seeker) {
	t := p.traffic
	trips := p.tripsOf(c.Self())
	intervalOf := func(index int32) int { return t.intervalAt(0, t.trips[trips[index]].Depart) }
	first, end := s.Next, min(s.Next+largestBatch, int32(len(s.Plans)))
	var route []int32
	for ; s.Next < end && intervalOf(s.Next) == intervalOf(first); s.Next++ {
		// Each trip takes one number, so that alternatives with the same seed treat it alike.
		chance := fp.Unfused(c.Rand().Float64() * d.Inertia)
		own := &s.Plans[s.Next]
		if chance >= 1 || !own.Journey.hasRoute() {
			continue
		}
		q := p.queryOf(trips[s.Next])
		q.delays = &s.Delays
		route = t.router.unpack(route[:0], own.Journey)
		x := seeker{index: s.Next, time: t.router.costOf(q, route)}
		x.wanted = x.time
		if t.converges() {
			x.wanted = int64(float64(x.time) / (1 + fp.Unfused(chance*sureSaving)))
		}
		if own.Least < x.wanted {
			seekers = append(seekers, x)
		}
	}
	return seekers
}

// snapshotFor returns the hierarchy with the delays of a time at which the seekers are under way, or
// nil if the seekers get exact searches.
func (p *planning) snapshotFor(s *planner, trips []int32, seekers []seeker) *hierarchy.Metric {
	t := p.traffic
	states := t.router.graph.size()
	if states < leastStates || len(seekers) <= states/statesPerSearch || s.Iteration%exactEvery == 0 {
		return nil
	}
	// Steps of the golden ratio let other iterations see other parts of the trips.
	percent := int64(s.Iteration) * 62 % 100
	q := query{delays: &s.Delays, schedule: t.expected}
	for _, x := range seekers {
		q.depart += milliseconds(t.trips[trips[x.index]].Depart) + x.time*percent/100
	}
	q.depart /= int64(len(seekers))
	return t.router.snapshot(q)
}

// seek gives a seeker a faster route, if it finds one that is fast enough. snapshot may be nil.
func (p *planning) seek(s *planner, x seeker, snapshot *hierarchy.Metric) {
	t := p.traffic
	j := &s.Plans[x.index].Journey
	trip := j.Vehicle.Trip
	take := func(faster journey) {
		*j = faster
		j.Vehicle.Trip = trip
	}
	// The sample must get no better routes than the other trips, or its gap would be too low.
	byIndex := func(o offer, index int32) int { return int(o.Index - index) }
	if k, isKnown := slices.BinarySearchFunc(s.Offers, x.index, byIndex); isKnown && snapshot == nil {
		if s.Offers[k].Time < x.wanted {
			take(s.Offers[k].Journey)
		}
		return
	}
	q := p.queryOf(int32(trip))
	q.delays = &s.Delays
	p.findFaster(q, *j, snapshot, func(route []int32, time int64) {
		if time < x.wanted {
			take(t.router.pack(route))
		}
	})
}
