package roads

import "github.com/simnode/simnode/sim"

// A trip whose fastest route includes a wait for a closure to end waits at its origin. At the
// closure, its vehicle would block the trips that are bound elsewhere.

// longWait is the wait, in seconds, from which postponed trips get a warning.
const longWait = 300

// postponing is the part of a Traffic that only a schedule needs.
type postponing struct {
	// lateStart is the event at which a postponed trip starts.
	lateStart journeyEvent
	postponed sim.Sample
}

func (t *Traffic) definePostponing() {
	t.lateStart = defineJourneyEvent(t, "start_late", t.startLate)
	t.postponed = sim.DefineSample(t.builder, t.Name+".postponed", "s",
		"time for which a trip waits at its origin for a closure to end, in the last iteration")
}

// postpone reports whether a trip has to wait for a closure, and then schedules its start.
func (t *Traffic) postpone(c *sim.Context, j *journey) bool {
	wait := t.waitForClosures(j, t.intoIteration(c.Now()))
	if wait == 0 {
		return false
	}
	// All such trips reach the link as it opens. A tick for each earlier trip decides their order,
	// which would otherwise depend on the order of the junctions in the file.
	wait += sim.Duration(t.trips[j.Vehicle.trip()].index)
	if i := j.Vehicle.iteration(); t.isLast(i) {
		t.postponed.Observe(c, wait.Seconds())
	} else {
		wait = max(min(wait, t.closingOf(i).Sub(c.Now())), 1)
	}
	t.lateStart.send(c, c.Self(), wait, j)
	return true
}

// waitForClosures returns how long a journey that starts at a time of an iteration would wait for
// closed links, on empty roads.
func (t *Traffic) waitForClosures(j *journey, at sim.Time) (wait sim.Duration) {
	for _, link := range t.router.unpack(make([]int32, 0, 256), *j) {
		l := &t.links[link]
		driving := l.time
		if l.timetable != 0 {
			open := t.schedule.openPhase(l, at)
			wait += max(open.From.Sub(at), 0)
			at = max(at, open.From)
			driving = open.time
		}
		at = at.Add(driving + sim.FromSeconds(l.signal.meanWait()))
	}
	return wait
}

func (t *Traffic) startLate(c *sim.Context, s *junction, j journey) {
	if i := j.Vehicle.iteration(); !t.isLast(i) && c.Now() >= t.closingOf(i) {
		t.abandon(c, &j.Vehicle)
		return
	}
	t.start(c, s, &j)
}

// countPostponed returns the number of trips of the last iteration that waited at their origins.
func (t *Traffic) countPostponed(f *sim.Final) float64 {
	if t.schedule == nil {
		return 0
	}
	waits := t.postponed.Of(f)
	if waits.Count > 0 && waits.Max > longWait {
		f.Warnf("%s: %d of %d trips have no faster option than waiting for a closure to end, "+
			"for up to %.0f s; their waits make up %.0f s of trip_time",
			t.Name, waits.Count, len(t.trips), waits.Max, waits.Sum/float64(t.tripTime.Of(f).Count))
	}
	return float64(waits.Count)
}
