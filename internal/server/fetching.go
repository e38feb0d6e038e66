package server

import (
	"cmp"
	"context"
	"errors"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/saved"
)

// fetchedDir is the subdirectory of the data directory that temporarily holds data fetched from
// the archive or from other nodes, in one directory per epoch.
const fetchedDir = "fetched"

// fetched holds what a task fetches from elsewhere: checkpoint parts, each in its own store, and
// recorded files. After close, the last writer to finish removes the directory, because a hung call
// may write there long after the task has ended.
type fetched struct {
	dir string
	log *slog.Logger

	mu     sync.Mutex
	stores map[int]*checkpoint.Store
	// writers is the number of calls of write in progress.
	writers int
	closed  bool
}

func newFetched(data string, epoch uint64, log *slog.Logger) *fetched {
	return &fetched{dir: filepath.Join(data, fetchedDir, strconv.FormatUint(epoch, 10)), log: log, stores: map[int]*checkpoint.Store{}}
}

// write removes the entry name from f.dir, and calls do with the entry's path to create it afresh.
// It returns errDropped if f is closed.
func (f *fetched) write(name string, do func(path string) error) error {
	f.mu.Lock()
	if f.closed {
		f.mu.Unlock()
		return errDropped
	}
	f.writers++
	f.mu.Unlock()
	defer f.leave()
	path := filepath.Join(f.dir, name)
	if err := os.RemoveAll(path); err != nil { // remove the remains of an abandoned attempt
		return err
	}
	return do(path)
}

func (f *fetched) leave() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.writers--
	f.tidy()
}

// tidy removes the directory if f is closed and has no writers. f.mu must be held.
func (f *fetched) tidy() {
	if !f.closed || f.writers > 0 {
		return
	}
	if err := os.RemoveAll(f.dir); err != nil {
		f.log.Warn("cannot remove data fetched from the archive", "error", err)
	}
}

// of returns the store of a part that has been fetched, or nil.
func (f *fetched) of(part int) *checkpoint.Store {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.stores[part]
}

// add registers the store of a part, or closes the store if f is closed.
func (f *fetched) add(part int, s *checkpoint.Store) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.closed {
		return errors.Join(errDropped, s.Close())
	}
	f.stores[part] = s
	return nil
}

// close closes all stores. The directory is removed as soon as it has no writers.
func (f *fetched) close() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.closed = true
	for part, s := range f.stores {
		if err := s.Close(); err != nil {
			f.log.Warn("cannot close a checkpoint fetched from the archive", "part", part, "error", err)
		}
	}
	clear(f.stores)
	f.tidy()
}

// archivedRun returns the name of the archived run that a job's checkpoint belongs to.
func (e *executor) archivedRun(job *control.Job, c *control.Checkpoint) string {
	if job.Origin(c) {
		return job.From.Run
	}
	return e.runName(job.ID)
}

// stoppingRetries is how long a member of a stopping job tries to reach the archive.
const stoppingRetries = 5 * time.Second

func (e *executor) isStopping(id string) bool {
	job := e.job(id)
	return job != nil && job.Phase == control.Stopping
}

// fromArchive calls f with the archived run that a checkpoint belongs to. It retries for as long as
// the archive is unreachable, because there is no other copy to resume from. It returns an
// *unreadable if the data is damaged or missing, and a *control.Unable if this node has no archive
// or no disk space, cannot read the format, or would hold up a stop.
func (e *executor) fromArchive(s *task, c *control.Checkpoint, part int, f func(context.Context, *archive.Archive) error) error {
	if e.archive == nil {
		_, err := e.archive.all(s.ctx)
		return &control.Unable{Err: err}
	}
	began := time.Now()
	for pause := e.archive.times.Pause; ; pause = min(2*pause, maxRetryDelay) {
		left, err := e.archive.inRun(s.ctx, e.archive.times.Copy, e.archivedRun(s.job, c), f)
		switch {
		case s.ctx.Err() != nil:
			return errDropped
		case err == nil:
			e.noteArchiveError(s, "")
			return nil
		case errors.As(err, new(*archive.DamageError)), errors.Is(err, archive.ErrUnknown), errors.Is(err, archive.ErrNone):
			return &unreadable{part, err}
		case errors.As(err, new(*checkpoint.FullError)), errors.As(err, new(*stored.FormatError)):
			return &control.Unable{Err: err}
		case time.Since(began) > stoppingRetries && e.isStopping(s.job.ID):
			return &control.Unable{Err: err}
		}
		e.noteArchiveError(s, err.Error())
		if wait.Sleep(s.ctx, pause) == nil && left != nil {
			wait.For(s.ctx, left)
		}
	}
}

// noteArchiveError records text as the reason why the archive cannot be read, and logs the reason
// if it is new. An empty text clears the reason.
func (e *executor) noteArchiveError(s *task, text string) {
	was := s.trouble.Swap(&text)
	if text != "" && (was == nil || *was != text) {
		e.log.Warn("cannot read the archive; retrying", "job", s.job.ID, "error", text)
	}
}

// fetch fetches a checkpoint part from the archive, and returns the store that holds it.
func (e *executor) fetch(s *task, c *control.Checkpoint, part int) (*checkpoint.Store, error) {
	err := e.fromArchive(s, c, part, func(ctx context.Context, a *archive.Archive) error {
		if s.fetched.of(part) != nil { // already fetched, possibly by an attempt that timed out
			return nil
		}
		return s.fetched.write(strconv.Itoa(part), func(dir string) error {
			store, err := a.Fetch(ctx, c.Number, []int{part}, checkpoint.Options{Dir: dir, Log: e.log})
			if err != nil {
				return err
			}
			return s.fetched.add(part, store)
		})
	})
	if store := s.fetched.of(part); err == nil && store != nil {
		return store, nil
	}
	return nil, cmp.Or(err, errDropped)
}

// fetchFiles fetches the recorded files of a checkpoint from the archive. It replaces dir only once
// it has all of them.
func (e *executor) fetchFiles(s *task, c *control.Checkpoint, dir string) error {
	const name = "files"
	err := e.fromArchive(s, c, c.Recorder, func(ctx context.Context, a *archive.Archive) error {
		return s.fetched.write(name, func(dir string) error { return a.FetchFiles(ctx, c.Number, dir) })
	})
	if err != nil {
		return err
	}
	got := filepath.Join(s.fetched.dir, name)
	if !s.start.In(got) {
		return &unreadable{c.Recorder, errors.New("recorded files are missing from the archive")}
	}
	return saved.ReplaceDir(dir, got)
}

// listCopy returns the listing of the copy that a source names.
func (e *executor) listCopy(s *task, c *control.Checkpoint, source control.Source) (*listing, error) {
	id := partID{s.job.ID, c.Number, source.Part}
	l, err := e.copies.list(s.ctx, source.Node, id, c.Parts[source.Part].Root)
	return l, blameReader(err)
}

// blameReader turns an error that is not the source's into a *control.Unable.
func blameReader(err error) error {
	if err == nil || errors.As(err, new(*unreadable)) {
		return err
	}
	return &control.Unable{Err: err}
}

// fetchCopy fetches a checkpoint part from its holder, and returns the store that then has it.
func (e *executor) fetchCopy(s *task, c *control.Checkpoint, source control.Source) (*checkpoint.Store, error) {
	if store := s.fetched.of(source.Part); store != nil {
		return store, nil
	}
	l, err := e.listCopy(s, c, source)
	if err != nil {
		return nil, err
	}
	id := partID{s.job.ID, c.Number, source.Part}
	var store *checkpoint.Store
	err = s.fetched.write(strconv.Itoa(source.Part), func(dir string) (err error) {
		if store, err = checkpoint.Open(checkpoint.Options{Dir: dir, Log: e.log, Disk: e.disk}); err != nil {
			return err
		}
		for _, link := range l.Increments {
			err := e.copies.download(s.ctx, source.Node, id, content{Increment: link.Number}, func(r io.Reader) error {
				_, err := store.ImportIncrement(r, "the copy of node "+source.Node, link.Root)
				return err
			})
			if err != nil {
				_ = store.Close() // it is of no use
				return err
			}
		}
		return s.fetched.add(source.Part, store)
	})
	return store, blameReader(err)
}

// fetchCopiedFiles is fetchFiles for a holder's copy.
func (e *executor) fetchCopiedFiles(s *task, c *control.Checkpoint, source control.Source, dir string) error {
	id := partID{s.job.ID, c.Number, source.Part}
	return blameReader(s.fetched.write(filesDir, func(got string) error {
		if err := os.MkdirAll(got, 0o700); err != nil {
			return err
		}
		for _, f := range s.start.Files {
			if err := e.copies.pullFile(s.ctx, source.Node, id, content{File: f}, got, new(atomic.Int64)); err != nil {
				return err
			}
		}
		return saved.ReplaceDir(dir, got)
	}))
}
