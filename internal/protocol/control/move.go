package control

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/protocol/team"
	"github.com/simnode/simnode/sim"
)

// Cause is why a job is stopped or suspended.
type Cause string

const (
	// Requested is the cause of a user's stop. Job.By is the user, if known.
	Requested Cause = "requested"
	// OutOfTime is the cause of a stop at the job's time limit.
	OutOfTime Cause = "out of time"
	// Outranked is the cause of a suspension for Job.By, which has a higher priority or which the
	// job has passed. The job then waits in the queue.
	Outranked Cause = "outranked"
	// LeftPaused is the cause of the suspension of a paused job for Job.By. The job stays suspended
	// until a user resumes it.
	LeftPaused Cause = "left paused"
	// ParticipantLost is the cause of a stop for a governor that is lost, and in the log of an
	// earlier release for a participant. Job.By says what has happened.
	ParticipantLost Cause = "participant lost"
	// LacksNodes is the cause of a suspension that ends when the nodes that Job.By names are back.
	LacksNodes Cause = "lacks nodes"
	// Blocked is the cause of a suspension for the problem in Job.By, until a user resumes the job.
	Blocked Cause = "blocked"
)

// Explanation says who or what has stopped the job, or why the coordinator has suspended it. It is
// empty if neither has happened.
func (j *Job) Explanation() string {
	switch j.Cause {
	case Requested:
		return "stopped by " + cmp.Or(j.By, "a user")
	case OutOfTime:
		return fmt.Sprintf("stopped by its time limit of %v", sim.Duration(millis(j.Spec.TimeLimit)))
	case ParticipantLost:
		return "stopped because " + j.By
	case Outranked:
		if slices.Contains(j.Team.Passed, j.By) {
			return fmt.Sprintf("making way for %s, which it had passed in the queue", j.By)
		}
		return fmt.Sprintf("making way for %s, which has a higher priority", j.By)
	case LeftPaused:
		return fmt.Sprintf("it was paused while %s waited; simnode resume %s queues it again", j.By, j.ID)
	case LacksNodes:
		return j.By + "; it continues by itself when the nodes are back"
	case Blocked:
		return fmt.Sprintf("%s; its work is kept, and simnode resume %s tries again", j.By, j.ID)
	case team.OtherProgram:
		return fmt.Sprintf("%s; its work is kept: its owner or an administrator can continue it with the "+
			"new program by simnode resume %s", j.By, j.ID)
	}
	return ""
}

func (c *Move) check() error {
	switch {
	case c.Cause == "":
	case c.To == Stopping && c.Cause == ParticipantLost:
		return errors.Join(checkText("job", c.Job, 1, 64), checkText("reason", c.By, 1, maxParticipantLoss))
	case c.To == Stopping && (c.Cause == Requested || c.Cause == OutOfTime):
	case c.To == Suspending && (c.Cause == Outranked || c.Cause == LeftPaused):
	case c.To == Running && c.Cause == LacksNodes:
	default:
		return fmt.Errorf("a job cannot become %.40q with the cause %.40q", c.To, c.Cause)
	}
	return errors.Join(checkText("job", c.Job, 1, 64), checkText("requester of a phase change", c.By, 0, MaxUser))
}

func (s *State) move(c *Move) error {
	j, err := s.find(c.Job)
	if err != nil {
		return err
	}
	if !movable(j, c) {
		return fmt.Errorf("%s is %s: it cannot become %s", j.ID, j.Phase, c.To)
	}
	if c.To == Suspending {
		j.Team.Passed = slices.DeleteFunc(slices.Clone(j.Team.Passed), func(id string) bool { return id != c.By })
	}
	switch {
	case c.To == Stopping:
		s.stop(j, c)
	case c.To == Running && j.Cause.setsAside():
		j.takeUp(c.Cause == "")
	case c.To == Suspending && j.Cause == LacksNodes:
		j.Cause = Blocked
	case c.To == Suspended && j.Phase == Initialising:
		j.Away = true
	case c.To == Suspended && j.Cause == Outranked:
		j.Phase = Running
		j.Away = true
		j.Cause = ""
		j.By = ""
	case c.To == Suspended:
		j.Phase, j.Away = Suspended, true
	case c.To == Suspending && j.Away: // it has not run since its suspension
		j.Phase = Suspended
	default:
		j.Phase = c.To
		j.Cause = c.Cause
		j.By = c.By
	}
	s.put(j)
	return nil
}

// stop makes j stop. It is done at once if it has nothing to write results from.
func (s *State) stop(j *Job, c *Move) {
	active := j.Active()
	j.Phase = Stopping
	j.Cause = c.Cause
	j.By = c.By
	by := "stopped"
	if c.By != "" {
		by += " by " + c.By
	}
	switch {
	case j.Spec.Sweep && c.Cause != "" && (active || len(j.Rows) > 0):
		j.Away = true // the leader needs no other node to write the results
		return
	case j.Spec.Sweep && active:
		j.Reason = "stopped by a user"
	case active:
		return
	case j.Away:
		j.Reason = by + " while it was suspended"
	default:
		j.Reason = by + " before it started"
	}
	j.Phase = Done
	if c.Cause != "" {
		s.Outcomes.add(OutcomeStopped)
	}
}

func movable(j *Job, c *Move) bool {
	// The coordinator's decision holds only for what it saw of the job.
	switch {
	case (c.Cause == OutOfTime || c.Cause == ParticipantLost) && !j.Active(),
		c.Cause == Outranked && !(j.Active() && j.Phase == Running),
		c.Cause == LacksNodes && j.Cause != LacksNodes,
		c.Cause == LeftPaused && !(j.Active() && j.Phase == Paused):
		return false
	}
	switch c.To {
	case Running:
		if c.Epoch == 0 {
			return j.Phase == Paused || j.Phase == Suspended
		}
		return c.Epoch == j.Epoch && j.Phase == Initialising
	case Paused:
		return j.Phase == Running
	case Stopping:
		return !j.Phase.Ended() && j.Phase != Stopping
	case Suspending:
		resumesByItself := (j.Phase == Suspending && j.Cause == Outranked) || j.Cause == LacksNodes
		return j.Phase == Running || j.Phase == Paused || resumesByItself
	case Suspended:
		if c.Overdue {
			return j.Active() && c.Epoch == j.Epoch && (j.Phase == Suspending || j.Phase == Initialising)
		}
		return j.Phase == Suspending && (j.Spec.Sweep || (c.Epoch != 0 && c.Epoch == j.Epoch && (len(j.Checkpoints) > 0 || j.Gate != nil)))
	}
	return false
}
