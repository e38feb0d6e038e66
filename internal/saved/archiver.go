package saved

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/usage"
)

const (
	// archiveTimeout is the timeout for archive calls that transfer little data.
	archiveTimeout = 2 * time.Minute
	// The timeout for copying a checkpoint is copyTimeout plus its size at copyRate bytes per
	// second. It keeps a hung copy from blocking the next.
	copyTimeout = 5 * time.Minute
	copyRate    = 1 << 20
	// lingerTimeout is how long CloseArchive waits for the last copy before it notifies the user,
	// and how long it waits for a cancelled copy to stop.
	lingerTimeout = 2 * time.Second
)

// AheadError reports that an archive has checkpoints that the run directory lacks, which means that
// the run has continued elsewhere.
type AheadError struct {
	Where  string
	Number uint64
}

func (e *AheadError) Error() string {
	return fmt.Sprintf("archive %s has checkpoint %d, which this run did not take: use resume %s --data with a new directory, or choose another --archive", e.Where, e.Number, usage.Quote(e.Where))
}

// Archived describes the run in an archive.
type Archived struct {
	// Where is the archive's location, for messages.
	Where    string
	Settings Settings
	// After is the highest number of any checkpoint or increment in the archive.
	After uint64
	// Checkpoints is the number of committed checkpoints.
	Checkpoints int
}

// LookAt describes the run in an archive. It returns nil if the archive holds no run.
func LookAt(ctx context.Context, where string) (found *Archived, err error) {
	ctx, cancel := context.WithTimeout(ctx, archiveTimeout)
	defer cancel()
	a, err := archive.Open(ctx, where)
	if err != nil {
		return nil, usage.Wrap(err)
	}
	defer func() { err = usage.Wrap(cmp.Or(err, a.Close())) }()
	run, err := a.Run(ctx)
	if errors.Is(err, archive.ErrNone) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	settings, unread := ArchivedSettings(a, run)
	next, unlisted := a.Next(ctx)
	numbers, err := a.Numbers(ctx)
	return &Archived{a.String(), settings, next - 1, len(numbers)}, cmp.Or(unread, unlisted, err)
}

// archiver copies a Writer's checkpoints to the archive in the background. If several are committed
// during one copy, only the newest is copied next, after any that Policy.KeepEvery retains.
type archiver struct {
	w      *Writer
	store  *checkpoint.Store
	out    string
	to     *archive.Archive
	copier *Copier // nil until the archive has been reached
	queue  copyQueue
	loop   *wait.Loop
	cancel context.CancelFunc
}

// OpenArchive starts copying checkpoints to the run's archive, if it has one. An unreachable
// archive is an error if required is set, and is otherwise retried at each checkpoint. An archive
// that is found to be damaged, another run's or ahead of this run is an error either way.
func (w *Writer) OpenArchive(ctx context.Context, required bool) error {
	where := w.run.Settings.Policy.Archive
	if where == "" {
		return nil
	}
	to, err := archive.Open(ctx, where)
	if err != nil {
		return usage.Wrap(err)
	}
	a := &archiver{w: w, store: w.dir.store, out: w.dir.RecordingDir(), to: to}
	if err := a.begin(ctx); err != nil {
		if required || IsDamage(err) || errors.As(err, new(*archive.OtherRunError)) || errors.As(err, new(*AheadError)) {
			return usage.Wrap(errors.Join(err, to.Close()))
		}
		w.notify(fmt.Sprintf("archive %s cannot be used: %v; the run continues and will retry at each checkpoint", to, err))
	}
	ctx, a.cancel = context.WithCancel(context.WithoutCancel(ctx))
	a.loop = wait.Start(wait.Schedule{}, func(previous error) error { return a.copyQueued(ctx, previous) })
	w.archiver = a
	return nil
}

func (a *archiver) begin(ctx context.Context) error {
	if a.copier != nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, archiveTimeout)
	defer cancel()
	first := a.w.after + 1
	copier, err := NewCopier(ctx, a.to, &a.w.run, first, a.w.start.Recording)
	if err != nil {
		return err
	}
	next, err := a.to.Next(ctx)
	if err != nil {
		return err
	}
	if next > first {
		return &AheadError{a.w.run.Settings.Policy.Archive, next - 1}
	}
	a.copier = copier
	return nil
}

// offer queues a checkpoint for copying. It does nothing if the store refuses to hold it.
func (a *archiver) offer(m *checkpoint.Manifest) {
	release, err := a.store.Hold(m.Number)
	if err != nil {
		return // already pruned, so a newer checkpoint exists
	}
	a.queue.push(heldCheckpoint{m, release}, uint64(a.w.run.Settings.Policy.KeepEvery))
	a.loop.Wake()
}

// copyQueued copies the queued checkpoints. It tells the user of each failure, and of a recovery.
func (a *archiver) copyQueued(ctx context.Context, previous error) error {
	for m, ok := a.queue.pop(); ok; m, ok = a.queue.pop() {
		err := a.copy(ctx, m.Manifest)
		m.release()
		switch {
		case ctx.Err() != nil: // CloseArchive has reported the cancellation
		case err != nil:
			a.w.notify(fmt.Sprintf("checkpoint %d was not copied to archive %s: %v; will retry at the next checkpoint", m.Number, a.to, err))
			a.skipToNewest()
		case previous != nil:
			a.w.notify(fmt.Sprintf("archiving recovered: checkpoint %d at %v", m.Number, wording.SpokenTime(m.At)))
		}
		previous = err
	}
	return previous
}

func (a *archiver) skipToNewest() {
	if n := a.queue.dropOlder(); n > 0 {
		a.w.notify(fmt.Sprintf("archive %s has fallen behind, and will lack %d of the kept checkpoints", a.to, n))
	}
}

// catchUp waits for the copies of all but the newest checkpoint, and returns the time that is left
// for that one. After a closing checkpoint, each copy has the timeout. Otherwise they share half.
func (a *archiver) catchUp(timeout time.Duration) time.Duration {
	defer a.skipToNewest()
	began := time.Now()
	if !a.queue.endsWithClosing() {
		a.queue.await(1, timeout/2)
		return timeout - time.Since(began)
	}
	for n := a.queue.len(); n > 1 && a.queue.await(n-1, timeout); {
		n = a.queue.len()
	}
	return timeout
}

func (a *archiver) copy(ctx context.Context, m *checkpoint.Manifest) (err error) {
	written, shared, err := a.store.Size(m.Number)
	if err != nil {
		return err
	}
	allowed := copyTimeout + time.Duration((int64(written+shared)+a.w.run.tableBytes())/copyRate)*time.Second
	ctx, cancel := context.WithTimeout(ctx, allowed)
	defer cancel()
	defer func() {
		if err != nil && ctx.Err() != nil {
			err = fmt.Errorf("timed out after %v: %w", allowed, err)
		}
	}()
	if err := a.begin(ctx); err != nil {
		return err
	}
	if err := a.w.dir.archiveSegments(ctx, a.to); err != nil {
		return err
	}
	for _, p := range m.Parts {
		if _, err := a.copier.Part(ctx, a.store, m.Number, p.Part); err != nil {
			return err
		}
	}
	if err := a.copier.Commit(ctx, a.store, m, a.out); err != nil {
		return err
	}
	return a.copier.Prune(ctx)
}

// CloseArchive stops archiving, after waiting up to timeout for the newest checkpoint to be
// copied. No checkpoint may be committed afterwards.
func (w *Writer) CloseArchive(timeout time.Duration) {
	a := w.archiver
	w.archiver = nil
	if a == nil {
		return
	}
	defer a.cancel()
	timeout = a.catchUp(timeout)
	done := a.loop.Stop()
	endsWithin := func(d time.Duration) bool { return wait.Within(context.Background(), d, done) }
	if newest := w.Newest(); newest != nil && newest.Number > w.after && !endsWithin(min(timeout, lingerTimeout)) {
		w.notify(fmt.Sprintf("waiting for checkpoint %d to be copied to archive %s", newest.Number, a.to))
		if !endsWithin(timeout - lingerTimeout) {
			w.notify(fmt.Sprintf("checkpoint %d was not copied to archive %s: timed out", newest.Number, a.to))
			a.cancel()
		}
	}
	if !endsWithin(lingerTimeout) {
		// The copy is blocked in the file system. Leave the store open, because closing it would
		// block too.
		w.dir.store = nil
	} else if err := a.to.Close(); err != nil {
		w.notify(fmt.Sprintf("archive %s: %v", a.to, err))
	}
}
