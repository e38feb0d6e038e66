package session

import (
	"context"
	"fmt"
	"strconv"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/usage"
)

func identityOf(d *saved.Dir) (scenario.Identity, error) {
	bundle, err := d.Bundle()
	run := d.Settings.Identity(bundle)
	run.Options.Tables = d.Tables()
	return run, err
}

// checkSameRun returns an error unless given is nil or the run in the run directory.
func (w *workspace) checkSameRun(ctx context.Context, given *plan.Plan) error {
	if given == nil {
		return nil
	}
	d := w.dir
	run, err := identityOf(d)
	if err != nil {
		return err
	}
	note, err := given.Match(ctx, run, w.Models)
	if err != nil {
		how := strconv.Quote("resume " + usage.Quote(d.Path))
		if given.Model.Name == d.Settings.Model && given.Model.Version != d.Settings.ModelVersion {
			how = "the program that started it"
		}
		return d.Errorf("it contains another run, of %s (model %s; %v): %w needs the same model, "+
			"seed, parameters and input files, and no earlier end; continue that run with %s, "+
			"start over with %w, or choose another directory",
			d.Settings.Name, d.Settings.Model, err, diagnosis.Flag("--resume"), how, diagnosis.Flag("--fresh"))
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
	_, err = w.plan.Match(ctx, s.Identity(bundle), w.Models)
	if err != nil && w.Resume && plan.DiffersInEndAlone(s.Identity(bundle), w.plan.Identity(w.Models), w.plan.Program.End) {
		err = nil // askLaterEnd decides
	}
	switch {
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
