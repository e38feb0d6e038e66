package roads

import (
	"github.com/simnode/simnode/models/platforms/internal/roads/internal/hierarchy"
	"github.com/simnode/simnode/sim"
)

// A trip whose fastest route includes a wait for a closure to end waits at its origin. At the
// closure, its vehicle would block the trips that are bound elsewhere.

// longWait is the wait, in seconds, from which postponed trips get a warning.
const longWait = 300

// shortWait is the longest wait that a trip accepts only to avoid a jam. The jam may be gone in
// the next iteration, but most trips keep their routes.
const shortWait = sim.Minute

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
	route := t.router.unpack(make([]int32, 0, 256), *j)
	wait := t.waitForClosures(route, t.intoIteration(c.Now()))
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

func (t *Traffic) startLate(c *sim.Context, s *junction, j journey) {
	if i := j.Vehicle.iteration(); !t.isLast(i) && c.Now() >= t.closingOf(i) {
		t.abandon(c, &j.Vehicle)
		return
	}
	t.start(c, s, &j)
}

// findFaster calls use with the fastest route of a trip, or with that of a snapshot if one is given.
// It passes over routes that wait longer for closures than the current one does, beyond shortWait.
func (p *planning) findFaster(
	q query, current journey, snapshot *hierarchy.Metric, use func(route []int32, cost int64),
) {
	t := p.traffic
	depart := atMillisecond(q.depart)
	accepted := shortWait
	if q.schedule != nil {
		route := t.router.unpack(make([]int32, 0, 256), current)
		accepted = max(accepted, t.waitForClosures(route, depart))
	}
	isUsed := false
	judge := func(route []int32, cost int64) {
		isUsed = q.schedule == nil || t.waitForClosures(route, depart) <= accepted
		if isUsed {
			use(route, cost)
		}
	}
	if snapshot != nil {
		t.router.propose(snapshot, q, judge)
	}
	if !isUsed {
		t.router.find(q, judge)
	}
	if !isUsed {
		q.shunsClosures = true
		t.router.find(q, judge)
	}
}
