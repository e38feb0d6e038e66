package replicate

import (
	"context"
	"fmt"

	"github.com/simnode/simnode/internal/base/spoken"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/saved/tablestore"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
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
	if note, err = CheckImage(ctx, image, models); err != nil {
		return nil, "", err
	}
	data, err = encodeImage(image)
	return data, note, err
}

// CheckImage is the check of PackImage alone. It does not read image.Regions.
func CheckImage(ctx context.Context, image *saved.Image, models []sim.Model) (note string, err error) {
	about := fmt.Sprintf("checkpoint %d at %v", image.Number, spoken.Time(image.At))
	run := plan.Forked{Image: image, Models: models, Cache: new(scenario.TableCache),
		Tables: tablestore.Places{Stores: []string{image.Source}}.Open}
	if note, err = run.SpotCheck(ctx); err != nil {
		return "", fmt.Errorf("cannot continue from %s: %w", about, err)
	}
	if note != "" {
		note = "the forks start from " + about + ": " + note
	}
	return note, nil
}
