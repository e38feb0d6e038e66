package control

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/team"
)

// A job that fails with work behind it is kept: it has ended, but retains its checkpoints or rows,
// its bundle and its gate, and a user may resume it. Until it expires or is deleted, it counts
// towards MaxJobs and not towards KeptJobs. Logs before version 11 set no time to keep jobs for.

// ends reports whether a job has ended between its old state, was, and its new state, now.
func ends(was, now *Job) bool {
	return was != nil && now != nil && !was.Phase.Ended() && now.Phase.Ended()
}

// mayRun reports whether the job has not ended, or is kept.
func (j *Job) mayRun() bool { return !j.Phase.Ended() || j.Team.IsKept() }

// retire keeps or releases a job that cmd has just ended.
func (s *State) retire(id string, cmd *Command) {
	j := *s.Job(id)
	if !cmd.Unordered {
		j.EndOrder = s.Applied + 1
	}
	// A job whose results could not be computed is Done, but has failed in the eyes of users.
	failed := j.Phase == Failed || (cmd.End != nil && cmd.End.Outcome == OutcomeFailed)
	hasWork := len(j.Rows) > 0 || (j.Newest() != nil && !j.Unreadable)
	if failed && hasWork && s.Team.KeepFailed > 0 {
		j.Team.KeptUntil = cmd.At + s.Team.KeepFailed
		s.put(&j)
		return
	}
	s.release(&j)
}

// release drops the rows of a job that will not run again, and its bundle unless another job needs
// that bundle. If there are more than KeptJobs such jobs, it also drops those that ended first.
func (s *State) release(j *Job) {
	j.Rows = nil
	s.put(j)
	s.dropGates()
	if !s.needed(j.Bundle) {
		s.dropBundle(j.Bundle)
	}
	ended := s.endedJobs()
	dropped := ended[:max(len(ended)-KeptJobs, 0)]
	s.Jobs = slices.DeleteFunc(s.Jobs, func(x *Job) bool { return slices.Contains(dropped, x) })
}

// endedJobs returns the jobs that will not run again, by EndOrder and then in order of submission.
func (s *State) endedJobs() []*Job {
	ended := slices.DeleteFunc(slices.Clone(s.Jobs), (*Job).mayRun)
	slices.SortStableFunc(ended, func(a, b *Job) int { return cmp.Compare(a.EndOrder, b.EndOrder) })
	return ended
}

// resumeFailed returns a kept job to the queue. State.Outcomes still counts its failure.
func (s *State) resumeFailed(j *Job) error {
	if err := s.admit(j); err != nil {
		return err
	}
	j.takeUp(true)
	j.Away = true
	j.Losses = nil
	j.EndOrder = 0
	j.Reason = ""
	j.Result = nil
	j.Team.Need = 0
	j.Team.OwnerUse = s.Team.Usage.Owners[j.User]
	j.Team.Account.Delayed = true // the work since the checkpoint is done twice
	j.Team.Failure = team.Failure{Resumed: j.Team.Resumed + 1}
	s.put(j)
	return nil
}

// expire lets a kept job go whose time is over at a wall time.
func (s *State) expire(c *team.Expire, at int64) error {
	j, err := s.find(c.Job)
	if err != nil {
		return err
	}
	if !j.Team.IsKept() || at < j.Team.KeptUntil {
		return fmt.Errorf("%s is not a failed job whose time is over", j.ID)
	}
	j.Team.KeptUntil = 0
	j.Checkpoints = nil
	j.Restore = nil
	j.Damaged = nil
	s.release(j)
	return nil
}

func (s *State) delete(c *team.Delete) error {
	j, err := s.find(c.Job)
	if err != nil {
		return err
	}
	if !j.Phase.Ended() {
		return fmt.Errorf("%s is %s and cannot be deleted; simnode stop %[1]s ends it", j.ID, j.Status())
	}
	s.Jobs = slices.DeleteFunc(slices.Clone(s.Jobs), func(x *Job) bool { return x.ID == j.ID })
	if j.Team.IsKept() && !s.needed(j.Bundle) {
		s.dropBundle(j.Bundle)
	}
	return nil
}
