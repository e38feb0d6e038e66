package control

import (
	"errors"
	"fmt"
	"time"

	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
)

// Due is a Coordinator input that says that the time of Coordinator.NextDue has come. Without it,
// the events of a paced job wait for the next Tick.
type Due struct{}

func (Due) input() {}

// NextDue returns the time, on the clock of Step, at which the coordinator needs the input Due. It
// reports false if there is no such time. Each step may change the answer.
func (c *Coordinator) NextDue() (time.Duration, bool) {
	first, found := time.Duration(0), false
	for _, j := range c.conductors {
		r := j.run
		if r == nil || r.step != stepRunning || r.pace.Factor() != r.job.Pace {
			continue
		}
		if at, needed := r.pace.NextMove(r.standing()); needed && (!found || at < first) {
			first, found = at, true
		}
	}
	if !found {
		return 0, false
	}
	return first - c.clock.wall + c.clock.lastInput, true
}

// standing returns what the pace needs to know of the run. A backlog is no pause: it makes the run
// late.
func (r *run) standing() lbts.Standing {
	return lbts.Standing{
		Floor:  r.solver.Floor(),
		Cut:    r.cap,
		Fence:  r.fence(),
		Events: r.handled,
		Paused: r.steered || (r.isBraked() && !r.stopping),
		Ending: r.endingAt > 0 || r.reached() >= lbts.ClosingTime(r.shape.End),

		Governor: r.job.Gate.Role(),
	}
}

// floorEvery returns the least wall time between two floors for the recorder. The participants of
// a paced run get their rows at once.
func (c *conductor) floorEvery() time.Duration {
	switch r := c.run; {
	case len(r.job.Spec.Participants) == 0 || !r.pace.IsKept(r.solver.Floor()):
		return c.cfg.FloorEvery
	case r.solver.Floor() >= r.pace.Line():
		return 0
	}
	return time.Millisecond
}

// keepPace raises the pace's cap for the wall time that has passed until now, or adopts a changed
// Job.Pace. The time of a pause does not count. It does nothing under a Hold.
func (r *run) keepPace(now time.Duration) {
	switch {
	case r.step != stepRunning, r.steered:
	case r.pace.Factor() != r.job.Pace:
		if !r.stopping && !r.checkpoints.capLowered { // do not delay a pending stop or cut
			r.pace = lbts.NewPace(r.job.Pace, max(r.maxGranted(), min(r.reached(), r.shape.End)), now)
		}
	default:
		r.timekeeper.Move(&r.pace, now, r.standing())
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
