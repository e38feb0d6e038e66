package saved

import (
	"cmp"
	"context"
	"errors"
	"math"
	"os"
	"slices"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/node"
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
	// Source is the run directory, archive or export that has the checkpoint and its large tables.
	Source string `json:"-"`
}

// ImageStream takes the regions of a large checkpoint piece by piece, so that a fork need not hold
// them in memory. StreamImage then returns an image without regions.
type ImageStream struct {
	// Above is the size of all chunks, in bytes, above which a checkpoint is large.
	Above int
	// Take is given the image without its regions, while the store is open. Each region can be read
	// more than once. If Take returns false, the image gets the regions after all. It is called again
	// if the reading is repeated.
	Take func(image *Image, regions []node.RegionChunks) bool
}

// StreamImage reads the chosen checkpoint from an archive, an exported file or a run directory,
// whose run may be going on. A stream, if given, takes the regions of a large one.
func (c Choice) StreamImage(
	ctx context.Context, where string, stream *ImageStream,
) (image *Image, err error) {
	if IsArchive(where) || (!HoldsRun(where) && len(ArchivesIn(where)) > 0) {
		if where, c.Number, err = c.FindArchived(ctx, where); err != nil {
			return nil, err
		}
	}
	if image, err = readImage(ctx, where, c, stream); err != nil {
		return nil, err
	}
	image.Source = where
	return image, nil
}

func readImage(
	ctx context.Context, where string, c Choice, stream *ImageStream,
) (_ *Image, err error) {
	path := where
	if IsArchive(where) || isFile(where) {
		if path, err = os.MkdirTemp("", "simnode-fork-"); err != nil {
			return nil, err
		}
		defer os.RemoveAll(path)
		if isFile(where) {
			_, err = Import(where, path)
		} else {
			_, err = restore(ctx, where, c.Number, path, false, func(d *Dir, _ *archive.Archive) error {
				d.Settings.Participants = nil // so it fetches no journal
				return nil
			})
		}
		if err != nil {
			return nil, err
		}
	}
	d, err := Read(ctx, path, func(string) {})
	if err != nil {
		return nil, err
	}
	defer func() { err = cmp.Or(err, d.Close()) }()
	image, err := d.image(ctx, where, c, stream)
	if IsDamage(err) {
		err = usage.Errorf("%s: %w; checkpoint verify lists the intact checkpoints", where, err)
	}
	return image, err
}

func (d *Dir) image(
	ctx context.Context, where string, c Choice, stream *ImageStream,
) (*Image, error) {
	m, err := d.find(c.Number)
	if err == nil && c.Number == Latest {
		m, err = c.among(where, d.usable())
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
		Number: m.Number, Image: node.Image{At: m.At}, Recording: recording.State,
		Model: s.Model, ModelVersion: s.ModelVersion, Bundle: bundle, Seed: m.Seed, End: s.End, Set: s.Set,
		Sample: PointOf(m).Sample,
	}
	if image.Regions, err = readRegions(ctx, image, regions, stream); err != nil {
		return nil, err
	}
	return image, nil
}

// readRegions returns the chunks of an image, or nil if the caller has taken them as a stream.
func readRegions(
	ctx context.Context, image *Image, regions []Region, stream *ImageStream,
) ([][]node.ImageChunk, error) {
	if stream != nil {
		chunks, err := copyChunks(ctx, regions, stream.Above)
		if !errors.Is(err, errLarge) {
			return chunks, err
		}
		var readers []node.RegionChunks
		for _, g := range regions {
			readers = append(readers, g.Read)
		}
		if stream.Take(image, readers) {
			return nil, nil
		}
	}
	return copyChunks(ctx, regions, math.MaxInt)
}

var errLarge = errors.New("the checkpoint is too large to hold")

// copyChunks returns errLarge if the chunks have more than room bytes.
func copyChunks(ctx context.Context, regions []Region, room int) ([][]node.ImageChunk, error) {
	chunks := make([][]node.ImageChunk, len(regions))
	for i, g := range regions {
		err := g.Read(func(number uint64, kind byte, data []byte) error {
			if room -= len(data); room < 0 {
				return errLarge
			}
			chunks[i] = append(chunks[i], node.ImageChunk{Number: number, Kind: kind, Data: slices.Clone(data)})
			return ctx.Err()
		})
		if err != nil {
			return nil, err
		}
	}
	return chunks, nil
}

// forkPoint returns the newest of some checkpoints that is not a closing one, from which a fork
// would have nothing left to run.
func forkPoint(where string, list []*checkpoint.Manifest) (*checkpoint.Manifest, error) {
	for _, m := range slices.Backward(list) {
		if !m.Closing {
			return m, nil
		}
	}
	return nil, lacksCheckpoint("%s has no checkpoint yet, apart from the one at its end: to fork from "+
		"there, use %[1]s@%d and a later end", where, list[len(list)-1].Number)
}
