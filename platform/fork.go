package platform

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// This file has what platforms do at a fork. What a fork may change is in fork_plan.go.

// OnFork calls f for each platform when a run is forked with a new seed. As with sim.OnFork, f may
// change the part's state, draw, and schedule, cancel and withdraw its events. To look, move or raise
// a signal, it schedules an event with no delay.
func (s *Slot) OnFork(f func(p *Platform)) {
	s.mustBePart("OnFork")
	s.template.forked = append(s.template.forked, f)
}

// Adjustable declares settings that a fork may change, because the part reads them at each use or
// applies them in OnFork. A fork that changes any other setting is refused, but see Slot.Retimes.
func (s *Slot) Adjustable(settings ...string) {
	for _, name := range settings {
		s.mustHaveSetting(name)
	}
	s.adjustable = append(s.adjustable, settings...)
}

// Retime returns the time at which a wait ends in a fork, given that at which it was to end.
type Retime func(due sim.Time) sim.Time

// Retimes declares that a setting is the length of a wait. A fork calls move, which is like a handler
// of OnFork, to move the end of a wait that is under way: if the length is exponential, and so drawn
// anew, or if the fork has changed it from one fixed length to another.
func (s *Slot) Retimes(setting string, length Number, move func(p *Platform, to Retime)) {
	s.mustBePart("Retimes")
	s.mustHaveSetting(setting)
	if length.expr == nil {
		return
	}
	if s.waits == nil {
		s.waits = map[string]*wait{}
	}
	s.waits[setting] = s.template.addWait(length.expr, move)
}

// Redraws is for an argument of a command that is the length of a wait. If all uses of the command
// draw the argument from one exponential distribution, Redraws returns its mean, and the part must
// draw such waits anew in OnFork. Otherwise it returns 0. Call it in Slot.Later.
func (s *Slot) Redraws(command *Member, argument string) sim.Duration {
	mean := commonMean(command.uses, argument)
	for _, use := range command.uses {
		switch {
		case mean > 0:
			s.world.noteRedrawn(use.values[argument])
		case use.rule != nil && use.Has(argument):
			use.rule.passesKeptWait = true
		}
	}
	return mean
}

// commonMean returns the mean of an argument that has one exponential distribution in all uses, or 0.
func commonMean(uses []Use, argument string) (mean sim.Duration) {
	for i, use := range uses {
		length := use.values[argument]
		if length == nil || length.Memoryless == nil {
			return 0
		}
		own := sim.FromSeconds(length.Memoryless.Mean)
		if own <= 0 || own == sim.Forever || i > 0 && own != mean {
			return 0
		}
		mean = own
	}
	return mean
}

// noteRedrawn notes that forks draw the waits of a length without memory anew.
func (w *World) noteRedrawn(length *script.Expr) {
	if w.redrawn == nil {
		w.redrawn = map[script.Place]bool{}
	}
	w.redrawn[length.Memoryless.Draw] = true
}

func (s *Slot) mustHaveSetting(name string) {
	isNamed := func(f reflect.StructField) bool { return settingName(f) == name }
	if s.part.settings == nil || !slices.ContainsFunc(settingFields(s.part.settings), isNamed) {
		panic(fmt.Sprintf("it has no setting %q", name))
	}
}

// wait is a value of the scenario that gives the time until an event.
type wait struct {
	length *script.Expr
	move   func(p *Platform, to Retime)
	// single is set by addSingleWait.
	single bool
}

// addWait returns a wait, which every fork draws anew if it has no memory.
func (t *template) addWait(length *script.Expr, move func(*Platform, Retime)) *wait {
	w := &wait{length: length, move: move}
	if length.Memoryless != nil {
		t.world.noteRedrawn(length)
		t.forked = append(t.forked, w.redraw)
	}
	return w
}

// addSingleWait is addWait for a wait that leaves no trace if its end is beyond all time. Those that
// a fork finds are known to end, so a new draw that does not end must be rejected.
func (t *template) addSingleWait(length *script.Expr, move func(*Platform, Retime)) *wait {
	w := &wait{length: length, move: move, single: true}
	if length.Memoryless == nil {
		return w
	}
	t.world.noteRedrawn(length)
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

func (w *wait) draw(p *Platform) sim.Time {
	return p.Now().Add(max(sim.FromSeconds(w.length.Number(&p.frame)), 1))
}

func (w *wait) redraw(p *Platform) {
	w.move(p, func(sim.Time) sim.Time { return w.draw(p) })
}

// adapterFrom returns what turns a wait that began as was into w, or nil if nothing can. Either wait
// may be nil.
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
	old, length := sim.FromSeconds(was.length.Number(nil)), sim.FromSeconds(w.length.Number(nil))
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

// addTimerWaits declares the waits of the keys at and every.
func (r *rule) addTimerWaits(t *template) {
	if r.every != nil {
		r.period = t.addWait(r.every, r.movePeriod)
		if r.atIsLikeEvery() {
			t.world.noteRedrawn(r.at)
		}
	} else if r.at != nil {
		t.addSingleWait(r.at, moveAll(r.timer))
	}
}

// atIsLikeEvery reports whether the first wait has the exponential distribution of the later ones.
func (r *rule) atIsLikeEvery() bool {
	return r.at != nil && r.at.Memoryless != nil && r.node.Get("at").Text() == r.node.Get("every").Text()
}

// repeatsAt reports whether the timer that is pending at a time follows every, rather than at.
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
	for _, was := range r.timer.Withdraw(p.context) {
		due = was.At
	}
	if at := to(due); at != sim.Never {
		r.timer.ScheduleAt(p.context, at, sim.None{})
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
	t.world.spare.Put(p)
}

// reviewNow has the zone tested anew, since a fork may have changed it, or the speed limit.
func (w *Watch) reviewNow(p *Platform) {
	s := w.state.Of(p)
	s.Since, s.Review = p.Now(), p.Now()
	Reschedule(p, w.wake, &s.Wake, p.Now())
}
