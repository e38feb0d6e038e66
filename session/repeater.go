package session

import (
	"cmp"
	"context"
	"fmt"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/record"
	"github.com/simnode/simnode/sim"
)

// Repeater returns the record.Options.Repeater for a packed plan. It repeats the run in this
// process, and says so through notify.
func (p *Plan) Repeater(ctx context.Context, notify func(string)) record.Repeater {
	return &repeater{ctx, p, notify}
}

type repeater struct {
	ctx    context.Context
	plan   *Plan
	notify func(string)
}

func (r *repeater) Repeat(until sim.Time, sink sim.Sink) error {
	r.notify("repeating the run up to its checkpoint, because its nodes have summed their values " +
		"for another timeline; the same record.interval, or a multiple of the old end, avoids that")
	p, err := r.plan.AnotherProgram(nil)
	if err != nil {
		return err
	}
	p.End = until
	o := node.Options{Sink: sink, ChooseRegions: r.plan.Spec.Regions == 0}
	o.Regions, o.Workers = regionsAndWorkers(r.plan.Spec, p)
	_, err = node.Run(r.ctx, p, o)
	if err = cmp.Or(r.ctx.Err(), err); err != nil {
		return fmt.Errorf("repeating the run up to its checkpoint: %w", err)
	}
	return nil
}
