package chaos

import (
	"fmt"
	"time"

	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/sim"
)

// roller rolls the journals of jobs over, as the leader's gatekeeper does. Unlike the gatekeeper it
// does not wait for a full journal, and picks any checkpoint at any moment.
type roller struct {
	w *world
	r *stream
	// every is the mean time between its attempts.
	every time.Duration
}

// startRollOvers starts a roller for every third seed, if the run has participants. Runs without a
// roller keep all their checkpoints to fall back to.
func (w *world) startRollOvers() {
	if !w.settings.participants || w.seed%3 != 2 {
		return
	}
	r := newStream(w.seed, streamRollOvers)
	every := pick(r, 20*time.Millisecond, 200*time.Millisecond, time.Second)
	w.after(0, (&roller{w: w, r: r, every: every}).attempt)
}

// attempt stores a segment of a drawn job, and schedules its roll-over and the next attempt.
func (o *roller) attempt() {
	w := o.w
	w.after(o.r.exp(o.every), o.attempt)
	x := w.user.aim()
	if x == nil {
		return
	}
	job := w.log.last().Job(x.job)
	if job.Gate == nil || job.Unsaved() || len(job.Checkpoints) == 0 {
		return
	}
	at := job.Checkpoints[o.r.n(len(job.Checkpoints))].At
	if at <= job.Gate.Forgotten.Before {
		return
	}
	name := fmt.Sprintf("%s/segment/%d", job.ID, len(x.segments))
	x.segments[name] = job.Gate.Segment(at)
	take := &control.Take{Job: job.ID, Change: gate.Change{Forget: at, Segment: name}}
	// Storing a segment takes time, in which the job may recover or a new leader may roll over.
	w.after(o.r.exp(o.every), func() { w.log.user(control.Command{Key: name, Take: take}) })
}

// checkRollOver checks the log after it has answered a roll-over. A late roll-over may be refused.
func (w *world) checkRollOver(c *control.Take, answer control.Answered) {
	job := w.log.last().Job(c.Job)
	x := w.user.of(job)
	if answer.Error == "" && c.Change.Forget > x.rolledAt {
		x.rolledAt = c.Change.Forget
		w.inputs.RollOvers++
	}
	if before := job.Gate.Forgotten.Before; before != x.rolledAt {
		w.fail("the journal of %s starts at %v, but has rolled over at %v",
			job.ID, before, x.rolledAt)
	}
	for _, p := range x.participants {
		w.checkInputs(p)
	}
}

// checkResumable checks that no job can go back to a time whose inputs have left its journal.
func (w *world) checkResumable(s *control.State) {
	for _, job := range s.Jobs {
		if job.Gate == nil || job.Phase.Ended() {
			continue
		}
		var oldest sim.Time
		if len(job.Checkpoints) > 0 {
			oldest = job.Checkpoints[0].At
		}
		if before := job.Gate.Forgotten.Before; oldest < before {
			w.fail("%s can go back to %v, but lacks the inputs before %v", job.ID, oldest, before)
		}
	}
}

// segment reads one of the job's stored segments.
func (x *wanted) segment(name string) (*gate.State, error) {
	if s := x.segments[name]; s != nil {
		return s, nil
	}
	return nil, fmt.Errorf("there is no segment %q", name)
}
