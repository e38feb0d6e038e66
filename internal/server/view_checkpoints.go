package server

import (
	"context"
	"errors"
	"log/slog"
	"slices"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/view"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/node"
)

// maxChunkBytesPerResponse is the size in bytes at which a response takes no further checkpoint
// chunks.
const maxChunkBytesPerResponse = 8 << 20

// checkpoints is view.Source.Checkpoints.
func (j *liveJob) checkpoints(context.Context) ([]view.Checkpoint, error) {
	n := j.node
	reader := checkpointReader{job: j.id, parent: n.config.Parent, log: n.log, isAlive: n.nodes.isAlive, ask: n.askNode}
	return reader.origins(j.storedCheckpoints()), nil
}

// storedCheckpoints returns the checkpoints of the job that can be read.
func (j *liveJob) storedCheckpoints() []control.Checkpoint {
	job, _, _ := j.job()
	// The parent of a local run keeps the checkpoints that its nodes remove.
	if job == nil || (!hasCopies(job) && j.node.config.Parent == nil) {
		return nil
	}
	// A replay from the closing checkpoint would show no rows or tracks.
	return slices.DeleteFunc(slices.Clone(job.Checkpoints), func(c control.Checkpoint) bool {
		return job.Closing && c.At == lbts.ClosingTime(finalProgress(job).End)
	})
}

// checkpointReader reads the checkpoints of a job for its view.
type checkpointReader struct {
	job string
	// parent is Config.Parent.
	parent  *saved.Remote
	log     *slog.Logger
	isAlive func(node string) bool
	ask     func(ctx context.Context, node string, q request) (*response, error)
}

func (r checkpointReader) origins(stored []control.Checkpoint) (list []view.Checkpoint) {
	for _, c := range stored {
		list = append(list, view.Checkpoint{Number: c.Number, At: c.At, Read: func(ctx context.Context, restore func(*node.Restore, []byte) error) error {
			return r.read(ctx, &c, restore)
		}})
	}
	return list
}

// read is view.Checkpoint.Read.
func (r checkpointReader) read(ctx context.Context, c *control.Checkpoint, restore func(*node.Restore, []byte) error) error {
	from := &node.Restore{At: c.At}
	var recording saved.Recording
	for i := range c.Parts {
		p, store, err := r.findPart(ctx, c, i)
		if err == nil && i == c.Recorder {
			recording, err = saved.ReadRecording(store, c.Number, i)
		}
		if err != nil {
			return err
		}
		for _, g := range saved.Regions(store, p) {
			from.Regions = append(from.Regions, g.Read)
		}
	}
	r.log.Debug("starting a replay from a checkpoint", "job", r.job, "checkpoint", c.Number)
	return restore(from, recording.State)
}

// findPart returns a part of a checkpoint, and a store that has it.
func (r checkpointReader) findPart(ctx context.Context, c *control.Checkpoint, i int) (p *checkpoint.Part, store saved.PartReader, err error) {
	part := &c.Parts[i]
	if parent := r.parent; parent != nil {
		p, err = saved.CommittedPart(parent, c.Number, i, part.Root)
		return p, parent, err
	}
	holders := []string{part.Member}
	if part.Partner != "" {
		holders = append(holders, part.Partner)
	}
	// If the member is down, try its partner first, because a request to a dead node takes long to
	// fail.
	if !r.isAlive(part.Member) {
		slices.Reverse(holders)
	}
	for _, name := range holders {
		store = remoteStore{ctx, r.ask, name, r.job}
		if p, err = saved.CommittedPart(store, c.Number, i, part.Root); err == nil {
			break
		}
	}
	return p, store, err
}

// remoteStore is a saved.PartReader that reads a job's checkpoints from a node.
type remoteStore struct {
	ctx         context.Context
	ask         func(ctx context.Context, node string, q request) (*response, error)
	holder, job string
}

// Part implements saved.PartReader.
func (s remoteStore) Part(number uint64, part int) (*checkpoint.Part, error) {
	a, err := s.ask(s.ctx, s.holder, request{Ask: askPart, Job: s.job, Number: number, Part: part})
	if err != nil {
		return nil, err
	}
	if a.Part == nil {
		return nil, errIncomplete
	}
	return a.Part, nil
}

// Read implements saved.PartReader.
func (s remoteStore) Read(number uint64, part, region int, yield func(number uint64, kind byte, data []byte) error) error {
	for q := (request{Ask: askChunks, Job: s.job, Number: number, Part: part, Region: region}); ; {
		a, err := s.ask(s.ctx, s.holder, q)
		if err != nil {
			return err
		}
		for _, c := range a.Chunks {
			if err := yield(c.Number, c.Kind, c.Data); err != nil {
				return err
			}
		}
		q.Offset += int64(len(a.Chunks))
		if !a.More {
			return nil
		}
	}
}

// stored serves askPart and askChunks.
func (e *executor) stored(q *request) (a *response, err error) {
	err = e.withStore(q.Job, func(store *checkpoint.Store) error {
		a, err = readStored(store, q)
		return err
	})
	return a, err
}

func readStored(store *checkpoint.Store, q *request) (_ *response, err error) {
	a := &response{}
	if q.Ask == askPart {
		a.Part, err = store.Part(q.Number, q.Part)
		return a, err
	}
	skip, size := q.Offset, 0
	err = store.Read(q.Number, q.Part, q.Region, func(number uint64, kind byte, data []byte) error {
		if skip--; skip >= 0 {
			return nil
		}
		if a.More = size >= maxChunkBytesPerResponse; a.More {
			return errors.New("the response is full")
		}
		size += len(data)
		a.Chunks = append(a.Chunks, node.ImageChunk{Number: number, Kind: kind, Data: slices.Clone(data)})
		return nil
	})
	if a.More {
		err = nil
	}
	return a, err
}
