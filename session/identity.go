package session

import (
	"context"
	"fmt"
	"strconv"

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
