package sweeps

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/formats/secret"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/server/internal/calls"
)

// askKeep gives a node the next piece of a checkpoint.
var askKeep = calls.Kind[checkpointPiece, struct{}]{Name: "keep-checkpoint"}

type checkpointPiece struct {
	checkpointRequest
	Data   []byte
	IsLast bool
}

// HandOver stops the runs of a node for which Host.IsLeaving holds, and moves all checkpoints on
// its disk to nodes that stay. If no node stays, the checkpoints wait for this node's return.
func (w *Workers) HandOver(ctx context.Context) {
	h := w.host
	w.mu.Lock()
	c := w.current
	w.mu.Unlock()
	if c != nil {
		c.end(errLeaving)
		wait.For(ctx, c.over)
	}
	takers := slices.DeleteFunc(slices.Clone(h.Nodes()), func(n control.Node) bool {
		return n.Name == h.Name || !h.isAlive(n) || n.Draining
	})
	jobs, _ := os.ReadDir(filepath.Join(h.Dir, CheckpointsDir)) // what cannot be read cannot be moved
	for _, job := range jobs {
		names, _ := h.serveList(ctx, checkpointRequest{Job: job.Name()})
		for _, name := range names {
			takers = h.passOn(ctx, checkpointRequest{Job: job.Name(), Name: name}, takers)
		}
	}
}

// passOn moves a checkpoint to the first of some nodes that takes it. It returns the nodes for the
// next checkpoint, so that they take turns and one that has failed is not asked again.
func (h *Host) passOn(ctx context.Context, q checkpointRequest, takers []control.Node) []control.Node {
	path := filepath.Join(h.checkpointsOf(q.Job), q.Name)
	for ; len(takers) > 0; takers = takers[1:] {
		err := withFile(path, func(f *os.File, size int64) error { return h.sendFile(ctx, takers[0].Name, q, f, size) })
		if err == nil || errors.Is(err, os.ErrNotExist) { // Another node has replaced it meanwhile.
			_ = os.Remove(path)
			return append(takers[1:], takers[0])
		}
		h.Log.Warn("cannot pass the checkpoint of a run on", "job", q.Job, "to", takers[0].Name, "error", err)
	}
	return nil
}

func (h *Host) sendFile(ctx context.Context, node string, q checkpointRequest, f *os.File, size int64) error {
	for piece := (checkpointPiece{checkpointRequest: q}); !piece.IsLast; piece.Offset += calls.MaxData {
		data, err := io.ReadAll(io.NewSectionReader(f, piece.Offset, calls.MaxData))
		if err != nil {
			return err
		}
		piece.Data = data
		piece.IsLast = piece.Offset+calls.MaxData >= size
		if _, err := askKeep.Ask(ctx, h.Peers, node, piece); err != nil {
			return err
		}
	}
	return nil
}

func (h *Host) serveKeep(_ context.Context, p checkpointPiece) (none struct{}, _ error) {
	if h.IsLeaving() {
		return none, errLeaving
	}
	path, err := h.pathOf(p.checkpointRequest)
	if err != nil {
		return none, err
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return none, err
	}
	growing := path + ".part"
	if err := writePiece(growing, p); err != nil {
		return none, errors.Join(err, os.Remove(growing))
	}
	if !p.IsLast {
		return none, nil
	}
	if err := os.Rename(growing, path); err != nil {
		return none, err
	}
	return none, stored.SyncDir(filepath.Dir(path))
}

func writePiece(path string, p checkpointPiece) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE, secret.Private)
	if err != nil {
		return err
	}
	// Syncing a large file at once could outlast the call.
	const syncEvery = 64 * calls.MaxData
	_, err = f.WriteAt(p.Data, p.Offset)
	if isDue := p.IsLast || (p.Offset+calls.MaxData)%syncEvery == 0; err == nil && isDue {
		err = f.Sync()
	}
	return errors.Join(err, f.Close())
}
