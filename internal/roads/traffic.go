// Package roads simulates road traffic as queues, like MATSim and the mesoscopic mode of SUMO.
// docs/yaml/roads.md has the rules.
//
// Only junctions are entities. A vehicle is either an event on its way to the end of a link, or an
// entry in the queue there. The junction at the start of a link tracks the room on the link, and is
// told whenever a vehicle leaves the link. So a vehicle costs two events per link, and no junction
// waits for an answer.
package roads

import (
	"math"
	"reflect"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/hugepages"
	"github.com/simnode/simnode/internal/compat/ruleset"
	"github.com/simnode/simnode/internal/geo/streets"
	"github.com/simnode/simnode/sim"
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
	// Patience is how long the first vehicle of a link waits for room before it looks for a
	// gridlock.
	Patience sim.Duration
	// Interval is the length of the intervals in which vehicles are counted and delays are learned.
	Interval sim.Duration
	// Iterations is the number of times that the trips are made. Each iteration lasts for Period.
	Iterations int
	Period     sim.Duration
	// Planners is the number of entities that choose routes, or 0 for a number that suits the
	// trips.
	Planners int
	Labels   Labels
	// Ending is shared by all traffic of a run. It may be nil if the run has an end of its own.
	Ending *Ending
	// Rules are those that the run began with. They shape its events and tables.
	Rules ruleset.Rules
	// Team does the work of setup.
	Team sim.Team
}

// Traffic is the traffic of one run. It does not change once Add has been called.
type Traffic struct {
	Options
	builder *sim.Builder
	links   []link
	router  *Router
	// schedule is nil unless links change for a time.
	schedule *schedule
	// trips is ordered by origin and departure. The trips from junction j start at firstTrip[j].
	trips     []Trip
	firstTrip []int32
	// assigned is nil unless travel-time functions replace the queues.
	assigned *Assignment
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
	wake               sim.Event[sim.None]
	permits            []sim.Event[Ticket]
	accounts
	postponing
	learning
	recording
}

// link holds what junctions need of a streets.Link.
type link struct {
	from, to int32
	// exit is the link's index among the exits of the junction at its start, and queue is its index
	// among the queues of the junction at its end.
	exit, queue int32
	room        int32
	// timetable is the link's index in schedule.timetables, or 0 if the link never changes.
	timetable int32
	pace
	// signal is nil without lights.
	signal *Signal
}

// pace holds the times in which vehicles pass a link.
type pace struct {
	// time is the driving time from the start of the link to its queue.
	time sim.Duration
	// headway is the least time between two vehicles that leave the link.
	headway sim.Duration
}

func paceOf(l *streets.Link) pace {
	return pace{time: max(bounded(l.FreeTime), Reaction), headway: max(bounded(1/l.Capacity), 1)}
}

func (t *Traffic) roomOf(l *streets.Link) int32 {
	// Even a short link needs room for all vehicles that are under way at full capacity. Otherwise
	// the room would limit the flow.
	underWay := math.Ceil(l.Capacity * (paceOf(l).time + Reaction).Seconds())
	inJam := math.Floor(l.Length * l.Lanes / t.Spacing)
	return int32(min(max(inJam, underWay+1), MaxTrips))
}

func bounded(seconds float64) sim.Duration { return sim.FromSeconds(min(seconds, longest)) }

// New prepares the traffic of the trips, and takes ownership of the slice. If assigned is not nil,
// links have the assignment's travel times and no queues.
func New(o Options, trips []Trip, assigned *Assignment) *Traffic {
	net := o.Network
	t := &Traffic{
		Options:  o,
		links:    hugepages.Resize[link](nil, len(net.Links)),
		trips:    trips,
		assigned: assigned,
	}
	exits := make([]int32, len(net.Junctions))
	queues := make([]int32, len(net.Junctions))
	for i := range net.Links {
		given, l := &net.Links[i], &t.links[i]
		*l = link{
			from:  given.From,
			to:    given.To,
			exit:  exits[given.From],
			queue: queues[given.To],
			room:  1,
		}
		exits[l.from]++
		queues[l.to]++
		if assigned != nil {
			l.time = max(bounded(assigned.Times[i]), Reaction)
			continue
		}
		l.pace = paceOf(given)
		l.room = t.roomOf(given)
		if len(o.Signals) > 0 && o.Signals[i].Green < o.Signals[i].Cycle {
			l.signal = &o.Signals[i]
		}
	}
	t.schedule = t.newSchedule()
	t.router = NewRouter(o.Team, net, func(i int) float64 {
		if net.Links[i].Closed {
			return math.Inf(1)
		}
		return t.DrivingTime(i) + t.MeanWait(i)
	})
	t.router.Follow(o.Rules)
	t.orderTrips()
	return t
}

// DrivingTime returns the seconds that a vehicle takes from the start of a link to its queue. If
// the link changes for a time, DrivingTime returns the least time.
func (t *Traffic) DrivingTime(link int) float64 { return t.links[link].time.Seconds() }

// MeanWait returns the seconds that a lone vehicle waits at the lights of a link, on average.
func (t *Traffic) MeanWait(link int) float64 { return fp.Unfused(t.links[link].signal.meanWait()) }

// HasQueues reports whether vehicles hold each other up.
func (t *Traffic) HasQueues() bool { return t.assigned == nil }

func (t *Traffic) entityOf(junction int32) sim.EntityID { return t.first + sim.EntityID(junction) }
func (t *Traffic) junctionOf(id sim.EntityID) int32     { return int32(id - t.first) }

// startOf returns the time at which an iteration starts. Iterations are numbered from 0.
func (t *Traffic) startOf(iteration int32) sim.Time {
	return sim.Time(t.Period.Mul(int64(iteration)))
}

// closingOf returns the time at which the roads are cleared after an iteration.
func (t *Traffic) closingOf(iteration int32) sim.Time {
	return t.startOf(iteration+1) - sim.Time(ClosingTime)
}

func (t *Traffic) isLast(iteration int32) bool { return int(iteration) == t.Iterations-1 }

// Add declares the kinds, events and series, and adds the entities. The builder's end time must be
// set already.
func (t *Traffic) Add(b *sim.Builder, lookahead sim.Duration) {
	t.builder = b
	t.end = b.End()
	t.lookahead = lookahead
	t.junctions = sim.DefineKindOf[junction](b, t.Name+".junction",
		"holds the queues of the roads that end there", reflect.TypeFor[junction]())
	t.arrival = defineJourneyEvent(t, "arrive", t.arrive)
	t.departure = defineJourneyEvent(t, "depart", t.depart)
	t.vacated = defineEvent(t, t.junctions, "room", sim.Interaction, t.takeVacancy)
	t.wake = defineEvent(t, t.junctions, "serve", sim.State, t.takeWake)
	t.probed = defineEvent(t, t.junctions, "probe", sim.Planned, t.takeProbe)
	t.turned = defineEvent(t, t.junctions, "turn", sim.Planned, t.turnRing)
	t.asked = defineEvent(t, t.junctions, "ask", sim.Planned, t.takeRequest)
	firstDeparture := defineEvent(t, t.junctions, "set_out", sim.Planned, t.setOut)
	sim.OnStart(t.junctions, func(c *sim.Context, _ *junction) {
		if trips := t.tripsFrom(t.junctionOf(c.Self())); len(trips) > 0 {
			firstDeparture.ScheduleAt(c, trips[0].Depart, sim.None{})
		}
		if t.Iterations > 1 {
			t.closing.ScheduleAt(c, t.closingOf(0), sim.None{})
		}
	})
	t.defineRecording()
	for j, at := range t.Network.Junctions {
		entries := len(t.router.entries[j])
		exits := t.router.exits[j]
		s := junction{Entries: int32(entries), Queues: make([]queue, entries+len(exits))}
		s.MorePorts = make([]port, max(entries, len(exits), len(s.Ports))-len(s.Ports))
		for k, link := range exits {
			s.port(int32(k)).Room = t.links[link].room
		}
		id := sim.AddWith(t.junctions, at.At, func(own *junction) { *own = s })
		if j == 0 {
			t.first = id
		}
	}
	if t.Iterations > 1 {
		t.addPlanners()
	}
	if t.Rules.Has(ruleset.RoadNetworks) {
		t.defineAccounts()
		t.joinEnding()
	}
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
