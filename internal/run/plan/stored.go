package plan

import (
	"cmp"
	"context"
	"slices"

	"github.com/simnode/simnode/internal/base/paging"
	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// SpecOf returns the settings with which a job is set up: its Spec, with the rule version that it
// began with, or else began again with. It uses only the replicated state, so that all members get
// the same version.
func SpecOf(job *control.Job) control.Spec {
	spec := job.Spec
	sample, _ := spotcheck.Decode[spotcheck.Sample](job.Sample) // The spot check reports the error.
	spec.Rules = cmp.Or(max(spec.Rules, sample.RuleVersion()), rulesWithoutSample(job))
	return spec
}

func rulesWithoutSample(job *control.Job) ruleset.Version {
	n := len(job.Checkpoints)
	hasRun := job.Phase.Ended() || (n > 0 && !job.Origin(&job.Checkpoints[n-1]))
	switch {
	case hasRun: // Since release 5e4d374, a job logs its sample before its first event.
		return ruleset.Original
	case job.From != nil: // An earlier release has queued the job, to continue an archived run.
		return ruleset.Release5e4d374
	}
	return 0
}

// Loader sets up the runs of run directories.
type Loader struct {
	Models []sim.Model
	// Keep names the states to keep; nil keeps all.
	Keep sim.Keep
	Team parallel.Team
	// Paging is nil unless the run pages in this process; see OpenPaging.
	Paging *paging.File
	// Observer may be nil; see scenario.Options.
	Observer paging.Observer
}

// Load sets up the scenario of a run directory. It fails if this program cannot continue the run;
// see scenario.Scenario.CheckStored.
func (l Loader) Load(ctx context.Context, d *saved.Dir) (*Plan, error) {
	s := &d.Settings
	p, err := l.Unpack(ctx, d)
	if err != nil {
		return nil, err
	}
	err = p.CheckStored(s.Identity(p.Bundle))
	if err == nil {
		return p, nil
	}
	if was, _ := d.StoredWork(); p.Model.Version == s.ModelVersion && p.IsAffected(was) {
		return p, nil
	}
	return nil, d.Errorf("%v: resume with the program that started it", err)
}

// Unpack sets up the scenario of a run directory with settings that may have been changed, and so
// does not compare it with the stored run.
func (l Loader) Unpack(ctx context.Context, d *saved.Dir) (*Plan, error) {
	bundle, err := d.Bundle()
	if err != nil {
		return nil, err
	}
	d.FindRules()
	name := d.Settings.Name
	spec := d.Settings.Spec()
	spec.Rules = cmp.Or(spec.Rules, ruleset.Release13) // An early release has stored no work.
	from := Unpacker{d.Tables(), l.Paging}
	options := overrides(l.Models, spec)
	options.Keep, options.Team = l.Keep, l.Team
	options.Observer = l.Observer
	return interruptibly(ctx, name, func() (*Plan, error) {
		p, err := from.unpackWith(name, bundle, spec, options)
		if err != nil { // it would blame the user's file for a damaged copy
			return nil, cmp.Or(d.VerifyTables(bundle), err)
		}
		return p, nil
	})
}

// LoadOverridden loads a run whose overrides a repeated command has replaced. It goes back to the
// overrides of before unless the results are the same: one may have moved into the file.
func (l Loader) LoadOverridden(ctx context.Context, d *saved.Dir, before saved.Settings) (*Plan, error) {
	s := &d.Settings
	if s.Seed == before.Seed && s.End == before.End && slices.Equal(s.Set, before.Set) {
		return l.Load(ctx, d)
	}
	bundle, err := d.Bundle()
	if err != nil {
		return nil, err
	}
	given := s.Identity(bundle)
	given.Options.Models = l.Models
	if _, err := scenario.Match(before.Identity(bundle), given, scenario.SameValues); err == nil {
		return l.Load(ctx, d)
	}
	if p, err := l.Unpack(ctx, d); err == nil && p.HexHash() == s.Hash {
		return p, nil
	}
	s.Seed = before.Seed
	s.End = before.End
	s.Set = before.Set
	return l.Load(ctx, d)
}
