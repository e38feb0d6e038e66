package platform

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/simnode/simnode/sim"
)

// What a process does while a part holds something for it is work, as in "wait(turn.request());
// wait(2 h)". If the part is interrupted, a wait for a duration pauses until the part resumes. No
// other wait can pause, so the run fails unless the wait names the interruption.

// workState is defined only for a process whose work can be interrupted.
type workState struct {
	// Interrupted has the bit of each part of whose interruption the process has not learnt.
	Interrupted uint32
	// IsPaused is set while the duration of the current wait stands still, with Left to go.
	IsPaused bool
	// Whole is the duration of the current wait, which a restart needs again.
	Left, Whole sim.Duration
}

// Work lets a part interrupt the process that works with what the part holds.
type Work struct {
	slot    *Slot
	process *process
	// interrupted is the event by which a wait can learn of an interruption.
	interrupted *signal
	// isPolled is set if the process reads between its waits whether the part is interrupted.
	isPolled bool
	// isFollowed is set if that reaches a setting or a command, which may stop what the process
	// waits for.
	isFollowed bool
}

// Work is for a part whose command begins work that the signal interrupted stops. The attributes
// tell whether that has happened. isHandled is set if the scripts see to an interruption by
// themselves, which for a process means that they change something that it reads.
// Otherwise work is nil unless one process does the work.
func (a *Attention) Work[T any](
	command *Member, interrupted Signal[T], attributes ...string,
) (work *Work, isHandled bool) {
	pr := a.worker(command)
	tells := func(name string) bool { return slices.Contains(attributes, name) }
	t := a.slot.template
	work = &Work{slot: a.slot, process: pr, interrupted: interrupted.s}
	if actors := a.actors(pr, func(s *signal) bool { return s == interrupted.s }, tells); len(actors) > 0 {
		if pr == nil {
			return nil, true
		}
		for _, name := range t.effectsOf(actors, pr) {
			if slices.Contains(pr.reads, name) {
				return nil, true
			}
			work.isFollowed = work.isFollowed || t.slot(name) != nil || slices.Contains(t.settingsRead, name)
		}
	}
	for _, r := range a.readings {
		work.isFollowed = work.isFollowed || (tells(r.name) && r.by == nil)
		work.isPolled = work.isPolled || (tells(r.name) && pr != nil && r.by == pr.rule && !r.isInWait)
	}
	if pr == nil {
		isRecorded := slices.ContainsFunc(a.readings, func(r attributeReading) bool { return tells(r.name) })
		return nil, work.isFollowed || interrupted.Heard(t.handle) || (isRecorded && !a.timesWork())
	}
	if pr.works == nil {
		field := fmt.Sprintf("process_%d_work", pr.number())
		pr.work = State[workState]{t, t.addField(field, reflect.TypeFor[workState]())}
	}
	pr.works = append(pr.works, work)
	return work, false
}

// timesWork reports whether a script may let time pass after an event of the part.
func (a *Attention) timesWork() bool {
	isOfPart := func(s *signal) bool { return slices.Contains(a.slot.signals, s) }
	isDelayed := func(r *rule) bool { return r.delays != nil && slices.ContainsFunc(r.triggers, isOfPart) }
	namesPart := func(pr *process) bool { return pr.awaitsPart(a.slot) }
	t := a.slot.template
	return slices.ContainsFunc(t.rules, isDelayed) || slices.ContainsFunc(t.processes, namesPart)
}

func (pr *process) awaitsPart(s *Slot) bool {
	return slices.ContainsFunc(pr.waits, func(w *processWait) bool { return w.namesPart(s) })
}

// worker returns the only process that gives the command or, if none does, the only one that waits
// for the part. It returns nil if there is no such process.
func (a *Attention) worker(command *Member) *process {
	var givers, waiters []*process
	for _, pr := range a.slot.template.processes {
		if slices.ContainsFunc(pr.calls, func(call *commandCall) bool { return call.member == command }) {
			givers = append(givers, pr)
		} else if pr.awaitsPart(a.slot) {
			waiters = append(waiters, pr)
		}
	}
	if givers == nil {
		givers = waiters
	}
	if len(givers) != 1 {
		return nil
	}
	return givers[0]
}

// Interrupt stops the work. If restarts is set, the current wait needs its whole duration again. A
// duration that ends at this instant finishes.
func (k *Work) Interrupt(p *Platform, restarts bool) {
	pr := k.process
	w := pr.current(p)
	if k.isPolled || (w != nil && k.isToldBy(w)) {
		return
	}
	work, state := pr.work.Of(p), pr.state.Of(p)
	work.Interrupted |= k.slot.bit
	if w == nil || !w.isDuration() {
		p.AtEnd(func() { k.failUnlessIdle(p, pr.current(p)) }) // a rule may remove the platform first
		return
	}
	if state.Timer != (sim.Ref{}) && state.Timer.At > p.Now() {
		work.IsPaused = true
		work.Left = state.Timer.At.Sub(p.Now())
		Reschedule(p, pr.timer, &state.Timer, sim.Never)
	}
	if work.IsPaused && restarts {
		if w.length.isRecorded() {
			record := w.length.record.Of(p)
			record.Least = max(record.Least, work.Whole-work.Left+1)
		}
		work.Left = work.Whole
	}
}

// Resume ends an interruption that has lasted for a time. A process that polls the part must have
// had a chance to see it.
func (k *Work) Resume(p *Platform, lasted sim.Duration) {
	pr := k.process
	if w := pr.current(p); k.isPolled && w != nil && !k.isToldBy(w) && !k.isIdleAt(w) &&
		pr.state.Of(p).Since.Add(lasted) < p.Now() && lasted > 0 {
		k.fail(p, w)
	}
	k.End(p)
}

// End lets the process go on after the part has given up what it held, interrupted or not.
func (k *Work) End(p *Platform) {
	pr := k.process
	work := pr.work.Of(p)
	work.Interrupted &^= k.slot.bit
	if work.Interrupted == 0 && work.IsPaused {
		Reschedule(p, pr.timer, &pr.state.Of(p).Timer, p.Now().Add(work.Left))
		work.IsPaused = false
		work.Left = 0
	}
}

func (w *processWait) isDuration() bool { return w.timed >= 0 && len(w.causes) == 1 }

// isToldBy reports whether an interruption that comes during the wait can end it.
func (k *Work) isToldBy(w *processWait) bool {
	return k.isReadBy(w) || slices.ContainsFunc(w.causes, func(c cause) bool { return c.event == k.interrupted })
}

func (k *Work) isReadBy(w *processWait) bool {
	return slices.ContainsFunc(w.causes, func(c cause) bool { return slices.Contains(c.reads, k.slot.name) })
}

// isIdleAt reports whether the wait is no work, since it is for the part itself or for a turn in a
// queue.
func (k *Work) isIdleAt(w *processWait) bool {
	first := &w.causes[0]
	e := first.ending
	if first.own != nil && e == nil {
		e = &first.own.ending
	}
	isQueueing := e != nil && e.withdraw != nil && e.argument == ""
	return isQueueing || first.slot == k.slot || slices.Contains(k.slot.signals, first.event)
}

// failUnlessIdle ends the run if the process works on at a wait that cannot pause. w may be nil.
func (k *Work) failUnlessIdle(p *Platform, w *processWait) {
	isInterrupted := k.process.work.Of(p).Interrupted&k.slot.bit != 0
	if isInterrupted && !p.removed && !k.isFollowed && w != nil && !w.isDuration() && !k.isIdleAt(w) {
		k.fail(p, w)
	}
}

func (k *Work) fail(p *Platform, w *processWait) {
	w.Fail(&p.frame, "%s has been interrupted, but this wait goes on as if it had not: add \"not %s.holds\" "+
		"to its arguments, and say what happens then; or time the work with %[2]s.request(hold=...), which pauses",
		k.slot, k.slot.name)
}

// learnOfInterruptions is for a wait that begins. A condition on a part tells the process of the
// part's interruption.
func (pr *process) learnOfInterruptions(p *Platform, w *processWait) {
	for _, k := range pr.works {
		if k.isReadBy(w) {
			pr.work.Of(p).Interrupted &^= k.slot.bit
		}
	}
}

// beginsPaused is for a wait that the process has just come to. It reports whether its duration,
// length, must stand still.
func (pr *process) beginsPaused(p *Platform, w *processWait, length sim.Duration) bool {
	work := pr.work.Of(p)
	if !w.isDuration() {
		for _, k := range pr.works {
			k.failUnlessIdle(p, w)
		}
		return false
	}
	work.Whole = length
	if work.Interrupted != 0 {
		work.IsPaused = true
		work.Left = length
	}
	return work.IsPaused
}

// moveWork is moveTimer for a duration that can pause.
func (pr *process) moveWork(p *Platform, to Retime) {
	work, state := pr.work.Of(p), pr.state.Of(p)
	left := work.Left
	if !work.IsPaused {
		left = state.Timer.At.Sub(p.Now())
	}
	var due sim.Time
	if work.IsPaused {
		due = p.Now().Add(to.Paused(p, left))
	} else {
		due = to(state.Timer.At)
	}
	work.Whole = sim.Duration(due.Add(work.Whole-left) - p.Now())
	if work.IsPaused {
		work.Left = due.Sub(p.Now())
		return
	}
	Reschedule(p, pr.timer, &state.Timer, due)
}
