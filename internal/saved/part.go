package saved

import (
	"context"
	"errors"
	"fmt"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/node"
)

// The recorder's state is stored under a region number that no map uses, in chunks of
// recordingChunk bytes.
const (
	recordingRegion = 1 << 15
	recordingChunk  = 256 << 10
)

// PartWriter writes one part of a checkpoint. *checkpoint.Writer implements it.
type PartWriter interface {
	Put(region int, kind byte, data []byte) error
	Describe(checkpoint.RegionPart) error
	Close() (*checkpoint.Part, error)
	Abort()
}

// PartReader reads parts of checkpoints. *checkpoint.Store implements it.
type PartReader interface {
	Part(number uint64, part int) (*checkpoint.Part, error)
	Read(number uint64, part, region int, f func(number uint64, kind byte, data []byte) error) error
}

// WritePart writes the captured regions of a process and, unless recording is nil, the recorder's
// state. It always closes or aborts w.
func WritePart(ctx context.Context, w PartWriter, c *node.Capture, recording []byte) (*checkpoint.Part, error) {
	defer w.Abort()
	regions, err := c.Write(func(region int, kind byte, data []byte) error {
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		return w.Put(region, kind, data)
	})
	if err != nil {
		return nil, err
	}
	if recording != nil {
		for at := 0; at == 0 || at < len(recording); at += recordingChunk {
			if err := w.Put(recordingRegion, 0, recording[at:min(at+recordingChunk, len(recording))]); err != nil {
				return nil, err
			}
		}
		regions = append(regions, node.CapturedRegion{Region: recordingRegion, Base: c.Number()})
	}
	for _, r := range regions {
		if err := w.Describe(checkpoint.RegionPart{Region: r.Region, Base: r.Base, Entities: r.Entities, Events: r.Events, Digest: r.Digest}); err != nil {
			return nil, err
		}
	}
	return w.Close()
}

// Region is a region in a checkpoint, with a function that reads its chunks.
type Region struct {
	checkpoint.RegionPart
	Read node.RegionChunks
}

// Regions lists the regions in a part, omitting the one that holds the recorder's state.
func Regions(from PartReader, p *checkpoint.Part) (list []Region) {
	for _, g := range p.Regions {
		if g.Region != recordingRegion {
			list = append(list, Region{g, func(yield func(uint64, byte, []byte) error) error {
				return from.Read(p.Number, p.Part, g.Region, yield)
			}})
		}
	}
	return list
}

func allRegions(from PartReader, m *checkpoint.Manifest) (list []Region, err error) {
	for _, ref := range m.Parts {
		p, err := from.Part(m.Number, ref.Part)
		if err != nil {
			return nil, err
		}
		list = append(list, Regions(from, p)...)
	}
	return list, nil
}

// Recording is the recorder's state at a checkpoint. A resume truncates the recorded files to the
// lengths in Files.
type Recording struct {
	State []byte
	Files []record.FileState
}

// NewRecording decodes the result of record.Recorder.Save.
func NewRecording(state []byte) (Recording, error) {
	files, err := record.Files(state)
	return Recording{state, files}, err
}

// ReadRecording reads the recording from the recorder's part of a checkpoint.
func ReadRecording(from PartReader, number uint64, part int) (Recording, error) {
	var state []byte
	err := from.Read(number, part, recordingRegion, func(_ uint64, _ byte, data []byte) error {
		state = append(state, data...)
		return nil
	})
	if err != nil {
		return Recording{}, err
	}
	return NewRecording(state)
}

func recordingOf(from PartReader, m *checkpoint.Manifest) (Recording, error) {
	meta, err := metaOf(m)
	if err != nil {
		return Recording{}, err
	}
	return ReadRecording(from, m.Number, meta.Recorder)
}

// CommittedPart returns a part of a checkpoint, or an error if its root is not the committed one.
func CommittedPart(from PartReader, number uint64, part int, root string) (*checkpoint.Part, error) {
	p, err := from.Part(number, part)
	if err == nil && p.Root != root {
		return nil, fmt.Errorf("part %d of checkpoint %d has root %s, but %s was committed: it does not belong to this run", part, number, p.Root, root)
	}
	return p, err
}

// IsDamage reports whether err means that saved data differs from what was written.
func IsDamage(err error) bool {
	return errors.As(err, new(*checkpoint.DamageError)) || errors.As(err, new(*record.DamageError)) ||
		errors.As(err, new(*archive.DamageError)) || errors.As(err, new(damagedFile))
}
