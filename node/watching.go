package node

import "github.com/simnode/simnode/sim"

// This file enforces what a model promises with sim.Kind.SetWatching, in every layout. ahead.go makes
// use of it.

// chooseWatching decides whether events run ahead, in a run whose margins allow for jumps of hop. A
// hint is dropped if it is of no use, and after a rollback, which it may have caused.
func (w *world) chooseWatching(hop float64) {
	d := &w.declared
	w.runsAhead = d.Watching != nil && w.regions > 1 && w.prog.Journal == nil
	if d.WatchingIsHint && (!w.runsAhead || hop > 0) {
		d.Watching, w.runsAhead = nil, false
	}
}

// breachWatching fails the run or, if the model has given only a hint, rolls it back.
func (r *region) breachWatching(format string, args ...any) {
	if r.world.declared.WatchingIsHint {
		r.guessedWrong("does more than the hint ExpectWatching allows")
	}
	r.breach(format, args...)
}

// watches reports whether the kind's handler of an event only watches.
func (k *regionKind) watches(event uint16) bool {
	return int(event) < len(k.watching) && k.watching[event]
}

// isWatching reports whether the current handler only watches.
func (r *region) isWatching() bool {
	return r.kinds[r.self.kind].watches(r.msg.Event())
}

// refuseWatching fails the run if the current handler only watches.
func (r *region) refuseWatching(action string) {
	if r.isWatching() {
		r.refuseAction(action)
	}
}

func (r *region) refuseAction(action string) {
	r.breachWatching("event %s is declared to only watch, so it cannot %s: "+
		"leave that to events that SetWatching does not name for this kind, or remove all calls of SetWatching",
		r.world.prog.EventName(r.msg.Event()), action)
}

// checkScheduled fails the run if a handler that watches schedules one that does not.
func (r *region) checkScheduled(event uint16) {
	if r.isWatching() && !r.kinds[r.self.kind].watches(event) {
		r.refuseAction("schedule event " + r.world.prog.EventName(event) + ", which does more")
	}
}

// checkQuery fails the run if a handler that does not watch might see something.
func (r *region) checkQuery() {
	if r.hasWatching && !r.isWatching() && r.msg.Time >= sim.Time(max(r.world.visibility, 1)) {
		r.refuseQuery()
	}
}

func (r *region) refuseQuery() {
	r.breachWatching("event %s makes a query, but the model declares with SetWatching that only other events do: "+
		"add it there if it only watches, or else remove all calls of SetWatching", r.world.prog.EventName(r.msg.Event()))
}

// refuseSend fails the run for a send to another entity.
func (r *region) refuseSend(to sim.EntityID, event uint16) {
	r.breachWatching("event %s sent to entity %d, but a model that calls SetWatching sends nothing to others: "+
		"let the receiver watch what other events publish, or remove all calls of SetWatching", r.world.prog.EventName(event), to)
}
