package session

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"time"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/paging"
	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/internal/sizing/footprint"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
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
	// continues is the summary of the finished run that this one continues to a later end, or nil.
	continues *summary.Summary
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
	// uncorrected is the earlier work of a run that this process begins to compute again, or nil.
	uncorrected *saved.Uncorrected
	// acceptWarnings is the list in the scenario file of a command that continues a stored run, or
	// nil. It replaces the stored list.
	acceptWarnings *[]string
}

// open prepares a new or resumed run, up to its first event. A refusal changes nothing.
func (w *workspace) open(ctx context.Context) (err error) {
	if w.plan != nil {
		w.plan.SetGoverned(w.plan.WantsGovernor())
		return nil
	}
	switch err := w.check(); {
	case err != nil:
		return err
	case w.From != "":
		return w.restore(ctx, w.From, "")
	case w.File == "":
		return w.resume(ctx)
	}
	if w.policy, err = w.Options.policy(saved.DefaultPolicy()); err != nil {
		return err
	}
	w.out = cmp.Or(w.Out, filepath.Join("out", ScenarioName(w.File)))
	if w.plan, err = w.newPlan(ctx); err != nil {
		return err
	}
	w.plan.Repeats(w.repeatedDigest())
	w.plan.SetGoverned(w.plan.WantsGovernor())
	switch err := w.plan.Check(); {
	case err != nil:
		return err
	case w.Data != "" && w.Resume && saved.HoldsRun(w.Data):
		return w.resume(ctx)
	}
	switch err := w.accept(w.plan); {
	case err != nil:
		return err
	case w.Data == "":
		if err := w.lockOutput(); err != nil {
			return err
		}
		return w.beginOutput()
	}
	return w.createRun(ctx)
}

// newPlan sets up the scenario file, and packs it only if something will set it up again.
func (w *workspace) newPlan(ctx context.Context) (_ *plan.Plan, err error) {
	request := w.request()
	request.Ledger = w.ledger
	request.MayContinue = w.Resume && w.Data != "" && (w.policy.Archive != "" || saved.HoldsRun(w.Data))
	request.Observer = w.observer(w.Nodes)
	switch request.Paging, err = w.openPaging(w.settingsAtFirst(), w.Nodes); {
	case err != nil:
		return nil, err
	case w.Nodes > 0:
		return request.Pack(ctx, plan.Outline)
	case w.Data != "" && w.Resume && saved.HoldsRun(w.Data): // it is only compared with that run
		return request.Pack(ctx, plan.Outline)
	case w.Data == "" && w.View == nil:
		return request.Load(ctx, nil)
	}
	return request.Pack(ctx, nil)
}

// createRun creates the run directory of a new run.
func (w *workspace) createRun(ctx context.Context) (err error) {
	s := w.plan.Saved(w.policy).Settings
	s.Regions = w.Regions
	s.Workers = w.Workers
	s.Nodes = w.Nodes
	if s.Out, err = saved.ResolveOut(w.out, w.Data); err != nil {
		return err
	}
	if where := w.policy.Archive; where != "" {
		switch found, err := saved.LookAt(ctx, where); {
		case err != nil:
			return err
		case found == nil:
		case found.Settings.ID != s.ID:
			return w.adoptArchived(ctx, found, s)
		case w.Resume && found.Checkpoints > 0 && found.Settings.Hash == s.Hash:
			return w.restore(ctx, where, s.Out)
		case w.Resume && found.Checkpoints == 0:
			s.After = found.After
		case found.After > 0:
			return usage.Wrap(&saved.AheadError{Where: where, Number: found.After})
		}
	}
	if w.plan.Refusal != nil {
		return w.plan.Refusal
	}
	if err := w.beginDir(ctx, s, w.plan.Bundle); err != nil {
		return err
	}
	if err := w.spotCheck(ctx, nil); err != nil {
		return err
	}
	if err := w.beginOutput(); err != nil {
		return err
	}
	return w.openWriter(ctx, true)
}

// beginDir creates the run directory, with the large tables of the plan.
func (w *workspace) beginDir(ctx context.Context, s saved.Settings, bundle []byte) (err error) {
	if w.dir, err = saved.Create(w.Data, w.Fresh, w.lockOutput); err != nil {
		return err
	}
	w.dir.Disk = w.Disk
	if err := w.plan.KeepTables(ctx, w.dir); err != nil {
		return err
	}
	return w.dir.Begin(s, bundle)
}

// restore creates the run directory from an archive and resumes the run there. The recorded files
// go to out, or into the run directory if that is empty.
func (w *workspace) restore(ctx context.Context, where, out string) error {
	m, err := saved.Restore(ctx, where, w.At, w.Data, func(d *saved.Dir) (err error) {
		if d.Settings.Policy.Archive, err = saved.ResolveArchive(where, w.Data); err != nil {
			return err
		}
		trial := *d
		if err := w.askLaterEnd(ctx, &trial, w.plan); err != nil {
			return err
		}
		p, err := w.replan(ctx, &trial)
		if err == nil {
			err = w.accept(p)
		}
		if err != nil || out == "" {
			return err
		}
		d.Settings.Out = out
		return w.lockOutput()
	})
	if err != nil {
		return err
	}
	w.Notify(fmt.Sprintf("%s: checkpoint %d at %v restored from %s into %s", w.Program, m.Number, wording.SpokenTime(m.At), where, w.Data))
	return w.resume(ctx)
}

// resume opens the run directory at a checkpoint. If there is a plan already, the run must be the
// same.
func (w *workspace) resume(ctx context.Context) (err error) {
	if w.dir, err = saved.Open(w.Data, true); err != nil {
		return err
	}
	d, given := w.dir, w.plan
	if given != nil {
		w.acceptWarnings = new(given.AcceptWarnings)
	}
	how := saved.Resume{Number: w.At, Program: w.Program}
	if w.Out != "" {
		if how.Out, err = saved.ResolveOut(w.Out, w.Data); err != nil {
			return err
		}
	}
	if err := w.askRepeat(ctx, how); err != nil {
		return err
	}
	if err := w.askLaterEnd(ctx, d, given); err != nil {
		return err
	}
	if err := w.checkSameRun(ctx, given); err != nil {
		return err
	}
	d.Disk = w.Disk
	w.plan = nil
	if d.Finished() && w.continues == nil {
		if w.uncorrected == nil {
			return w.openFinished(ctx)
		}
		if err := w.checkSameResults(); err != nil {
			return err
		}
	}
	if err := d.MergePending(ctx, how, w.Notify); err != nil {
		return err
	}
	knownArchive := d.Settings.Policy.Archive
	if w.plan, err = w.replan(ctx, d); err != nil {
		return err
	}
	if given != nil {
		w.plan.AcceptWarnings = given.AcceptWarnings
	}
	if err := w.accept(w.plan); err != nil {
		return err
	}
	if given != nil && (given.Pace != w.plan.Pace || !sameRecording(given, w.plan)) {
		w.Notify(fmt.Sprintf("%s has different pace or recording settings than when the run started; the change is ignored: "+
			"use --pace, --record or --set", w.File))
	}
	w.policy = d.Settings.Policy
	w.out = cmp.Or(how.Out, d.Out())
	how.End = w.plan.Program.End
	if w.start, err = w.findStart(ctx, how); err != nil {
		return err
	}
	if err := w.spotCheck(ctx, cmp.Or(w.start.Sample, spotcheck.ForRepeat(d.Settings.Corrected))); err != nil {
		return err
	}
	if err := w.checkRecording(); err != nil {
		return err
	}
	if err := w.readGate(); err != nil {
		return err
	}
	if err := w.lockStoredOutput(); err != nil {
		return err
	}
	// A restart with the same command must not fail because the archive is down.
	needsArchive := w.Checkpoints.Archive != "" && (given == nil || w.policy.Archive != knownArchive)
	return w.beginResume(ctx, how, needsArchive)
}

// beginResume makes the changes on disk with which a run goes on from w.start.
func (w *workspace) beginResume(ctx context.Context, how saved.Resume, needsArchive bool) error {
	d := w.dir
	if w.uncorrected != nil {
		if err := d.Keep(w.uncorrected); err != nil {
			return err
		}
		if err := d.Unfinish(); err != nil {
			return err
		}
	}
	if err := w.beginOutput(); err != nil {
		return err
	}
	if how.Out != "" && !d.WritesTo(how.Out) {
		d.Settings.Out = how.Out
	}
	if err := d.Rewind(w.start); err != nil {
		return err
	}
	if err := w.openWriter(ctx, needsArchive); err != nil {
		return err
	}
	if err := w.announceStart(); err != nil {
		return err
	}
	return usage.Wrap(d.SaveSettings())
}

// describeStart says from when a resumed run continues.
func (w *workspace) describeStart() string {
	if m := w.start.Manifest; m != nil {
		return fmt.Sprintf("resuming from checkpoint %d at %v", m.Number, wording.SpokenTime(w.start.At))
	}
	return "resuming from the start, because the run has no usable checkpoint"
}

func (w *workspace) openWriter(ctx context.Context, needsArchive bool) (err error) {
	run := w.plan.Saved(w.policy)
	run.Settings = w.dir.Settings
	w.closing = w.plan.TakesClosing()
	run.Closing = w.closing
	if w.writer, err = w.dir.NewWriter(run, w.start, w.Notify); err != nil {
		return err
	}
	return w.writer.OpenArchive(ctx, needsArchive)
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
		err = cmp.Or(err, w.outLock.Close())
	}
	if w.dir != nil {
		defer watchSlow("run directory "+w.Data+" is being closed", "", w.Notify)()
		err = cmp.Or(err, w.dir.Close())
	}
	return err
}
