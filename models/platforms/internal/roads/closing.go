package roads

import (
	"slices"

	"github.com/simnode/simnode/sim"
)

// closeIteration clears a junction for the next iteration, and sends its delays to a planner.
func (t *Traffic) closeIteration(c *sim.Context, s *junction, _ sim.None) {
	here := t.junctionOf(c.Self())
	for k, link := range t.router.entries[here] {
		cleared := t.clear(c, s, int32(k))
		t.repay(c, s.port(int32(k)), &t.links[link], cleared)
	}
	for k := range int32(len(t.router.exits[here])) {
		t.clear(c, s, s.Entries+k)
	}
	t.packInterval(s, t.intervalAt(s.Iteration, c.Now()))
	meter := delayMeter{traffic: t, intervals: t.intervalsOfPeriod(), ignoresLuck: t.converges()}
	rows := meter.appendRows(nil, here, s.History.Packed, nil)
	s.History.Packed = s.History.Packed[:0]
	t.plans.report(c, here, rows)
	s.Iteration++
	if !t.isLast(s.Iteration) {
		c.Again(t.Period)
	}
	t.serve(c, s)
}

// clear removes all vehicles except guests from queue k, and returns how many it removed.
func (t *Traffic) clear(c *sim.Context, s *junction, k int32) int32 {
	q := s.queue(k)
	if q == nil {
		return 0
	}
	before := len(q.Waiting)
	q.Waiting = slices.DeleteFunc(q.Waiting, func(w waiter) bool {
		if w.Guest == 0 {
			t.noteWait(s, k, w.Arrived, c.Now())
			t.abandon(c, &w.Journey.Vehicle)
		}
		return w.Guest == 0
	})
	cleared := before - len(q.Waiting)
	s.dropIfEmpty(q)
	return int32(cleared)
}
