package session

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/simnode/simnode/internal/base/oserror"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/internal/formats/written"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/summary"
)

// This file handles a run that had already finished, and gives it the results of this program.

// newResultsName is the folder in the output directory that holds new results until all are there.
const newResultsName = ".new-results"

// openFinished makes sure that the stored summary has this program's results, or else says why not.
func (w *workspace) openFinished(ctx context.Context) error {
	d := w.dir
	stored, err := d.Summary()
	if err != nil {
		return err
	}
	if err := w.checkOutOfFinished(stored); err != nil {
		return err
	}
	was := d.FinalSample()
	if was == nil || was.HasOwnResults() {
		return nil
	}
	if d.RecordingDir() != d.Out() { // A kill has interrupted the delivery of its results.
		if err := d.Tidy(stored); err != nil {
			return err
		}
	}
	p, err := outlines(w.Models).Load(ctx, d)
	if err != nil {
		return err
	}
	from, why := w.findClosing(ctx, p, stored)
	if why != nil {
		return w.keepResults(ctx, p, was, why)
	}
	verdict, err := p.CheckNewResults(ctx, was)
	if err != nil {
		return w.reportCheck("", err)
	}
	if err := w.replaceResults(ctx, p, from, stored, verdict.Change.IsEdit()); err != nil {
		return fmt.Errorf("%w; the run in %s keeps its stored results", err, w.Data)
	}
	return w.reportCheck(verdict.Note, nil)
}

// checkOutOfFinished accepts another output directory only if the user has moved or copied the
// files there.
func (w *workspace) checkOutOfFinished(stored *summary.Summary) (err error) {
	d := w.dir
	if w.Out == "" || d.WritesTo(w.Out) {
		return nil
	}
	was := d.Out()
	if d.Settings.Out, err = saved.ResolveOut(w.Out, w.Data); err != nil || d.HasOutput(stored) {
		return err
	}
	return d.Errorf("the run has finished and its files are in %s: copy them from there to %s",
		was, w.Out)
}

// otherOwner returns the run directory to which the output directory belongs, or "" if that is this
// one or none. A copy of a run directory still names the output directory of the original.
func (w *workspace) otherOwner() string {
	owner := saved.OutputOwner(w.dir.Out())
	theirs, err := os.Stat(owner)
	if own, _ := os.Stat(w.Data); err != nil || os.SameFile(own, theirs) {
		return ""
	}
	return owner
}

// findClosing returns the closing checkpoint, and locks the output directory. An error is the
// reason why the run cannot get new results.
func (w *workspace) findClosing(
	ctx context.Context, p *plan.Plan, stored *summary.Summary,
) (from saved.Point, err error) {
	d := w.dir
	hasFiles := len(stored.Outputs) > 0
	switch owner := w.otherOwner(); {
	case !d.CanContinue():
		return from, plan.ErrNoClosing
	case hasFiles && !d.HasOutput(stored):
		return from, fmt.Errorf("its files are not in %s any more: name their place with --out", d.Out())
	case hasFiles && owner != "":
		return from, fmt.Errorf("%s belongs to the run in %s: copy it, and name the copy with --out",
			d.Out(), owner)
	}
	if from, err = p.FindClosing(ctx, d); err != nil || !hasFiles {
		return from, err
	}
	if err := p.CheckOutput(d.Out(), plan.Reading{IsStored: true}); err != nil {
		return from, err
	}
	if w.outLock, err = saved.LockOutput(d.Out()); err != nil {
		return from, err
	}
	return from, saved.CheckClaim(d.Out(), saved.Claimant{Data: w.Data})
}

func (w *workspace) keepResults(
	ctx context.Context, p *plan.Plan, was *spotcheck.Sample, why error,
) error {
	verdict, err := p.KeepResults(ctx, was, why)
	if err != nil {
		return w.reportCheck("", err)
	}
	w.staleResults = p.Uncorrected
	if verdict.Change != nil {
		w.staleResults = warning.Mark(warning.OtherProgram, "", verdict.Change.String())
	}
	return w.reportCheck(verdict.Note, nil)
}

// replaceResults computes the results beside the stored ones, and replaces those only if that has
// succeeded. isEdit is set if the model's declarations have changed.
func (w *workspace) replaceResults(
	ctx context.Context, p *plan.Plan, from saved.Point, stored *summary.Summary, isEdit bool,
) error {
	d := w.dir
	settings, out := d.Settings, d.Out()
	scratch, err := scratchFor(out, stored)
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	var s *summary.Summary
	var recorded []string
	if err = cmp.Or(d.Rewind(from), d.CopyRecorded(from, scratch)); err == nil {
		d.Settings.Out = scratch
		s, recorded, err = p.NewResults(ctx, d, from, stored, out)
	}
	d.Settings = settings
	if err != nil {
		return err
	}
	if len(s.Outputs) > 0 {
		// The checkpoints rely on the bytes of the recorded files.
		staying := recorded
		if asrun.Check(out) != nil { // The user has edited the scenario's copy.
			staying = append(staying, asrun.Names(out)...)
		}
		err := errors.Join(moveNewFiles(scratch, out, s, staying), saved.ClaimOutput(out, w.Data))
		if err != nil {
			return err
		}
		removeOldFiles(out, stored, s, isEdit)
	}
	if err := d.SaveSettings(); err != nil {
		return err
	}
	return d.Finish(s)
}

// scratchFor returns an empty directory from which files can be moved to out.
func scratchFor(out string, stored *summary.Summary) (string, error) {
	if len(stored.Outputs) == 0 {
		return os.MkdirTemp("", "simnode-results-")
	}
	scratch := filepath.Join(out, newResultsName)
	return scratch, errors.Join(os.RemoveAll(scratch), os.Mkdir(scratch, 0o777))
}

// moveNewFiles moves the files of a summary into their places, all or none. It does not
// replace the files that are named in staying.
func moveNewFiles(from, out string, s *summary.Summary, staying []string) error {
	names := slices.DeleteFunc(baseNames(s.Outputs), func(name string) bool {
		_, err := os.Stat(filepath.Join(out, name))
		return !oserror.IsAbsent(err) && slices.Contains(staying, name)
	})
	return written.Replace(from, out, names)
}

// removeOldFiles removes the pictures and files that the model no longer writes. After an edit of
// its declarations, any file but a picture may hold a table that was dropped, and stays.
func removeOldFiles(out string, stored, s *summary.Summary, isEdit bool) {
	for _, path := range stored.Outputs {
		path = filepath.Join(out, filepath.Base(path))
		if !slices.Contains(s.Outputs, path) && (!isEdit || filepath.Ext(path) == ".svg") {
			_ = written.Remove(out, filepath.Base(path)) // the summary does not list it
		}
	}
}

// finishedBefore returns the summary of a run that had already finished.
func (w *workspace) finishedBefore() (*summary.Summary, error) {
	d := w.dir
	s, err := d.Summary()
	if err != nil {
		return nil, err
	}
	if w.staleResults != "" {
		s.AddWarnings(w.staleResults)
	}
	where := "its results are not in " + d.Out() + " any more"
	if len(s.Outputs) == 0 {
		where = "it recorded nothing"
	} else if d.HasOutput(s) {
		where, err = "its results are in "+d.Out(), d.Tidy(s)
	}
	w.Notify(fmt.Sprintf("%s: the run in %s already finished at %v; %s", w.Program, d.Path, s.End, where))
	return s, err
}
