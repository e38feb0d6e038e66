package chaos

import (
	"slices"

	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/internal/team"
)

// keepFailedJobs has the cluster keep the jobs that fail.
func (u *user) keepFailedJobs() {
	keep := &team.KeepFailed{Millis: team.DefaultKeepFailed.Milliseconds()}
	u.ask(control.Command{Team: &team.Command{KeepFailed: keep}}, nil)
}

// resumesFailed resumes a job that has just failed and is kept, once, and reports whether it did.
// The job must then fail in the same way again. Participants do not come back, so theirs is left
// alone.
func (u *user) resumesFailed(x *wanted, was, job *control.Job) bool {
	if !job.Team.IsKept() || job.Team.Resumed > 0 || len(x.participants) > 0 {
		return false
	}
	isSame := func(a, b control.Checkpoint) bool { return a.Number == b.Number }
	if !slices.EqualFunc(was.Checkpoints, job.Checkpoints, isSame) {
		u.w.fail("%s has failed, and has lost checkpoints", job.ID)
	}
	x.resumeKey = u.ask(control.Command{Move: &control.Move{Job: job.ID, To: control.Running}}, nil)
	return true
}

// resumed handles the log's answer to the resumption of a failed job. A limit may refuse that.
func (u *user) resumed(x *wanted, answer control.Answered) {
	_, isLimited := u.limits[x.owner]
	switch {
	case u.w.log.last().Job(x.job).Team.Resumed > 0: // perhaps by a move that was meant to end a pause
		u.w.shares.Resumed++
	case isLimited:
		x.done = true
	default:
		u.w.fail("%s is kept, and cannot be resumed: %s", x.job, answer.Error)
	}
}
