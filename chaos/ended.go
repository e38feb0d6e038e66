package chaos

import (
	"bytes"
	"cmp"
	"slices"
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/team"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
)

// sequel is what the user does with a job that has ended.
type sequel int

const (
	// resumes resumes the job once, if it has not reached the end of its program.
	resumes sequel = iota
	// extends is like resumes, but the job is first submitted with half of its program's end time.
	extends
	deletes
	leaves
)

// resumedLimit is the time limit of a resumed job, which none reaches.
const resumedLimit = maxTime

// afterEnd is what the user and the checks know of a job's end.
type afterEnd struct {
	// earlyEnd is the end of a job that has yet to be extended, or 0.
	earlyEnd sim.Time
	// keptUntil is the wall time at which the job must expire, or 0 if it has no such date.
	keptUntil int64
	// resumeKey is the key of the command that resumes the job.
	resumeKey string
	isResumed bool
}

// drawEnds draws how long jobs are kept, and what becomes of each once it has ended. In half of the
// clusters, some jobs leave it to the cluster how many nodes they wait for.
func (s *settings) drawEnds(r *stream) {
	s.keepEnded = pick(r, team.KeepForever, r.in(100*time.Millisecond, 3*time.Second))
	for i := range s.jobs {
		s.jobs[i].sequel = pick(r, resumes, extends, extends, deletes, leaves)
	}
	if r.Bernoulli(0.5) {
		return
	}
	s.config.ExpectedNodes, _ = s.countRoles()
	for i := range s.jobs {
		if j := &s.jobs[i]; j.nodes == 1 {
			j.nodes = 0
		}
	}
	s.jobs = append(s.jobs, jobSettings{program: s.jobs[0].program, sequel: leaves, followsLoss: true, at: 10 * time.Second})
}

// submitAfterLoss submits the jobs with followsLoss before their time, once the leader misses a
// worker.
func (u *user) submitAfterLoss() {
	if u.w.log.leader < 0 || !u.w.log.last().Team.Formed {
		return
	}
	for _, x := range u.wanted {
		if x.followsLoss && x.submitKey == "" && countAble(u.w.gossip.view(u.w.log.leader)) < u.w.settings.config.ExpectedNodes {
			u.submit(x)
		}
	}
}

func countAble(nodes []control.Node) int {
	return len(slices.DeleteFunc(slices.Clone(nodes), func(n control.Node) bool { return !n.Able() }))
}

// keepEndedJobs has the cluster keep the jobs that end. The checks of participants need their jobs
// to stay, so those are left alone.
func (u *user) keepEndedJobs() {
	if u.w.settings.participants {
		u.keepFor = team.KeepForever
	}
	u.keepFor = cmp.Or(u.keepFor, u.w.settings.keepEnded)
	u.ask(control.Command{Team: &team.Command{KeepEnded: &team.KeepEnded{Millis: u.keepFor.Milliseconds()}}}, nil)
	for _, x := range u.wanted {
		if u.w.settings.participants || x.nodes == tooManyNodes {
			x.sequel = leaves
		}
		if x.sequel != extends || x.isSweep() {
			continue
		}
		x.earlyEnd = u.w.endOf(x) / 2
		ref, err := runProgram(x.program, x.earlyEnd, x.trace, nil, nil)
		if err != nil {
			u.w.fail("%v", err)
			return
		}
		x.ownReference = *ref
	}
}

// endOf returns the end of a job's program.
func (w *world) endOf(x *wanted) sim.Time {
	p, err := newProgram(x.program, -1, nil, nil)
	if err != nil {
		w.fail("%v", err)
		return 0
	}
	return p.End
}

// endText returns the Spec.End for an end, or "" for 0.
func endText(end sim.Time) string {
	if end == 0 {
		return ""
	}
	return end.String()
}

// endIn returns the end that newProgram takes for a job.
func endIn(spec control.Spec) (sim.Time, error) {
	if spec.End == "" {
		return -1, nil
	}
	end, err := sim.ParseDuration(spec.End)
	return sim.Time(end), err
}

// followUp acts on a job that has just ended, and reports whether it is to run again.
func (u *user) followUp(x *wanted, job *control.Job) bool {
	if u.keepFor == 0 {
		return false
	}
	soon := u.ends.in(0, time.Second)
	isComplete := job.Outcome() == control.OutcomeDone && !x.stopped && x.earlyEnd == 0
	switch {
	case x.sequel == deletes:
		u.w.after(soon, func() { u.ask(control.Command{Team: &team.Command{Delete: &team.Delete{Job: job.ID}}}, nil) })
		return false
	case x.sequel == leaves || x.isResumed || isComplete || x.keptUntil == 0:
		return false
	case x.isSweep() && job.Outcome() == control.OutcomeDone:
		return false
	}
	resume := &team.Resume{Job: job.ID, TimeLimit: resumedLimit.Milliseconds()}
	if x.earlyEnd > 0 {
		resume.End = endText(u.w.endOf(x))
	}
	u.w.after(soon, func() {
		x.resumeKey = u.nextKey()
		u.try(control.Command{Key: x.resumeKey, Resume: resume}, nil)
	})
	return true
}

// resumed handles the log's answer to the resumption of a job. A limit may refuse that, and the job
// may have expired.
func (u *user) resumed(x *wanted, answer control.Answered) {
	_, isLimited := u.limits[x.owner]
	switch {
	case answer.Error == "":
		u.w.shares.Resumed++
		if x.earlyEnd > 0 {
			u.w.shares.Extended++
		}
		x.afterEnd = afterEnd{isResumed: true}
		x.endedAside = false
	case isLimited || u.w.log.last().Job(x.job) == nil:
		x.done = true
	default:
		u.w.fail("%s is kept, and cannot be resumed: %s", x.job, answer.Error)
	}
}

// tendEnded stands in for the leader's server, which lets jobs expire. It also asks too early.
func (u *user) tendEnded() {
	for _, job := range u.w.log.last().Jobs {
		if job.Phase.Ended() && u.keepFor > 0 && u.ends.Bernoulli(0.5) {
			u.w.log.user(control.Command{Key: u.nextKey(), Team: &team.Command{Expire: &team.Expire{Job: job.ID}}})
		}
	}
}

// checkKept checks that a command takes nothing from a job that has ended, unless it deletes the
// job or finds its time over. It must then remove the job.
func (w *world) checkKept(c control.Command, before, after *control.State) {
	for _, was := range before.Jobs {
		x, job := w.user.of(was), after.Job(was.ID)
		isDeleted := c.Team != nil && c.Team.Delete != nil && c.Team.Delete.Job == was.ID
		isAsked := c.Team != nil && c.Team.Expire != nil && c.Team.Expire.Job == was.ID
		isDue := isAsked && x.keptUntil != 0 && c.At >= x.keptUntil
		switch mustGo := was.Phase.Ended() && (isDeleted || isDue); {
		case mustGo && job != nil:
			w.fail("%s stays, though it is deleted or its time is over", was.ID)
		case mustGo && isDeleted:
			w.shares.Deleted++
		case mustGo:
			w.shares.Expired++
		case job == nil:
			w.fail("%s is gone, though nobody has deleted it and its time is not over", was.ID)
		case job.Phase.Ended() && before.Team.KeepEnded > 0:
			if !was.Phase.Ended() {
				x.keptUntil = c.At + w.user.keepFor.Milliseconds()
			}
			w.checkWhole(x, was, job, after)
		case job.Phase.Ended() && after.Team.KeepEnded > 0: // it has ended before the setting
			x.keptUntil = c.At + w.user.keepFor.Milliseconds()
		}
	}
}

// checkWhole checks that a job that has ended shows when it expires, and has lost nothing that it
// had.
func (w *world) checkWhole(x *wanted, was, job *control.Job, s *control.State) {
	isSame := func(a, b control.Checkpoint) bool { return a.Number == b.Number }
	switch {
	case job.Team.KeptUntil != x.keptUntil:
		w.fail("%s is kept until %d, not %d", job.ID, job.Team.KeptUntil, x.keptUntil)
	case !slices.EqualFunc(was.Checkpoints, job.Checkpoints, isSame):
		w.fail("%s has ended, and has lost checkpoints", job.ID)
	case was.Phase.Ended() && !bytes.Equal(was.Result, job.Result), s.Bundle(job.Bundle) == nil:
		w.fail("%s has ended, and has lost its result or its bundle", job.ID)
	}
}

// checkLastCheckpoint checks that a run without faults has a checkpoint where it has ended.
func (w *world) checkLastCheckpoint(job *control.Job, x *wanted, o *outcome, ref *reference) {
	if w.begunFaults > 0 || len(x.participants) > 0 || len(x.heldAt) > 0 {
		return
	}
	at := sim.Time(0)
	if c := job.Newest(); c != nil {
		at = c.At
	}
	switch {
	case o.How == control.EndInterrupted && !o.Uneven && ref.below(at) != ref.below(o.End):
		w.fail("%s is stopped at %v, and its last checkpoint is at %v", job.ID, o.End, at)
	case o.How == control.EndReached && x.sequel == extends && !x.stopped && at != lbts.ClosingTime(o.End):
		w.fail("%s has finished without a closing checkpoint", job.ID)
	}
}

// awaitedNodes returns the number of nodes that a new job may wait for.
func (w *world) awaitedNodes(job *control.Job) int {
	if w.wasWhole {
		return job.Spec.Nodes
	}
	return cmp.Or(job.Spec.Nodes, w.settings.config.ExpectedNodes)
}

// checkFormed checks that a coordinator which starts a job knows of the expected nodes, unless the
// cluster has had them before.
func (w *world) checkFormed(v view, job *control.Job) {
	able := countAble(v.nodes)
	expected := w.settings.config.ExpectedNodes
	switch {
	case job.Spec.Nodes > 0 || job.Away || able >= expected:
	case v.state.Team.Formed:
		w.shares.Shorthanded++
	default:
		w.fail("%s is to start on a new cluster that has %d of its %d nodes", job.ID, able, expected)
	}
}
