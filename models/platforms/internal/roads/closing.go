package roads

import (
	"slices"

	"github.com/simnode/simnode/sim"
)

// closeIteration clears a junction for the next iteration, and sends its delays to a planner.
func (t *Traffic) closeIteration(c *sim.Context, s *junction, _ sim.None) {
	here := t.junctionOf(c.Self())
	meter := delayMeter{t.Interval, t.intervalsOfPeriod(), t.converges()}
	var rows []int32
	t.tallyPassed(s, c.Now())
	for k, i := range slices.Concat(t.router.entries[here], t.router.exits[here]) {
		q := &s.Queues[k]
		from := &t.links[i]
		number := 2 * i
		cleared := t.clear(c, s, q)
		if int32(k) >= s.Entries { // a driveway
			from = nil
			number++
		} else if cleared > 0 {
			s.port(int32(k)).Queued = len(q.Waiting) > 0
			t.vacate(c, from, cleared)
		}
		rows = meter.appendRow(rows, number, q.Tallies, from)
		q.Tallies = nil
	}
	t.plans.report(c, here, rows)
	s.Busy = slices.DeleteFunc(s.Busy, func(k int32) bool { return len(s.Queues[k].Waiting) == 0 })
	s.Iteration++
	if !t.isLast(s.Iteration) {
		c.Again(t.Period)
	}
	t.serve(c, s)
}

// clear removes all vehicles except guests from a queue, and returns how many it removed.
func (t *Traffic) clear(c *sim.Context, s *junction, q *queue) int32 {
	before := len(q.Waiting)
	q.Waiting = slices.DeleteFunc(q.Waiting, func(w waiter) bool {
		if w.Guest == 0 {
			t.noteWait(s.Iteration, q, w.Arrived, c.Now())
			t.abandon(c, &w.Journey.Vehicle)
		}
		return w.Guest == 0
	})
	return int32(before - len(q.Waiting))
}
