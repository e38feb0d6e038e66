package roads

import "github.com/simnode/simnode/sim"

// vehicle is the payload of the event at which a vehicle reaches the end of a link. It carries its
// route, and still fits into an event, so that driving allocates nothing.
type vehicle struct {
	// Trip holds the index of the trip in its low tripBits bits, and the iteration in the rest.
	Trip uint32
	// Distance is the length of the whole trip, in units of 1/distanceSteps metres.
	Distance uint32
	crossing
	// Turns leads on from the end of Next.
	Turns turnList
}

// crossing is a struct of its own because the compiler keeps only structs of up to four fields in
// registers. Copies of a vehicle through memory would take a tenth of the traffic's time.
type crossing struct {
	// Link is noLink until the vehicle has started.
	Link int32
	// Next is the link that the vehicle will enter, or noLink at the end of its route.
	Next int32
}

const (
	tripBits      = 24
	distanceSteps = 10
)

func (v *vehicle) trip() int32      { return int32(v.Trip & (1<<tripBits - 1)) }
func (v *vehicle) iteration() int32 { return int32(v.Trip >> tripBits) }
func (v *vehicle) metres() float64  { return float64(v.Distance) / distanceSteps }

// journey is a vehicle, with the rest of its route if the route does not fit into one turnList.
type journey struct {
	Vehicle vehicle
	// Rest is a stack, whose last list follows Vehicle.Turns.
	Rest []turnList
}

// hasRoute tells a journey that has not started from the zero value.
func (j *journey) hasRoute() bool { return j.Vehicle.Link == noLink }

// journeyEvent is a pair of events that carry a journey. The short event allocates nothing, and is
// used when journey.Rest is empty.
type journeyEvent struct {
	short sim.Event[vehicle]
	long  sim.Event[journey]
}

func newJourneyEvent(t *Traffic, name string) journeyEvent {
	return journeyEvent{
		sim.DefineEvent[vehicle](t.builder, t.Name+"."+name, sim.Planned),
		sim.DefineEvent[journey](t.builder, t.Name+"."+name+"_far", sim.Planned),
	}
}

func defineJourneyEvent(
	t *Traffic, name string, h func(c *sim.Context, s *junction, j journey),
) journeyEvent {
	e := newJourneyEvent(t, name)
	sim.Handle(t.junctions, e.short, func(c *sim.Context, s *junction, v vehicle) {
		h(c, s, journey{Vehicle: v})
	})
	sim.Handle(t.junctions, e.long, h)
	return e
}

func (e *journeyEvent) send(c *sim.Context, to sim.EntityID, d sim.Duration, j *journey) {
	if len(j.Rest) == 0 {
		e.short.Send(c, to, d, j.Vehicle)
	} else {
		e.long.Send(c, to, d, *j)
	}
}
