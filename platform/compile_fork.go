package platform

import (
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// forkPlanner returns what a fork needs to know of the compiled scenario.
func (c *compiler) forkPlanner() *forkPlanner {
	return &forkPlanner{
		source:      c.source,
		templates:   c.world.templates,
		services:    c.services,
		sharedDraws: c.sharedDraws(),
	}
}

// noteRedrawn marks an exponentially distributed length as redrawn: a fork draws each wait of this
// length again.
func (c *compiler) noteRedrawn(length *script.Expr) {
	if c.redrawn == nil {
		c.redrawn = map[script.Place]bool{}
	}
	c.redrawn[length.Memoryless.Draw] = true
}

// addWait returns a new wait. If the length is memoryless, every fork draws the wait again.
func (t *template) addWait(length *script.Expr, move func(*Platform, Retime)) *wait {
	w := &wait{length: length, move: move}
	if length.Memoryless != nil {
		t.compiler.noteRedrawn(length)
		t.forked = append(t.forked, w.redraw)
	}
	return w
}

// addSingleWait is addWait for a wait that gets no event if it never ends. A fork finds only the
// waits that do end, so it must reject a new draw that never ends.
func (t *template) addSingleWait(length *script.Expr, move func(*Platform, Retime)) *wait {
	w := &wait{length: length, move: move, single: true}
	if length.Memoryless == nil {
		return w
	}
	t.compiler.noteRedrawn(length)
	t.forked = append(t.forked, func(p *Platform) {
		move(p, func(due sim.Time) sim.Time {
			if drawn := w.draw(p); drawn != sim.Never {
				return drawn
			}
			return due
		})
	})
	return w
}

// addTimerWaits declares the waits of the keys at and every.
func (r *rule) addTimerWaits(t *template) {
	if r.every != nil {
		r.period = t.addWait(r.every, r.movePeriod)
		if r.atIsLikeEvery() {
			t.compiler.noteRedrawn(r.at)
		}
	} else if r.at != nil {
		t.addSingleWait(r.at, moveAll(r.timer))
	}
}

// handleForks sets the fork handler of a template that needs one.
func (t *template) handleForks() {
	if t.conditions != nil {
		// The end of any event tests the conditions, and draws the waits of rates.
		t.forked = append(t.forked, func(p *Platform) { t.world.wake.Schedule(p.context, 0, sim.None{}) })
	}
	if t.forked != nil {
		sim.OnFork(t.kind, func(c *sim.Context, state *core) { t.runAtFork(c, state, t.forked...) })
	}
}

// sharedDraws names the places that draw an exponential time which no fork draws anew.
func (c *compiler) sharedDraws() (names []string) {
	for _, place := range c.scripts.ExponentialTimes {
		if !c.redrawn[place] {
			names = append(names, place.String())
		}
	}
	return distinct(names)
}
