//go:build !nok8s

package k8scmd

import (
	"context"
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/program/arithmetic"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/run/study"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/sweep"
	"github.com/simnode/simnode/usage"
)

// asOnSeveralNodes is the number of nodes that is passed to a spot check. With more than one, the
// check takes no new sample of a large scenario on this machine.
const asOnSeveralNodes = 2

// ownModel is a scenario as this program sets it up.
type ownModel struct {
	model sim.Model
	// describe returns this program's description for the pods. It can be called once.
	describe func(context.Context) *spotcheck.Client
	// checkResume makes the spot check that the pods of --resume will make, while the job that they
	// would replace still runs. Whatever this machine cannot compare is left to the pods.
	checkResume func(ctx context.Context, ask study.Ask, results string, by study.Program) error
	// allowLaterEnd is study.Order.AllowLaterEnd.
	allowLaterEnd func(stored, given scenario.Identity, differs error) error
}

// program returns this program, with the builds that --build has made of it. Those come first, since
// a program is named by its first build, and the store knows it by that of its pods.
func (e *env) program() study.Program {
	p := study.ThisProgram()
	isOfPods := func(build string) bool { return slices.Contains(e.builds, build) }
	p.Builds = slices.Concat(e.builds, slices.DeleteFunc(p.Builds, isOfPods))
	return p
}

func (e *env) modelOfRun(p *session.Plan) *ownModel {
	// A sample uses up the plan.
	unpacker := plan.Unpacker{Tables: p.TableStore()}
	name, model := p.Name, p.Model
	ownSpec := p.Spec
	end := p.Program.End
	describe := func(ctx context.Context) *spotcheck.Client {
		used := p
		p = nil
		return spotcheck.NewClient(model, new(used.SampleForClient(ctx)))
	}
	checkResume := func(ctx context.Context, ask study.Ask, results string, by study.Program) error {
		var was *storedRun
		err := ask(&was, slices.Concat([]string{"stored-run", results}, by.Builds)...)
		if err != nil || was == nil || was.Sample.Arithmetic != arithmetic.Of(model) {
			return err
		}
		spec := ownSpec
		spec.Rules = was.Sample.RuleVersion()
		stored, err := unpacker.UnpackOutline(name, was.Bundle, e.Models, spec)
		if err != nil {
			return usage.Wrap(err)
		}
		if stored.IsAffected(was.Sample) {
			return nil // The ranks compute the run again.
		}
		_, err = stored.CheckFor(ctx, spotcheck.Run, asOnSeveralNodes, was.Sample)
		return err
	}
	allowLaterEnd := func(stored, given scenario.Identity, differs error) error {
		if !plan.DiffersInEndAlone(stored, given, end) {
			return differs
		}
		spec := ownSpec
		spec.Seed = stored.Options.Seed
		spec.End = stored.Options.End
		spec.Set = stored.Options.Set
		if err := e.checkLaterEnd(unpacker, stored.Bundle, spec, end); err != nil {
			return fmt.Errorf("%w, but %w", differs, err)
		}
		return nil
	}
	return &ownModel{model: model, describe: describe, checkResume: checkResume, allowLaterEnd: allowLaterEnd}
}

// checkLaterEnd returns the reason why ranks would not continue a run to another end.
func (e *env) checkLaterEnd(unpacker plan.Unpacker, bundle []byte, spec control.Spec, end sim.Time) error {
	was, err := unpacker.UnpackOutline("", bundle, e.Models, spec)
	if err != nil {
		return err
	}
	spec.End = plan.EndText(end)
	later, err := unpacker.UnpackOutline("", bundle, e.Models, spec)
	if err != nil {
		return err
	}
	return plan.CheckLaterEnd(was, later)
}

func (e *env) modelOfSweep(s *sweep.Sweep) *ownModel {
	model := s.Template.Model
	describe := func(ctx context.Context) *spotcheck.Client { return session.SweepSubmitter(ctx, s) }
	checkResume := func(ctx context.Context, ask study.Ask, results string, by study.Program) error {
		var rows []sweep.Row
		if err := ask(&rows, slices.Concat([]string{"stored-rows", results}, by.Builds)...); err != nil {
			return err
		}
		// All rows but one are of other sweeps, so a single match is enough.
		var refusal error
		for _, was := range rows {
			if was.Arithmetic != arithmetic.Of(model) || was.At != nil || was.Point >= s.Template.Points {
				continue
			}
			if s.NewReview(ctx).IsOutdated(was) {
				return nil // The parts compute such runs again.
			}
			e.Notify(fmt.Sprintf("repeating replication %d of point %d here, to compare the programs",
				was.Replication, was.Point))
			now := s.Following(was).Replicate(ctx, was.Point, was.Replication, 1)
			if refusal = s.CheckRepetition(was, now); !usage.Is(refusal) || ctx.Err() != nil {
				return ctx.Err()
			}
			refusal = usage.Errorf("it gets other results than %v in replication %d of point %d",
				by, was.Replication, was.Point)
		}
		return refusal
	}
	return &ownModel{model: model, describe: describe, checkResume: checkResume}
}

// authorWarnings says if another program has computed results, although this one has their model.
// author is nil for results so far, which do not say whose they are.
func (e *env) authorWarnings(model string, author *study.Program) []string {
	hasModel := slices.ContainsFunc(e.Models, func(m sim.Model) bool { return m.Name == model })
	if author == nil || !hasModel || e.program().Is(*author) {
		return nil
	}
	return []string{warning.Markf(warning.OtherProgram, "",
		"these results were computed by another program (%v) than this one (%v), so they lack any edit "+
			"that only this one has: for its own results, use k8s run with --build DIR, or with an "+
			"--image of this program under a new tag", author, e.program())}
}
