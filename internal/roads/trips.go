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
	for _, trip := range t.trips {
		ordered[t.firstTrip[trip.From+1]] = trip
		t.firstTrip[trip.From+1]++
	}
	t.trips = ordered
	for j := range t.Network.Junctions {
		slices.SortStableFunc(t.tripsFrom(int32(j)), func(a, b Trip) int {
			return cmp.Compare(a.Depart, b.Depart)
		})
	}
}

func (t *Traffic) tripsFrom(junction int32) []Trip {
	return t.trips[t.firstTrip[junction]:t.firstTrip[junction+1]]
}

// setOut starts the junction's next trip of the first iteration.
func (t *Traffic) setOut(c *sim.Context, s *junction, _ sim.None) {
	here := t.junctionOf(c.Self())
	if j, ok := t.firstJourney(t.firstTrip[here] + s.Departed); ok {
		t.depart(c, s, j)
	} else {
		t.unrouted.Add(c, 1)
	}
	s.Departed++
	if int(s.Departed) < len(t.tripsFrom(here)) {
		c.Again(t.tripsFrom(here)[s.Departed].Depart.Sub(c.Now()))
	}
}

// firstJourney returns the journey of a trip in the first iteration, and whether the trip has a
// route.
func (t *Traffic) firstJourney(trip int32) (j journey, ok bool) {
	if t.assigned == nil {
		ok = t.router.find(t.queryOf(trip), func(route []int32, _ int64) { j = t.router.pack(route) })
	} else if route := t.assigned.routes[t.trips[trip].Number-1]; route != nil {
		j, ok = t.router.pack(route), true
	}
	j.Vehicle.Trip = uint32(trip)
	return j, ok
}

func (t *Traffic) queryOf(index int32) query {
	trip := &t.trips[index]
	return query{
		first: t.router.exits[trip.From], to: trip.To, onto: noLink,
		salt: uint32(trip.Number) * 0x9e3779b9, depart: int64(trip.Depart) / int64(sim.Millisecond),
	}
}

// WithoutRoute checks a sample of the trips, and returns the first trip that has no route.
func (t *Traffic) WithoutRoute() (trip Trip, found bool) {
	const sample = 200
	stride := len(t.trips)/sample + 1
	routed := make([]bool, (len(t.trips)+stride-1)/stride)
	t.Team.Each(len(routed), func(i int) { _, routed[i] = t.firstJourney(int32(i * stride)) })
	if i := slices.Index(routed, false); i >= 0 {
		return t.trips[i*stride], true
	}
	return trip, false
}

type tripRow struct {
	Trip   int32   `col:"trip"`
	From   name    `col:"from"`
	To     name    `col:"to"`
	Depart float64 `col:"depart" unit:"s"`
	Time   float64 `col:"travel_time" unit:"s"`
}

// finish ends a trip at its destination.
func (t *Traffic) finish(c *sim.Context, v *vehicle) {
	trip := &t.trips[v.trip()]
	seconds := t.abandon(c, v)
	if t.isLast(v.iteration()) {
		t.tripTime.Observe(c, seconds)
		t.tripRows.Write(c, tripRow{
			Trip:   trip.Number,
			From:   t.names[trip.From],
			To:     t.names[trip.To],
			Depart: trip.Depart.Seconds(),
			Time:   seconds,
		})
	}
}

// abandon ends a trip wherever its vehicle is, and returns the seconds since the planned departure.
func (t *Traffic) abandon(c *sim.Context, v *vehicle) float64 {
	seconds := (c.Now() - t.startOf(v.iteration()) - t.trips[v.trip()].Depart).Seconds()
	t.driving.Add(c, -1)
	if t.Iterations > 1 {
		t.iterationTime.Observe(c, int(v.iteration()), seconds)
	}
	return seconds
}
