package control

import (
	"errors"
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/sim"
)

// The inputs of a job's participants are in the log, so they are durable before they take effect.
// Each member takes them from its own copy of the state, and runs no event at or after the fence
// that it finds there. The coordinator only keeps its bounds, and so its cuts, behind the fence.

// Take is the command that applies a participant's change to Job.Gate.
type Take struct {
	Job    string      `json:"job"`
	Change gate.Change `json:"change"`
}

func (c *Take) check() error {
	return errors.Join(checkText("job", c.Job, 1, 64), c.Change.Check())
}

func (s *State) take(c *Take) error {
	j, err := s.find(c.Job)
	if err != nil {
		return err
	}
	if j.Phase.Ended() {
		return fmt.Errorf("%s has ended (%s): it accepts no more inputs", j.ID, j.Phase)
	}
	if j.Gate, err = j.Gate.Apply(c.Change); err != nil {
		return err
	}
	if t := c.Change.Forget; t != 0 {
		if j.Unsaved() || j.Newest() == nil || j.Newest().At < t {
			return fmt.Errorf("the journal of %s cannot roll over at %v, which no checkpoint has reached", j.ID, t)
		}
		// A recovery must not fall back to a checkpoint that lacks its inputs.
		j.Checkpoints = slices.DeleteFunc(slices.Clone(j.Checkpoints), func(c Checkpoint) bool { return c.At < t })
	}
	if len(c.Change.Inputs) > 0 {
		if err := s.roomFor(j); err != nil {
			return err
		}
	}
	s.put(j)
	return nil
}

// fence returns the time at and after which no event may run yet.
func (r *run) fence() sim.Time { return r.job.Gate.Fence() }

// atFence reports whether the run has come as far as its participants let it.
func (r *run) atFence() bool { return r.fence() != sim.Never && r.reached() >= r.fence() }

// heldAtStart reports whether a participant has let no event run yet. Such a run has nothing to
// save, so it is suspended and handed over without a checkpoint.
func (r *run) heldAtStart() bool { return r.fence() == 0 }

// repeatsInputs reports whether an epoch begins by repeating time that participants have let pass.
func (r *run) repeatsInputs() bool {
	return r.cut == 0 && (r.job.Restore != nil || r.job.Recoveries > 0) && r.fence() < r.shape.End
}

// awaitedParticipants names the participants for which a run waits. It is empty if there are none.
func (r *run) awaitedParticipants() string {
	if r.endingAt == 0 && !r.atFence() {
		return ""
	}
	return r.job.Gate.Awaited(r.fence(), r.endingAt > 0)
}

// awaitsLeaving reports whether a run that is complete at end must wait for its participants to
// leave, so that they can read its end. It does not keep the nodes for that if it is to give them
// up.
func (c *conductor) awaitsLeaving(end sim.Time) bool {
	r := c.run
	if r.fence() == sim.Never || r.stopping || r.job.Phase == Suspending {
		return false
	}
	r.endingAt = end
	if r.floorSent < end {
		c.sendFloor(end)
	}
	return true
}
