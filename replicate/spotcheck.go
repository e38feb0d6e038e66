package replicate

import (
	"context"
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/recovery/arithmetic"
	"github.com/simnode/simnode/internal/recovery/spotcheck"
	"github.com/simnode/simnode/saved"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/stored"
	"github.com/simnode/simnode/usage"
)

// PackChecked is like Pack, for forks that use this program's models. If another executable wrote
// the checkpoint, PackChecked runs the same spot check as a resume, and returns a usage error or a
// note for the user.
func PackChecked(
	ctx context.Context, dirOrArchive string, number uint64, models []sim.Model,
) (data []byte, note string, err error) {
	image, err := saved.ReadImage(ctx, dirOrArchive, number)
	if err != nil {
		return nil, "", err
	}
	about := fmt.Sprintf("checkpoint %d at %v", image.Number, image.At)
	if note, err = spotCheck(ctx, image, models); err != nil {
		return nil, "", fmt.Errorf("cannot continue from %s: %w", about, err)
	}
	if note != "" {
		note = "the forks start from " + about + ": " + note
	}
	data, err = stored.SealCompact(packHeader, image)
	return data, note, err
}

func spotCheck(ctx context.Context, image *saved.Image, models []sim.Model) (note string, err error) {
	was := image.Sample
	i := slices.IndexFunc(models, func(m sim.Model) bool {
		return m.Name == image.Model && m.Version == image.ModelVersion
	})
	switch {
	case i < 0:
		return "", nil // Snapshot.Check refuses the fork.
	case was == nil:
		return "the run is from an earlier release, and has no sample to compare this program with", nil
	case was.IsOwn():
		return was.Note(""), nil
	case was.At == 0:
		note, err = was.Compare(nil, false)
		return was.Note(note), err
	}
	// This program might only submit the forks and not run them, so a difference in its arithmetic
	// is no reason to refuse the forks.
	if why := arithmetic.Check(models[i], was.Arithmetic); why != nil && was.Arithmetic != "" {
		return was.Note(was.Unchecked(why)), nil
	}
	options := scenario.Options{Models: models, Seed: image.Seed, End: image.End, Set: image.Set}
	original, err := scenario.LoadBundle(image.Bundle, options)
	if err == nil && original.Program.End != was.End { // a resume has changed the end
		options.End = fmt.Sprintf("%d ns", int64(was.End))
		original, err = scenario.LoadBundle(image.Bundle, options)
	}
	if err != nil {
		return "", usage.Errorf("this program cannot set up the scenario of its run: %w", err)
	}
	again, err := was.Repeat(ctx, original.Program)
	if err != nil {
		return "", err
	}
	if note, err = again.Follow(was, models[i], false); err != nil {
		return "", usage.Errorf("%w: use that program, or fork from a run of this one", err)
	}
	return spotcheck.JoinNotes(note, was.BuildsWarning(nil)), nil
}
