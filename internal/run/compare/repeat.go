package compare

import (
	"context"
	"errors"

	"github.com/simnode/simnode/internal/host"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// notUndone explains a difference that appears only when events are undone.
const notUndone = "runs that undo nothing agree, so a handler changes something that is not undone, " +
	"such as a cache or a variable outside its state: keep everything that changes in the state"

// compareRepeated compares a plain run with one that undoes and repeats its events. A difference is
// an error if the model allows speculation, and otherwise a warning, since no rule is broken then.
//
// These two runs come last, so that no other run sees the side effects of repeated handler calls.
func (c *comparison) compareRepeated(ctx context.Context) (warning string, err error) {
	twice := &comparison{
		setup:    c.setup,
		layouts:  []Side{{Regions: 1}, {Regions: 1, Repeated: true}},
		progress: c.progress,
	}
	_, err = twice.run(ctx)
	d, ok := errors.AsType[*Difference](err)
	if !ok {
		return "", err
	}
	d = twice.narrow(ctx, d)
	if ctx.Err() != nil {
		return "", ctx.Err()
	}
	if c.allowsSpeculation {
		d.Cause = notUndone + ", or remove AllowSpeculation"
		return "", d
	}
	d.Cause = notUndone
	return "the model must not run with --sync speculative: " + d.Error(), nil
}

// runRepeating runs each event, undoes it and runs it again.
func (a *audit) runRepeating(simulation *host.Simulation) (*node.Outcome, error) {
	s, err := simulation.InSteps(a.ctx)
	if err != nil {
		return nil, err
	}
	s.Repeat()
	if err := s.StepTo(a.ctx, sim.Never, nil); err != nil {
		return nil, err
	}
	return s.Finish()
}
