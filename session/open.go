package session

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"

	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/usage"
)

// open prepares a new or resumed run, up to its first event. A refusal changes nothing.
func (w *workspace) open(ctx context.Context) error {
	if w.plan != nil {
		w.plan.SetGoverned(w.plan.WantsGovernor())
		return nil
	}
	if err := w.check(); err != nil {
		return err
	}
	if w.File != "" {
		if err := w.planFile(ctx); err != nil {
			return err
		}
	}
	facts, err := w.gather(ctx)
	if err != nil {
		return err
	}
	return w.begin(ctx, facts)
}

// begin chooses the start, and carries it out.
func (w *workspace) begin(ctx context.Context, facts startFacts) error {
	s, err := chooseStart(w.startRequest(), facts)
	if err != nil {
		return err
	}
	switch s.kind {
	case newRun:
		return w.createRun(ctx, s.settings)
	case resumed, extended, computedAgain, finished:
		return w.openStored(ctx, s)
	case restored:
		err = w.restore(ctx, s.archive, s.settings.Out)
	case adopted:
		err = w.adopt(ctx, s.settings, facts.archived.bundle)
	}
	if err != nil {
		return err
	}
	if facts, err = w.gatherStored(ctx); err != nil {
		return err
	}
	return w.begin(ctx, facts)
}

// planFile sets the policy, the output directory and the plan of the scenario file.
func (w *workspace) planFile(ctx context.Context) (err error) {
	if w.policy, err = w.Options.policy(saved.DefaultPolicy()); err != nil {
		return err
	}
	w.out = cmp.Or(w.Out, filepath.Join("out", ScenarioName(w.File)))
	if w.plan, err = w.newPlan(ctx); err != nil {
		return err
	}
	w.plan.Repeats(w.repeatedDigest())
	w.plan.SetGoverned(w.plan.WantsGovernor())
	return w.plan.Check()
}

// newPlan sets up the scenario file, and packs it only if something will set it up again.
func (w *workspace) newPlan(ctx context.Context) (_ *plan.Plan, err error) {
	request := w.request()
	request.Ledger = w.ledger
	request.MayContinue = w.continuesDirectory() || (w.Resume && w.policy.Archive != "")
	request.Observer = w.observer(w.Nodes)
	switch request.Paging, err = w.openPaging(w.settingsAtFirst(), w.Nodes); {
	case err != nil:
		return nil, err
	case w.Nodes > 0:
		return request.Pack(ctx, plan.Outline)
	case w.continuesDirectory(): // it is only compared with that run
		return request.Pack(ctx, plan.Outline)
	case w.Data == "" && w.View == nil:
		return request.Load(ctx, nil)
	}
	return request.Pack(ctx, nil)
}

// createRun begins the output of a new run, and its run directory if it has one.
func (w *workspace) createRun(ctx context.Context, s saved.Settings) error {
	if w.Data == "" {
		if err := w.lockNewOutput(ctx); err != nil {
			return err
		}
		return w.beginOutput()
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
	ready := func() error { return w.lockNewOutput(ctx) }
	if w.dir, err = saved.Create(w.Data, w.Fresh, ready); err != nil {
		return err
	}
	if err := w.claimOutput(); err != nil {
		return err
	}
	w.dir.Disk = w.Disk
	if err := w.plan.KeepTables(ctx, w.dir); err != nil {
		return err
	}
	return w.dir.Begin(s, bundle)
}

// adopt creates the run directory with the scenario of an archive, and leaves it closed.
func (w *workspace) adopt(ctx context.Context, s saved.Settings, bundle []byte) error {
	if err := w.beginDir(ctx, s, bundle); err != nil {
		return err
	}
	d := w.dir
	w.dir = nil
	return d.Close()
}

// restore creates the run directory from an archive, and leaves it closed. The recorded files go to
// out, or into the run directory if that is empty.
func (w *workspace) restore(ctx context.Context, where, out string) error {
	m, err := saved.Restore(ctx, where, w.At, w.Data, func(d *saved.Dir) (err error) {
		if d.Settings.Policy.Archive, err = saved.ResolveArchive(where, w.Data); err != nil {
			return err
		}
		if err := w.tryResume(ctx, *d); err != nil || out == "" {
			return err
		}
		d.Settings.Out = out
		if err := w.lockOutput(true); err != nil {
			return err
		}
		return w.claimOutput()
	})
	if err != nil {
		return err
	}
	w.Notify(fmt.Sprintf("%s: checkpoint %d at %v restored from %s into %s",
		w.Program, m.Number, wording.SpokenTime(m.At), where, w.Data))
	return nil
}

// tryResume refuses a run of an archive before its checkpoint is fetched, if its resume would.
func (w *workspace) tryResume(ctx context.Context, trial saved.Dir) error {
	end, err := w.findAskedEnd(ctx, &trial)
	if err != nil {
		return err
	}
	s, err := chooseStart(w.startRequest(), startFacts{stored: &storedRun{dir: trial, end: end}})
	if err != nil {
		return err
	}
	trial.Settings = s.settings
	p, err := w.replan(ctx, &trial)
	if err != nil {
		return err
	}
	return w.accept(p)
}

// openStored starts the run in the run directory. A scenario file must describe that run.
func (w *workspace) openStored(ctx context.Context, s start) error {
	d, given := w.dir, w.plan
	w.plan = nil
	if given != nil {
		w.acceptWarnings = new(given.AcceptWarnings)
	}
	if s.ignoresEnd {
		w.End = ""
	}
	d.Settings = s.settings
	if err := w.checkSameRun(ctx, given); err != nil {
		return err
	}
	if s.continues != nil && d.HasOutput(s.continues) {
		if err := d.Tidy(s.continues); err != nil { // in case a crash has interrupted that
			return err
		}
	}
	d.Disk = w.Disk
	if s.kind == finished {
		return w.openFinished(ctx)
	}
	return w.resume(ctx, s, given)
}

func (w *workspace) howToResume() (how saved.Resume, err error) {
	how = saved.Resume{Number: w.At, Program: w.Program}
	if w.Out != "" {
		how.Out, err = saved.ResolveOut(w.Out, w.Data)
	}
	return how, err
}

// resume sets up the stored run, and checks that it can continue. given is the plan of the scenario
// file, or nil.
func (w *workspace) resume(ctx context.Context, s start, given *plan.Plan) error {
	d := w.dir
	how, err := w.howToResume()
	if err != nil {
		return err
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
		w.Notify(fmt.Sprintf("%s has different pace or recording settings than when the run started; "+
			"the change is ignored: use --pace, --record or --set", w.File))
	}
	w.policy = d.Settings.Policy
	w.out = cmp.Or(how.Out, d.Out())
	how.End = w.plan.Program.End
	if w.start, err = w.findPoint(ctx, s.kind, how); err != nil {
		return err
	}
	sample := cmp.Or(w.start.Sample, spotcheck.ForRepeat(d.Settings.Corrected))
	if err := w.spotCheck(ctx, sample); err != nil {
		return err
	}
	if err := w.checkRecording(); err != nil {
		return err
	}
	if err := w.readGate(s); err != nil {
		return err
	}
	if err := w.lockStoredOutput(); err != nil {
		return err
	}
	// A restart with the same command must not fail because the archive is down.
	needsArchive := w.Checkpoints.Archive != "" && (given == nil || w.policy.Archive != knownArchive)
	if needsArchive {
		if err := saved.CheckArchive(ctx, w.policy.Archive); err != nil {
			return err
		}
	}
	return w.beginResume(ctx, s, how, needsArchive)
}

// findPoint is Dir.FindPoint, but returns the beginning for a run that is computed again, and for
// an extended run whose checkpoints lack their recording, or whose setup depends on the end.
func (w *workspace) findPoint(
	ctx context.Context, kind startKind, how saved.Resume,
) (saved.Point, error) {
	if kind == computedAgain {
		return saved.Point{}, nil
	}
	if kind == extended && how.Number == saved.Latest {
		if !w.dir.CanContinue() || w.plan.Program.DependsOnEnd() {
			return saved.Point{}, nil
		}
	}
	return w.dir.FindPoint(ctx, how)
}

// beginResume makes the changes on disk with which a run continues from w.start.
func (w *workspace) beginResume(
	ctx context.Context, s start, how saved.Resume, needsArchive bool,
) error {
	d := w.dir
	if s.kind == computedAgain {
		if err := d.Keep(s.uncorrected); err != nil {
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
	w.Notify(w.describeStart(s)) // Nothing may be refused afterwards.
	if s.kind == extended {
		if err := d.Reopen(); err != nil {
			return err
		}
	}
	return usage.Wrap(d.SaveSettings())
}

// describeStart says from where a stored run continues.
func (w *workspace) describeStart(s start) string {
	m := w.start.Manifest
	switch {
	case s.kind == computedAgain:
		return fmt.Sprintf("%s: %s: %s", w.Program, w.Data, w.dir.Settings.Corrected)
	case s.kind == extended:
		return fmt.Sprintf("%s: the run in %s had finished at %v, and now ends at %v; %s",
			w.Program, w.Data, s.continues.End, w.plan.Program.End, w.describeExtension())
	case m != nil:
		return fmt.Sprintf("resuming from checkpoint %d at %v", m.Number, wording.SpokenTime(w.start.At))
	}
	return "resuming from the start, because the run has no usable checkpoint"
}

func (w *workspace) describeExtension() string {
	if m := w.start.Manifest; m != nil {
		return fmt.Sprintf("it continues from checkpoint %d at %v", m.Number, wording.SpokenTime(m.At))
	}
	why := "it has kept no checkpoint with its recorded values " +
		"(as with an earlier release, or --record off)"
	if w.plan.Program.DependsOnEnd() {
		why = dependsOnEnd(w.plan.Model.Name)
	}
	return "it is computed again from its stored scenario, because " + why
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
