package control

import (
	"errors"
	"fmt"
	"time"

	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
)

// keepPace raises the pace's cap for the wall time that has passed until now, or adopts a changed
// Job.Pace. Time in which grants are withheld does not count. It does nothing under a Hold.
func (r *run) keepPace(now time.Duration) {
	switch {
	case r.step != stepRunning, r.steered:
	case r.pace.Factor() != r.job.Pace:
		if !r.stopping && !r.checkpoints.capLowered { // do not delay a pending stop or cut
			r.pace = lbts.NewPace(r.job.Pace, max(r.maxGranted(), min(r.reached(), r.shape.End)), now)
		}
	case r.withholding:
		r.pace.Hold(now)
	default:
		r.pace.Move(now, r.solver.Floor())
	}
}

// reached returns the run's current time: the floor, capped by the pace. Without the cap, the time
// of a paced run would jump across a long gap between events.
func (r *run) reached() sim.Time { return min(r.solver.Floor(), r.pace.Line()) }

// SetPace is the command that changes a job's pace.
type SetPace struct {
	Job  string  `json:"job"`
	Pace float64 `json:"pace"`
}

func (c *SetPace) check() error {
	return errors.Join(checkText("job", c.Job, 1, 64), lbts.CheckPace(c.Pace))
}

func (s *State) setPace(c *SetPace) error {
	j, err := s.find(c.Job)
	if err != nil {
		return err
	}
	if j.Phase.Ended() {
		return fmt.Errorf("%s has ended (%s): its pace cannot be changed", j.ID, j.Phase)
	}
	if j.Spec.Sweep {
		return fmt.Errorf("%s is a sweep, which has no pace", j.ID)
	}
	j.Pace = c.Pace
	s.put(j)
	return nil
}
