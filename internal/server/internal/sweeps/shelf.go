package sweeps

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/formats/secret"
)

// shelf is the sweep.CheckpointStore of a crew.
type shelf struct {
	host        *Host
	job         string
	warnArchive sync.Once

	mu sync.Mutex
	// places has the place of each checkpoint that the crew's pool knows of, by name.
	places map[string]place
}

// Put implements sweep.CheckpointStore.
func (s *shelf) Put(ctx context.Context, name, path string) error {
	h := s.host
	if h.Archive != nil {
		err := h.Archive.Copy(ctx, s.job, func(ctx context.Context, a *archive.Archive) error {
			return withFile(path, func(f *os.File, size int64) error { return a.Put(ctx, archivedDir+"/"+name, f, size) })
		})
		if err == nil {
			s.note(placed{name, inArchive})
			return nil
		}
		s.warnArchive.Do(func() {
			h.Log.Warn("the checkpoint of a run cannot be archived; this node keeps it", "job", s.job, "error", err)
		})
	}
	dir := h.checkpointsOf(s.job)
	if err := os.Rename(path, filepath.Join(dir, name)); err != nil {
		return err
	}
	s.note(placed{name, place(h.Name)})
	return stored.SyncDir(dir)
}

func withFile(path string, use func(f *os.File, size int64) error) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	size, err := f.Seek(0, io.SeekEnd)
	if err != nil {
		return err
	}
	return use(f, size)
}

func (s *shelf) note(c placed) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.places[c.Name] = c.Place
}

// release forgets some checkpoints, and returns them with their places.
func (s *shelf) release(names ...string) (list []placed) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, name := range names {
		if at, ok := s.places[name]; ok {
			list = append(list, placed{name, at})
			delete(s.places, name)
		}
	}
	return list
}

// Delete implements sweep.CheckpointStore.
func (s *shelf) Delete(ctx context.Context, name string) {
	for _, c := range s.release(name) {
		_ = s.host.delete(ctx, s.job, c)
	}
}

// find returns the present checkpoints of a run. Since the leader has seen some, a node that was
// cut off may have replaced them, and one that has left may have passed them on.
func (s *shelf) find(ctx context.Context, run runKey, seen []placed) (names []string) {
	var likely []place
	for _, c := range seen {
		if !slices.Contains(likely, c.Place) && slices.Contains(s.host.places(), c.Place) {
			likely = append(likely, c.Place)
		}
	}
	isOfOtherRun := func(c placed) bool { return c.run() != run }
	found := slices.DeleteFunc(s.host.list(ctx, s.job, likely), isOfOtherRun)
	if len(found) == 0 {
		found = slices.DeleteFunc(s.host.list(ctx, s.job, s.host.places()), isOfOtherRun)
	}
	for _, c := range found {
		s.note(c)
		names = append(names, c.Name)
	}
	return names
}

// Fetch implements sweep.CheckpointStore. A node that leaves removes a checkpoint only after it has
// passed the checkpoint on, so the other places are asked after the known one.
func (s *shelf) Fetch(ctx context.Context, name, path string) error {
	s.mu.Lock()
	known := s.places[name]
	s.mu.Unlock()
	places := s.host.places()
	if i := slices.Index(places, known); i > 0 {
		places[0], places[i] = places[i], places[0]
	}
	for _, at := range places {
		c := placed{name, at}
		var ownFault error
		err := s.host.insist(ctx, at, func(ctx context.Context) (err error) {
			ownFault, err = s.copyToFile(ctx, c, path)
			return err
		})
		switch {
		case ownFault != nil:
			return fmt.Errorf("cannot store the checkpoint of a run: %w", ownFault)
		case err == nil:
			s.note(c)
			s.host.Log.Info("a run continues from its checkpoint", "job", s.job, "point", c.run()[0],
				"replication", c.run()[1], "from", cmp.Or(at, "the archive"))
			return nil
		case ctx.Err() != nil:
			return ctx.Err()
		case !isFinal(err):
			s.host.Log.Warn("cannot read the checkpoint of a run", "job", s.job, "error", err)
		}
	}
	return nil
}

// copyToFile tells a fault of this node's disk from a failure of the checkpoint's place.
func (s *shelf) copyToFile(ctx context.Context, c placed, path string) (ownFault, err error) {
	f, ownFault := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, secret.Private)
	if ownFault != nil {
		return ownFault, nil
	}
	err = s.host.read(ctx, s.job, c, f)
	if ownFault = f.Close(); ownFault != nil {
		return ownFault, nil
	}
	if failed, ok := errors.AsType[*os.PathError](err); ok && failed.Path == path {
		return failed, nil
	}
	return nil, err
}
