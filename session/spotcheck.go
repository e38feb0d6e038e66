package session

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"runtime/debug"
	"strings"

	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/internal/recovery/spotcheck"
	"github.com/simnode/simnode/internal/sizing/footprint"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// A sample runs the whole scenario in one process, and nodes may have been chosen to avoid just
// that. So a run on several takes no new sample of a scenario that exceeds either of these.
const (
	maxSampledEntities = 500_000
	maxSampledBytes    = 128_000_000
)

// SpotCheck gives a packed plan the sample that Saved stores with its checkpoints. If was is nil,
// it takes a new sample. If another executable took was, it repeats that sample, and returns a
// usage error if the two differ and the model was not corrected since, or else a note for the user.
// finished is true if the stored results are wanted. An outline skips a sample for which the
// process lacks the memory.
//
// It replaces the plan's Program, so it must be called before that is used.
func (p *Plan) SpotCheck(ctx context.Context, was *spotcheck.Sample, finished bool) (note string, err error) {
	return p.SpotCheckOn(ctx, 1, was, finished)
}

// SpotCheckOn is SpotCheck for a run on the given number of nodes. With several, a large scenario
// gets an empty sample in place of a new one.
func (p *Plan) SpotCheckOn(ctx context.Context, nodes int, was *spotcheck.Sample, finished bool) (note string, err error) {
	if was != nil && was.IsOwn() {
		p.sample, p.note = was, was.Note("")
		return p.note, nil
	}
	if was != nil {
		if err := was.CheckVersion(p.Model); err != nil {
			return "", usage.Wrap(&otherProgramError{err})
		}
	}
	end := p.sampledEnd()
	switch isNew := was == nil || was.At == 0; {
	case isNew && (finished || nodes > 1 && isTooLargeToSample(p.Program) || p.checkRoom() != nil):
		p.sample = spotcheck.Empty()
		err = p.follow(was, end, finished)
		return p.note, err
	case isNew:
		if err := p.setUpWhole(ctx, p.Program.End); err != nil {
			return "", err
		}
		p.sample = p.takeSample(ctx)
	default:
		if why := p.checkRoom(); why != nil {
			p.sample = was.WithThisBuild() // a larger machine can still repeat it
			p.note = was.Note(was.Unchecked(why))
			return p.note, nil
		}
		if err := p.setUpWhole(ctx, was.End); err != nil {
			return "", err
		}
		if p.sample, err = was.Repeat(ctx, p.Program); err != nil {
			return "", err
		}
	}
	if err := p.follow(was, end, finished); err != nil {
		return "", err
	}
	return p.note, p.setUpAgain(ctx, p.Spec, p.keep)
}

// takeSample uses up the plan's program, which must be whole.
func (p *Plan) takeSample(ctx context.Context) *spotcheck.Sample {
	return spotcheck.Take(ctx, p.Program, func() *sim.Program {
		again, err := interruptibly(ctx, p.Name, func() (*Plan, error) {
			return Unpacker{p.tables}.unpackSized(p.Name, p.Bundle, []sim.Model{p.Model}, p.Spec, nil, 0)
		})
		if err != nil {
			return nil
		}
		return again.Program
	})
}

// follow makes the plan's sample the successor of was, which may be nil, and sets the plan's note.
func (p *Plan) follow(was *spotcheck.Sample, end sim.Time, finished bool) (err error) {
	if p.note, err = p.sample.Follow(was, p.Model, finished); err != nil {
		return usage.Wrap(&otherProgramError{err})
	}
	p.sample.SetModel(p.Model)
	p.sample.InheritBuilds(was, end)
	if was != nil && was.MayDiffer && !finished { // The note names only the last build.
		p.note = spotcheck.JoinNotes(p.note, p.sample.BuildsWarning(nil))
	}
	return nil
}

// sampledEnd returns the time that a sample must reach to have all of the run. No sample has the
// inputs of participants.
func (p *Plan) sampledEnd() sim.Time {
	if len(p.Spec.Participants) > 0 {
		return sim.Never
	}
	return p.Program.End
}

func isTooLargeToSample(p *sim.Program) bool {
	return len(p.EntityKind) > maxSampledEntities || footprint.Of(p) > maxSampledBytes
}

// checkRoom returns an error if the plan is an outline of more than this process could run.
func (p *Plan) checkRoom() error {
	if p.keep == nil {
		return nil
	}
	return footprint.Check(footprint.Rest(p.Program))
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
	name := p.Name
	bundle := p.Bundle
	models := []sim.Model{p.Model}
	from := Unpacker{p.tables}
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
	note, err := p.SpotCheckOn(ctx, p.Spec.Nodes, was, finished)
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
	p, err := LoadSavedOutline(ctx, w.dir, w.Models)
	if err != nil {
		return err
	}
	if err := w.spotCheck(ctx, p, was, true); err != nil {
		return err
	}
	w.uncorrected = strings.TrimPrefix(p.sample.Mixed[len(was.Mixed):], "; ")
	w.uncorrected = cmp.Or(w.uncorrected, p.Uncorrected)
	return nil
}
