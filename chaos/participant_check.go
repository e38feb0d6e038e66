package chaos

import (
	"reflect"
	"slices"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/sim"
)

// InputCounts counts what participants did.
type InputCounts struct {
	// Accepted counts the inputs in the log, and Repeats the changes that it already had.
	Accepted, Repeats uint64
	// Released counts the participants that went before the last of their steps.
	Released uint64
	// Endings counts the complete runs that waited for participants to leave.
	Endings uint64
	// RollOvers counts how often a journal has rolled over.
	RollOvers uint64
}

func (c *InputCounts) add(o InputCounts) {
	c.Accepted += o.Accepted
	c.Repeats += o.Repeats
	c.Released += o.Released
	c.Endings += o.Endings
	c.RollOvers += o.RollOvers
}

// fence returns the job's committed fence, as the scripts of its participants give it.
func (x *wanted) fence() sim.Time {
	fence := sim.Never
	for _, p := range x.participants {
		if !p.gone {
			fence = min(fence, p.bound(p.committed))
		}
	}
	return fence
}

// hadFence reports whether a participant of the job has had the bound t.
func (x *wanted) hadFence(t sim.Time) bool {
	return slices.ContainsFunc(x.participants, func(p *participant) bool {
		return slices.ContainsFunc(p.steps[:p.committed], func(s scriptStep) bool { return s.bound == t })
	})
}

// journal returns a table of all inputs that the job's participants have sent or will send. It is
// nil if there are no participants.
func (x *wanted) journal() *sim.Journal {
	if len(x.participants) == 0 {
		return nil
	}
	var inputs []sim.Input
	for _, p := range x.participants {
		inputs = append(inputs, p.upTo(0, len(p.steps)).Inputs...)
	}
	return sim.NewJournal(inputs)
}

// rerunReference makes the reference of a job with participants. Recorders keep their place in it,
// since only inputs at or after the fence can have changed.
func (w *world) rerunReference(x *wanted) {
	ref, err := runProgram(x.program, -1, x.trace, x.journal(), nil)
	if err != nil {
		w.fail("%v", err)
		return
	}
	x.ownReference = *ref
}

// referenceOf returns the reference of a job.
func (w *world) referenceOf(x *wanted) (*reference, error) {
	if len(x.participants) > 0 || x.earlyEnd > 0 {
		return &x.ownReference, nil
	}
	return w.references.of(x.program, x.trace)
}

// checkTake checks the log after its answer to a change of a gate.
func (w *world) checkTake(c *control.Take, answer control.Answered) {
	if c.Change.Forget != 0 {
		w.checkRollOver(c, answer)
		return
	}
	p := w.user.participant(c.Job, c.Change.Participant)
	p.learned(&c.Change, answer)
	w.checkInputs(p)
}

// checkInputs checks that the log and the segments hold exactly the inputs that the log has
// acknowledged to a participant.
func (w *world) checkInputs(p *participant) {
	id := p.job.job
	g, err := w.log.last().Job(id).Gate.Recall(0, p.job.segment)
	if err != nil {
		w.fail("the segments of %s: %v", id, err)
		return
	}
	got := slices.DeleteFunc(g.Since(0), func(in sim.Input) bool { return in.Participant != p.name })
	if want := p.upTo(0, p.committed).Inputs; len(got)+len(want) > 0 && !reflect.DeepEqual(got, want) {
		w.fail("the log has %d inputs of %s in %s, which are not the %d that it has acknowledged", len(got), p.name, id, len(want))
	}
	if g.Fence() != p.job.fence() {
		w.fail("the fence of %s is at %v, where its participants have put it at %v", id, g.Fence(), p.job.fence())
	}
}

// checkPosition checks what a coordinator tells participants: the run has come that far, and if it
// is said to be complete, the reference ends there too.
func (w *world) checkPosition(p *process, x *wanted) {
	if len(x.participants) == 0 {
		return
	}
	at := p.coord.PositionOf(x.job)
	ref := &x.ownReference
	switch {
	case at.Now > x.fence():
		w.fail("%s is said to be at %v, beyond its fence at %v", at.Job, at.Now, x.fence())
	case at.Now > ref.end, at.Ending && (at.Now != ref.end || ref.failure != nil):
		w.fail("%s is said to be at %v (complete: %t), the undisturbed run ends at %v", at.Job, at.Now, at.Ending, ref.end)
	case at.Ending && !x.waitedAtEnd:
		x.waitedAtEnd = true
		w.inputs.Endings++
	}
}

// checkLeft checks that a job which ends with a result has waited for its participants to leave,
// unless it had to give up its nodes.
func (w *world) checkLeft(was, job *control.Job, x *wanted) {
	if job.Phase == control.Done && x.fence() != sim.Never && job.Result != nil && was.Phase != control.Stopping && was.Phase != control.Suspending {
		w.fail("%s is done, and its participants have not left", job.ID)
	}
}
