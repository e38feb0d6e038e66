package sweeps

import (
	"cmp"
	"context"
	"errors"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/server/internal/calls"
	"github.com/simnode/simnode/sweep"
)

// The checkpoint of a run is one file, whose name says what it holds. It lies in the archive or, if
// there is none or the archive fails, on the disk of a node. The Raft log knows nothing of such
// files: whoever needs one lists these places.

const (
	// CheckpointsDir is the subdirectory of the data directory with the checkpoints of runs, in a
	// directory for each job.
	CheckpointsDir = "sweep-checkpoints"
	// archivedDir holds those checkpoints in the job's part of the archive.
	archivedDir = "running"
	// nodeWait is how long a node that seems alive is asked again. It exceeds the time that runs have
	// to store their checkpoints when they are stopped.
	nodeWait = 20 * time.Second
)

// A place is the name of a node, or inArchive.
type place string

const inArchive place = ""

// placed is a checkpoint of a run, and where it was last seen.
type placed struct {
	Name  string
	Place place
}

// run returns the run that the checkpoint belongs to.
func (c placed) run() runKey {
	run, _ := sweep.RunOfCheckpoint(c.Name) // only such names are listed
	return run
}

var (
	askList   = calls.Kind[checkpointRequest, []string]{Name: "list-checkpoints"}
	askRead   = calls.Kind[checkpointRequest, []byte]{Name: "read-checkpoint"}
	askDelete = calls.Kind[checkpointRequest, struct{}]{Name: "delete-checkpoint"}
)

// checkpointRequest names the checkpoints of a job on a node, one of them, or a piece of that one.
type checkpointRequest struct {
	Job, Name string
	Offset    int64
}

func (h *Host) checkpointsOf(job string) string { return filepath.Join(h.Dir, CheckpointsDir, job) }

// pathOf returns the file of a checkpoint on this node.
func (h *Host) pathOf(q checkpointRequest) (string, error) {
	if !control.IsJobID(q.Job) || !isCheckpoint(q.Name) {
		return "", calls.ErrIncomplete
	}
	return filepath.Join(h.checkpointsOf(q.Job), q.Name), nil
}

func isCheckpoint(name string) bool {
	_, ok := sweep.RunOfCheckpoint(name)
	return ok && filepath.Base(name) == name
}

func (h *Host) serveList(_ context.Context, q checkpointRequest) (names []string, _ error) {
	if !control.IsJobID(q.Job) {
		return nil, calls.ErrIncomplete
	}
	entries, err := os.ReadDir(h.checkpointsOf(q.Job))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	for _, e := range entries {
		if isCheckpoint(e.Name()) {
			names = append(names, e.Name())
		}
	}
	return names, nil
}

func (h *Host) serveRead(_ context.Context, q checkpointRequest) ([]byte, error) {
	path, err := h.pathOf(q)
	if err != nil {
		return nil, err
	}
	f, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, api.Errorf(api.NotFound, "node %s does not have %s", h.Name, q.Name)
	}
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return io.ReadAll(io.NewSectionReader(f, q.Offset, calls.MaxData))
}

func (h *Host) serveDelete(_ context.Context, q checkpointRequest) (struct{}, error) {
	path, err := h.pathOf(q)
	if err == nil {
		err = os.Remove(path)
	}
	return struct{}{}, err
}

// places returns the archive, if there is one, and the nodes that are alive.
func (h *Host) places() (all []place) {
	if h.Archive != nil {
		all = append(all, inArchive)
	}
	for _, node := range h.Nodes() {
		if h.isAlive(node) {
			all = append(all, place(node.Name))
		}
	}
	return all
}

func (h *Host) isAlive(n control.Node) bool { return n.Name == h.Name || (n.Alive && !n.Leaving) }

// insist calls try until it succeeds or a place gives a final answer, since a place that is passed
// over may cost hours of work. It gives up after a while, and as soon as a node counts as lost.
func (h *Host) insist(ctx context.Context, at place, try func(context.Context) error) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer wait.Beside(ctx, func(watching context.Context) {
		for range wait.Poll(watching, sweepTick) {
			if !slices.Contains(h.places(), at) {
				cancel()
			}
		}
	})()
	limit := nodeWait
	if at == inArchive {
		limit = cmp.Or(h.UnableWait, refusedWait)
	}
	for end := time.Now().Add(limit); ; {
		err := try(ctx)
		if err == nil || isFinal(err) || time.Now().After(end) || wait.Sleep(ctx, blockTime) != nil {
			return err
		}
	}
}

// isFinal reports whether an error says that a place lacks a checkpoint, or that a node has an
// earlier release.
func isFinal(err error) bool {
	refusal, ok := errors.AsType[*api.Error](err)
	return archive.IsMissing(err) || (ok && (refusal.Kind == api.NotFound || refusal.Kind == api.Invalid))
}

// list returns a job's checkpoints in some places.
func (h *Host) list(ctx context.Context, job string, places []place) (all []placed) {
	var mu sync.Mutex
	var group sync.WaitGroup
	for _, at := range places {
		group.Go(func() {
			var names []string
			err := h.insist(ctx, at, func(ctx context.Context) (err error) {
				names, err = h.namesAt(ctx, job, at)
				return err
			})
			if err != nil && !isFinal(err) && ctx.Err() == nil && slices.Contains(h.places(), at) {
				h.Log.Warn("cannot look for the checkpoints of runs; some runs may begin again", "job", job, "error", err)
			}
			mu.Lock()
			defer mu.Unlock()
			for _, name := range names {
				if isCheckpoint(name) {
					all = append(all, placed{name, at})
				}
			}
		})
	}
	group.Wait()
	return all
}

// namesAt includes any temporary files of the archive.
func (h *Host) namesAt(ctx context.Context, job string, at place) ([]string, error) {
	if at != inArchive {
		return askList.Ask(ctx, h.Peers, string(at), checkpointRequest{Job: job})
	}
	var sizes map[string]int64
	err := h.Archive.Look(ctx, job, func(ctx context.Context, a *archive.Archive) (err error) {
		sizes, err = a.List(ctx, archivedDir)
		return err
	})
	if err != nil {
		return nil, err
	}
	return slices.Sorted(maps.Keys(sizes)), nil
}

// read copies a checkpoint to w.
func (h *Host) read(ctx context.Context, job string, c placed, w io.Writer) error {
	if c.Place == inArchive {
		return h.Archive.Copy(ctx, job, func(ctx context.Context, a *archive.Archive) error {
			return a.Get(ctx, archivedDir+"/"+c.Name, w)
		})
	}
	for q := (checkpointRequest{Job: job, Name: c.Name}); ; q.Offset += calls.MaxData {
		data, err := askRead.Ask(ctx, h.Peers, string(c.Place), q)
		if err != nil {
			return err
		}
		if _, err := w.Write(data); err != nil || len(data) < calls.MaxData {
			return err
		}
	}
}

// delete removes a checkpoint, unless its place is out of reach. What stays goes with the job.
func (h *Host) delete(ctx context.Context, job string, c placed) error {
	switch {
	case !slices.Contains(h.places(), c.Place):
		return nil
	case c.Place == inArchive:
		return h.Archive.Look(ctx, job, func(ctx context.Context, a *archive.Archive) error {
			return a.Delete(ctx, archivedDir+"/"+c.Name)
		})
	}
	_, err := askDelete.Ask(ctx, h.Peers, string(c.Place), checkpointRequest{Job: job, Name: c.Name})
	return err
}

// clearArchive removes all checkpoints of a job from the archive, if there is one.
func (h *Host) clearArchive(ctx context.Context, job string) error {
	if h.Archive == nil {
		return nil
	}
	names, err := h.namesAt(ctx, job, inArchive)
	if err != nil {
		return err
	}
	for _, name := range names {
		if err := h.delete(ctx, job, placed{name, inArchive}); err != nil {
			return err
		}
	}
	return h.Archive.Look(ctx, job, func(ctx context.Context, a *archive.Archive) error {
		a.RemoveEmptyDirs(ctx, []string{archivedDir})
		return nil
	})
}
