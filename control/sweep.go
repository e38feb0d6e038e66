package control

import (
	"fmt"
	"slices"
)

// A sweep is a job without members or an epoch. Coordinator and Agent ignore it. The leader's
// server drives it, and stores finished rows in the state so that the next leader need not repeat
// them.

// MaxRows is the maximum size in bytes of the rows in the state. Only the current job has rows.
const MaxRows = 64 << 20

// Sweep is the command that starts a sweep if it has not started, and appends Rows, if not empty,
// to Job.Rows. The sweep must be the current job.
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

// sweeping reports whether the job is a sweep that has started and not ended.
func (j *Job) sweeping() bool { return j.Spec.Sweep && (j.Phase == Running || j.Phase == Paused) }

func (s *State) sweep(c *Sweep) error {
	j, err := s.find(c.Job)
	if err != nil {
		return err
	}
	if first := s.Current(); !j.Spec.Sweep || first == nil || first.ID != j.ID {
		return fmt.Errorf("%s is not the current sweep", j.ID)
	}
	size := len(c.Rows)
	for _, batch := range j.Rows {
		size += len(batch)
	}
	if size > MaxRows {
		return fmt.Errorf("the cluster log holds at most %d MiB of a sweep's rows", MaxRows>>20)
	}
	if j.Phase == Initialising {
		j.Phase = Running
	}
	if len(c.Rows) > 0 {
		j.Rows = append(slices.Clip(j.Rows), c.Rows)
	}
	s.put(j)
	return nil
}
