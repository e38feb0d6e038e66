package replicate

import (
	"context"
	"fmt"

	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/saved/tablestore"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// PackImage returns a copy of a checkpoint for forks that use this program's models. If another
// executable wrote the checkpoint, PackImage runs the same spot check as a resume, and returns a
// usage error or a note for the user.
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
	about := fmt.Sprintf("checkpoint %d at %v", image.Number, wording.SpokenTime(image.At))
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
