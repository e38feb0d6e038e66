package session

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"runtime/debug"

	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/internal/run/spotcheck"
	"github.com/simnode/simnode/internal/sizing/footprint"
	"github.com/simnode/simnode/saved"
	"github.com/simnode/simnode/sim"
)

// SpotCheck gives a packed plan the sample that Saved stores with its checkpoints. was is the run's
// stored sample, or nil for a new run. SpotCheck returns a usage error if this program must not use
// the run, or else a note for the user. finished is true if the stored results are wanted.
//
// It replaces the plan's Program, so it must be called before that is used.
func (p *Plan) SpotCheck(ctx context.Context, was *spotcheck.Sample, finished bool) (note string, err error) {
	return p.SpotCheckOn(ctx, 1, was, finished)
}

// SpotCheckOn is SpotCheck for a run on the given number of nodes. With several, a large scenario
// gets an empty sample in place of a new one.
func (p *Plan) SpotCheckOn(ctx context.Context, nodes int, was *spotcheck.Sample, finished bool) (note string, err error) {
	purpose := spotcheck.Run
	if finished {
		purpose = spotcheck.Report
	}
	verdict, err := p.checkFor(ctx, purpose, nodes, was)
	return verdict.Note, err
}

// checkFor makes the spot check, and keeps its sample and its note.
func (p *Plan) checkFor(
	ctx context.Context, purpose spotcheck.Purpose, nodes int, was *spotcheck.Sample,
) (spotcheck.Verdict, error) {
	lent := p.lend(ctx)
	lent.Nodes = nodes
	verdict, err := lent.Check(ctx, was, purpose)
	if err != nil {
		return verdict, err
	}
	p.sample = verdict.Sample
	p.note = verdict.Note
	return verdict, p.takeBack(ctx, lent)
}

// lend hands the plan's program to a spot check. The plan cannot run until takeBack is called.
func (p *Plan) lend(ctx context.Context) *spotcheck.Scenario {
	planned := p.Program.End
	return &spotcheck.Scenario{
		Program: p.Program,
		NoRoom:  p.checkRoom(),
		Open:    len(p.Spec.Participants) > 0,
		SetUp: func(end sim.Time) (*sim.Program, error) {
			spec := p.Spec
			if end != planned {
				spec.End = fmt.Sprintf("%d ns", int64(end))
			}
			err := p.setUpAgain(ctx, spec, nil)
			return p.Program, err
		},
	}
}

// takeBack replaces the plan's program if a spot check has used it up.
func (p *Plan) takeBack(ctx context.Context, lent *spotcheck.Scenario) error {
	if lent.Program != nil {
		return nil
	}
	return p.setUpAgain(ctx, p.Spec, p.keep)
}

// checkRoom returns an error if the plan is an outline of more than this process could run.
func (p *Plan) checkRoom() error {
	if p.keep == nil {
		return nil
	}
	return footprint.Check(footprint.Rest(p.Program))
}

// Sample returns the sample of SpotCheck, or nil.
func (p *Plan) Sample() *spotcheck.Sample { return p.sample }

// setUpAgain replaces the plan's program, which can run only once. It frees the old program first,
// so that a large one does not take its memory twice.
func (p *Plan) setUpAgain(ctx context.Context, spec control.Spec, keep sim.Keep) error {
	const large, huge = 100_000, 1 << 20
	name := p.Name
	bundle := p.Bundle
	models := []sim.Model{p.Model}
	from := Unpacker{p.tables}
	entities := len(p.Program.EntityKind)
	p.Program = nil
	if entities > huge && keep != nil {
		debug.FreeOSMemory() // the new lists of all entities may not fit where the old ones were
	} else if entities > large {
		runtime.GC()
	}
	again, err := interruptibly(ctx, name, func() (*Plan, error) {
		return from.unpackSized(name, bundle, models, spec, keep, entities)
	})
	if err == nil {
		p.Program = again.Program
	}
	return err
}

// spotCheck is Plan.SpotCheck for the run in the run directory.
func (w *workspace) spotCheck(ctx context.Context, p *Plan, was *spotcheck.Sample, finished bool) error {
	note, err := p.SpotCheckOn(ctx, p.Spec.Nodes, was, finished)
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

// checkFinished refuses the results of a finished run that this program would not give.
func (w *workspace) checkFinished(ctx context.Context) error {
	was := w.dir.FinalSample()
	if was == nil || was.IsOwn() {
		return nil
	}
	p, err := LoadSavedOutline(ctx, w.dir, w.Models)
	if err != nil {
		return err
	}
	verdict, err := p.checkFor(ctx, spotcheck.Report, p.Spec.Nodes, was)
	w.uncorrected = p.Uncorrected
	if verdict.Change != nil {
		w.uncorrected = verdict.Change.String()
	}
	return w.reportCheck(verdict.Note, err)
}

// checkReplay refuses to view a run that this program cannot read. It reports whether the digest of
// a replay can be compared with the run's digest.
func (s *Stored) checkReplay(ctx context.Context, d *saved.Dir, p *Plan) (bool, error) {
	verdict, err := p.lend(ctx).Check(ctx, d.NewestSample(), spotcheck.View)
	if err != nil {
		return false, d.Errorf("%v: view it with that program", err)
	}
	if verdict.Note != "" {
		s.Notify(d.Path + ": " + verdict.Note)
	}
	return !verdict.Change.IsEdit(), nil
}
