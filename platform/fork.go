package platform

import (
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// This file has what platforms do at a fork. What a fork may change is in fork_plan.go.

// wait is a value of the scenario that gives the time until an event.
type wait struct {
	length *script.Expr
	move   func(p *Platform, to Retime)
	// single is set by addSingleWait.
	single bool
}

func (w *wait) draw(p *Platform) sim.Time {
	return p.Now().Add(max(sim.FromSeconds(w.length.Number(&p.frame)), 1))
}

func (w *wait) redraw(p *Platform) {
	w.move(p, func(sim.Time) sim.Time { return w.draw(p) })
}

// adapterFrom returns a function that changes the length of a pending wait from was.length to
// w.length. It returns nil if the change is impossible, or if either wait is nil.
func (w *wait) adapterFrom(was *wait) func(*Platform) {
	switch {
	case w == nil || was == nil:
		return nil
	case w.length.Memoryless != nil && w.single:
		return w.redraw
	case w.length.Memoryless != nil:
		return func(*Platform) {} // a second draw would spoil common random numbers
	case !w.length.Const || !was.length.Const:
		return nil
	}
	old := sim.FromSeconds(was.length.Number(nil))
	length := sim.FromSeconds(w.length.Number(nil))
	if old == sim.Forever {
		return nil // nothing tells when the wait began
	}
	return func(p *Platform) {
		w.move(p, func(due sim.Time) sim.Time {
			began := due - sim.Time(old)
			return max(began.Add(length), p.Now())
		})
	}
}

// moveAll returns the function that moves all of a platform's pending events e.
func moveAll[P any](e sim.Event[P]) func(*Platform, Retime) {
	return func(p *Platform, to Retime) {
		for _, was := range e.Withdraw(p.context) {
			if at := to(was.At); at != sim.Never {
				e.ScheduleAt(p.context, at, was.Payload)
			}
		}
	}
}

// atIsLikeEvery reports whether the first wait has the exponential distribution of the later ones.
func (r *rule) atIsLikeEvery() bool {
	return r.at != nil && r.at.Memoryless != nil && r.node.Get("at").Text() == r.node.Get("every").Text()
}

// repeatsAt reports whether the timer that is pending at time now follows the key "every" rather
// than the key "at".
func (r *rule) repeatsAt(now sim.Time) bool {
	if r.at == nil || r.atIsLikeEvery() {
		return true
	}
	_, latest := r.at.Range()
	return sim.Time(sim.FromSeconds(latest)) < now
}

func (r *rule) movePeriod(p *Platform, to Retime) {
	if r.spent(p) || !r.repeatsAt(p.Now()) {
		return
	}
	due := sim.Never
	if r.periodicTimer != nil {
		due = r.periodicTimer.Due(p)
	} else {
		for _, was := range r.timer.Withdraw(p.context) {
			due = was.At
		}
	}
	at := to(due)
	if at == sim.Never && r.periodicTimer != nil {
		r.periodicTimer.Stop(p)
	}
	r.fireAt(p, at)
}

// moveFirst moves the event of the key at.
func (r *rule) moveFirst(p *Platform, to Retime) {
	if r.periodicTimer == nil {
		moveAll(r.timer)(p, to)
	} else if due := r.periodicTimer.Due(p); due != sim.Never {
		r.periodicTimer.Start(p, to(due).Sub(p.Now()))
	}
}

func (t *template) runAtFork(c *sim.Context, state *core, steps ...func(*Platform)) {
	if state.Absent {
		return
	}
	p := t.begin(c, state)
	for _, step := range steps {
		step(p)
	}
	if len(p.words) > 0 || p.changed || p.removed {
		p.Fail("a part of %s has raised a signal or changed its platform", t.name)
	}
	p.putBack()
}

// reviewNow schedules an immediate test of the zone, since a fork may have changed the zone or the
// speed limit.
func (w *Watch) reviewNow(p *Platform) {
	s := w.state.Of(p)
	s.Since, s.Review = p.Now(), p.Now()
	Reschedule(p, w.wake, &s.Wake, p.Now())
}
