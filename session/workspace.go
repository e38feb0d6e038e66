package session

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/paging"
	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/sizing/footprint"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

// workspace is what a run on this machine holds while a backend executes it: its plan, its
// directories and its starting point.
type workspace struct {
	Options
	model modelWatch
	// plan is nil for a run that had already finished.
	plan   *plan.Plan
	policy saved.Policy
	// out is the output directory as it is shown to the user.
	out     string
	outLock io.Closer
	// work is the directory in which the run records; see written.Begin. It is empty if the run
	// records nothing.
	work string
	// keptIn is work if the results have stayed there, beside earlier ones, and otherwise empty.
	keptIn string
	// keptBefore is written.KeptInputs of out when the run has locked it.
	keptBefore []string
	// hasFailedParticipant is set if plan.ErrParticipantFailed has stopped the run.
	hasFailedParticipant bool
	// paging is nil unless the run pages in this process.
	paging *paging.File
	// alarm is nil until the run is being set up.
	alarm *footprint.Alarm
	// dir and writer are nil without a run directory.
	dir    *saved.Dir
	writer *saved.Writer
	start  saved.Point
	// closing is saved.Run.Closing.
	closing bool
	// committed is the last time that Options.Advanced was given.
	committed sim.Time
	// gate is nil without participants and without a governor.
	gate *localGate
	// resumedGate is the state with which that gate opens, or nil for a new run.
	resumedGate *gate.State
	// ledger times the run. It is nil without Options.Scaling.
	ledger *parallel.Ledger
	// abandoned is set if the engine did not stop in time and still uses the workspace.
	abandoned bool
	// origin is the job of a view that is run again. Such a run, like one from the editor, comes with
	// its plan, and has no directories.
	origin string
	// staleResults is the warning for a finished run that keeps the results of an uncorrected model.
	staleResults string
	// acceptWarnings is the list in the scenario file of a command that continues a stored run, or
	// nil. It replaces the stored list.
	acceptWarnings *[]string
}

// refused returns the error for a run that could not be opened, or was stopped meanwhile.
func (w *workspace) refused(ctx context.Context, err error) error {
	if ctx.Err() == nil {
		return cmp.Or(w.pagingFailure(), err)
	}
	if call := w.model.here.Load(); call != nil {
		w.Notify(diagnosis.WarningMark + call.String())
	}
	switch {
	case w.Resume:
		return &StoppedError{w.Program + ": stopped while setting up", "the same command"}
	case w.dir != nil && saved.HoldsRun(w.Data):
		return &StoppedError{w.Program + ": stopped while setting up", w.resumeCommand()}
	}
	return ErrNotStarted
}

// conclude completes the archive within the remaining grace period, and records how the backend
// ended.
func (w *workspace) conclude(s *summary.Summary, err error, grace time.Duration) (*summary.Summary, error) {
	if w.dir != nil && !w.abandoned {
		w.writer.CloseArchive(grace)
	}
	if err == nil {
		return s, w.finishOutput(s)
	}
	if !w.abandoned {
		w.reportAside()
	}
	if w.dir == nil {
		return s, err
	}
	newest := w.writer.Newest()
	switch {
	case errors.Is(err, errSuspended) && newest != nil:
		return nil, &StoppedError{fmt.Sprintf("stopped at %v, checkpoint %d", wording.SpokenTime(newest.At), newest.Number), w.resumeAfterStop()}
	case errors.Is(err, errSuspended), errors.Is(err, ErrNotStarted):
		err = errors.New("stopped before the first event")
	case !errors.As(err, new(unsavedError)):
		return nil, err
	}
	next := "there is no checkpoint yet, so the run will start over"
	if newest != nil {
		next = fmt.Sprintf("the newest checkpoint is %d at %v", newest.Number, wording.SpokenTime(newest.At))
	}
	return nil, &StoppedError{fmt.Sprintf("%v; %s", w.model.explain(err), next), w.resumeAfterStop()}
}

func (w *workspace) close() (err error) {
	if w.abandoned {
		return nil // the locks last as long as the process
	}
	if w.writer != nil {
		w.writer.CloseArchive(0)
	}
	err = w.gate.close()
	if w.outLock != nil {
		if w.work != "" {
			w.reportKeptInputs()
		}
		err = cmp.Or(err, w.outLock.Close())
	}
	if w.dir != nil {
		defer watchSlow("run directory "+w.Data+" is being closed", "", w.Notify)()
		err = cmp.Or(err, w.dir.Close())
	}
	return err
}
