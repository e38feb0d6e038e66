package platform

import (
	"unsafe"

	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// process is a script of a template that can wait. All that it needs to go on is in the platform's
// state, so checkpoints, forks, speculation and migration treat it like variables.
type process struct {
	// rule has the process's name, its place in the scenario and its profile label. If the process
	// waits for conditions, the rule is also in template.conditions.
	*rule
	// index is its place among the processes of its template.
	index  int
	script *script.Process
	state  State[processState]
	// waits is in the order of script.Process.Waits.
	waits []*processWait
	// locals holds the local variables that must outlast any of the waits.
	locals []keptLocal
	// timer ends a wait that has only a duration. deadline ends the duration of a wait that has
	// other causes too. It comes late in its instant, so that those causes take precedence.
	timer, deadline sim.Event[sim.None]
	// calls holds the places where it gives a command that has an end.
	calls       []*commandCall
	ownCommands []*ownCommand
	// withdrawal and withdrawalRecord are defined only if a wait can withdraw a command.
	withdrawal       State[withdrawalState]
	withdrawalRecord keptRecord
	inbox            []*tray
	// lookAgain is the signal that lookLater queues.
	lookAgain []listener
	// works holds the parts that can interrupt it. work is defined only if there is one.
	works []*Work
	work  State[workState]
	// afterWait holds the checks of Unawaited.MustBeServed.
	afterWait []func(*Platform, *processWait)
	// isCompilingWait is set while the arguments of a wait are compiled.
	isCompilingWait bool
}

type processState struct {
	// Wait is the number of the wait that the process is at. It is 0 while the process runs, and
	// after its end.
	Wait int32
	// Waits counts the waits that have begun at the time Since, which is when the latest one began.
	Waits int32
	Since sim.Time
	Timer sim.Ref
	// Missed numbers the events that have gone to the inbox. Checkpoints know it by this name.
	Missed int64
}

// processWait is a compiled call of wait.
type processWait struct {
	*script.Wait
	// causes has an element for each argument.
	causes []cause
	// timed is the index of the cause that is a duration, or -1. length describes that duration.
	timed  int
	length *wait
	// conditions and events hold the indexes of the causes of those sorts.
	conditions, events []int
	locals             []keptLocal
	// withdraws is set if the wait can end while a command that can be withdrawn is pending.
	withdraws bool
	// loops is the number of loops that repeat the wait.
	loops int
}

// keptLocal is a local variable of a process, with the field of the state that keeps it during a
// wait.
type keptLocal struct {
	script.Local
	offset, size uintptr
	// padding holds the offsets of the bytes in a record that belong to no field.
	padding []uintptr
}

func outcomeOf(cause int) script.Outcome {
	if cause == 0 {
		return script.Fulfilled
	}
	return script.Thwarted
}

// number returns the process's number in its template, counted from 1.
func (pr *process) number() int32 { return int32(pr.index) + 1 }

// current returns the wait that the process is at, or nil.
func (pr *process) current(p *Platform) *processWait {
	if number := pr.state.Of(p).Wait; number > 0 {
		return pr.waits[number-1]
	}
	return nil
}

// InProcess reports whether the running command comes from a process, and not from a rule.
func (p *Platform) InProcess() bool { return p.inProcess }

func (pr *process) start(p *Platform) {
	if !p.removed {
		pr.keepInitialStates(p)
		p.inProcess = true
		pr.script.Start(&p.frame)
		p.withdrawUndecided(nil)
		p.inProcess = false
	}
}

// begin gives the commands of a wait, and suspends the process unless the wait is over already.
func (pr *process) begin(p *Platform, w *processWait) script.Outcome {
	if p.removed {
		return script.Pending
	}
	p.withdrawUndecided(w)
	pr.learnOfInterruptions(p, w)
	p.signalsBeforeWait[pr.index] = int32(len(p.queue))
	over, length := -1, sim.Forever
	if w.withdraws { // a command that would be withdrawn at once must not take anything
		over = pr.firstOver(p, w)
	}
	if over < 0 {
		length = pr.giveCommands(p, w)
		over = pr.firstOver(p, w)
	}
	if over >= 0 {
		if c := &w.causes[over]; c.tray.hasAny(p) && !c.own.hasEnded(p) {
			c.tray.take(p)
		}
		if outcome := pr.conclude(p, w, over, false); outcome != script.Pending {
			return outcome
		}
		length = sim.Forever
	}
	if length == 0 && len(w.causes) == 1 {
		return script.Fulfilled
	}
	state := pr.state.Of(p)
	state.Wait = int32(w.Number)
	state.countWait(p, w)
	w.keepLocals(p)
	if w.events != nil && w.oldestKept(p) >= 0 {
		pr.lookLater(p)
	}
	if pr.works != nil && pr.beginsPaused(p, w, length) {
		return script.Pending
	}
	if at := p.Now().Add(length); at != sim.Never {
		state.Timer = pr.timerOf(w).ScheduleAt(p.context, at, sim.None{})
	}
	return script.Pending
}

// giveCommands evaluates the commands and the duration of a wait, and returns that duration.
func (pr *process) giveCommands(p *Platform, w *processWait) sim.Duration {
	length := sim.Forever
	for i := range w.causes {
		if c := &w.causes[i]; c.command != nil {
			p.commandingProcess = pr.number()
			p.awaitsCommand = true
			c.command.Do(&p.frame)
			p.commandingProcess = 0
			p.awaitsCommand = false
		} else if c.duration != nil {
			length = sim.FromSeconds(c.duration.Number(&p.frame))
		}
	}
	return length
}

// maxWaits limits the waits of a process at one instant. It is reached before the engine's limit on
// the events of an instant, whose message cannot name a line.
const maxWaits = 250_000

// countWait ends a run in which a process waits only for what takes no time.
func (s *processState) countWait(p *Platform, w *processWait) {
	if s.Since != p.Now() {
		s.Since, s.Waits = p.Now(), 0
	}
	s.Waits++
	if s.Waits > maxWaits {
		w.Fail(&p.frame, "the process has waited %d times without any time passing: "+
			"let each turn of its loop take some time", maxWaits)
	}
}

func (pr *process) timerOf(w *processWait) sim.Event[sim.None] {
	if len(w.causes) == 1 {
		return pr.timer
	}
	return pr.deadline
}

// end ends the wait that the process is at by one of its causes; see conclude.
func (pr *process) end(p *Platform, w *processWait, cause int, hasFailed bool) {
	if state := pr.state.Of(p); state.Timer != (sim.Ref{}) {
		p.context.Cancel(state.Timer)
		state.Timer = sim.Ref{}
	}
	if outcome := pr.conclude(p, w, cause, hasFailed); outcome != script.Pending {
		pr.resume(p, w, outcome)
	}
}

// resume runs the process from a wait that has ended up to the next.
func (pr *process) resume(p *Platform, w *processWait, outcome script.Outcome) {
	for _, check := range pr.afterWait {
		check(p, w)
	}
	pr.state.Of(p).Wait = 0
	w.restoreLocals(p)
	p.inProcess = true
	if pr.workOf == nil {
		pr.script.Resume(&p.frame, w.Wait, outcome)
	} else {
		runAsWork(p, pr.workOf, func(p *Platform) { pr.script.Resume(&p.frame, w.Wait, outcome) })
	}
	p.withdrawUndecided(nil)
	p.inProcess = false
}

// onTimer handles the events timer and deadline.
func (pr *process) onTimer(p *Platform, _ sim.None) {
	pr.state.Of(p).Timer = sim.Ref{}
	w := pr.current(p)
	pr.end(p, w, w.timed, false)
}

// awaited returns the wait that the process is at, and restores its locals to the frame. It returns
// nil if there is no such wait, or if no condition can end it.
func (pr *process) awaited(p *Platform) *processWait {
	w := pr.current(p)
	if w == nil || w.conditions == nil || pr.isWithdrawing(p, w) {
		return nil
	}
	w.restoreLocals(p)
	return w
}

func (pr *process) conditionHolds(f *script.Frame) bool {
	w := pr.awaited(platformOf(f))
	return w != nil && w.firstTrueCondition(platformOf(f)) >= 0
}

func (pr *process) resumeByCondition(p *Platform) {
	w := pr.awaited(p)
	pr.end(p, w, w.firstTrueCondition(p), false)
}

// nextChange returns the next time at which a condition of the current wait may change.
func (pr *process) nextChange(f *script.Frame) sim.Time {
	w := pr.awaited(platformOf(f))
	if w == nil {
		return sim.Never
	}
	next := sim.Never
	for _, i := range w.conditions {
		if condition := w.causes[i].condition; condition.Drifts() {
			next = min(next, condition.Next(f))
		}
	}
	return next
}

func (l *keptLocal) inState(p *Platform) unsafe.Pointer {
	return unsafe.Add(unsafe.Pointer(p.core), l.offset)
}

func (w *processWait) keepLocals(p *Platform) {
	for i := range w.locals {
		l := &w.locals[i]
		script.Copy(l.inState(p), l.InFrame(&p.frame), l.size)
		for _, at := range l.padding {
			*(*byte)(unsafe.Add(l.inState(p), at)) = 0 // it is arbitrary, and states are part of the digest
		}
	}
}

func (w *processWait) restoreLocals(p *Platform) {
	for i := range w.locals {
		l := &w.locals[i]
		script.Copy(l.InFrame(&p.frame), l.inState(p), l.size)
	}
}

// moveTimer moves the end of a wait's duration, if the process is at that wait.
func (pr *process) moveTimer(p *Platform, w *processWait, to Retime) {
	state := pr.state.Of(p)
	isRunning := state.Timer != (sim.Ref{})
	switch {
	case pr.current(p) != w:
	case pr.works != nil && w.isDuration() && (isRunning || pr.work.Of(p).IsPaused):
		pr.moveWork(p, to)
	case isRunning:
		Reschedule(p, pr.timerOf(w), &state.Timer, to(state.Timer.At))
	case w.length.lawOf(p) >= firstLaw && !pr.isWithdrawing(p, w): // Its draw was infinite.
		Reschedule(p, pr.timerOf(w), &state.Timer, to(sim.Never))
	}
}
