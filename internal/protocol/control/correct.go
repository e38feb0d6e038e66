package control

import (
	"cmp"
	"fmt"

	"github.com/simnode/simnode/internal/base/ruleset"
)

// Correct is the command with which a member ends the epoch of a job that a correction of simnode
// has changed. The job returns to the queue, and gets a new epoch from there.
type Correct struct {
	Job   string `json:"job"`
	Epoch uint64 `json:"epoch"`
	// MostRegions replaces Job.MostRegions.
	MostRegions int `json:"most_regions"`
	// Sample, unless empty, makes the job start from its scenario again, with that sample.
	Sample string `json:"sample,omitempty"`
}

func (c *Correct) check() error {
	if c.MostRegions < 0 {
		return fmt.Errorf("invalid region limit %d: use 0 for no limit, or 1 or more", c.MostRegions)
	}
	return cmp.Or(checkText("job", c.Job, 1, 64), checkText("sample", c.Sample, 0, maxText))
}

func (s *State) correct(c *Correct) error {
	j, err := s.inEpoch(c.Job, c.Epoch, "a correction")
	if err != nil {
		return err
	}
	if !j.Active() || j.Spec.Sweep {
		return fmt.Errorf("%s is no run with nodes: it cannot be corrected", j.ID)
	}
	j.MostRegions = c.MostRegions
	if c.Sample != "" {
		j.dropCheckpoints()
		j.Sample = c.Sample
		// Stored logs must give the same state, so only the sample has a later release's version.
		j.Spec.Rules = max(j.Spec.Rules, ruleset.Release13)
		j.Team.Account.Done = 0
		j.Team.Account.Delayed = true // the work so far is done twice
	}
	if j.Phase == Stopping || j.Phase == Suspending {
		s.put(j)
		return s.setAside(&SetAside{
			Job: j.ID, Epoch: j.Epoch, Cause: Blocked, Reason: "simnode has been corrected since it started",
		})
	}
	j.Away = true
	s.put(j)
	return nil
}
