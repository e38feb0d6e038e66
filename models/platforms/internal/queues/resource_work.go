package queues

import (
	"cmp"
	"slices"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// The resource times only a hold. This file sees to it that a script which times its own work does
// so only while its ticket holds the resource.

// untimedWork is what a ticket knows of the scripts that work with it. Most tickets need none.
type untimedWork struct {
	*ticket
	// pausing is nil unless an interruption pauses a process.
	pausing *platform.Work
	// isUnpaused is set if the work would go on during an interruption.
	isUnpaused bool
	// unawaited has the requests without a hold that no script follows, and unawaitedHold the others.
	unawaited, unawaitedHold *platform.Unawaited
}

// findWork must run when all scripts are compiled.
func (t *ticket) findWork(request *platform.Member, attention *platform.Attention) {
	u := untimedWork{
		ticket:        t,
		unawaited:     attention.Unawaited(request, func(u platform.Use) bool { return !u.Has("hold") }),
		unawaitedHold: attention.Unawaited(request, func(u platform.Use) bool { return u.Has("hold") }),
	}
	u.unawaited.MustBeServed(func(p *platform.Platform) bool {
		state := t.state.Of(p)
		return state.Loan.Hold == sim.Forever && state.Owner != 0 && state.Number == 0
	}, t.For+" was not free for this request")
	canInterrupt := func(r *resource) bool {
		cause, _, _ := r.interruption(t.lastUntimed)
		return cause != ""
	}
	if i := slices.IndexFunc(t.resources, canInterrupt); t.untimed && i >= 0 {
		work, isHandled := attention.Work(request, t.signals[interrupted], "holds", "waits")
		u.pausing = work
		u.isUnpaused = work == nil && !isHandled && !t.refuseUnpausedWork(t.resources[i])
	}
	if u != (untimedWork{ticket: t}) {
		t.work = &u
	}
}

// refuseUnpausedWork refuses the work of rules that would go on during an interruption, and reports
// whether it has. Only the run can tell whether a request of an unknown priority is interrupted.
func (t *ticket) refuseUnpausedWork(r *resource) bool {
	cause, setting, isSure := r.interruption(t.lastUntimed)
	if isSure {
		t.slot.Setting("for").Warn(warning.Refused,
			t.helpForPause()+"; or let the work go on, with \""+setting+"\" for "+t.For,
			"%s can interrupt a request that has no hold, %s, and the work would go on meanwhile", t.For, cause)
	}
	return isSure
}

func (t *ticket) helpForPause() string {
	return "time the work with request(hold=...), which pauses; or handle the event " + t.slot.Name() + ".interrupted"
}

// hear takes an answer of the resource, before the ticket's state has changed.
func (u *untimedWork) hear(p *platform.Platform, a resourceAnswer) {
	if u.state.Of(p).Loan.Hold != sim.Forever {
		return
	}
	if a.What == refused || (a.What == granted && a.News.Waited > 0) {
		u.unawaited.FailIfPassed(p)
	}
	if a.What == interrupted && u.isUnpaused {
		p.Fail("%s: %s has interrupted %s, whose request has no hold, and the work would go on meanwhile: %s",
			u.slot.Setting("for").Where(), u.For, u.slot, u.helpForPause())
	}
	switch {
	case u.pausing == nil:
	case a.What == interrupted:
		u.pausing.Interrupt(p, u.restarts(p, a.News))
	case a.What == resumed:
		u.pausing.Resume(p, a.News.Waited)
	default:
		u.pausing.End(p)
	}
}

// restarts reports whether the work that an interruption stops must begin again.
func (u *untimedWork) restarts(p *platform.Platform, news resourceNews) bool {
	i := slices.IndexFunc(u.resources, func(r *resource) bool { return r.roll.Has(p, news.Owner) })
	r := u.resources[max(i, 0)]
	switch p.World().String(news.Reason) {
	case "priority":
		return r.Preemption == restartHold
	case "capacity":
		return r.ShiftEnd == restartHold
	}
	return cmp.Or(r.OnFailure, resumeHold) == restartHold
}

// leave releases the resource for a platform that leaves the run.
func (t *ticket) leave(p *platform.Platform, _ *sim.None) {
	if t.work != nil && t.work.unawaitedHold.IsLeft(p) && t.isShortOfHold(p) {
		t.work.unawaitedHold.FailAsLeft(p, "release")
	}
	t.release(p)
}

// isShortOfHold reports whether a hold has yet to end. A free resource takes a round trip to grant
// one, which does not count.
func (t *ticket) isShortOfHold(p *platform.Platform) bool {
	state := t.state.Of(p)
	if state.Owner == 0 || state.Loan.Hold == sim.Forever {
		return false
	}
	return state.Number <= 0 || p.Now().Sub(state.Since)+roundTrip(t.slot) < state.Loan.Hold
}
