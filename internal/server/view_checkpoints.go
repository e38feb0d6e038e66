package server

import (
	"context"
	"errors"
	"log/slog"
	"slices"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/server/internal/calls"
	"github.com/simnode/simnode/internal/view"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/node"
)

// maxChunkBytesPerResponse is the size in bytes at which a response takes no further checkpoint
// chunks.
const maxChunkBytesPerResponse = 8 << 20

// checkpoints is view.Source.Checkpoints.
func (j *liveJob) checkpoints(context.Context) ([]view.Checkpoint, error) {
	reader := checkpointReader{job: j.id, log: j.node.log, readers: j.node.exec.storage.readers}
	return reader.origins(j.storedCheckpoints()), nil
}

// storedCheckpoints returns the checkpoints of the job that can be read.
func (j *liveJob) storedCheckpoints() []control.Checkpoint {
	job, _, _ := j.job()
	if job == nil || !j.node.exec.storage.keepsCheckpoints(job) {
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
	log *slog.Logger
	// readers is storage.readers.
	readers func(ctx context.Context, job string, part *control.CheckpointPart) []saved.PartReader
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
	for _, store = range r.readers(ctx, r.job, part) {
		if p, err = saved.CommittedPart(store, c.Number, i, part.Root); err == nil {
			break
		}
	}
	return p, store, err
}

// holderStores returns a copy of store for each node that holds a part, in the order to try them.
func holderStores(store remoteStore, part *control.CheckpointPart, isAlive func(node string) bool) []saved.PartReader {
	store.holder = part.Member
	stores := []saved.PartReader{store}
	if part.Partner != "" {
		store.holder = part.Partner
		stores = append(stores, store)
	}
	// If the member is down, try its partner first, because a request to a dead node takes long to
	// fail.
	if !isAlive(part.Member) {
		slices.Reverse(stores)
	}
	return stores
}

var (
	// askPart describes a part of a checkpoint that a node has stored.
	askPart = calls.Kind[partRequest, *checkpoint.Part]{Name: "part"}
	// askChunks reads consecutive chunks of one region of such a part.
	askChunks = calls.Kind[chunksRequest, chunksResponse]{Name: "chunks"}
)

type partRequest struct {
	partID
	// Holder is the node that has the part.
	Holder string
}

type chunksRequest struct {
	partRequest
	Region int
	// Skip is the number of chunks that the caller has got.
	Skip int
}

type chunksResponse struct {
	Chunks []node.ImageChunk
	// More is set if further chunks follow.
	More bool
}

// remoteStore is a saved.PartReader that reads a job's checkpoints from a node.
type remoteStore struct {
	ctx   context.Context
	peers *calls.Peers
	// via is checkpointReader.via.
	via         string
	holder, job string
}

// peer returns the peer to which the requests go.
func (s remoteStore) peer() string {
	if s.via != "" {
		return s.via
	}
	return s.holder
}

// Part implements saved.PartReader.
func (s remoteStore) Part(number uint64, part int) (*checkpoint.Part, error) {
	p, err := askPart.Ask(s.ctx, s.peers, s.peer(), partRequest{partID{s.job, number, part}, s.holder})
	if err == nil && p == nil {
		return nil, calls.ErrIncomplete
	}
	return p, err
}

// Read implements saved.PartReader.
func (s remoteStore) Read(number uint64, part, region int, yield func(number uint64, kind byte, data []byte) error) error {
	q := chunksRequest{partRequest: partRequest{partID{s.job, number, part}, s.holder}, Region: region}
	for {
		a, err := askChunks.Ask(s.ctx, s.peers, s.peer(), q)
		if err != nil {
			return err
		}
		for _, c := range a.Chunks {
			if err := yield(c.Number, c.Kind, c.Data); err != nil {
				return err
			}
		}
		q.Skip += len(a.Chunks)
		if !a.More {
			return nil
		}
	}
}

func (e *executor) storedPart(_ context.Context, q partRequest) (p *checkpoint.Part, err error) {
	err = e.withStore(q.Job, func(store *checkpoint.Store) error {
		p, err = store.Part(q.Number, q.Part)
		return err
	})
	return p, err
}

func (e *executor) storedChunks(_ context.Context, q chunksRequest) (a chunksResponse, err error) {
	size := 0
	add := func(number uint64, kind byte, data []byte) error {
		if q.Skip--; q.Skip >= 0 {
			return nil
		}
		if a.More = size >= maxChunkBytesPerResponse; a.More {
			return errors.New("the response is full")
		}
		size += len(data)
		a.Chunks = append(a.Chunks, node.ImageChunk{Number: number, Kind: kind, Data: slices.Clone(data)})
		return nil
	}
	err = e.withStore(q.Job, func(store *checkpoint.Store) error {
		return store.Read(q.Number, q.Part, q.Region, add)
	})
	if a.More {
		return a, nil
	}
	return a, err
}
