package session

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/filelock"
	"github.com/simnode/simnode/internal/formats/written"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/session/supervisor"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

// This file takes the output directory of a run on this machine from its lock to its new results.

// lockOutput checks that the run can write its output directory, and locks other runs out of it.
// takesOver is that of saved.Claimant. It changes no file that was there.
func (w *workspace) lockOutput(takesOver bool) (err error) {
	reading := plan.Reading{IsStored: w.File == "", Files: w.Internal.Reads}
	if err := w.plan.CheckOutput(w.out, reading); err != nil {
		return err
	}
	if err := w.checkProfile(); err != nil {
		return err
	}
	if w.outLock != nil || w.plan.Level < record.Summary {
		return nil
	}
	if w.outLock, err = saved.LockOutput(w.out); err != nil {
		return err
	}
	filelock.Warn(w.outLock, w.Notify)
	if w.keptBefore, err = written.KeptInputs(w.out); err != nil {
		return usage.Wrap(err)
	}
	return saved.CheckClaim(w.out, saved.Claimant{Data: w.Data, StartsOver: w.Fresh, TakesOver: takesOver})
}

// lockNewOutput is lockOutput for a run that begins, and makes its last checks.
func (w *workspace) lockNewOutput(ctx context.Context) error {
	// The run may have lost its directory before its first checkpoint has reached the archive.
	takesOver := w.Resume && w.policy.Archive != ""
	if err := w.lockOutput(takesOver); err != nil {
		return err
	}
	if w.outLock != nil {
		if err := written.CheckBegin(w.out); err != nil {
			return usage.Wrap(err)
		}
	}
	return saved.CheckArchive(ctx, w.policy.Archive)
}

// lockStoredOutput is lockOutput for a resume, which takes another run's output directory only if
// the user names it.
func (w *workspace) lockStoredOutput() error {
	if w.Out == "" && w.plan.Level >= record.Summary {
		if owner := w.otherOwner(); owner != "" && saved.HasResults(w.out) {
			return w.dir.Errorf("%s holds the results of the run in %s: %w", w.out, owner, diagnosis.OtherOut())
		}
		if place := w.dir.OtherPlaceOfOut(); place != "" {
			return w.dir.Errorf("the run has written to %s, and may have been moved or copied together with %s: "+
				"name its output directory with --out", w.out, place)
		}
	}
	return w.lockOutput(!w.dir.Finished() && w.dir.WritesTo(w.out))
}

// claimOutput makes the locked output directory this run's.
func (w *workspace) claimOutput() error {
	if w.outLock == nil {
		return nil
	}
	supervisor.RemoveLeftovers(w.out)
	return saved.ClaimOutput(w.out, w.Data)
}

// beginOutput sets w.work.
func (w *workspace) beginOutput() (err error) {
	if w.plan.Level < record.Summary {
		return nil
	}
	var work string
	if w.dir == nil {
		work, err = written.Begin(w.out, nil)
	} else {
		work, err = w.dir.BeginOutput(w.start, w.out)
	}
	if err != nil {
		return usage.Wrap(err)
	}
	if err := w.claimOutput(); err != nil { // A resume that is refused must not have taken the directory.
		return err
	}
	w.work = work
	return usage.Wrap(w.plan.KeepEarlierTable(w.out, work))
}

// isAside reports whether the run records beside earlier results.
func (w *workspace) isAside() bool { return w.work != "" && w.work != w.out }

// finishOutput puts the results of a run that has a summary in the place of the earlier ones,
// unless a participant's failure has ended the run.
func (w *workspace) finishOutput(s *summary.Summary) error {
	if w.dir != nil { // Once the run counts as finished, a kill cannot make it miss its files.
		defer watchSlow("the run's final state is being written", "", w.Notify)()
		if err := w.dir.Finish(s); err != nil || w.isAside() {
			return err
		}
	}
	if w.work == "" {
		return nil
	}
	if !w.isAside() {
		return cmp.Or(written.CheckPlaced(w.work, baseNames(s.Outputs)), written.RemoveUnlisted(w.work))
	}
	where, err := w.work, error(nil)
	if !s.Interrupted || !w.hasFailedParticipant {
		where, err = written.Deliver(w.work, w.out)
	}
	if where == "" || where == w.out {
		return err
	}
	w.keptIn = where
	if err == nil {
		w.reportAside()
	}
	return cmp.Or(err, renameOutputs(s, where))
}

// reportAside says where the files of a run are that has not got to its end, if it has left any
// beside earlier results.
func (w *workspace) reportAside() {
	if !w.isAside() {
		return
	}
	entries, _ := os.ReadDir(w.work)
	if len(entries) == 1 { // It has only its record.
		_ = written.ClearAside(w.out) // The next run tries again.
		return
	}
	w.Notify(fmt.Sprintf("%s keeps its earlier results; the files of this run are in %s", w.out, w.work))
}

// reportKeptInputs says where the recorded inputs of earlier runs have gone.
func (w *workspace) reportKeptInputs() {
	folders, _ := written.KeptInputs(w.out) // Only the message is lost.
	for _, folder := range folders {
		if !slices.Contains(w.keptBefore, folder) {
			w.Notify("the recorded inputs of an earlier run are kept in " + folder)
		}
	}
}

// renameOutputs makes a summary, and its file, name the directory in which the results have stayed.
func renameOutputs(s *summary.Summary, dir string) error {
	for i, name := range baseNames(s.Outputs) {
		s.Outputs[i] = filepath.Join(dir, name)
	}
	text, err := s.JSON()
	if err != nil {
		return err
	}
	return summary.WriteFile(dir, summary.File, text)
}

func baseNames(paths []string) (names []string) {
	for _, path := range paths {
		names = append(names, filepath.Base(path))
	}
	return names
}
