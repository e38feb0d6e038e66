package chaos

import (
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/sim"
)

// drawSteering draws users who pause the job and advance it in steps, as the live view does.
func (p *plan) drawSteering(r *stream, window time.Duration) {
	if !r.Bernoulli(0.3) {
		return
	}
	for range 1 + r.n(3) {
		p.faults = append(p.faults, fault{kind: steer, at: r.in(0, window), lasts: r.in(time.Second/2, 8*time.Second), by: r.in(10*time.Millisecond, 300*time.Millisecond)})
	}
}

// steering describes the last control.Hold that was sent since the job was paused.
type steering struct {
	to    *process
	term  uint64
	until sim.Time
	// exact is set if the job was held at or before until when the Hold was sent, so that the job
	// must stop exactly at until.
	exact bool
}

// steer pauses a drawn job and calls step at the given interval. Once that job has ended, it draws
// another. The returned function stops the steps and allows poll to unpause the job.
func (u *user) steer(every time.Duration) (end func()) {
	over := false
	var x *wanted
	hasJob := func() bool {
		if x == nil || x.done {
			if x = u.aim(); x != nil {
				x.brakes++
			}
		}
		return x != nil
	}
	var again func()
	again = func() {
		if over {
			return
		}
		if hasJob() {
			u.step(x)
		}
		u.w.after(every, again)
	}
	if hasJob() {
		u.move(x, control.Paused)
	}
	again()
	return func() {
		over = true
		if x != nil {
			x.brakes--
		}
	}
}

// step checks where a paused job is held, and randomly advances it a little.
func (u *user) step(x *wanted) {
	w, r := u.w, u.steps
	state := w.log.last()
	job := state.Job(x.job)
	if job.Phase == control.Running && r.Bernoulli(0.2) {
		u.move(x, control.Paused)
	}
	if job.Phase != control.Paused || w.log.leader < 0 {
		return
	}
	p := w.hosts[w.log.leader].p
	if p == nil || len(p.arrivals) > 0 { // the process may not have seen the last step yet
		return
	}
	at, status := p.coord.PositionOf(job.ID), p.coord.StatusOf(job.ID)
	held := at.Held && x.steered.to == p && x.steered.term == status.Term
	if held {
		w.checkHeld(at, x.steered)
	}
	if !status.Leading || r.Bernoulli(0.5) {
		return
	}
	until := at.Now.Add(sim.Duration(r.Float64() * pick(r, 0, 0.001, 0.02, 0.02, 0.2) * float64(status.End)))
	if r.Bernoulli(0.1) {
		until = pick(r, 0, at.Now+1, status.Cap, status.Cap, status.End)
	}
	x.steered = steering{p, status.Term, until, held && until >= at.Now && until > 0}
	p.put(control.Hold{Job: job.ID, Until: until, Paused: state.Applied})
}

// noteHold adds the current time of each job that p coordinates to its heldAt, if a control.Hold is
// in force.
func (u *user) noteHold(p *process) {
	for _, x := range u.wanted {
		if at := p.coord.PositionOf(x.job); at.Steered {
			x.heldAt[at.Now] = true
		}
	}
}

// checkHeld checks that no region of a held job has an event before at.Now or a bound beyond it. If
// s.exact is set, at.Now must also be the requested time, unless the run is complete before it.
func (w *world) checkHeld(at control.Position, s steering) {
	if s.exact && at.Now != s.until && !at.Ending {
		w.fail("%s rests at %v, and was told to go to %v", at.Job, at.Now, s.until)
	}
	for _, h := range w.hosts {
		if h.p == nil || h.p.exec.task == nil || h.p.exec.task.job.Epoch != at.Epoch {
			continue
		}
		for _, region := range h.p.exec.task.part.State() {
			if region.Next < at.Now || region.Held > at.Now {
				w.fail("%s rests at %v, and region %d is at %v with a bound of %v", at.Job, at.Now, region.Region, region.Next, region.Held)
			}
		}
	}
}
