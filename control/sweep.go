package control

import (
	"fmt"
	"slices"
)

// A sweep is a job without members or an epoch. The Coordinator only gives it its turn. The
// leader's server drives it, and stores finished rows in the state so that they need not be
// repeated under the next leader or after a suspension.

// MaxRows is the maximum size in bytes of the rows of all sweeps in the state.
const MaxRows = 64 << 20

// Sweep is the command that appends Rows to Job.Rows or, if there are none, gives a sweep the
// nodes. The sweep must be the current job, or be stopping.
type Sweep struct {
	Job  string `json:"job"`
	Rows []byte `json:"rows,omitempty"`
}

func (c *Sweep) check() error {
	if len(c.Rows) > MaxResult {
		return fmt.Errorf("%d bytes of rows: the limit is %d", len(c.Rows), MaxResult)
	}
	return checkText("job", c.Job, 1, 64)
}

func (s *State) sweep(c *Sweep) error {
	j, err := s.find(c.Job)
	if err != nil {
		return err
	}
	first := s.Current()
	if !j.Spec.Sweep || ((first == nil || first.ID != j.ID) && (j.Phase != Stopping || len(c.Rows) == 0)) {
		return fmt.Errorf("%s is not the current sweep", j.ID)
	}
	size := len(c.Rows)
	for _, job := range s.Jobs {
		for _, batch := range job.Rows {
			size += len(batch)
		}
	}
	if size > MaxRows {
		return fmt.Errorf("the cluster log holds at most %d MiB of the rows of sweeps", MaxRows>>20)
	}
	if j.Phase == Initialising {
		j.Phase = Running
	}
	if len(c.Rows) > 0 {
		j.Rows = append(slices.Clip(j.Rows), c.Rows)
	} else {
		j.Away, j.Deferred = false, false
	}
	s.put(j)
	return nil
}
