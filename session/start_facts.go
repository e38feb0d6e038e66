package session

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/internal/program/compat"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// This file gathers what chooseStart needs. It locks a run directory and may import the checkpoints
// that nodes have left there, but changes no run. w.plan is that of the scenario file, or nil.

func (o *Options) startRequest() startRequest {
	others := *o
	others.End = ""
	return startRequest{
		hasFile:         o.File != "",
		resume:          o.Resume,
		from:            o.From,
		picksCheckpoint: o.At != saved.Latest,
		setsEnd:         o.End != "",
		changesResults:  others.changesResults(),
	}
}

// continuesDirectory reports whether the options ask for the run that is in the run directory.
func (o *Options) continuesDirectory() bool {
	if o.File == "" {
		return o.From == ""
	}
	return o.Resume && saved.HoldsRun(o.Data)
}

func (w *workspace) gather(ctx context.Context) (f startFacts, err error) {
	switch {
	case w.continuesDirectory():
		return w.gatherStored(ctx)
	case w.File == "":
		return f, nil // The archive is read when it is restored.
	}
	// The user may refuse the plan before the archive is asked, which can be slow.
	if err := w.accept(w.plan); err != nil || w.Data == "" {
		return f, err
	}
	f.refusal = w.plan.Refusal
	f.planned = w.plan.Saved(w.policy).Settings
	f.planned.Regions = w.Regions
	f.planned.Workers = w.Workers
	f.planned.Nodes = w.Nodes
	if f.planned.Out, err = saved.ResolveOut(w.out, w.Data); err != nil {
		return f, err
	}
	if w.policy.Archive != "" {
		f.archived, err = w.findArchived(ctx, f.planned)
	}
	return f, err
}

// findArchived returns the run in the archive of the policy, or nil if there is none.
func (w *workspace) findArchived(ctx context.Context, planned saved.Settings) (*archivedRun, error) {
	found, err := saved.LookAt(ctx, w.policy.Archive)
	if err != nil || found == nil {
		return nil, err
	}
	a := &archivedRun{Archived: *found, location: w.policy.Archive}
	if a.Settings.ID == planned.ID {
		return a, nil
	}
	if a.bundle, err = saved.ArchivedBundle(ctx, a.location); err != nil {
		return nil, err
	}
	run := a.Settings.Identity(a.bundle)
	_, a.mismatch = w.plan.Match(ctx, run, w.Models)
	if a.mismatch != nil && w.Resume && w.differsInEndAlone(run) {
		a.mismatch = nil // The end is judged once the run is in the run directory.
	}
	return a, nil
}

func (w *workspace) differsInEndAlone(run scenario.Identity) bool {
	return plan.DiffersInEndAlone(run, w.plan.Identity(w.Models), w.plan.Program.End)
}

// gatherStored opens the run directory as w.dir, and describes its run.
func (w *workspace) gatherStored(ctx context.Context) (f startFacts, err error) {
	if w.dir, err = saved.Open(w.Data, true); err != nil {
		return f, err
	}
	how, err := w.howToResume()
	if err != nil {
		return f, err
	}
	settings, uncorrected, err := w.findCorrection(ctx, how)
	if err != nil {
		return f, err
	}
	run := &storedRun{dir: *w.dir, isFinished: w.dir.Finished(), uncorrected: uncorrected}
	run.dir.Settings = settings
	run.end, err = w.findAskedEnd(ctx, &run.dir)
	return startFacts{stored: run}, err
}

// findCorrection returns the settings of the stored run under the corrections of this program. work
// is nil unless the run has work that must be computed again.
func (w *workspace) findCorrection(
	ctx context.Context, how saved.Resume,
) (s saved.Settings, work *saved.Uncorrected, _ error) {
	d := w.dir
	was, hasWork := d.StoredWork()
	mayBeAffected := func(m sim.Model) bool {
		return m.Name == d.Settings.Model && was.Stored(m, nil).Edition(&sim.Program{Model: m}) < compat.Current
	}
	if !slices.ContainsFunc(w.Models, mayBeAffected) {
		return d.Settings, nil, nil
	}
	p, err := outlines(w.Models).Load(ctx, d)
	if err != nil || !p.IsAffected(was) {
		return d.Settings, nil, err
	}
	if err := d.MergePending(ctx, how, w.Notify); err != nil {
		return s, nil, err
	}
	if work, err = d.ReadUncorrected(how.Out); err != nil {
		return s, nil, err
	}
	s = d.Settings
	decision := p.Decide(was, work.Gate.HasRolled())
	if decision.Action != compat.Repeat {
		return s, nil, nil // The spot check says that the results are mixed.
	}
	s.Rules = max(s.Rules, ruleset.Spared)
	s.Hash = p.HexHash()
	s.Declarations = p.Declarations
	if !hasWork {
		return s, nil, nil
	}
	s.Corrected = decision.Line(work.Folder)
	return s, work, nil
}

// findAskedEnd sets up the run in d with its own end and with the asked one. It returns nil if the
// options ask for none.
func (w *workspace) findAskedEnd(ctx context.Context, d *saved.Dir) (*askedEnd, error) {
	options, err := w.optionsOfOtherEnd(d)
	if options == nil {
		return nil, err
	}
	was, err := outlines(w.Models).Load(ctx, d)
	if err != nil {
		return nil, err
	}
	trial := *d
	override(&trial.Settings, options)
	later, err := outlines(w.Models).Unpack(ctx, &trial)
	if err != nil {
		return nil, err
	}
	trial.Settings.Hash = later.HexHash()
	trial.Settings.Declarations = later.Declarations
	end := &askedEnd{
		stored:          was.Program.End,
		asked:           later.Program.End,
		settings:        trial.Settings,
		hasParticipants: len(was.Spec.Participants) > 0,
		dependsOnEnd:    was.Program.DependsOnEnd(),
	}
	if !d.Finished() {
		end.obstacle = plan.CheckLaterEnd(was, later)
		return end, nil
	}
	end.obstacle = plan.CheckSameRun(was.Scenario, later.Scenario)
	end.summary, err = d.Summary()
	return end, err
}

// optionsOfOtherEnd returns the options that give the run in d another end, or nil. For the resume
// of an unfinished run, the end is an override like any other.
func (w *workspace) optionsOfOtherEnd(d *saved.Dir) (*Options, error) {
	if w.plan == nil && d.Finished() {
		return w.endOptions(), nil
	}
	if w.plan == nil || w.plan.HexHash() == d.Settings.Hash {
		return nil, nil
	}
	run, err := identityOf(d)
	if err != nil || !w.differsInEndAlone(run) {
		return nil, err
	}
	return &Options{End: cmp.Or(w.End, plan.EndText(w.plan.Program.End))}, nil
}

// endOptions returns only the options that set the end, or nil if there are none.
func (o *Options) endOptions() *Options {
	var only Options
	only.End = o.End
	only.Set = slices.DeleteFunc(slices.Clone(o.Set), func(set string) bool {
		path, _, _ := strings.Cut(set, "=")
		return strings.TrimSpace(path) != "end"
	})
	if only.End == "" && len(only.Set) == 0 {
		return nil
	}
	return &only
}
