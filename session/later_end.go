package session

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
)

// This file continues a run to a later end.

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

// askLaterEnd gives the run in d the later end that the command asks for, in memory only, and sets
// w.continues if the run has finished. given is the plan of run --resume, or nil.
func (w *workspace) askLaterEnd(ctx context.Context, d *saved.Dir, given *plan.Plan) error {
	asked, err := w.askedEnd(d, given)
	if asked == nil {
		return err
	}
	was, err := outlines(w.Models).Load(ctx, d)
	if err != nil {
		return err
	}
	trial := *d
	override(&trial.Settings, asked)
	later, err := outlines(w.Models).Unpack(ctx, &trial)
	if err != nil {
		return err
	}
	if later.Program.End == was.Program.End && given == nil {
		w.End = "" // A repeated command gets the summary again.
		return nil
	}
	if d.Finished() {
		if err := w.continueFinished(was, later); err != nil || w.continues == nil {
			return err
		}
	} else if err := plan.CheckLaterEnd(was, later); err != nil {
		return d.Errorf("its run ends at %v, and cannot be continued to %v: %v: keep that end, or start "+
			"over with %w", was.Program.End, later.Program.End, err, diagnosis.Flag("--fresh"))
	}
	d.Settings = trial.Settings
	d.Settings.Hash = later.HexHash()
	d.Settings.Declarations = later.Declarations
	return nil
}

// askedEnd returns the options that give the run in d another end, or nil. For the resume of an
// unfinished run, the end is an override like any other.
func (w *workspace) askedEnd(d *saved.Dir, given *plan.Plan) (*Options, error) {
	if given == nil && d.Finished() {
		return w.endOptions(), nil
	}
	if given == nil || given.HexHash() == d.Settings.Hash {
		return nil, nil
	}
	run, err := identityOf(d)
	if err != nil || !plan.DiffersInEndAlone(run, given.Identity(w.Models), given.Program.End) {
		return nil, err
	}
	return &Options{End: cmp.Or(w.End, plan.EndText(given.Program.End))}, nil
}

// continueFinished sets w.continues if the finished run has not reached the end of later.
func (w *workspace) continueFinished(was, later *plan.Plan) error {
	d := w.dir
	finished, err := d.Summary()
	if err != nil || later.Program.End <= finished.End {
		return err
	}
	if why := w.whyNotLater(was, later, finished.End); why != "" {
		return d.Errorf("the run has finished at %v, and cannot be continued to %v: %s: "+
			"start a new run with that end", finished.End, later.Program.End, why)
	}
	w.continues = finished
	if !d.HasOutput(finished) {
		return nil
	}
	return d.Tidy(finished) // in case a crash has interrupted that
}

// whyNotLater says why a run that has finished at a time cannot get a later end, or returns "".
func (w *workspace) whyNotLater(was, later *plan.Plan, reached sim.Time) string {
	if len(was.Spec.Participants) > 0 {
		return "its participants have left"
	}
	if reached < was.Program.End {
		return "the model itself has stopped it"
	}
	if was.Program.DependsOnEnd() {
		if w.At == saved.Latest {
			return "" // it is computed again
		}
		return dependsOnEnd(was) + ", so --at cannot be used"
	}
	if err := plan.CheckSameRun(was.Scenario, later.Scenario); err != nil {
		return err.Error()
	}
	return ""
}

func dependsOnEnd(p *plan.Plan) string {
	return fmt.Sprintf("the setup of model %s depends on the end", p.Model.Name)
}

// findStart is Dir.FindPoint, but chooses the beginning for a run that lacks a correction, and for a
// finished run whose checkpoints lack their recording, or whose setup depends on the end.
func (w *workspace) findStart(ctx context.Context, how saved.Resume) (saved.Point, error) {
	if w.uncorrected != nil {
		return saved.Point{}, nil
	}
	if w.continues != nil && how.Number == saved.Latest {
		if !w.dir.CanContinue() || w.plan.Program.DependsOnEnd() {
			return saved.Point{}, nil
		}
	}
	return w.dir.FindPoint(ctx, how)
}

// reopen makes a finished run unfinished, so that it continues to a later end.
func (w *workspace) reopen() error {
	why := "it has kept no checkpoint with its recorded values " +
		"(as with an earlier release, or --record off)"
	if w.plan.Program.DependsOnEnd() {
		why = dependsOnEnd(w.plan)
	}
	how := "it is computed again from its stored scenario, because " + why
	if m := w.start.Manifest; m != nil {
		how = fmt.Sprintf("it continues from checkpoint %d at %v", m.Number, wording.SpokenTime(m.At))
	}
	w.Notify(fmt.Sprintf("%s: the run in %s had finished at %v, and now ends at %v; %s",
		w.Program, w.Data, w.continues.End, w.plan.Program.End, how))
	return w.dir.Reopen()
}

// awaitClosing gives the nodes of a job that has reached its end a moment to pass on the commit of
// its closing checkpoint, which they do in the background.
func (n *nodes) awaitClosing(ctx context.Context) {
	if !n.w.closing || n.last.Now < n.last.End {
		return
	}
	next := n.writer.After() + 1
	if c := n.writer.Newest(); c != nil {
		if c.At >= lbts.ClosingTime(n.last.End) {
			return
		}
		next = c.Number + 1
	}
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	// Without that checkpoint, a later end starts from an older one.
	_ = n.writer.Await(ctx, func(context.Context) (uint64, error) { return next, nil })
}
