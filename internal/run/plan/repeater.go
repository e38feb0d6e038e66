package plan

import (
	"cmp"
	"context"
	"fmt"

	"github.com/simnode/simnode/internal/run/host"
	"github.com/simnode/simnode/internal/sizing/footprint"
	"github.com/simnode/simnode/record"
	"github.com/simnode/simnode/sim"
)

// Repeater returns the record.Options.Repeater for a packed plan. It repeats the run in this
// process. For a run that does not fit there, it supplies too little, so the timeline is estimated.
func (p *Plan) Repeater(ctx context.Context) record.Repeater {
	return &repeater{ctx, p}
}

type repeater struct {
	ctx  context.Context
	plan *Plan
}

func (r *repeater) Repeat(until sim.Time, sink sim.Sink) error {
	if r.plan.CheckRoom() != nil {
		return nil
	}
	p, err := r.plan.AnotherProgram(nil)
	if err != nil {
		return err
	}
	p.End = until
	ctx, stop := footprint.Watch(r.ctx, footprint.NewGuard())
	_, err = host.Unrecorded(p, sink).Run(ctx, r.plan.Layout(p))
	if stop() != nil {
		return nil // the recorder notices that values are missing
	}
	if err = cmp.Or(r.ctx.Err(), err); err != nil {
		return fmt.Errorf("repeating the run up to its checkpoint: %w", err)
	}
	return nil
}
