package roads

import (
	"math"
	"math/bits"

	"github.com/simnode/simnode/sim"
)

// vehicle is the payload of the event at which a vehicle reaches the end of a link. It carries its
// route, and still fits into an event, so that driving allocates nothing.
type vehicle struct {
	// Trip holds the index of the trip in its low tripBits bits, and the iteration in the rest.
	Trip  uint32
	Link  int32
	Turns turnList
}

const tripBits = 24

func (v *vehicle) trip() int32      { return int32(v.Trip & (1<<tripBits - 1)) }
func (v *vehicle) iteration() int32 { return int32(v.Trip >> tripBits) }

// turnList packs the next turns of a route, starting at the lowest bit. A turn is 1 plus an index
// into its link's allowed turns, and takes turnWidth bits. The value 0 ends the list. In the
// last list of a journey, the length of the whole trip follows in distanceBits bits.
type turnList [3]uint64

const (
	distanceBits = 32
	// distanceSteps is the number of units of that length in a metre.
	distanceSteps = 10
)

// put sets width bits of the list, from bit at on, which must have been 0.
func (list *turnList) put(at, width int, value uint64) {
	list[at/64] |= value << (at % 64)
	if at%64+width > 64 {
		list[at/64+1] = value >> (64 - at%64)
	}
}

// journey is a vehicle, with the rest of its route if the route does not fit into one turnList.
type journey struct {
	Vehicle vehicle
	Rest    []turnList
}

// hasRoute may be false for a route of one link without a length.
func (j *journey) hasRoute() bool { return j.Vehicle.Turns != turnList{} }

func turnWidth(turns []int32) int { return bits.Len(uint(len(turns))) }

// pack returns a journey that follows a route, with the vehicle on the first link.
func (r *Router) pack(route []int32) journey { return r.packAfter(0, route) }

// packAfter is pack for a vehicle that has driven so many metres before the route's first link.
func (r *Router) packAfter(driven float64, route []int32) (j journey) {
	terminator := turnWidth(r.next(route[len(route)-1]))
	j.Vehicle.Link = route[0]
	var list turnList
	lists, used := 0, 0
	flush := func() {
		lists++
		if lists == 1 {
			j.Vehicle.Turns = list
		} else {
			j.Rest = append(j.Rest, list)
		}
		list, used = turnList{}, 0
	}
	for i, link := range route[1:] {
		turns := r.next(route[i])
		turn := uint64(1)
		for turns[turn-1] != link {
			turn++
		}
		width := turnWidth(turns)
		needed := width
		if i == len(route)-2 { // the distance shares a list with the last turn
			needed += terminator + distanceBits
		}
		if used+needed > 64*len(list) {
			flush()
		}
		list.put(used, width, turn)
		used += width
	}
	steps := math.Round((driven + r.lengthOf(route)) * distanceSteps)
	list.put(used+terminator, distanceBits, uint64(min(steps, 1<<distanceBits-1)))
	flush()
	return j
}

func (r *Router) lengthOf(route []int32) (metres float64) {
	for _, link := range route {
		metres += r.steps[link].length
	}
	return metres
}

// distanceOf returns the length in metres of the trip of a vehicle that is on its last link.
func (r *Router) distanceOf(v *vehicle) float64 {
	return float64(uint32(v.Turns[0]>>turnWidth(r.next(v.Link)))) / distanceSteps
}

// divert returns a journey that takes a route instead of j's current link and all that follow. The
// turn at the end of that link must not have been taken from j yet.
func (r *Router) divert(j journey, route []int32) journey {
	ahead := r.net.Links[j.Vehicle.Link].Length
	for link := r.turn(&j); link != noLink; link = r.turn(&j) {
		j.Vehicle.Link = link
		ahead += r.net.Links[link].Length
	}
	diverted := r.packAfter(max(r.distanceOf(&j.Vehicle)-ahead, 0), route)
	diverted.Vehicle.Trip = j.Vehicle.Trip
	return diverted
}

// turn takes the next turn from a journey, and returns the link that follows, or noLink.
func (r *Router) turn(j *journey) int32 {
	turns := r.next(j.Vehicle.Link)
	t := &j.Vehicle.Turns
	width := uint(turnWidth(turns))
	if t[0]&(1<<width-1) == 0 {
		if len(j.Rest) == 0 {
			return noLink
		}
		*t, j.Rest = j.Rest[0], j.Rest[1:]
	}
	turn := t[0] & (1<<width - 1)
	*t = turnList{t[0]>>width | t[1]<<(64-width), t[1]>>width | t[2]<<(64-width), t[2] >> width}
	return turns[turn-1]
}

// unpack appends the links of a journey to route.
func (r *Router) unpack(route []int32, j journey) []int32 {
	for ; j.Vehicle.Link != noLink; j.Vehicle.Link = r.turn(&j) {
		route = append(route, j.Vehicle.Link)
	}
	return route
}

// journeyEvent is a pair of events that carry a journey. The short event allocates nothing, and is
// used when journey.Rest is empty.
type journeyEvent struct {
	short sim.Event[vehicle]
	long  sim.Event[journey]
}

func defineJourneyEvent(
	t *Traffic, name string, h func(c *sim.Context, s *junction, j journey),
) journeyEvent {
	e := journeyEvent{
		sim.DefineEvent[vehicle](t.builder, t.Name+"."+name, sim.Planned),
		sim.DefineEvent[journey](t.builder, t.Name+"."+name+"_far", sim.Planned),
	}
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
