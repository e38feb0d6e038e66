package saved

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/base/filelock"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/protocol/control"
)

// failureNoticeInterval is the minimum interval between notices that checkpoints are still failing.
const failureNoticeInterval = time.Minute

// Writer adds checkpoints to a run directory and copies them to the run's archive. It is safe for
// concurrent use.
type Writer struct {
	dir     *Dir
	run     Run
	start   Point
	started time.Time
	notify  func(string)
	// after is the highest checkpoint number used before this Writer was created.
	after    uint64
	archiver *archiver
	// opened is the store once it is open, for readers that must not wait for a commit.
	opened atomic.Pointer[checkpoint.Store]

	// storeMu is held to open the store and to commit. Write takes it too, so that a new part waits
	// for a commit in progress: the store compacts only between parts.
	storeMu sync.Mutex

	mu     sync.Mutex
	newest *control.Checkpoint
	// wall is the run's wall time up to the newest checkpoint.
	wall time.Duration
	// failures counts the failed checkpoints, so that Await can notice a new failure.
	failures int
	// failure is the latest failure, or nil once a checkpoint succeeds.
	failure error
	// lastNotified is when the user was last notified of a failure.
	lastNotified time.Time
	// changed is closed and replaced when a checkpoint succeeds or fails.
	changed chan struct{}
}

// NewWriter returns a Writer for a run that starts or resumes at start. If the store is not open,
// the first checkpoint opens it.
func (d *Dir) NewWriter(run Run, start Point, notify func(string)) (w *Writer, err error) {
	d.sample = run.Sample
	d.closing = run.Closing
	w = &Writer{dir: d, run: run, start: start, wall: start.Wall, started: time.Now(), notify: notify, after: d.Settings.After, changed: make(chan struct{})}
	if w.opened.Store(d.store); d.store != nil {
		w.after = max(w.after, d.store.Next()-1)
	}
	filelock.Warn(d.lock, notify)
	if start.Manifest != nil {
		w.newest, err = Logged(start.Manifest)
	}
	return w, err
}

// After returns the highest checkpoint number already used. New checkpoints must exceed it.
func (w *Writer) After() uint64 { return w.after }

// Newest returns the checkpoint that the run would resume from, or nil.
func (w *Writer) Newest() *control.Checkpoint {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.newest
}

func (w *Writer) open() (s *checkpoint.Store, err error) {
	w.storeMu.Lock()
	defer w.storeMu.Unlock()
	if w.dir.store == nil {
		err = w.dir.OpenStore(false)
		w.opened.Store(w.dir.store)
	}
	return w.dir.store, err
}

// Write starts a part of a checkpoint that builds on the checkpoints in chain.
func (w *Writer) Write(number uint64, part int, chain []uint64) (PartWriter, error) {
	s, err := w.open()
	if err != nil {
		return nil, err
	}
	estimate := int64(0)
	if c := w.Newest(); c != nil && part < len(c.Parts) {
		estimate = int64(c.Parts[part].Bytes)
	}
	return s.Write(number, part, chain, estimate)
}

// Commit commits a checkpoint whose parts are written. It ignores a checkpoint whose number is not
// above that of Newest, so every node may call it.
func (w *Writer) Commit(c control.Checkpoint) error { return w.CommitAfter(c, 0) }

// CommitAfter is like Commit, but takes the run's total wall time, excluding pauses. If wall is 0,
// it uses the starting Point's wall time plus all the time since NewWriter.
func (w *Writer) CommitAfter(c control.Checkpoint, wall time.Duration) error {
	wall = cmp.Or(wall, w.start.Wall+time.Since(w.started))
	s, err := w.open()
	if err != nil {
		return err
	}
	w.storeMu.Lock()
	defer w.storeMu.Unlock()
	c.Parent = 0
	if newest := w.Newest(); newest != nil {
		c.Parent = newest.Number
	}
	if c.Number <= c.Parent {
		return nil
	}
	m := w.run.Manifest(&c, wall)
	if err := s.Commit(m); err != nil {
		return err
	}
	w.dir.publishList(s)
	if w.archiver != nil {
		w.archiver.offer(m)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.failure != nil {
		w.notify(fmt.Sprintf("checkpointing recovered: checkpoint %d at %v", c.Number, wording.SpokenTime(c.At)))
	}
	w.newest = &c
	w.wall = wall
	w.failure = nil
	w.signalChange()
	return nil
}

// Failed records that a checkpoint was not written, and notifies the user at most once a minute
// while failures last. retry tells the user when the next attempt will be.
func (w *Writer) Failed(err error, retry string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.failure == nil || time.Since(w.lastNotified) >= failureNoticeInterval {
		w.lastNotified = time.Now()
		w.notify(fmt.Sprintf("no checkpoint was written: %v; the run continues and will retry %s", err, retry))
	}
	w.failure = err
	w.failures++
	w.signalChange()
}

func (w *Writer) signalChange() {
	close(w.changed)
	w.changed = make(chan struct{})
}

// Await calls request, which must ask for a checkpoint and return the lowest number that it can
// have. Await then waits until such a checkpoint is committed, or any checkpoint fails.
func (w *Writer) Await(ctx context.Context, request func(context.Context) (uint64, error)) error {
	w.mu.Lock()
	failures := w.failures
	w.mu.Unlock()
	number, err := request(ctx)
	for err == nil {
		w.mu.Lock()
		newest, changed := w.newest, w.changed
		if w.failures > failures {
			err = w.failure
		}
		w.mu.Unlock()
		if newest != nil && newest.Number >= number {
			return nil
		}
		if err == nil && !wait.For(ctx, changed) {
			err = context.Cause(ctx)
		}
	}
	return err
}
