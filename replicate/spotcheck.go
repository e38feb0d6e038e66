package replicate

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/base/spoken"
	"github.com/simnode/simnode/internal/run/spotcheck"
	"github.com/simnode/simnode/internal/run/tablestore"
	"github.com/simnode/simnode/saved"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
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
	return PackImage(ctx, image, models)
}

// PackImage is PackChecked for a checkpoint that has been read.
func PackImage(
	ctx context.Context, image *saved.Image, models []sim.Model,
) (data []byte, note string, err error) {
	about := fmt.Sprintf("checkpoint %d at %v", image.Number, spoken.Time(image.At))
	if note, err = spotCheck(ctx, image, models); err != nil {
		return nil, "", fmt.Errorf("cannot continue from %s: %w", about, err)
	}
	if note != "" {
		note = "the forks start from " + about + ": " + note
	}
	data, err = encodeImage(image)
	return data, note, err
}

func spotCheck(ctx context.Context, image *saved.Image, models []sim.Model) (note string, err error) {
	hasModel := slices.ContainsFunc(models, func(m sim.Model) bool {
		return m.Name == image.Model && m.Version == image.ModelVersion
	})
	if !hasModel {
		return "", nil // Snapshot.Check refuses the fork.
	}
	cache := new(scenario.TableCache)
	setUp := func(end string) (*sim.Program, error) {
		options := scenario.Options{Models: models, Seed: image.Seed, End: end, Set: image.Set}
		options.Rules = image.Sample.RuleVersion()
		options.Cache = cache
		options.Tables = tablestore.Places{Stores: []string{image.Source}}.Open
		s, err := scenario.LoadBundle(image.Bundle, options)
		if err != nil {
			return nil, usage.Errorf("this program cannot set up the scenario of its run: %w", err)
		}
		return s.Program, nil
	}
	original := spotcheck.Scenario{SetUp: func(end sim.Time) (*sim.Program, error) {
		return setUp(fmt.Sprintf("%d ns", int64(end)))
	}}
	if original.Program, err = setUp(image.End); err != nil {
		return "", err
	}
	verdict, err := original.Check(ctx, image.Sample, spotcheck.Fork)
	if errors.As(err, new(*spotcheck.Refusal)) {
		return "", usage.Errorf("%w: use that program, or fork from a run of this one", err)
	}
	return verdict.Note, err
}
