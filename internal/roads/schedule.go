package roads

import (
	"maps"
	"slices"

	"github.com/simnode/simnode/sim"
)

// A link that changes for a time has a timetable. The timetable is a function of the time, so no
// state holds it and no event applies it.

// schedule holds the timetables of a network's links.
type schedule struct {
	links []link
	// timetables is indexed by link.timetable, whose value 0 stands for none. Each timetable lists
	// its phases in order, without gaps, from 0 to sim.Never.
	timetables [][]phase
}

// phase is a time in which a link stays the same.
type phase struct {
	Window
	pace
	room   int32
	closed bool
}

// newSchedule gives each link that the changes alter a timetable. The link itself gets the
// shortest time and the most room of all its phases. The schedule is nil without changes.
func (t *Traffic) newSchedule() *schedule {
	changesOf := map[int32][]*Change{}
	for i := range t.Changes {
		for _, link := range t.Changes[i].Links {
			changesOf[link] = append(changesOf[link], &t.Changes[i])
		}
	}
	if len(changesOf) == 0 {
		return nil
	}
	s := &schedule{links: t.links, timetables: [][]phase{nil}}
	for _, link := range slices.Sorted(maps.Keys(changesOf)) {
		if t.Network.Links[link].Closed {
			continue
		}
		l := &t.links[link]
		phases := t.phasesOf(link, changesOf[link])
		for _, p := range phases {
			l.time = min(l.time, p.time)
			l.room = max(l.room, p.room)
		}
		l.timetable = int32(len(s.timetables))
		s.timetables = append(s.timetables, phases)
	}
	return s
}

func (t *Traffic) phasesOf(link int32, changes []*Change) (phases []phase) {
	bounds := []sim.Time{0, sim.Never}
	for _, c := range changes {
		bounds = append(bounds, c.From, c.Until)
	}
	slices.Sort(bounds)
	bounds = slices.Compact(bounds)
	for i, from := range bounds[:len(bounds)-1] {
		changed := t.Network.Links[link]
		for _, c := range changes {
			if c.contains(from) {
				c.apply(&changed)
			}
		}
		phases = append(phases, phase{
			Window: Window{from, bounds[i+1]},
			pace:   paceOf(&changed),
			room:   t.roomOf(&changed),
			closed: changed.Closed,
		})
	}
	return phases
}

// phasesFrom returns the phase of a link at a time of an iteration, followed by the later phases.
func (s *schedule) phasesFrom(l *link, at sim.Time) []phase {
	phases := s.timetables[l.timetable]
	for len(phases) > 1 && phases[0].Until <= at {
		phases = phases[1:]
	}
	return phases
}

// extraCost returns by how many milliseconds a link is dearer than the router assumes, for a
// vehicle that reaches its start at the given millisecond of an iteration. It is never negative,
// and includes the wait for a closed link to open.
func (s *schedule) extraCost(link int32, enter int64) int64 {
	l := &s.links[link]
	if l.timetable == 0 {
		return 0
	}
	at := sim.Time(sim.Millisecond.Mul(enter))
	open := s.openPhase(l, at)
	extra := max(open.From.Sub(at), 0) + open.time - l.time
	return min(int64(extra/sim.Millisecond), unreachable)
}

// openPhase returns the first phase from a time of an iteration on in which a link is open. Every
// closure ends, so the last phase is open.
func (s *schedule) openPhase(l *link, at sim.Time) *phase {
	phases := s.phasesFrom(l, at)
	for len(phases) > 1 && phases[0].closed {
		phases = phases[1:]
	}
	return &phases[0]
}

func milliseconds(t sim.Time) int64 { return int64(t) / int64(sim.Millisecond) }

// iterationAt returns the iteration in which a time of the run lies.
func (t *Traffic) iterationAt(at sim.Time) int32 {
	return int32(min(int64(at)/int64(t.Period), int64(t.Iterations-1)))
}

// intoIteration converts a time of the run to a time of its iteration.
func (t *Traffic) intoIteration(at sim.Time) sim.Time { return at - t.startOf(t.iterationAt(at)) }

// phaseAt returns the phase of a link with a timetable at a time of the run.
func (t *Traffic) phaseAt(l *link, at sim.Time) *phase {
	return &t.schedule.phasesFrom(l, t.intoIteration(at))[0]
}

// nextChange returns the first time of the run after now at which a link may change, or sim.Never.
func (t *Traffic) nextChange(l *link, now sim.Time) sim.Time {
	if l.timetable == 0 {
		return sim.Never
	}
	iteration := t.iterationAt(now)
	until := t.phaseAt(l, now).Until
	if !t.isLast(iteration) {
		until = min(until, sim.Time(t.Period))
	}
	if until == sim.Never {
		return sim.Never
	}
	return t.startOf(iteration) + until
}

// IsClosed reports whether no vehicle may enter a link at a time of the run.
func (t *Traffic) IsClosed(link int, at sim.Time) bool {
	l := &t.links[link]
	if l.timetable == 0 {
		return t.Network.Links[link].Closed
	}
	return t.phaseAt(l, at).closed
}

// timeOn returns the driving time of a vehicle that enters a link now.
func (t *Traffic) timeOn(l *link, now sim.Time) sim.Duration {
	if l.timetable == 0 {
		return l.time
	}
	return t.phaseAt(l, now).time
}

// roomInPhase returns how much of the room that is left on a link with a timetable may be taken now.
func (t *Traffic) roomInPhase(l *link, left int32, now sim.Time) int32 {
	p := t.phaseAt(l, now)
	if p.closed {
		return 0
	}
	return left - (l.room - p.room)
}

// meetsClosure reports whether the next link of a vehicle is closed for a time.
func (t *Traffic) meetsClosure(w *waiter, now sim.Time) bool {
	return t.schedule != nil && w.Next >= 0 && t.IsClosed(int(w.Next), now)
}

// openAfter returns when the next vehicle may leave a link, if a vehicle leaves now.
func (t *Traffic) openAfter(l *link, now sim.Time) sim.Time {
	if l.timetable == 0 {
		return l.signal.afterGreen(now, l.headway)
	}
	open := l.signal.afterGreen(now, t.phaseAt(l, now).headway)
	// A low capacity must not hold vehicles back after its phase has ended.
	if change := t.nextChange(l, now); open > change {
		later := l.signal.afterGreen(now, t.phaseAt(l, change).headway)
		return min(open, max(change, later))
	}
	return open
}

// meanDrivingTime returns the mean driving time of a link over a window.
func (t *Traffic) meanDrivingTime(l *link, w Window) sim.Duration {
	if l.timetable == 0 {
		return l.time
	}
	var mean sim.Duration
	for _, p := range t.schedule.timetables[l.timetable] {
		if overlap := min(p.Until, w.Until) - max(p.From, w.From); overlap > 0 {
			mean += sim.FromSeconds(p.time.Seconds() * float64(overlap) / float64(w.Until-w.From))
		}
	}
	return mean
}

// detour gives a waiting vehicle whose next link is closed the fastest route from here. The vehicle
// may turn round, and keeps its route if it is faster to wait. from is nil in a driveway.
func (t *Traffic) detour(c *sim.Context, w *waiter, from *link) {
	q := t.queryOf(w.Journey.Vehicle.trip())
	q.depart = milliseconds(t.intoIteration(c.Now()))
	if from != nil {
		q.behind = []int32{w.Journey.Vehicle.Link}
		allowed := t.router.next(w.Journey.Vehicle.Link)
		q.first = slices.DeleteFunc(slices.Clone(t.router.exits[from.to]), func(exit int32) bool {
			return t.links[exit].to != from.from && !slices.Contains(allowed, exit)
		})
	}
	t.router.find(q, func(route []int32, _ int64) {
		if route[0] == w.Next {
			return
		}
		on := w.Journey.Vehicle.Link
		w.Journey.Vehicle.Link = w.Next
		w.Journey = t.router.divert(w.Journey, route)
		w.Journey.Vehicle.Link = on
		w.Next = route[0]
	})
}
