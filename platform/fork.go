package platform

import (
	"slices"

	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// This file has what platforms do at a fork. What a fork may change is in fork_plan.go, and how
// it draws waits anew in fork_wait.go.

// adapterFrom returns a function that prepares a pending wait of the length was.length for
// w.length. It returns nil if the change is impossible, or if either wait is nil.
func (w *wait) adapterFrom(was *wait) func(*Platform) {
	if w == nil || was == nil {
		return nil
	}
	old := sim.Forever // which does not tell when the wait began
	if was.length.Const {
		old = sim.FromSeconds(was.length.Number(nil))
	}
	switch {
	case was.length.Const && old == sim.Forever && w.endEndless != nil:
		return w.endEndless
	case w.isRandom() && was.isRandom():
		return func(p *Platform) { w.beginIfSwitchedOn(p, was) }
	case w.isRandom() && w.isMemoryless():
		return func(*Platform) {} // Every fork draws the wait anew.
	case old == sim.Forever:
		return nil
	case w.isRandom():
		return func(p *Platform) { w.recordFixed(p, old) }
	case !w.length.Const:
		return nil
	}
	length := sim.FromSeconds(w.length.Number(nil))
	return func(p *Platform) {
		w.move(p, func(due sim.Time) sim.Time {
			began := due - sim.Time(old)
			return max(began.Add(length), p.Now())
		})
	}
}

// beginIfSwitchedOn is for a random wait, which every fork draws anew. If its old length could only
// be inf, the time so far is not its age, just as when a variable switches it on during a run.
func (w *wait) beginIfSwitchedOn(p *Platform, was *wait) {
	if w.isMany || w.lawOf(p) != was.lawNumber(0) {
		return
	}
	r, old := w.record.Of(p), was.laws[0]
	hasInputs := old.Inputs() <= w.laws[0].Inputs()
	if r.Length == sim.Forever && hasInputs && old.IsEndless(r.inputs(old)) {
		r.Began = p.Now()
	}
}

// endEndless sets the timer of a process that is at a wait whose duration was inf.
func (pr *process) endEndless(p *Platform, w *processWait) {
	length, state := w.length.length, pr.state.Of(p)
	switch {
	case pr.current(p) != w || pr.isWithdrawing(p, w):
	case length.Const && sim.FromSeconds(length.Number(nil)) == sim.Forever:
	case !length.Const || (pr.works != nil && w.isDuration()):
		p.context.RefuseFork("%s: this wait began with the duration inf, which a fork can only change to a fixed "+
			"time that does not pause: repeat the run with a long finite time, or sweep from the start", w.Place)
	default:
		Reschedule(p, pr.timerOf(w), &state.Timer, max(state.Since.Add(sim.FromSeconds(length.Number(nil))), p.Now()))
	}
}

// missesChange reports whether a wait in progress may go on with a value that it has computed before
// the fork. isChanged tells whether the fork changes what a text refers to.
func (w *wait) missesChange(was *wait, isChanged func(text string) bool) bool {
	if w == nil || was == nil {
		return false
	}
	if w.adapterFrom(was) == nil {
		return w.text == "" || w.readsLocals || isChanged(w.text)
	}
	return slices.ContainsFunc(w.laws, func(l *script.Law) bool {
		return l != nil && ((w.readsLocals && l.NeedsEvent()) || l.SavesAny(isChanged))
	})
}

// recordFixed records the waits in progress that had a fixed length, so that the fork draws them.
func (w *wait) recordFixed(p *Platform, length sim.Duration) {
	w.forget(p)
	w.move(p, func(due sim.Time) sim.Time {
		if w.isMany {
			w.addNote(p, due, firstLaw, length, 0)
		} else {
			*w.record.Of(p) = waitRecord{Law: firstLaw, Length: length}
		}
		return max(due, p.Now())
	})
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
	return r.at == nil || r.atIsLikeEvery() || r.atHasPassed(now)
}

func (r *rule) atHasPassed(now sim.Time) bool {
	_, latest := r.at.Range()
	return sim.Time(sim.FromSeconds(latest)) < now
}

// movePeriod moves the event of the key every. A record of the period shows that at has passed.
func (r *rule) movePeriod(p *Platform, to Retime) {
	if r.repeatsAt(p.Now()) || r.period.lawOf(p) >= firstLaw {
		r.moveTimer(p, to)
	}
}

// moveFirst moves the event of the key at.
func (r *rule) moveFirst(p *Platform, to Retime) {
	w := r.first
	switch {
	case w.lawOf(p) >= firstLaw && sim.Time(w.record.Of(p).Length) < p.Now():
	case w.isRecorded() && w.lawOf(p) == unknownLaw && r.atHasPassed(p.Now()):
	default:
		r.moveTimer(p, func(due sim.Time) sim.Time {
			if due == sim.Never && !w.isRecorded() {
				return due
			}
			return to(due)
		})
	}
}

func (r *rule) moveTimer(p *Platform, to Retime) {
	if r.spent(p) {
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
