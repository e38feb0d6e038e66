package roads

import (
	"slices"

	"github.com/simnode/simnode/sim"
)

// detour gives a waiting vehicle whose next link is closed the fastest route from here. The vehicle
// may turn round, and keeps its route if it is faster to wait. from is nil in a driveway.
func (t *Traffic) detour(c *sim.Context, w *waiter, from *link) {
	q := t.plans.queryOf(w.Journey.Vehicle.trip())
	q.schedule = t.scheduleAt(c.Now())
	q.depart = milliseconds(t.intoIteration(c.Now()))
	if from != nil {
		q.behind = []int32{w.Journey.Vehicle.Link}
		allowed := t.router.next(w.Journey.Vehicle.Link)
		q.first = slices.DeleteFunc(slices.Clone(t.router.exits[from.to]), func(exit int32) bool {
			return t.links[exit].to != from.from && !slices.Contains(allowed, exit)
		})
	}
	t.router.find(q, func(route []int32, _ int64) {
		if route[0] != w.next() {
			w.Journey = t.router.divert(w.Journey, route)
		}
	})
}
