// Package roads simulates road traffic as queues, like MATSim and the mesoscopic mode of SUMO.
// docs/guides/traffic.md has the rules.
//
// Only junctions are entities. A vehicle is either an event on its way to the end of a link, or an
// entry in the queue there. The junction at the start of a link tracks the room on the link, and is
// told of the vehicles that have left the link, several at a time (room.go). So a vehicle costs
// little more than one event per link, and no junction waits for an answer.
//
// # Terms
//
//   - driveway: the queue of trips that are waiting to start
//   - guest: a platform that drives in the traffic
//   - planner: an entity that chooses routes
package roads

import (
	"reflect"

	"github.com/simnode/simnode/internal/geo/streets"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

const (
	// Reaction is the delay before the room that a vehicle has freed can be taken again. It is also
	// the minimum time on a link, and therefore the minimum delay between junctions.
	Reaction = sim.Second
	// MaxTrips and MaxIterations limit a run, and MaxIntervals limits each iteration.
	MaxTrips      = 1 << tripBits
	MaxIterations = 200
	MaxIntervals  = 3000
	// longest limits the travel time and the headway of a link, in seconds.
	longest = 1e6
)

// Options describes the traffic on a network.
type Options struct {
	// Name is the prefix for the names of the traffic's kinds, events, series and files.
	Name    string
	Network *streets.Network
	// Signals is empty, or holds the plan of each link.
	Signals []Signal
	// Changes holds the changes that last for a time. Network has the other changes already.
	Changes []Change
	// Spacing is the length of a lane that a vehicle takes in a jam, in metres.
	Spacing float64
	// Sample is the share of the real trips that are simulated, or 0 for all; see Sampled.
	Sample float64
	// Patience is how long the first vehicle of a link waits for room before it looks for a
	// gridlock.
	Patience sim.Duration
	// Interval is the length of the intervals in which vehicles are counted and delays are learned.
	Interval sim.Duration
	// Iterations is the number of times that the trips are made. Each iteration lasts for Period.
	Iterations int
	Period     sim.Duration
	// HasGivenIterations is set if the user has chosen Iterations, and so accepts their routes.
	HasGivenIterations bool
	// UntilGap, unless it is 0, is the gap at which the run skips to its last iteration.
	UntilGap float64
	// OnlyLast limits all statistics of the run to the last iteration.
	OnlyLast bool
	// Planners is the number of entities that choose routes, or 0 for a number that suits the
	// trips.
	Planners int
	Labels   Labels
	// Ending is shared by all traffic of a run. It may be nil if the run has an end of its own.
	Ending *Ending
	// Team does the work of setup.
	Team sim.Team
}

// Traffic is the traffic of one run, and moves its vehicles through the junctions. It does not
// change once Add has been called.
type Traffic struct {
	Options
	linkSet
	plans   planning
	builder *sim.Builder
	// trips is ordered by origin and departure. The trips from junction j start at firstTrip[j].
	trips     []Trip
	firstTrip []int32
	preview   preview
	// first is the entity of junction 0.
	first sim.EntityID
	// end is the latest time at which the run ends.
	end sim.Time
	// lookahead is the delay of events between guests and junctions.
	lookahead sim.Duration

	junctions          sim.Kind[junction]
	arrival, departure journeyEvent
	vacated            sim.Event[vacancy]
	asked              sim.Event[request]
	probed, turned     sim.Event[probe]
	wake, closing      sim.Event[sim.None]
	permits            []sim.Event[Ticket]
	accounts
	finals
	postponing
	recording
}

// New prepares the traffic of the trips, and takes ownership of the slice. If assigned is not nil,
// links have the assignment's travel times and no queues.
func New(o Options, trips []Trip, assigned *Assignment) *Traffic {
	t := &Traffic{Options: o, linkSet: newLinkSet(&o, assigned), trips: trips}
	t.plans.traffic = t
	t.orderTrips()
	t.preview = t.takePreview()
	return t
}

func (t *Traffic) entityOf(junction int32) sim.EntityID { return t.first + sim.EntityID(junction) }
func (t *Traffic) junctionOf(id sim.EntityID) int32     { return int32(id - t.first) }

// Reach returns the distance in metres within which junctions are expected to send to each other.
func (t *Traffic) Reach(space *spatial.Space) float64 {
	metres := float64(widestRing)
	for i := range t.links {
		l := &t.links[i]
		metres = max(metres, space.Distance(t.Network.Junctions[l.from].At, t.Network.Junctions[l.to].At))
	}
	return metres
}

// Add declares the kinds, events and series, and adds the entities. The builder's end time must be
// set already.
func (t *Traffic) Add(b *sim.Builder, lookahead sim.Duration) {
	t.builder = b
	t.end = b.End()
	t.lookahead = lookahead
	t.junctions = sim.DefineKindOf[junction](b, t.Name+".junction",
		"holds the queues of the roads that end there", reflect.TypeFor[junction]())
	t.junctionEnds = sim.Project(t.junctions, endOfJunction)
	t.defineArrival()
	t.departure = defineJourneyEvent(t, "depart", t.depart)
	t.vacated = defineEvent(t, t.junctions, "room", sim.Interaction, t.takeVacancy)
	t.wake = defineEvent(t, t.junctions, "serve", sim.State, t.takeWake)
	t.probed = defineEvent(t, t.junctions, "probe", sim.Planned, t.takeProbe)
	t.turned = defineEvent(t, t.junctions, "turn", sim.Planned, t.turnRing)
	t.asked = defineEvent(t, t.junctions, "ask", sim.Planned, t.takeRequest)
	planAhead := defineEvent(t, t.junctions, "plan_ahead", sim.Planned, t.planAhead)
	sim.OnStart(t.junctions, func(c *sim.Context, _ *junction) {
		if trips := t.tripsFrom(t.junctionOf(c.Self())); len(trips) > 0 {
			planAhead.ScheduleAt(c, plannedAt(&trips[0]), sim.None{})
		}
		if t.Iterations > 1 {
			t.closing.ScheduleAt(c, t.closingOf(0), sim.None{})
		}
	})
	t.defineRecording()
	for j, at := range t.Network.Junctions {
		s := t.newJunction(t.router.entries[j], t.router.exits[j])
		id := sim.AddWith(t.junctions, at.At, func(own *junction) { *own = s })
		if j == 0 {
			t.first = id
		}
	}
	t.weighJunctions()
	if t.Iterations > 1 {
		t.plans.addPlanners()
	}
	t.defineAccounts()
	t.joinEnding()
	if t.schedule != nil {
		t.definePostponing()
	}
}

func defineEvent[S, P any](
	t *Traffic, k sim.Kind[S], name string, class sim.Priority, h func(*sim.Context, *S, P),
) sim.Event[P] {
	e := sim.DefineEvent[P](t.builder, t.Name+"."+name, class)
	sim.Handle(k, e, h)
	return e
}
