package chaos

import (
	"fmt"
	"slices"
	"time"

	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/sim"
)

// participant follows a script over a connection that loses calls and answers.
type participant struct {
	*script
	w   *world
	r   *stream
	job *wanted
	// every is the mean time between its calls.
	every time.Duration
	// lockstep makes it wait until the run and its recording have reached its bound. Otherwise it
	// runs ahead.
	lockstep bool
	// stubborn makes it take no step while a user waits for the job, which must not need one.
	stubborn bool
	// quits is the number of steps after which it is released, with calls in flight. If that is
	// more than it has, it stays to see the end.
	quits int

	// sent counts the steps that it has sent, and acknowledged those that it knows to be in the
	// log.
	sent, acknowledged int
	// committed counts the steps that are in the log, and gone is set once its leaving is.
	committed int
	gone      bool
	// calls holds, by key, the number of steps that a command completes. It is never iterated.
	calls map[string]int
}

// drawParticipants gives a job participants, and a reference for their inputs.
func (w *world) drawParticipants(r *stream, x *wanted) {
	scripts, err := drawScripts(r, x.program)
	if err != nil {
		w.fail("%v", err)
		return
	}
	x.segments = map[string]*gate.State{}
	for _, s := range scripts {
		p := &participant{script: s, w: w, r: r, job: x, calls: map[string]int{}}
		p.every = pick(r, 5*time.Millisecond, 30*time.Millisecond, 150*time.Millisecond)
		p.lockstep = r.Bernoulli(0.7)
		p.stubborn = r.Bernoulli(0.7)
		p.quits = pick(r, r.n(len(s.steps)+1), len(s.steps)+1, len(s.steps)+1)
		x.participants = append(x.participants, p)
		w.after(x.at+pick(r, 0, r.in(0, 6*time.Second)), p.call)
	}
	w.rerunReference(x)
}

// terms returns the participants of the job as its submission lists them.
func (x *wanted) terms() (list []gate.Terms) {
	for _, p := range x.participants {
		list = append(list, gate.Terms{Name: p.name, Release: true})
	}
	return list
}

// bound returns the bound after a number of steps.
func (s *script) bound(steps int) sim.Time {
	if steps == 0 {
		return 0
	}
	return s.steps[steps-1].bound
}

// call does what the participant can do at present, and schedules the next call.
func (p *participant) call() {
	if p.gone || p.job.done {
		return
	}
	p.w.after(p.r.exp(p.every), p.call)
	job := p.w.log.last().Job(p.job.job)
	if job == nil {
		return
	}
	at := p.w.recordedPosition(job)
	waits := p.stubborn && !at.Ending && userWaits(job)
	arrived := p.acknowledged == p.sent && at.Now >= p.bound(p.sent)
	if p.sent < len(p.steps) && !waits && (arrived || !p.lockstep) {
		p.sent++
		if p.r.Bernoulli(0.2) { // an old call, which was long on its way
			last := p.r.n(p.acknowledged + 1)
			p.send(p.upTo(p.r.n(last+1), last), last)
		}
	}
	if p.acknowledged < p.sent {
		p.send(p.upTo(p.acknowledged, p.sent), p.sent)
	}
	if at.Ending || (p.sent >= p.quits && !waits) {
		p.send(gate.Change{Participant: p.name, Gone: "it has left, or was released"}, 0)
	}
}

// userWaits reports whether a user waits for something that needs no step of a participant.
func userWaits(job *control.Job) bool {
	return job.Phase == control.Stopping || job.Phase == control.Suspending || (job.Asked && job.Gate.Fence() > 0)
}

// send proposes a change after a delay, so that calls overtake one another. Each has its own key.
func (p *participant) send(c gate.Change, steps int) {
	key := fmt.Sprintf("%s/%s/%d", p.job.job, p.name, len(p.calls))
	p.calls[key] = steps
	p.w.after(p.r.exp(p.every/2), func() {
		p.w.log.user(control.Command{Key: key, Take: &control.Take{Job: p.job.job, Change: c}})
	})
}

// learned handles the log's answer to one of the participant's commands.
func (p *participant) learned(c *gate.Change, answer control.Answered) {
	w, steps := p.w, p.calls[answer.Key]
	switch {
	case p.job.done || p.gone:
		return
	case answer.Error != "":
		w.fail("the log refuses %s: %s", answer.Key, answer.Error)
	case c.Gone != "":
		p.gone = true
		if p.committed < len(p.steps) {
			w.inputs.Released++
			p.steps = p.steps[:p.committed]
			w.rerunReference(p.job)
		}
	case steps <= p.committed:
		w.inputs.Repeats++
	default:
		w.inputs.Accepted += uint64(len(p.upTo(p.committed, steps).Inputs))
		p.committed = steps
	}
	if p.r.Bernoulli(0.8) {
		p.acknowledged = max(p.acknowledged, steps)
	}
}

// recordedPosition returns how far a participant can see that a job has come: as far as both the
// leader and the recorder have.
func (w *world) recordedPosition(job *control.Job) control.Position {
	j := w.truth.jobs[job.Epoch]
	if j == nil || j.tasks[job.Recorder] == nil || w.log.leader < 0 || !w.hosts[w.log.leader].running() {
		return control.Position{}
	}
	at := w.hosts[w.log.leader].p.coord.PositionOf(job.ID)
	if at.Epoch != job.Epoch {
		return control.Position{}
	}
	if done := j.tasks[job.Recorder].recorder.merger.Done(); done < at.Now {
		at.Now, at.Ending = done, false
	}
	return at
}

// follow brings the task's journal up to the process's own copy of the state.
func (e *executor) follow() {
	s := e.task
	if s == nil || s.part == nil || s.job.Gate == nil {
		return
	}
	if job := e.state.Job(s.job.ID); job != nil {
		e.w.mutant.updates(job.Gate, s)
		if s.restored || s.job.Restore == nil {
			s.startSlices()
		}
	}
}

// participant returns a participant of a job.
func (u *user) participant(job, name string) *participant {
	x := u.wanted[slices.IndexFunc(u.wanted, func(x *wanted) bool { return x.job == job })]
	return x.participants[slices.IndexFunc(x.participants, func(p *participant) bool { return p.name == name })]
}
