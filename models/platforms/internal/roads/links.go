package roads

import (
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/hugepages"
	"github.com/simnode/simnode/internal/geo/streets"
	"github.com/simnode/simnode/sim"
)

// linkSet holds the links of a network: their times, room and lights at any time of a run.
type linkSet struct {
	timing
	net    *streets.Network
	links  []link
	router *Router
	// schedule applies to the last iteration. It is nil unless links change for a time.
	schedule *schedule
	// expected lacks the changes that surprise drivers. It applies to routes and earlier iterations.
	expected *schedule
	// assigned is nil unless travel-time functions replace the queues.
	assigned *Assignment
	// spacing is Options.Spacing.
	spacing float64
}

// link holds all that junctions need of a streets.Link, in one cache line. A vehicle that crosses a
// junction reads nothing of the network but the links that it leaves and enters.
type link struct {
	from, to int32
	// exit is the link's index among the exits of the junction at its start, and queue is its index
	// among the queues of the junction at its end.
	exit, queue int32
	room        int32
	// spare is the room that a flow at capacity does not need, up to mostSpare.
	spare int32
	// timetable is the link's index in schedule.timetables, or 0 if the link never changes.
	timetable int32
	fork      fork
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

func bounded(seconds float64) sim.Duration { return sim.FromSeconds(min(seconds, longest)) }

func newLinkSet(o *Options, assigned *Assignment) linkSet {
	net := o.Network
	ls := linkSet{
		timing:   timingOf(o),
		net:      net,
		links:    hugepages.Resize[link](nil, len(net.Links)),
		assigned: assigned,
		spacing:  o.Spacing,
	}
	exits := make([]int32, len(net.Junctions))
	queues := make([]int32, len(net.Junctions))
	plans := signalSet{}
	for i := range net.Links {
		given, l := &net.Links[i], &ls.links[i]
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
		l.room = ls.roomOf(given)
		l.spare = min(l.room-leastRoom(given), mostSpare)
		if len(o.Signals) > 0 && o.Signals[i].Green < o.Signals[i].Cycle {
			l.signal = plans.shared(&o.Signals[i])
		}
	}
	ls.addSchedules(o.Changes)
	ls.router = NewRouter(o.Team, net, func(i int) float64 {
		if net.Links[i].Closed {
			return math.Inf(1)
		}
		return ls.DrivingTime(i) + ls.MeanWait(i)
	})
	for i := range ls.links {
		ls.links[i].fork = ls.router.forkOf(int32(i))
	}
	return ls
}

func (ls *linkSet) roomOf(l *streets.Link) int32 {
	inJam := math.Floor(l.Length * l.Lanes / ls.spacing)
	return max(int32(min(inJam, MaxTrips)), leastRoom(l))
}

// leastRoom is the room for all vehicles that are under way at full capacity. Even a short link has
// that much, because its room would otherwise limit the flow.
func leastRoom(l *streets.Link) int32 {
	underWay := math.Ceil(l.Capacity * (paceOf(l).time + Reaction).Seconds())
	return int32(min(underWay+1, MaxTrips))
}

// DrivingTime returns the seconds that a vehicle takes from the start of a link to its queue. If
// the link changes for a time, DrivingTime returns the least time.
func (ls *linkSet) DrivingTime(link int) float64 { return ls.links[link].time.Seconds() }

// MeanWait returns the seconds that a lone vehicle waits at the lights of a link, on average.
func (ls *linkSet) MeanWait(link int) float64 { return fp.Unfused(ls.links[link].signal.meanWait()) }

// HasQueues reports whether vehicles hold each other up.
func (ls *linkSet) HasQueues() bool { return ls.assigned == nil }

// Slowdown returns the ratio of a link's driving time now to its DrivingTime.
func (ls *linkSet) Slowdown(link int, now sim.Time) float64 {
	l := &ls.links[link]
	return float64(ls.timeOn(l, now)) / float64(l.time)
}

func (ls *linkSet) hasRoom(s *junction, link int32, now sim.Time) bool {
	return link == noLink || ls.freeRoom(s, &ls.links[link], now) > 0
}

// freeRoom returns how many vehicles may take an exit of a junction now.
func (ls *linkSet) freeRoom(s *junction, exit *link, now sim.Time) int32 {
	room := s.port(exit.exit).Room
	if exit.timetable != 0 {
		return ls.roomInPhase(exit, room, now)
	}
	return room
}

// meanTime returns the mean travel time in seconds of the vehicles that have left a link. If all
// vehicles are still waiting, it assumes a wait of one interval.
func (ls *linkSet) meanTime(l *link, sum tally, w Window) float64 {
	driving := ls.meanDrivingTime(l, w)
	switch {
	case sum.Left > 0:
		return (driving + sum.LeftWait/sim.Duration(sum.Left)).Seconds()
	case sum.Longest > 0:
		return (driving + ls.interval).Seconds()
	}
	return driving.Seconds()
}

// overallTime returns the mean travel time in seconds of all vehicles that have left a link.
func (ls *linkSet) overallTime(l *link, tallies []tally) float64 {
	all := sum(tallies)
	if l.timetable == 0 || all.Left == 0 {
		return ls.meanTime(l, all, ls.windowOf(0))
	}
	seconds := 0.0
	for k, one := range tallies {
		seconds += fp.Unfused(float64(one.Left) * ls.meanTime(l, one, ls.windowOf(k)))
	}
	return seconds / float64(all.Left)
}

// load returns the share of a link's room that the waiting vehicles take. Without queues, it
// returns the share of the link's capacity that is used.
func (ls *linkSet) load(link int32, waiting float64) float64 {
	if a := ls.assigned; a != nil {
		return a.Flows[link] / (ls.net.Links[link].Capacity * a.Seconds)
	}
	return min(waiting/float64(ls.links[link].room), 1)
}
