package plan

import (
	"context"
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// SpotCheck gives a packed plan the sample that Saved stores with its checkpoints. was is the run's
// stored sample, or nil for a new run. SpotCheck returns a usage error if this program must not use
// the run, or else a note for the user. finished is true if the stored results are wanted.
//
// It replaces the plan's Program, so it must be called before that is used.
func (p *Plan) SpotCheck(ctx context.Context, was *spotcheck.Sample, finished bool) (note string, err error) {
	return p.SpotCheckOn(ctx, 1, was, finished)
}

// SpotCheckOn is SpotCheck for a run on the given number of nodes. With several, a large scenario
// gets an empty sample in place of a new one.
func (p *Plan) SpotCheckOn(ctx context.Context, nodes int, was *spotcheck.Sample, finished bool) (note string, err error) {
	purpose := spotcheck.Run
	if finished {
		purpose = spotcheck.Report
	}
	verdict, err := p.CheckFor(ctx, purpose, nodes, was)
	return verdict.Note, err
}

// CheckFor makes the spot check for a purpose, and keeps its sample and its note.
func (p *Plan) CheckFor(
	ctx context.Context, purpose spotcheck.Purpose, nodes int, was *spotcheck.Sample,
) (spotcheck.Verdict, error) {
	lent := p.lend(ctx)
	lent.Nodes = nodes
	verdict, err := lent.Check(ctx, was, purpose)
	if err != nil {
		return verdict, err
	}
	p.sample = verdict.Sample
	p.note = verdict.Note
	p.NoteBuilds(verdict.Sample)
	return verdict, p.takeBack(ctx, lent)
}

// NoteBuilds sets Builds from a sample, which may be nil.
func (p *Plan) NoteBuilds(s *spotcheck.Sample) {
	if !s.IsBlank() {
		p.Builds = s.Builds()
	}
}

// UpdateBuilds is NoteBuilds for a run that has written as-run.yaml to dir. It writes that file again
// if builds have joined the run since.
func (p *Plan) UpdateBuilds(dir string, s *spotcheck.Sample) error {
	written := p.listedBuilds()
	p.NoteBuilds(s)
	if slices.Equal(written, p.listedBuilds()) {
		return nil
	}
	return p.WriteScenario(dir)
}

// listedBuilds returns the builds that have computed the run or its results.
func (p *Plan) listedBuilds() []string {
	return spotcheck.Listed(append(slices.Clip(p.Builds), spotcheck.ThisBuild()))
}

// lend hands the plan's program to a spot check. The plan cannot run until takeBack is called.
func (p *Plan) lend(ctx context.Context) *spotcheck.Scenario {
	planned := p.Program.End
	return &spotcheck.Scenario{
		Program: p.Program,
		Bundled: scenario.BundledCorrections(p.Bundle),
		NoRoom:  p.CheckRoom(),
		Open:    len(p.Spec.Participants) > 0 || p.isGoverned || p.WantsGovernor(),
		SetUp: func(end sim.Time) (*sim.Program, error) {
			spec := p.Spec
			if end != planned {
				spec.End = exactly(end)
			}
			err := p.setUpAgain(ctx, spec, nil)
			return p.Program, err
		},
	}
}

// takeBack replaces the plan's program if a spot check has used it up.
func (p *Plan) takeBack(ctx context.Context, lent *spotcheck.Scenario) error {
	if lent.Program != nil {
		return nil
	}
	return p.setUpAgain(ctx, p.Spec, p.keep)
}

// Sample returns the sample of SpotCheck, or nil.
func (p *Plan) Sample() *spotcheck.Sample { return p.sample }

// exactly writes a time as a scenario does, without rounding.
func exactly(t sim.Time) string { return fmt.Sprintf("%d ns", int64(t)) }

// SampleForClient returns the sample with which a cluster compares its model. It runs the plan's
// program, which cannot be used afterwards.
func (p *Plan) SampleForClient(ctx context.Context) spotcheck.Start {
	return p.lend(ctx).TakeForClient(ctx)
}

// CheckClient returns a usage error if the plan's model computes differently from the model of a
// job's client. client may be nil. Like SpotCheck, CheckClient replaces the plan's Program.
func (p *Plan) CheckClient(ctx context.Context, client *spotcheck.Client) error {
	lent := p.lend(ctx)
	if err := lent.CheckClient(ctx, client); err != nil {
		return err
	}
	return p.takeBack(ctx, lent)
}
