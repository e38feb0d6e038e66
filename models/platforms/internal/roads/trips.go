package roads

import (
	"cmp"
	"slices"

	"github.com/simnode/simnode/sim"
)

func (t *Traffic) orderTrips() {
	t.firstTrip = make([]int32, len(t.Network.Junctions)+2)
	for _, trip := range t.trips {
		t.firstTrip[trip.From+2]++
	}
	for j := 2; j < len(t.firstTrip); j++ {
		t.firstTrip[j] += t.firstTrip[j-1]
	}
	ordered := make([]Trip, len(t.trips))
	for i, trip := range t.trips {
		trip.index = int32(i)
		ordered[t.firstTrip[trip.From+1]] = trip
		t.firstTrip[trip.From+1]++
	}
	t.trips = ordered
	byDeparture := func(a, b Trip) int { return cmp.Compare(a.Depart, b.Depart) }
	const junctionsPerTask = 1024
	t.Team.Ranges(len(t.Network.Junctions), junctionsPerTask, func(from, to int) {
		for j := from; j < to; j++ {
			slices.SortStableFunc(t.tripsFrom(int32(j)), byDeparture)
		}
	})
}

func (t *Traffic) tripsFrom(junction int32) []Trip {
	return t.trips[t.firstTrip[junction]:t.firstTrip[junction+1]]
}

// planningAhead is the time for which the junctions plan the trips of the first iteration at once.
// Searches that follow each other, from neighbouring origins, find the hierarchy in the cache.
const planningAhead = sim.Time(15 * sim.Minute)

// plannedAt returns when a trip of the first iteration is planned.
func plannedAt(trip *Trip) sim.Time { return trip.Depart - trip.Depart%planningAhead }

// planAhead schedules the departures of the junction's next trips of the first iteration.
func (t *Traffic) planAhead(c *sim.Context, s *junction, _ sim.None) {
	here := t.junctionOf(c.Self())
	for trips := t.tripsFrom(here); int(s.Planned) < len(trips); s.Planned++ {
		trip := &trips[s.Planned]
		if at := plannedAt(trip); at > c.Now() {
			c.Again(at.Sub(c.Now()))
			return
		}
		if j, ok := t.plans.planFirst(c, t.firstTrip[here]+s.Planned); ok {
			t.departure.send(c, c.Self(), trip.Depart.Sub(c.Now()), &j)
		} else if t.isLast(0) {
			t.stranded.ScheduleAt(c, trip.Depart, sim.None{})
		}
	}
}

// areNotable reports whether so many trips without a route can move the mean time of the others by
// more than the tightest gap does. In a real town, nearly every closure strands a few trips.
func (t *Traffic) areNotable(stranded float64) bool {
	return stranded > tightestGap*float64(len(t.trips))
}

// accounts is the part of a Traffic that tells what has become of each trip.
type accounts struct {
	stranded sim.Event[sim.None]
	// telling makes a junction tell the Ending how many trips have ended there.
	telling sim.Event[sim.None]
	// abandoned has a label for each iteration but the last.
	abandoned sim.LabeledCounter
}

func (t *Traffic) defineAccounts() {
	t.stranded = defineEvent(t, t.junctions, "no_route", sim.Planned, t.strand)
	t.telling = defineEvent(t, t.junctions, "tell_ended", sim.Statistics, t.tellEnded)
	if t.Iterations == 1 {
		return
	}
	t.abandoned = sim.DefineLabeledCounter(t.builder, t.Name+".abandoned", "",
		"vehicles that were taken off the roads at the end of an iteration",
		iterationLabels(t.Iterations-1))
}

// strand counts a trip of the last iteration that has no route, at the time of its departure.
func (t *Traffic) strand(c *sim.Context, s *junction, _ sim.None) {
	t.unrouted.Add(c, 1)
	t.countTrip(c, s)
}

// finish ends a trip at its destination.
func (t *Traffic) finish(c *sim.Context, s *junction, v *vehicle) {
	seconds := t.takeOff(c, v)
	if t.isLast(v.iteration()) {
		t.countTrip(c, s)
		t.tripTime.Observe(c, seconds)
		t.writeTrip(c, &t.trips[v.trip()], seconds, v.metres())
	} else {
		t.plans.reportArrival(c, v)
	}
}

// abandon ends a trip whose iteration is over, wherever its vehicle is.
func (t *Traffic) abandon(c *sim.Context, v *vehicle) {
	t.takeOff(c, v)
	t.abandoned.Add(c, int(v.iteration()), 1)
}

// takeOff takes a vehicle off the roads, and returns the seconds since the planned departure.
func (t *Traffic) takeOff(c *sim.Context, v *vehicle) float64 {
	seconds := (c.Now() - t.startOf(v.iteration()) - t.trips[v.trip()].Depart).Seconds()
	t.driving.Add(c, -1)
	if t.Iterations > 1 {
		t.iterationTime.Observe(c, int(v.iteration()), seconds)
	}
	return seconds
}
