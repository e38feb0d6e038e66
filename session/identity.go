package session

import (
	"context"
	"fmt"
	"slices"

	"github.com/simnode/simnode/archive"
	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/saved"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// Identity returns what identifies the run of a packed plan among the given models.
func (p *Plan) Identity(models []sim.Model) scenario.Identity {
	return scenario.Identity{Bundle: p.Bundle, Options: p.options(models), Hash: p.hash(),
		ModelVersion: p.Model.Version, Declarations: p.Declarations}
}

// match is scenario.Match for a plan. It returns ErrNotStarted as soon as ctx is done.
func (w *workspace) match(ctx context.Context, run scenario.Identity, given *Plan) (string, error) {
	var note string
	own := given.Identity(w.Models)
	_, err := interruptibly(ctx, given.Name, func() (_ *Plan, err error) {
		note, err = scenario.Match(run, own, scenario.SameResults)
		return nil, err
	})
	if err != nil {
		return "", err
	}
	return note, nil
}

// checkSameRun returns an error unless given is nil or the run in the run directory.
func (w *workspace) checkSameRun(ctx context.Context, given *Plan) error {
	if given == nil {
		return nil
	}
	d := w.dir
	bundle, err := d.Bundle()
	if err != nil {
		return err
	}
	run := d.Settings.Identity(bundle)
	run.Options.Tables = d.Tables()
	note, err := w.match(ctx, run, given)
	if err != nil {
		return d.Errorf("it contains another run, of %s (model %s; %v): --resume needs the same model, "+
			"seed, end, parameters and input files; continue that run with %q, start over with --fresh, "+
			"or choose another directory",
			d.Settings.Name, d.Settings.Model, err, "resume "+usage.Quote(d.Path))
	}
	if note != "" && d.Finished() { // Any other run has it among its warnings.
		w.Notify(fmt.Sprintf("%s: %s: %s", w.Program, w.Data, note))
	}
	return nil
}

// adoptArchived continues the run in the archive if it is that of the plan, although its ID is not
// that of own, the settings of a new run.
func (w *workspace) adoptArchived(ctx context.Context, found *saved.Archived, own saved.Settings) error {
	where := w.policy.Archive
	bundle, err := saved.ArchivedBundle(ctx, where)
	if err != nil {
		return err
	}
	s := found.Settings
	other := &archive.OtherRunError{Where: found.Where, Have: s.ID, Want: own.ID}
	switch _, err := w.match(ctx, s.Identity(bundle), w.plan); {
	case err != nil:
		return usage.Errorf("%w (%v)", other, err)
	case w.Resume && found.Checkpoints > 0:
		return w.restore(ctx, where, own.Out)
	case !w.Resume && found.After > 0:
		return usage.Wrap(&saved.AheadError{Where: where, Number: found.After})
	}
	// Without a checkpoint the run starts over, but an archive never changes its scenario.
	s.Out = own.Out
	s.Policy = own.Policy
	s.Participants = own.Participants
	s.After = found.After
	if err := w.beginDir(ctx, s, bundle); err != nil {
		return err
	}
	if err := w.dir.Close(); err != nil {
		w.dir = nil
		return err
	}
	return w.resume(ctx)
}

// loadWithOverrides is loadSaved for settings whose overrides a repeated command has replaced. It
// goes back to those of before unless the results are the same: one may have moved into the file.
func loadWithOverrides(
	ctx context.Context, d *saved.Dir, before saved.Settings, models []sim.Model, keep sim.Keep,
	team parallel.Team,
) (*Plan, error) {
	s := &d.Settings
	if s.Seed == before.Seed && s.End == before.End && slices.Equal(s.Set, before.Set) {
		return loadSaved(ctx, d, models, keep, team)
	}
	bundle, err := d.Bundle()
	if err != nil {
		return nil, err
	}
	given := s.Identity(bundle)
	given.Options.Models = models
	if _, err := scenario.Match(before.Identity(bundle), given, scenario.SameValues); err == nil {
		return loadSaved(ctx, d, models, keep, team)
	}
	if p, err := unpackSaved(ctx, d, models, keep, team); err == nil && p.hash() == s.Hash {
		return p, nil
	}
	s.Seed = before.Seed
	s.End = before.End
	s.Set = before.Set
	return loadSaved(ctx, d, models, keep, team)
}
