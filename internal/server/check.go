package server

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/setting"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/internal/server/crash"
	"github.com/simnode/simnode/internal/sizing/footprint"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/sweep"
)

// check holds what is needed to check a submission, besides its bundle, so that the check can run
// in another process.
type check struct {
	Name   string
	Spec   control.Spec
	Client *spotcheck.Client
	// From is nil unless the job resumes an archived run. Archived has the settings of that run, and
	// Sample the sample of its checkpoint.
	From     *control.Origin
	Archived saved.Settings
	Sample   *spotcheck.Sample
	// HasAgentPlace is set if the node has a place for the agents that a job writes.
	HasAgentPlace bool
}

// checked is the outcome of a check.
type checked struct {
	// Refusal is nil if the submission has passed.
	Refusal *api.Error
	// Job has what follows from the scenario and the client. Only a sweep has its Name.
	Job control.Submit
	// Run and the next three fields describe the plan of a run.
	Run                                     runFacts
	MayStretch, WantsGovernor, TakesClosing bool
	// Warnings are for the node's log.
	Warnings []string
}

// check sets a submission up as the job's members will, and repeats the samples of other programs.
func (b backend) check(ctx context.Context, bundle []byte, c *check) (out checked, err error) {
	c.HasAgentPlace = b.exec.storage.hasAgentPlace()
	own := b.config.spare.Take(c.Name, bundle, c.Spec)
	switch p := &b.config.brief; {
	case own != nil && c.From == nil && c.Client == nil && !c.Spec.Sweep: // No sample will use it up.
		out = c.ofRun(ctx, func() (*plan.Plan, error) { return own, nil })
		if out.Refusal == nil {
			b.config.spare.Put(own)
		}
	case p.MostRegions > 0 && !c.Spec.Sweep:
		out.Job = control.Submit{MostRegions: p.MostRegions, Pace: p.Pace, Client: accepted(c.Client)}
	case b.runsAside(bundle, c.Spec):
		out, err = b.checkAside(ctx, bundle, c)
	case c.Spec.Sweep:
		out = c.ofSweep(ctx, func() (*sweep.Sweep, error) { return b.unpackSweep(bundle) })
	default:
		out = c.ofRun(ctx, c.unpacking(bundle, b.unpacker(), b.config.Models))
	}
	for _, warning := range out.Warnings {
		b.config.logger().Warn(warning, "run", c.From.Run)
	}
	if err == nil && out.Refusal != nil {
		err = out.Refusal
	}
	return out, cmp.Or(ctx.Err(), err)
}

// checkAside has a process aside make a check. A setup that never returns ends with the request.
func (b backend) checkAside(ctx context.Context, bundle []byte, c *check) (out checked, err error) {
	ctx, cancel := wait.Either(ctx, b.ctx)
	defer cancel()
	process, err := b.startAside(ctx, asideOrders{Bundle: bundle, Check: c})
	if err != nil {
		return out, err
	}
	answer, err := process.Receive()
	switch {
	case err == nil:
		err = json.Unmarshal(answer, &out)
	case ctx.Err() != nil:
		err = api.Errorf(api.Unavailable, "this node is shutting down; try another node")
	default:
		err = api.Errorf(api.Invalid, "the model has ended the process in which node %s checked the "+
			"submission: %s; mend the model in the program of the nodes", b.Name(), process.Cause())
	}
	return out, err
}

// serveCheck is the other side of checkAside. It returns when the node has hung up.
func serveCheck(node *crash.Pipe, o *asideOrders, unpacker plan.Unpacker, models []sim.Model) {
	go func() {
		var out checked
		ctx := context.Background()
		if o.Check.Spec.Sweep {
			out = o.Check.ofSweep(ctx, func() (*sweep.Sweep, error) {
				return session.UnpackSweepFrom([]string{o.Store}, o.Bundle, models)
			})
		} else {
			out = o.Check.ofRun(ctx, o.Check.unpacking(o.Bundle, unpacker, models))
		}
		answer, err := json.Marshal(out)
		if err != nil {
			answer, _ = json.Marshal(refused(err)) // a text never fails
		}
		_ = node.Send(answer) // the node may have hung up
	}()
	_, _ = node.Receive()
}

func (c *check) unpacking(bundle []byte, unpacker plan.Unpacker, models []sim.Model) func() (*plan.Plan, error) {
	return func() (*plan.Plan, error) { return unpacker.UnpackOutline(c.Name, bundle, models, c.Spec) }
}

func (c *check) ofRun(ctx context.Context, open func() (*plan.Plan, error)) checked {
	var out checked
	err := guardUntil(ctx, "the scenario's setup", func() error {
		p, err := open()
		if err != nil {
			return err
		}
		if err := p.Check(); err != nil {
			return err
		}
		if p.WritesAgents() && !c.HasAgentPlace {
			return errNoAgentPlace
		}
		out.Job.MostRegions = p.MostRegions()
		out.Job.WithinGhosts = node.RegionsWithinGhosts(p.Program)
		out.Job.Pace = p.Pace
		out.Job.Apart = control.ApartOf(p.Program)
		out.Job.Team.Study = studyOf(p, api.Submission{Bundle: p.Bundle, Spec: c.Spec})
		out.Job.Team.IsLarge = !footprint.FitsAlone(p.Program, p.Spec.IsOn(setting.Paging))
		out.MayStretch = p.Program.Declared().Stretch.Most() > 1
		out.WantsGovernor = p.WantsGovernor()
		out.TakesClosing = p.TakesClosing()
		out.Run = factsOf(p)
		known := len(p.Scenario.Warnings)
		isAffected := p.IsAffected(c.Sample) && p.Model.Version == c.Archived.ModelVersion
		if err := checkResumable(p.Scenario, c.From, c.Archived.Identity(p.Bundle)); err != nil && !isAffected {
			return err
		}
		out.Warnings = p.Scenario.Warnings[known:]
		if err := p.CheckClient(ctx, c.Client); err != nil {
			return err
		}
		out.Job.Client = accepted(c.Client)
		if isAffected {
			return nil // The members compute the run again, or else make the check.
		}
		return checkOrigin(ctx, p, c.From, c.Sample)
	})
	if err != nil {
		return refused(err)
	}
	return out
}

func (c *check) ofSweep(ctx context.Context, open func() (*sweep.Sweep, error)) checked {
	var out checked
	err := guardUntil(ctx, "the scenario's setup", func() error {
		w, err := open()
		if err != nil {
			return err
		}
		if err := session.CheckSweepClient(ctx, w, c.Client); err != nil {
			return err
		}
		out.Job.Name = cmp.Or(c.Name, session.ScenarioName(w.Spec.Name))
		out.Job.Client = accepted(c.Client)
		out.Job.Team.Study = studyOfSweep(w, c.Spec)
		return nil
	})
	if err != nil {
		return refused(err)
	}
	return out
}

func refused(why error) checked {
	if told, ok := errors.AsType[*api.Error](why); ok {
		return checked{Refusal: told}
	}
	return checked{Refusal: api.Errorf(api.Invalid, "%v", why)}
}
