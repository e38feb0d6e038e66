package control

import (
	"cmp"
	"fmt"

	"github.com/simnode/simnode/internal/protocol/setting"
	"github.com/simnode/simnode/internal/protocol/team"
)

func checkResume(c *team.Resume) error {
	spec := Spec{Values: setting.Values{End: c.End}, TimeLimit: c.TimeLimit}
	if c.Priority != nil {
		spec.Priority = *c.Priority
	}
	if c.Afresh && c.End == "" {
		return fmt.Errorf("%.64q can lose its checkpoints only for another end", c.Job)
	}
	return cmp.Or(checkText("job", c.Job, 1, 64), spec.Check(), c.Programs.Check())
}

func (s *State) resume(c *team.Resume) error {
	j, err := s.find(c.Job)
	if err != nil {
		return err
	}
	if err := s.revise(j, c); err != nil {
		return err
	}
	switch {
	case j.Phase == Suspended && j.Cause == team.OtherProgram: // it may never have started
		j.takeUp(true)
	case !j.Phase.Ended():
		s.put(j)
		return s.move(&Move{Job: j.ID, To: Running})
	case !j.Team.IsResumable():
		return fmt.Errorf("%s is %s, and cannot be resumed: %s", j.ID, j.Status(), j.whyClosed())
	default:
		if err := cmp.Or(s.checkQueue(), s.admit(j), s.checkBundle(j.Bundle)); err != nil {
			return err
		}
		s.requeue(j)
	}
	if j.Epoch == 0 && len(j.Rows) == 0 {
		j.Phase, j.Away = Initialising, false
	}
	if j.Unreadable {
		j.dropCheckpoints()
	}
	j.Asked = false
	s.put(j)
	return nil
}

// revise gives j the settings of a team.Resume.
func (s *State) revise(j *Job, c *team.Resume) error {
	if c.Priority != nil {
		j.Spec.Priority = *c.Priority
		if err := s.Team.Policy.Of(j.User).AdmitPriority(j.User, *c.Priority); err != nil {
			return err
		}
	}
	if len(c.Programs) > 0 && !j.Active() {
		j.Programs = c.Programs
	}
	j.Spec.TimeLimit = cmp.Or(c.TimeLimit, j.Spec.TimeLimit)
	if c.TimeLimit > 0 || j.Phase.Ended() {
		j.Team.LimitFrom = j.Spent
	}
	switch {
	case c.End == "":
		return nil
	case j.Spec.Sweep:
		return fmt.Errorf("%s is a sweep, whose runs keep their end: submit a new sweep with that end", j.ID)
	case j.Active():
		return fmt.Errorf("%s is %s on its nodes, and cannot get another end: simnode suspend %[1]s first",
			j.ID, j.Status())
	}
	j.Spec.End = c.End
	j.Team.Study = team.Study{} // other work, whose time is not known
	j.Team.Account.Done = 0
	if !j.Phase.Ended() {
		j.Team.Resumed++
	}
	if c.Afresh {
		j.dropCheckpoints()
	}
	return nil
}

// requeue returns a job that has ended to the queue. State.Outcomes still counts that end. The job
// keeps its result until it has nodes, in case it is stopped before.
func (s *State) requeue(j *Job) {
	j.takeUp(true)
	j.Away = true
	j.Losses = nil
	j.EndOrder = 0
	j.Reason = ""
	j.Team.Need = 0
	j.Team.OwnerUse = s.Team.Usage.Owners[j.User]
	j.Team.Account.Delayed = true // the work since the checkpoint is done twice
	j.Team.Ended = team.Ended{Resumed: j.Team.Resumed + 1}
}

// dropCheckpoints makes a run without nodes start from its scenario.
func (j *Job) dropCheckpoints() {
	j.From = nil
	j.Checkpoints = nil
	j.Restore = nil
	j.Damaged = nil
	j.Unreadable = false
	j.Sample = ""
}

// whyClosed says why a job that has ended cannot run again, and what to do instead.
func (j *Job) whyClosed() string {
	switch {
	case j.Spec.Sweep && j.Outcome() == OutcomeDone:
		return "it has finished all its runs; submit a new sweep for more"
	case len(j.Spec.Participants) > 0 && j.Phase == Done:
		return "its participants have left; if the nodes have an archive, " +
			"simnode submit --from continues from a checkpoint there"
	}
	return "it ended under an earlier release, which kept no checkpoint for it; " +
		"submit it again or, if the archive has its checkpoints, use submit --from"
}
