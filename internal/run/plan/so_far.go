package plan

import (
	"context"
	"errors"
	"time"

	"github.com/simnode/simnode/internal/program/compat"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

// ResultsSoFar computes the results at the checkpoint of a snapshot, and writes them to its Out.
// They are those of a run that is interrupted there, so the scenario keeps its end: its setup and
// its recording may depend on that.
func ResultsSoFar(ctx context.Context, models []sim.Model, from *saved.Snapshot) (*summary.Summary, error) {
	d, at := from.Dir, from.Point
	p, err := loadSnapshot(ctx, models, from)
	if err != nil {
		return nil, err
	}
	if err := p.CheckRoom(); err != nil {
		return nil, d.Errorf("%v: compute its results on a machine with more memory", err)
	}
	sent, err := from.Gate()
	if err != nil {
		return nil, err
	}
	if decision := p.Decide(at.Sample, sent.HasRolled()); decision.Action == compat.Repeat {
		return nil, d.Errorf("this program would compute the run again, because %s: use the run's own program",
			decision.Cause())
	}
	p.keep = nil // the check then leaves a program with all states
	p.isGoverned = sent.IsGoverned()
	if _, err = p.CheckFor(ctx, spotcheck.Run, 1, at.Sample); errors.As(err, new(*spotcheck.Refusal)) {
		return nil, d.Errorf("%v: use that program", err)
	} else if err != nil {
		return nil, err
	}
	run, err := p.endAt(ctx, d, at, sent, from.Out)
	if err != nil {
		return nil, err
	}
	run.Dir = from.Out
	run.Wall = at.Wall
	run.Regions = len(run.Outcome.Regions)
	run.Workers = min(p.Layout(p.Program).Workers, run.Regions)
	// This process has measured nothing about the run.
	run.Outcome.Spent = nil
	run.Outcome.Choice = nil
	if run.Outcome.Interrupted {
		run.SoFar = &summary.SoFar{
			Checkpoint: at.Manifest.Number,
			Written:    at.Manifest.Written.UTC().Truncate(time.Second),
			PlannedEnd: p.Program.Horizon(run.Outcome.End).Seconds(),
		}
	}
	return p.Summarize(run)
}

// loadSnapshot sets up the outline of a snapshot's run.
func loadSnapshot(ctx context.Context, models []sim.Model, from *saved.Snapshot) (*Plan, error) {
	d := from.Dir
	if err := d.Settings.CheckArch(models); err != nil {
		return nil, d.Errorf("%v", err)
	}
	loader := Loader{Models: models, Keep: Outline}
	p, err := loader.Load(ctx, d)
	end := saved.PlannedEnd(from.Point.Manifest)
	if err != nil || !from.IsArchived() || end == 0 || end == p.Program.End {
		return p, err
	}
	d.Settings.End = EndText(end) // A resume has changed it.
	return loader.Unpack(ctx, d)
}
