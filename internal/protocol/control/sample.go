package control

import (
	"cmp"
	"fmt"
)

// SetSample is the command that replaces Job.Sample, provided that Job.Sample still equals Was. If
// two builds join a job at once, one of their commands fails, and the build whose command failed is
// compared with the other build.
type SetSample struct {
	Job    string `json:"job"`
	Was    string `json:"was,omitempty"`
	Sample string `json:"sample"`
}

func (c *SetSample) check() error {
	return cmp.Or(checkText("job", c.Job, 1, 64), checkText("sample", c.Sample, 1, maxText))
}

func (s *State) setSample(c *SetSample) error {
	j, err := s.find(c.Job)
	switch {
	case err != nil:
		return err
	case j.Phase.Ended():
		return fmt.Errorf("%s is already %s", j.ID, j.Phase)
	case j.Sample != c.Was:
		return fmt.Errorf("the sample of %s has changed in the meantime", j.ID)
	}
	j.Sample = c.Sample
	s.put(j)
	return nil
}
