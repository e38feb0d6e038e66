package saved

import (
	"cmp"
	"context"
	"errors"
	"os"
	"slices"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/recovery/spotcheck"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/usage"
)

// Image is a checkpoint in memory, with the scenario of its run but without the recorded files.
type Image struct {
	Number uint64 `json:"number"`
	node.Image
	// Recording is the state of the recorder.
	Recording    []byte `json:"recording"`
	Model        string `json:"model"`
	ModelVersion int    `json:"model_version"`
	// Seed, End and Set override the scenario in Bundle. Seed is always set.
	Bundle []byte   `json:"bundle"`
	Seed   string   `json:"seed"`
	End    string   `json:"end,omitempty"`
	Set    []string `json:"set,omitempty"`
	// Sample is Point.Sample. It is not encoded, since the encoding identifies a sweep.
	Sample *spotcheck.Sample `json:"-"`
}

// ReadImage reads a checkpoint from an archive or a run directory, whose run may be going on.
// It refuses a run with large tables, which an Image cannot hold.
func ReadImage(ctx context.Context, where string, number uint64) (*Image, error) {
	image, err := readImage(ctx, where, number)
	if err != nil {
		return nil, err
	}
	if large := scenario.LargeTables(image.Bundle); len(large) > 0 {
		return nil, usage.Errorf("%s: the run has the large streamed table %q, so no sweep can start from its checkpoints: "+
			"start the sweep from the beginning", where, large[0].Name)
	}
	return image, nil
}

func readImage(ctx context.Context, where string, number uint64) (_ *Image, err error) {
	path := where
	if IsArchive(where) {
		if number == Latest {
			if number, err = archivedForkPoint(ctx, where); err != nil {
				return nil, err
			}
		}
		if path, err = os.MkdirTemp("", "simnode-fork-"); err != nil {
			return nil, err
		}
		defer os.RemoveAll(path)
		alone := func(d *Dir) error { d.Settings.Participants = nil; return nil } // so it fetches no journal
		if _, err := Restore(ctx, where, number, path, alone); err != nil {
			return nil, err
		}
	}
	d, err := Inspect(ctx, path, false, func(string) {})
	if errors.Is(err, checkpoint.ErrInUse) {
		return readLiveImage(ctx, where, number)
	}
	if err != nil {
		return nil, err
	}
	defer func() { err = cmp.Or(err, d.Close()) }()
	image, err := d.image(ctx, number)
	if IsDamage(err) {
		err = usage.Errorf("%s: %w; checkpoint verify lists the intact checkpoints", where, err)
	}
	return image, err
}

func (d *Dir) image(ctx context.Context, number uint64) (*Image, error) {
	m, err := d.find(number)
	if err == nil && number == Latest && m.Closing {
		m, err = forkPoint(d.Path, d.usable())
	}
	if err != nil {
		return nil, err
	}
	bundle, unread := d.Bundle()
	recording, unrecorded := recordingOf(d.store, m)
	regions, err := allRegions(d.store, m)
	if err := cmp.Or(unread, unrecorded, err); err != nil {
		return nil, err
	}
	s := &d.Settings
	image := &Image{
		Number: m.Number, Image: node.Image{At: m.At, Regions: make([][]node.ImageChunk, len(regions))}, Recording: recording.State,
		Model: s.Model, ModelVersion: s.ModelVersion, Bundle: bundle, Seed: m.Seed, End: s.End, Set: s.Set,
		Sample: PointOf(m).Sample,
	}
	for i, g := range regions {
		err := g.Read(func(number uint64, kind byte, data []byte) error {
			image.Regions[i] = append(image.Regions[i], node.ImageChunk{Number: number, Kind: kind, Data: slices.Clone(data)})
			return ctx.Err()
		})
		if err != nil {
			return nil, err
		}
	}
	return image, nil
}

// forkPoint returns the newest of some checkpoints that is not a closing one, from which a fork
// would have nothing left to run.
func forkPoint(where string, list []*checkpoint.Manifest) (*checkpoint.Manifest, error) {
	for _, m := range slices.Backward(list) {
		if !m.Closing {
			return m, nil
		}
	}
	return nil, usage.Errorf("%s has no checkpoint yet, apart from the one at its end: to fork from "+
		"there, use %[1]s@%d and a later end", where, list[len(list)-1].Number)
}

// archivedForkPoint returns the number of an archive's forkPoint, or Latest.
func archivedForkPoint(ctx context.Context, where string) (uint64, error) {
	a, _, err := openArchive(ctx, where)
	if err != nil {
		return 0, err
	}
	defer a.Close()
	all, err := a.Checkpoints(ctx)
	if err != nil || len(all) == 0 {
		return Latest, nil // Restore reports what is wrong
	}
	var list []*checkpoint.Manifest
	for _, c := range all {
		list = append(list, c.Manifest)
	}
	m, err := forkPoint(where, list)
	if err != nil {
		return 0, err
	}
	return m.Number, nil
}
