package chaos

import (
	"time"

	"github.com/simnode/simnode/control"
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

// steer pauses the job and calls step at the given interval. The returned function stops the steps
// and allows poll to unpause the job.
func (u *user) steer(every time.Duration) (end func()) {
	over := false
	var again func()
	again = func() {
		if !over {
			u.step()
			u.w.after(every, again)
		}
	}
	u.brakes++
	u.move(control.Paused)
	again()
	return func() { over, u.brakes = true, u.brakes-1 }
}

// step checks where a paused job is held, and randomly advances it a little.
func (u *user) step() {
	w, r := u.w, u.steps
	state := w.log.last()
	job := state.Current()
	if job != nil && job.Phase == control.Running && r.Bernoulli(0.2) {
		u.move(control.Paused)
	}
	if job == nil || job.Phase != control.Paused || w.log.leader < 0 {
		return
	}
	p := w.hosts[w.log.leader].p
	if p == nil || len(p.arrivals) > 0 { // the process may not have seen the last step yet
		return
	}
	at, status := p.coord.Position(), p.coord.Status()
	held := at.Held && u.steered.to == p && u.steered.term == status.Term
	if held {
		w.checkHeld(at, u.steered)
	}
	if !status.Leading || r.Bernoulli(0.5) {
		return
	}
	until := at.Now.Add(sim.Duration(r.Float64() * pick(r, 0, 0.001, 0.02, 0.02, 0.2) * float64(status.End)))
	if r.Bernoulli(0.1) {
		until = pick(r, 0, at.Now+1, status.Cap, status.Cap, status.End)
	}
	u.steered = steering{p, status.Term, until, held && until >= at.Now && until > 0}
	p.put(control.Hold{Job: job.ID, Until: until, Paused: state.Applied})
}

// noteHold adds the current time of the job that p coordinates to heldAt, if a control.Hold is in
// force.
func (u *user) noteHold(p *process) {
	if at := p.coord.Position(); at.Steered {
		u.heldAt[at.Now] = true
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
