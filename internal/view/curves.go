package view

import "github.com/simnode/simnode/sim"

// curveSamples is the least number of times at which a curve is computed over its whole length. It
// is more than the plot of a history has pixels.
const curveSamples = 500

// plot adds to the histories the state that an event has left, from its time up to the last tick
// before the entity's next event.
func (t *tracer) plot(account sim.Observation, last sim.Time) {
	defer recoverStyle(&t.err)
	p, h := t.replay.prog, &t.histories
	details := p.DetailsAfter(account.Row, t.entity, account.Time)
	if details == nil { // the plain fields of a state change only at events
		h.add(account.Time, p.Handling(account.Row).State)
		return
	}
	h.add(account.Time, sim.DetailFields(details))
	step := max(last.Sub(h.start)/curveSamples, 1)
	for at := account.Time; at < last; {
		at = min(at.Add(step), last)
		h.extend(at, sim.DetailFields(p.DetailsAfter(account.Row, t.entity, at)))
	}
}

// curves plots the kept events up to now, and returns the fields that have changed between events.
func (t *tracer) curves(now sim.Time) []FieldHistory {
	accounts := t.kept.list()
	for i, account := range accounts {
		last := now
		if i+1 < len(accounts) {
			last = accounts[i+1].Time - 1
		} else if t.removed {
			last = account.Time
		}
		t.plot(account.Observation, last)
	}
	return t.histories.list(true)
}
