package session

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/compat/ruleset"
	"github.com/simnode/simnode/internal/run/host"
	"github.com/simnode/simnode/internal/run/live"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/sizing/footprint"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/view"
)

// rerunByAnyRules is rerun for an output directory, which does not record its rule version. It
// tries each version that makes a difference to the scenario, the newest first.
func (s *Stored) rerunByAnyRules(ctx context.Context, p *plan.Plan, stored *summary.Summary) (*viewJob, error) {
	j, refusal := s.rerun(ctx, p, stored)
	if p.Bundle == nil || !errors.As(refusal, new(digestError)) {
		return j, refusal
	}
	tried := p.Uncorrected
	hasDigest := func(rules ruleset.Version) bool {
		spec := p.Spec
		spec.Rules = rules
		earlier, err := plan.Unpacker{Tables: p.TableStore()}.Unpack(p.Name, p.Bundle, s.Models, spec)
		if err != nil || earlier.Uncorrected == tried {
			return false
		}
		tried = earlier.Uncorrected
		j, err = s.rerun(ctx, earlier, stored)
		return err == nil
	}
	if ruleset.Decide(ruleset.Evidence{Clue: ruleset.DigestOfOutput, Fits: hasDigest}) == 0 {
		return nil, refusal
	}
	s.Notify(diagnosis.WarningMark + tried)
	return j, nil
}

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
				s.Progress(Progress{Phase: control.Running, Now: n.Now, End: n.End, Events: n.Events, Wall: time.Since(began)})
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
