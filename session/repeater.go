package session

import (
	"cmp"
	"context"
	"fmt"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/record"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// Repeater returns the record.Options.Repeater for a packed plan. It repeats the run in this
// process. For a run that does not fit there, it supplies nothing, so the timeline is estimated.
func (p *Plan) Repeater(ctx context.Context) record.Repeater {
	return &repeater{ctx, p}
}

type repeater struct {
	ctx  context.Context
	plan *Plan
}

func (r *repeater) Repeat(until sim.Time, sink sim.Sink) error {
	if r.plan.checkRoom() != nil {
		return nil
	}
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

// checkRecording refuses a recording that cannot be resumed, and announces a repeat.
func (w *workspace) checkRecording() error {
	state := w.start.Recording.State
	if state == nil {
		return nil
	}
	p, o := w.plan.Program, w.plan.RecordOptions(w.out, true)
	repeats, err := record.NeedsRepeat(p, o, state)
	if repeats && w.plan.checkRoom() == nil {
		w.Notify(fmt.Sprintf("%s: repeating the run up to %v first, because its nodes have summed "+
			"their values for another timeline; a multiple of the old end usually avoids that",
			w.Program, w.start.At))
	}
	return usage.Wrap(err)
}
