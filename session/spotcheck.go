package session

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"runtime/debug"

	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/internal/spotcheck"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// SpotCheck gives a packed plan the sample that Saved stores with its checkpoints. If was is nil,
// it takes a new sample. If another executable took was, it repeats that sample, and returns a
// usage error if the two differ, or else a note for the user. finished is true if the stored
// results are wanted.
//
// It replaces the plan's Program, so it must be called before that is used.
func (p *Plan) SpotCheck(ctx context.Context, was *spotcheck.Sample, finished bool) (note string, err error) {
	switch {
	case was != nil && was.IsOwn():
		p.sample = was
		return "", nil
	case was == nil || was.At == 0:
		if err := p.setUpWhole(ctx, p.Program.End); err != nil {
			return "", err
		}
		p.sample = spotcheck.Take(ctx, p.Program)
	default:
		if err := p.setUpWhole(ctx, was.End); err != nil {
			return "", err
		}
		if p.sample, err = was.Repeat(ctx, p.Program); err != nil {
			return "", err
		}
	}
	if was != nil {
		if note, err = was.Compare(p.sample, finished); err != nil {
			return "", usage.Wrap(&otherProgramError{err})
		}
	}
	p.note = note
	return note, p.setUpAgain(ctx, p.Spec, p.keep)
}

// setUpWhole makes sure that the plan's program has all states and the given end, which a resume
// may have changed.
func (p *Plan) setUpWhole(ctx context.Context, end sim.Time) error {
	spec := p.Spec
	if end != p.Program.End {
		spec.End = fmt.Sprintf("%d ns", int64(end))
	} else if !p.Program.IsPartial() {
		return nil
	}
	return p.setUpAgain(ctx, spec, nil)
}

// Sample returns the sample of SpotCheck, or nil.
func (p *Plan) Sample() *spotcheck.Sample { return p.sample }

// otherProgramError describes how a stored run differs from what this program computes.
type otherProgramError struct{ error }

// setUpAgain replaces the plan's program, which can run only once. It frees the old program first,
// so that a large one does not take its memory twice.
func (p *Plan) setUpAgain(ctx context.Context, spec control.Spec, keep sim.Keep) error {
	const large, huge = 100_000, 1 << 20
	name, bundle, models, from := p.Name, p.Bundle, []sim.Model{p.Model}, Unpacker{p.tables}
	entities := len(p.Program.EntityKind)
	if p.Program = nil; entities > huge && keep != nil {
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
	note, err := p.SpotCheck(ctx, was, finished)
	if errors.As(err, new(*otherProgramError)) {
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
	p, err := LoadSaved(ctx, w.dir, w.Models)
	if err != nil {
		return err
	}
	return w.spotCheck(ctx, p, was, true)
}
