package chaos

import (
	"fmt"
	"slices"
	"time"

	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/stored"
)

// user submits jobs, and pauses and stops them.
type user struct {
	w    *world
	r    *stream
	keys int
	// brakes counts the active faults that keep the job paused.
	brakes int
	// steps is the random stream that decides when and how far a paused job is advanced.
	steps *stream
	// heldAt is the set of times that the job was at while a control.Hold was in force. Only at
	// these times may the job cut twice. It is never iterated.
	heldAt map[sim.Time]bool
	// steered describes the last control.Hold that advanced the paused job.
	steered steering
	// wanted lists the jobs that the user submits.
	wanted []*wanted
}

// wanted is a job that the user wants to have run.
type wanted struct {
	jobSettings
	spec jobSpec
	// job is the job ID of the last submission. It is empty until the submission is in the log.
	job string
	// submitKey is the key of the command that submits the job.
	submitKey string
	stopped   bool
	done      bool

	participants []*participant
	// ownReference is the reference of a job with participants, which shares none with other seeds.
	ownReference reference
	// rolledAt is the time before which the log has agreed to forget the inputs.
	rolledAt sim.Time
	// segments holds the stored inputs that have left the journal, by name. It is never iterated.
	segments map[string]*gate.State
	// waitedAtEnd is set once the job has waited for its participants to leave.
	waitedAtEnd bool
}

func newUser(w *world, seed uint64) *user {
	u := &user{w: w, r: newStream(seed, streamUser), steps: newStream(seed, streamSteps), heldAt: map[sim.Time]bool{}}
	for _, j := range w.settings.jobs {
		u.wanted = append(u.wanted, &wanted{jobSettings: j, spec: jobSpec{j.program, j.trace}})
	}
	return u
}

func (u *user) begin() {
	r := newStream(u.w.seed, streamParticipants)
	for _, x := range u.wanted {
		u.w.at(x.at, func() { u.submit(x) })
		if u.w.settings.participants && x.nodes != tooManyNodes {
			u.w.drawParticipants(r, x)
		}
	}
	u.w.startRollOvers()
	u.w.after(0, u.poll)
}

// poll unpauses the current job if no fault keeps it paused, resumes all others that are paused or
// suspended, and schedules the next poll.
func (u *user) poll() {
	job := u.w.log.last().Current()
	if !u.tendQueue() && u.brakes == 0 && job != nil && job.Phase == control.Paused {
		u.move(control.Running)
	}
	for _, other := range u.w.log.last().Jobs {
		if other.Cause == control.LacksNodes {
			continue // it must resume by itself
		}
		if other.Phase == control.Suspended || (other.Phase == control.Paused && other != job) {
			u.ask(control.Command{Move: &control.Move{Job: other.ID, To: control.Running}}, nil)
		}
	}
	u.w.after(u.r.in(100*time.Millisecond, time.Second), u.poll)
}

// satisfied reports whether all of the user's jobs have ended, successfully or not.
func (u *user) satisfied() bool {
	return !slices.ContainsFunc(u.wanted, func(x *wanted) bool { return !x.done })
}

func (u *user) submit(x *wanted) {
	x.job = ""
	x.submitKey = u.ask(control.Command{Submit: &control.Submit{
		Name: "chaos", Bundle: stored.Hash(x.spec.bundle()), Pace: x.pace, Apart: x.apart,
		Spec: control.Spec{
			Regions: x.regions, Nodes: x.nodes, Checkpoints: x.checkpoints, Balance: x.balance, Priority: x.priority, TimeLimit: x.timeLimit.Milliseconds(),
			Participants: x.terms(), Sync: u.w.settings.synchronization.String(),
		},
	}}, x.spec.bundle())
}

// ask proposes a command and returns its key at once. Retries are scheduled until the command is in
// the log. For a submission, an attempt uploads the bundle instead if the log does not hold it.
func (u *user) ask(c control.Command, bundle []byte) string {
	u.keys++
	c.Key = fmt.Sprintf("user/%d", u.keys)
	u.try(c, bundle)
	return c.Key
}

func (u *user) try(c control.Command, bundle []byte) {
	if slices.ContainsFunc(u.w.log.answers, func(a control.Answered) bool { return a.Key == c.Key }) {
		return
	}
	if c.Submit != nil && u.w.log.last().Bundle(c.Submit.Bundle) == nil {
		u.keys++
		u.w.log.user(control.Command{Key: fmt.Sprintf("user/%d", u.keys), Upload: &control.Upload{Hash: c.Submit.Bundle, Size: len(bundle), Data: bundle}})
	} else {
		u.w.log.user(c)
	}
	u.w.after(u.r.in(50*time.Millisecond, 500*time.Millisecond), func() { u.try(c, bundle) })
}

// current returns the request for the current job, or nil.
func (u *user) current() *wanted {
	if job := u.w.log.last().Current(); job != nil {
		return u.of(job)
	}
	return nil
}

// move asks for the current job to enter another phase. The replicated state may refuse.
func (u *user) move(to control.Phase) {
	x := u.current()
	if x == nil {
		return
	}
	if to == control.Stopping {
		x.stopped = true
	}
	u.ask(control.Command{Move: &control.Move{Job: x.job, To: to}}, nil)
}

// save asks for a checkpoint of the current job.
func (u *user) save() {
	if x := u.current(); x != nil {
		u.ask(control.Command{Save: &control.Save{Job: x.job}}, nil)
	}
}

// learned handles the answer to a newly committed command.
func (u *user) learned(answer control.Answered) {
	if job := u.w.log.last().Current(); job == nil || job.Phase != control.Paused {
		u.steered = steering{}
	}
	for _, x := range u.wanted {
		switch {
		case x.submitKey != answer.Key:
		case answer.Error == "":
			x.job = answer.Job
		default: // another job with the same bundle ended, which removed the bundle
			u.w.after(0, func() { u.submit(x) })
		}
	}
}

// of returns the request for a job, or nil.
func (u *user) of(job *control.Job) *wanted {
	for _, x := range u.wanted {
		if x.job == job.ID {
			return x
		}
	}
	return nil
}
