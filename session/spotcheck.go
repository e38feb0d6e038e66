package session

import (
	"context"
	"errors"
	"fmt"

	"github.com/simnode/simnode/internal/program/compat"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/usage"
)

// spotCheck is Plan.SpotCheck for the run in the run directory.
func (w *workspace) spotCheck(ctx context.Context, was *spotcheck.Sample) error {
	note, err := w.plan.SpotCheckOn(ctx, w.plan.Spec.Nodes, was, false)
	return w.reportCheck(note, err)
}

// reportCheck prints the note of a spot check, and adds the remedy to a refusal.
func (w *workspace) reportCheck(note string, err error) error {
	if errors.As(err, new(*spotcheck.Refusal)) {
		return w.dir.Errorf("%v: use that program, or start over with run --fresh", err)
	}
	if note != "" {
		w.Notify(fmt.Sprintf("%s: %s: %s", w.Program, w.Data, note))
	}
	return err
}

// checkReplay refuses to view a run that this program cannot read. It reports whether the digest of
// a replay can be compared with the run's digest.
func (s *Stored) checkReplay(ctx context.Context, d *saved.Dir, p *plan.Plan) (bool, error) {
	verdict, err := p.CheckFor(ctx, spotcheck.View, 1, d.NewestSample())
	if err != nil {
		return false, d.Errorf("%v: view it with that program", err)
	}
	if verdict.Note != "" {
		s.Notify(d.Path + ": " + verdict.Note)
	}
	return !verdict.Change.IsEdit(), nil
}

// checkCorrected refuses to replay a run that is to be computed again.
func checkCorrected(d *saved.Dir, p *plan.Plan, hasRolled bool) error {
	was, hasWork := d.StoredWork()
	decision := p.Decide(was, hasRolled)
	if !hasWork || decision.Action != compat.Repeat {
		return nil
	}
	return d.Errorf("it cannot be replayed, because %s: compute it again with resume %s, which keeps its "+
		"earlier results", decision.Cause(), usage.Quote(d.Path))
}

// checkRecording refuses a recording that cannot be resumed.
func (w *workspace) checkRecording() error {
	state := w.start.Recording.State
	if state == nil {
		return nil
	}
	return usage.Wrap(record.CheckResume(w.plan.Program, w.plan.RecordOptions(w.out, true), state))
}
