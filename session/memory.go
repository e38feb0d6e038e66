package session

import (
	"cmp"
	"context"
	"fmt"

	"github.com/simnode/simnode/internal/base/limits"
	"github.com/simnode/simnode/internal/base/paging"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/protocol/setting"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/sizing/footprint"
)

// observer returns the observer of a setup, or nil for the outline of a run on nodes.
func (w *workspace) observer(nodes int) paging.Observer {
	if w.alarm == nil {
		w.alarm = footprint.NewAlarm(w.Notify)
	}
	if nodes > 0 {
		return nil
	}
	return w.alarm
}

// warnOfMemory tells the user if a run is unlikely to fit. Local nodes share the memory.
func (w *workspace) warnOfMemory() {
	if w.alarm != nil {
		w.alarm.Finish(w.plan.Program, w.plan.Spec.Values.IsOn(setting.Paging))
	}
}

// watchMemory is footprint.WatchRun for a run in this process. advice is that of pagingAdvice.
func (w *workspace) watchMemory(ctx context.Context, advice string) (_ context.Context, stop func()) {
	return footprint.WatchRun(ctx, func(notice string) {
		if w.alarm == nil || !w.alarm.HasRung() {
			w.Notify(notice + advice)
		}
	})
}

// pagingAdvice returns a clause for a message about lack of memory, or "" if paging would not help.
// The program must not have run.
func pagingAdvice(p *plan.Plan) string {
	if p.Spec.Values.IsOn(setting.Paging) {
		return ""
	}
	saving := footprint.Saving(p.Program)
	growth := footprint.GrowthAdvice(footprint.GrowingOf(p.Program).Kind)
	// Reading the limit takes a noticeable share of a small run, which needs no advice at any limit.
	if footprint.PagingAdvice(saving, 0) == "" {
		return growth
	}
	_, limit := limits.MemoryGauge()()
	return cmp.Or(footprint.PagingAdvice(saving, uint64(limit)), growth)
}

// outOfMemory adds to the error of footprint.Outgrown what the user can do.
func (w *workspace) outOfMemory(err error, advice string) error {
	err = footprint.Advise(err, "give it more memory, or make the model smaller"+advice)
	if w.writer == nil {
		return err
	}
	newest := w.writer.Newest()
	if newest == nil {
		return fmt.Errorf("%w. There is no checkpoint yet", err)
	}
	return fmt.Errorf("%w. Checkpoint %d at %v is kept; resume with: %s",
		err, newest.Number, wording.SpokenTime(newest.At), w.resumeCommand())
}
