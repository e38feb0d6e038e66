package control

import (
	"fmt"
	"slices"
)

// A command with Before12 has exactly the effect that it had in the release that logged it. Dropping
// a job frees its key, and so decides the IDs of later jobs. A node that replays such commands must
// also reach the state that another node has in a snapshot of that release.
//
// Those releases kept only a job that had failed with work behind it, counted it towards MaxJobs,
// and listed KeptJobs other ended jobs.

func (s *State) retireBefore12(j *Job, failed bool, at int64) {
	hasWork := len(j.Rows) > 0 || (j.Newest() != nil && !j.Unreadable)
	if failed && hasWork && s.Team.KeepEnded > 0 {
		j.Team.KeptUntil = at + s.Team.KeepEnded
		s.put(j)
		return
	}
	s.releaseBefore12(j)
}

func (s *State) expireBefore12(j *Job) {
	j.Team.KeptUntil = 0
	j.Checkpoints = nil
	j.Restore = nil
	j.Damaged = nil
	s.releaseBefore12(j)
}

func (s *State) releaseBefore12(j *Job) {
	j.Rows = nil
	s.put(j)
	s.dropGates()
	if !s.neededBundles()[j.Bundle] {
		s.dropBundle(j.Bundle)
	}
	ended := s.endedJobs()
	dropped := ended[:max(len(ended)-KeptJobs, 0)]
	s.Jobs = slices.DeleteFunc(s.Jobs, func(x *Job) bool { return slices.Contains(dropped, x) })
}

func (s *State) checkQueueBefore12() error {
	if n := count(s.Jobs, (*Job).mayRun); n >= MaxJobs {
		return fmt.Errorf("the queue is full (%d jobs are unfinished, or have failed and are kept): "+
			"stop or delete one, or try again later", n)
	}
	return nil
}

// moveBefore12 is move, which also resumed a kept job.
func (s *State) moveBefore12(c *Move) error {
	j, err := s.find(c.Job)
	if err != nil || !j.Team.IsKept() || *c != (Move{Job: j.ID, To: Running}) {
		return s.move(c)
	}
	if err := s.admit(j); err != nil {
		return err
	}
	s.requeue(j)
	j.Result = nil
	s.put(j)
	return nil
}
