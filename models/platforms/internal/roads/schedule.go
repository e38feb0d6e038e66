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

// addSchedules gives each link that the changes alter a timetable. The link itself gets the
// shortest time and the most room of all its phases.
func (ls *linkSet) addSchedules(changes []Change) {
	changesOf := map[int32][]*Change{}
	for i := range changes {
		for _, link := range changes[i].Links {
			changesOf[link] = append(changesOf[link], &changes[i])
		}
	}
	if len(changesOf) == 0 {
		return
	}
	s := &schedule{links: ls.links, timetables: [][]phase{nil}}
	expected := &schedule{links: ls.links, timetables: [][]phase{nil}}
	isSurprise := func(c *Change) bool { return c.Surprise }
	for _, link := range slices.Sorted(maps.Keys(changesOf)) {
		if ls.net.Links[link].Closed {
			continue
		}
		l := &ls.links[link]
		phases := ls.phasesOf(link, changesOf[link])
		known := ls.phasesOf(link, slices.DeleteFunc(changesOf[link], isSurprise))
		for _, p := range slices.Concat(phases, known) {
			l.time = min(l.time, p.time)
			l.room = max(l.room, p.room)
		}
		l.spare = 0 // a phase may have none
		l.timetable = int32(len(s.timetables))
		s.timetables = append(s.timetables, phases)
		expected.timetables = append(expected.timetables, known)
	}
	ls.schedule = s
	ls.expected = s
	if slices.ContainsFunc(changes, func(c Change) bool { return c.Surprise }) {
		ls.expected = expected
	}
}

func (ls *linkSet) hasSurprises() bool { return ls.expected != ls.schedule }

// scheduleAt returns the schedule that applies at a time of the run.
func (ls *linkSet) scheduleAt(at sim.Time) *schedule {
	if ls.isLast(ls.iterationAt(at)) {
		return ls.schedule
	}
	return ls.expected
}

func (ls *linkSet) phasesOf(link int32, changes []*Change) (phases []phase) {
	bounds := []sim.Time{0, sim.Never}
	for _, c := range changes {
		bounds = append(bounds, c.From, c.Until)
	}
	slices.Sort(bounds)
	bounds = slices.Compact(bounds)
	for i, from := range bounds[:len(bounds)-1] {
		changed := ls.net.Links[link]
		for _, c := range changes {
			if c.contains(from) {
				c.apply(&changed)
			}
		}
		phases = append(phases, phase{
			Window: Window{from, bounds[i+1]},
			pace:   paceOf(&changed),
			room:   ls.roomOf(&changed),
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
	at := atMillisecond(enter)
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

// closesWithin reports whether a link is closed at any time between two milliseconds of an
// iteration, both included.
func (s *schedule) closesWithin(link int32, from, to int64) bool {
	return slices.ContainsFunc(s.timetables[s.links[link].timetable], func(p phase) bool {
		return p.closed && milliseconds(p.From) <= to && from < milliseconds(p.Until)
	})
}

func atMillisecond(ms int64) sim.Time { return sim.Time(sim.Millisecond.Mul(ms)) }

func milliseconds(t sim.Time) int64 { return int64(t) / int64(sim.Millisecond) }

// phaseAt returns the phase of a link with a timetable at a time of the run.
func (ls *linkSet) phaseAt(l *link, at sim.Time) *phase {
	return &ls.scheduleAt(at).phasesFrom(l, ls.intoIteration(at))[0]
}

// nextChange returns the first time of the run after now at which a link may change, or sim.Never.
func (ls *linkSet) nextChange(l *link, now sim.Time) sim.Time {
	if l.timetable == 0 {
		return sim.Never
	}
	iteration := ls.iterationAt(now)
	until := ls.phaseAt(l, now).Until
	if !ls.isLast(iteration) {
		until = min(until, sim.Time(ls.period))
	}
	if until == sim.Never {
		return sim.Never
	}
	return ls.startOf(iteration) + until
}

// IsClosed reports whether no vehicle may enter a link at a time of the run.
func (ls *linkSet) IsClosed(link int, at sim.Time) bool {
	l := &ls.links[link]
	if l.timetable == 0 {
		return ls.net.Links[link].Closed
	}
	return ls.phaseAt(l, at).closed
}

// timeOn returns the driving time of a vehicle that enters a link now.
func (ls *linkSet) timeOn(l *link, now sim.Time) sim.Duration {
	if l.timetable == 0 {
		return l.time
	}
	return ls.phaseAt(l, now).time
}

// roomInPhase returns how much of the room that is left on a link with a timetable may be taken now.
func (ls *linkSet) roomInPhase(l *link, left int32, now sim.Time) int32 {
	p := ls.phaseAt(l, now)
	if p.closed {
		return 0
	}
	return left - (l.room - p.room)
}

// meetsClosure reports whether the next link of a vehicle is closed for a time.
func (ls *linkSet) meetsClosure(w *waiter, now sim.Time) bool {
	return ls.schedule != nil && w.next() >= 0 && ls.IsClosed(int(w.next()), now)
}

// openAfter returns when the next vehicle may leave a link, if a vehicle leaves now.
func (ls *linkSet) openAfter(l *link, now sim.Time) sim.Time {
	if l.timetable == 0 {
		return l.signal.afterGreen(now, l.headway)
	}
	open := l.signal.afterGreen(now, ls.phaseAt(l, now).headway)
	// A low capacity must not hold vehicles back after its phase has ended.
	if change := ls.nextChange(l, now); open > change {
		later := l.signal.afterGreen(now, ls.phaseAt(l, change).headway)
		return min(open, max(change, later))
	}
	return open
}

// meanDrivingTime returns the mean driving time of a link over a window.
func (ls *linkSet) meanDrivingTime(l *link, w Window) sim.Duration {
	if l.timetable == 0 {
		return l.time
	}
	var mean sim.Duration
	for _, p := range ls.schedule.timetables[l.timetable] {
		if overlap := min(p.Until, w.Until) - max(p.From, w.From); overlap > 0 {
			mean += sim.FromSeconds(p.time.Seconds() * float64(overlap) / float64(w.Until-w.From))
		}
	}
	return mean
}

// waitForClosures returns how long a route that starts at a time of an iteration would wait for
// closed links, on empty roads.
func (ls *linkSet) waitForClosures(route []int32, at sim.Time) (wait sim.Duration) {
	for _, link := range route {
		l := &ls.links[link]
		driving := l.time
		if l.timetable != 0 {
			open := ls.expected.openPhase(l, at)
			wait += max(open.From.Sub(at), 0)
			at = max(at, open.From)
			driving = open.time
		}
		at = at.Add(driving + sim.FromSeconds(l.signal.meanWait()))
	}
	return wait
}

// isCutOff reports whether a route that is open on empty roads meets a closure under the delays of
// a query.
func (ls *linkSet) isCutOff(q query, route []int32) bool {
	if q.schedule == nil || ls.waitForClosures(route, atMillisecond(q.depart)) > 0 {
		return false
	}
	var elapsed int64
	for i, link := range route {
		if q.schedule.closesWithin(link, q.depart+elapsed, q.depart+elapsed) {
			return true
		}
		elapsed += q.withDelays(int64(ls.router.steps[link].cost), link, i == 0, elapsed)
	}
	return false
}
