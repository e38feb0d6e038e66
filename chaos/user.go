package chaos

import (
	"fmt"
	"slices"
	"time"

	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/setting"
	"github.com/simnode/simnode/internal/protocol/team"
	"github.com/simnode/simnode/sim"
)

// user submits jobs, and pauses and stops them.
type user struct {
	w    *world
	r    *stream
	keys int
	// aims is the random stream that decides which job a fault aims at.
	aims *stream
	// steps is the random stream that decides when and how far a paused job is advanced.
	steps *stream
	// ends is the random stream that decides when the user acts on a job that has ended.
	ends *stream
	// keepFor is how long the user has asked the cluster to keep such jobs, or 0.
	keepFor time.Duration
	// limits holds each owner's limits, as the log has accepted them. It is never iterated.
	limits map[string]team.Limits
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
	afterEnd
	stopped bool
	done    bool
	// endedAside is set if a SetAside, which checkSetAside has checked, has ended the job.
	endedAside bool
	// brakes counts the active faults that keep the job paused.
	brakes int
	// steered describes the last control.Hold that advanced the paused job.
	steered steering
	// heldAt is the set of times that the job was at while a control.Hold was in force. Only at
	// these times may the job cut twice. It is never iterated.
	heldAt map[sim.Time]bool
	// heard[i][j] is when node i's coordinator last received a message of the job from node j.
	heard [][]time.Duration
	timeOnNodes
	waits waits
	// swept counts the completed runs of a sweep.
	swept int

	participants []*participant
	// ownReference is the reference of a job with participants or an early end, which shares none
	// with other seeds.
	ownReference reference
	// rolledAt is the time before which the log has agreed to forget the inputs.
	rolledAt sim.Time
	// segments holds the stored inputs that have left the journal, by name. It is never iterated.
	segments map[string]*gate.State
	// waitedAtEnd is set once the job has waited for its participants to leave.
	waitedAtEnd bool
}

func newUser(w *world, seed uint64) *user {
	u := &user{w: w, r: newStream(seed, streamUser), steps: newStream(seed, streamSteps)}
	u.limits = map[string]team.Limits{}
	u.aims = newStream(seed, streamAims)
	u.ends = newStream(seed, streamSequels)
	for _, j := range w.settings.jobs {
		x := &wanted{jobSettings: j, spec: jobSpec{j.program, j.trace}, heldAt: map[sim.Time]bool{}}
		x.heard = square[time.Duration](len(w.hosts))
		u.wanted = append(u.wanted, x)
	}
	return u
}

func (u *user) begin() {
	r := newStream(u.w.seed, streamParticipants)
	for _, x := range u.wanted {
		u.w.at(x.at, func() {
			if x.submitKey == "" {
				u.submit(x)
			}
		})
		if u.w.settings.participants && x.nodes != tooManyNodes && !x.isSweep() {
			u.w.drawParticipants(r, x)
		}
	}
	for _, c := range u.w.settings.limits {
		u.w.at(c.at, func() { u.setLimits(c.SetLimits) })
	}
	if u.w.settings.keepEnded > 0 {
		u.keepEndedJobs()
	}
	u.w.startRollOvers()
	u.w.after(0, u.poll)
}

// poll resumes the jobs that are suspended, or that nothing keeps paused, and schedules the next
// poll.
func (u *user) poll() {
	u.tendQueue()
	u.tendLimits()
	u.tendEnded()
	u.submitAfterLoss()
	for _, job := range u.w.log.last().Jobs {
		x := u.of(job)
		if x.isSweep() {
			u.sweep(x, job)
		}
		switch {
		case job.Cause == control.LacksNodes: // it must resume by itself
		case u.leavesPaused(x, job):
			if job.Phase == control.Running {
				u.move(x, control.Paused)
			}
		case job.Phase == control.Suspended, job.Phase == control.Paused && x.brakes == 0:
			u.move(x, control.Running)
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
		User: x.owner, Team: team.Request{MaxNodes: x.maxNodes, Study: x.study, IsLarge: u.w.settings.areLarge}, Closing: x.sequel == extends,
		Spec: control.Spec{
			Values: setting.Values{
				End: endText(x.earlyEnd), Balance: x.balance, Sync: u.w.settings.synchronization.String(),
			},
			Regions: x.regions, Nodes: x.nodes, Checkpoints: x.checkpoints,
			Priority: x.priority, TimeLimit: x.timeLimit.Milliseconds(),
			Participants: x.terms(), Sweep: x.isSweep(),
		},
	}}, x.spec.bundle())
}

// ask proposes a command and returns its key at once. Retries are scheduled until the command is in
// the log. For a submission, an attempt uploads the bundle instead if the log does not hold it.
func (u *user) ask(c control.Command, bundle []byte) string {
	c.Key = u.nextKey()
	u.try(c, bundle)
	return c.Key
}

func (u *user) nextKey() string {
	u.keys++
	return fmt.Sprintf("user/%d", u.keys)
}

func (u *user) try(c control.Command, bundle []byte) {
	if slices.ContainsFunc(u.w.log.answers, func(a control.Answered) bool { return a.Key == c.Key }) {
		return
	}
	if c.Submit != nil && u.w.log.last().Bundle(c.Submit.Bundle) == nil {
		u.w.log.user(control.Command{Key: u.nextKey(), Upload: &control.Upload{Hash: c.Submit.Bundle, Size: len(bundle), Data: bundle}})
	} else {
		u.w.log.user(c)
	}
	u.w.after(u.r.in(50*time.Millisecond, 500*time.Millisecond), func() { u.try(c, bundle) })
}

// aim draws the job that a fault aims at. That is mostly an active one, if there is any. It returns
// nil if no job is active or in the queue.
func (u *user) aim() *wanted {
	state := u.w.log.last()
	jobs, queue := activeJobs(state), control.Queue(state.Jobs)
	if len(jobs) == 0 || (len(queue) > 0 && u.aims.Bernoulli(0.1)) {
		jobs = queue
	}
	if len(jobs) == 0 {
		return nil
	}
	return u.of(pick(u.aims, jobs...))
}

// move asks for a job, which may be nil, to enter another phase. The replicated state may refuse.
func (u *user) move(x *wanted, to control.Phase) {
	if x == nil {
		return
	}
	if to == control.Stopping {
		x.stopped = true
	}
	u.ask(control.Command{Move: &control.Move{Job: x.job, To: to}}, nil)
}

// brake pauses a drawn job. The returned function, which may be nil, allows poll to unpause it.
func (u *user) brake() (end func()) {
	x := u.aim()
	if x == nil {
		return nil
	}
	x.brakes++
	u.move(x, control.Paused)
	return func() { x.brakes-- }
}

// save asks for a checkpoint of a job, which may be nil.
func (u *user) save(x *wanted) {
	if x != nil {
		u.ask(control.Command{Save: &control.Save{Job: x.job}}, nil)
	}
}

// learned handles the answer to a newly committed command.
func (u *user) learned(answer control.Answered, isRepeat bool) {
	for _, x := range u.wanted {
		if job := u.w.log.last().Job(x.job); job == nil || job.Phase != control.Paused {
			x.steered = steering{}
		}
		switch {
		case isRepeat:
		case answer.Key == x.submitKey:
			u.submitted(x, answer)
		case answer.Key == x.resumeKey:
			u.resumed(x, answer)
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
