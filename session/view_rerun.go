package session

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/simnode/simnode/internal/host"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/run/live"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/sizing/footprint"
	"github.com/simnode/simnode/internal/view"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/summary"
)

// rerun runs a plan in memory up to the time that a stored run reached, and returns it as a job if
// the digests match.
func (s *Stored) rerun(ctx context.Context, p *plan.Plan, stored *summary.Summary) (*viewJob, error) {
	began := time.Now()
	planned := p.Program.End
	simulation, err := host.New(p.Program)
	if err != nil {
		return nil, err
	}
	made := recipeOf(p)
	if planned.Seconds() > stored.EndTime {
		p.Program.End = stored.End
	}
	run := endedRun(Progress{End: planned}, stored, nil)
	process := live.NewProcess(run, node.Speed{})
	o := p.Layout(p.Program)
	o.StopWait = stopWait
	o.Sync = lbts.Auto
	process.Attach(simulation, &o, true)
	if s.Progress != nil {
		o.Progress = func(n node.Progress) {
			if n.Events > 0 {
				s.Progress(Progress{Phase: control.Running, Now: n.Now, End: n.End, Done: n.Done, Events: n.Events, Wall: time.Since(began)})
			}
		}
	}
	ctx, stopWatching := footprint.WatchRun(ctx, s.Notify)
	defer stopWatching()
	out, err := simulation.Run(ctx, o)
	if full := footprint.Outgrown(ctx); full != nil {
		return nil, footprint.Advise(full, "the view repeats the run, so give it more memory")
	}
	if err = cmp.Or(ctx.Err(), err); err != nil {
		return nil, err
	}
	if digest := fmt.Sprintf("%016x", out.Digest); digest != stored.Digest {
		return nil, digestError{fmt.Errorf("%s gives other events or states than that run had", p.Name)}
	}
	source := sourceOf(p, s.Models)
	live.Show(process, &source)
	viewer := view.New(source)
	return &viewJob{spec: p.Spec, recipe: made, run: run, viewer: func() *view.Viewer { return viewer }}, nil
}
