package node

import "github.com/simnode/simnode/sim"

// This file enforces what a model promises with sim.Kind.SetWatching, in every layout. ahead.go makes
// use of it.

// watches reports whether a kind's handler of an event only watches. The model must have such
// handlers.
func (w *world) watches(kind, event uint16) bool {
	events := w.declared.Watching[kind]
	return int(event) < len(events) && events[event]
}

// isWatching reports whether the current handler only watches.
func (r *region) isWatching() bool {
	return r.hasWatching && r.world.watches(r.self.kind, r.msg.Event())
}

// refuseWatching fails the run if the current handler only watches.
func (r *region) refuseWatching(action string) {
	if r.isWatching() {
		r.breachWatching(action)
	}
}

func (r *region) breachWatching(action string) {
	r.breach("event %s is declared to only watch, so it cannot %s: leave it out of SetWatching",
		r.world.prog.EventName(r.msg.Event()), action)
}

// checkScheduled fails the run if a handler that watches schedules one that does not.
func (r *region) checkScheduled(event uint16) {
	if r.isWatching() && !r.world.watches(r.self.kind, event) {
		r.breachWatching("schedule event " + r.world.prog.EventName(event) + ", which does more")
	}
}

// checkQuery fails the run if a handler that does not watch might see something.
func (r *region) checkQuery() {
	if r.hasWatching && !r.isWatching() && r.msg.Time >= sim.Time(max(r.world.visibility, 1)) {
		r.breachQuery()
	}
}

func (r *region) breachQuery() {
	r.breach("event %s makes a query, but the model declares with SetWatching that only other events do: "+
		"add it there if it only watches, or else remove all calls of SetWatching", r.world.prog.EventName(r.msg.Event()))
}

// refuseSend fails the run for a send to another entity.
func (r *region) refuseSend(to sim.EntityID, event uint16) {
	r.breach("event %s sent to entity %d, but a model that calls SetWatching sends nothing to others: "+
		"publish instead, or remove all calls of SetWatching", r.world.prog.EventName(event), to)
}
