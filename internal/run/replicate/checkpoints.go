package replicate

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/simnode/simnode/internal/formats/secret"
	"github.com/simnode/simnode/internal/host"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// A replication's checkpoint is one file, packed like that of a fork. It is always whole, so the
// replication pays nothing until it takes its first one. It lacks the scenario: a replication
// continues by being set up as before.

// ErrCannotContinue is in the error of a replication whose checkpoint is of no use.
var ErrCannotContinue = errors.New("its checkpoint cannot be used")

// Checkpoints lets a replication take checkpoints, and continue from one. Neither changes its
// result. It takes a checkpoint when Due says so, and when its context ends it early.
type Checkpoints struct {
	// From is the file of the checkpoint to continue from, or "".
	From string
	// Due is asked several times a second while the engine runs, on the goroutine of Run.
	Due func() bool
	// Save is called for each checkpoint, possibly on another goroutine, but for one at a time. It
	// calls write with the path of a new file. After an error, write leaves no file.
	Save func(at sim.Time, write func(path string) error)
}

// replicationIndex is what the index of a replication's checkpoint has besides the image. The last
// region of that image holds the further rows of tables, with the series as the number of a chunk.
type replicationIndex struct {
	// Early is the state of the recorder for Options.Early.
	Early []byte `json:"early,omitempty"`
	// HasDrawn is set if the replication is known to have drawn random numbers. The image does not
	// show the draws of entities that have been removed.
	HasDrawn bool `json:"has_drawn,omitempty"`
}

// checkpointer takes and restores the checkpoints of one simulation.
type checkpointer struct {
	*Checkpoints
	simulation *host.Simulation
	// early may be nil.
	early *earlyRecording
	// last is the time of the newest checkpoint.
	last sim.Time
	// index and further belong to the checkpoint that is being taken.
	index   replicationIndex
	further record.FurtherRows
}

// complete is Simulation.Complete with checkpoints. c may be nil.
func (c *Checkpoints) complete(
	ctx context.Context, simulation *host.Simulation, early *earlyRecording, o node.Options,
) (*node.Outcome, error) {
	if c == nil {
		return simulation.Complete(ctx, o)
	}
	k := &checkpointer{Checkpoints: c, simulation: simulation, early: early}
	o.Checkpoints = &node.Checkpoints{
		Whole: true, Final: true, Due: c.Due, Snapshot: k.snapshot, Save: k.save,
		Number: func() uint64 { return 1 },
	}
	if c.From == "" {
		return simulation.Complete(ctx, o)
	}
	file, err := os.Open(c.From)
	if err != nil {
		return nil, fmt.Errorf("%w: %v", ErrCannotContinue, err)
	}
	defer file.Close()
	var out *node.Outcome
	isRestored := false
	o.Progress = func(node.Progress) { isRestored = true }
	if err = k.restore(file); err == nil {
		out, err = simulation.Complete(ctx, o)
	}
	if err != nil && !isRestored && ctx.Err() == nil && !record.DiskFull(err) {
		return nil, fmt.Errorf("%w: %w", ErrCannotContinue, err)
	}
	return out, err
}

// restore makes the simulation continue from a file, which must stay open while it runs.
func (k *checkpointer) restore(file *os.File) error {
	info, err := file.Stat()
	if err != nil {
		return err
	}
	f, err := openPacked(file, info.Size())
	if err != nil {
		return err
	}
	p, from := k.simulation.Program, f.Restore()
	if f.replication == nil || len(from.Regions) < 2 {
		return errors.New("it is not that of a replication")
	}
	if f.image.Model != p.Model.Name || f.image.ModelVersion != p.Model.Version {
		return fmt.Errorf("it belongs to version %d of model %s", f.image.ModelVersion, f.image.Model)
	}
	last := len(from.Regions) - 1
	rows := from.Regions[last]
	from.Regions = from.Regions[:last]
	further := func(yield func(int, []byte) error) error {
		return rows(func(series uint64, _ byte, piece []byte) error { return yield(int(series), piece) })
	}
	if err := k.simulation.Recorder.Continue(f.image.Recording, further); err != nil {
		return err
	}
	if k.early != nil {
		if err := k.early.early.Continue(f.replication.Early, nil); err != nil {
			return err
		}
	}
	if f.replication.HasDrawn {
		p.WatchedDraws().Note()
	}
	k.simulation.From = from
	k.last = from.At
	return nil
}

// snapshot implements node.Checkpoints.Snapshot.
func (k *checkpointer) snapshot() (state []byte, _ error) {
	k.index = replicationIndex{HasDrawn: k.simulation.Program.WatchedDraws().Found()}
	if k.early != nil {
		k.index.Early = k.early.early.Statistics()
	}
	state, k.further = k.simulation.Recorder.Interim()
	return state, nil
}

// save implements node.Checkpoints.Save. The caller of Run decides what a failure means.
func (k *checkpointer) save(capture *node.Capture, recording []byte) error {
	if capture.At() <= k.last {
		return nil
	}
	model := k.simulation.Program.Model
	image := saved.Image{Recording: recording, Model: model.Name, ModelVersion: model.Version}
	image.At = capture.At()
	k.Save(image.At, func(path string) error {
		err := k.write(path, image, capture)
		if err != nil {
			_ = os.Remove(path)
			return err
		}
		k.last = image.At
		return nil
	})
	return nil
}

// write packs a checkpoint. Its index comes first, so the chunks wait in a temporary file, and no
// large model is in memory twice.
func (k *checkpointer) write(path string, image saved.Image, capture *node.Capture) error {
	waiting, err := os.OpenFile(path+".chunks", os.O_RDWR|os.O_CREATE|os.O_EXCL, secret.Private)
	if err != nil {
		return err
	}
	defer os.Remove(waiting.Name()) // for a system that removes no open file
	defer waiting.Close()
	_ = os.Remove(waiting.Name())
	chunks, err := k.gather(waiting, capture)
	if err != nil {
		return err
	}
	to, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, secret.Private)
	if err != nil {
		return err
	}
	_, err = writeSealed(to, func(body io.Writer) (string, error) {
		return rawHeader, writeRaw(body, image, chunks.Restore().Regions, &k.index)
	})
	return errors.Join(err, to.Sync(), to.Close())
}

// gather writes the chunks of the regions, and then the further rows, to a file.
func (k *checkpointer) gather(file *os.File, capture *node.Capture) (*packedFile, error) {
	regions := len(capture.Regions())
	f := &packedFile{content: file, extents: make([][]extent, regions+1)}
	f.image.Regions = make([][]node.ImageChunk, regions+1)
	out := bufio.NewWriterSize(file, bufferSize)
	var length int64
	add := func(region int, chunk node.ImageChunk, data []byte) error {
		e := extent{at: length}
		e.add(data)
		length += int64(len(data))
		f.image.Regions[region] = append(f.image.Regions[region], chunk)
		f.extents[region] = append(f.extents[region], e)
		_, err := out.Write(data)
		return err
	}
	_, err := capture.Write(func(region int, kind byte, data []byte) error {
		return add(region, node.ImageChunk{Number: capture.Number(), Kind: kind}, data)
	})
	if err != nil {
		return nil, err
	}
	err = k.further(func(series int, piece []byte) error {
		return add(regions, node.ImageChunk{Number: uint64(series)}, piece)
	})
	if err != nil {
		return nil, err
	}
	return f, out.Flush()
}
