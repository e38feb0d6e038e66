package control

import (
	"fmt"

	"github.com/simnode/simnode/internal/protocol/team"
)

// crash fails the job that has ended a node's process. If the loss of that node has failed the job
// already, it adds the cause.
func (s *State) crash(c *team.Crash) error {
	j, err := s.find(c.Job)
	switch {
	case err != nil:
		return err
	case j.Submitted != c.Submitted || j.Team.Resumed != c.Resumed:
		return fmt.Errorf("the crash concerns an earlier attempt at %s", j.ID)
	case j.Phase == Done || j.Team.Crashed:
		return fmt.Errorf("%s is already %s", j.ID, j.Phase)
	}
	reason := fmt.Sprintf("%s ended the process of a node: %s", j.ID, c.Cause)
	if j.Phase == Failed {
		reason += "; " + j.Reason
	} else {
		s.Outcomes.add(OutcomeFailed)
	}
	j.Phase, j.Reason = Failed, reason
	j.Team.Crashed = true
	s.put(j)
	return nil
}
