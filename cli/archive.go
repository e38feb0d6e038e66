package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"sync"
	"time"

	"github.com/simnode/simnode/archive"
	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/record"
)

const (
	// copyPatience is how long the copy of a checkpoint to an archive may take, and copyRate, in bytes a second, what
	// is allowed for its size besides: an archive that does not answer must not keep the later ones from being tried.
	copyPatience = 5 * time.Minute
	copyRate     = 1 << 20
)

// archiver copies the checkpoints of a run to an archive, in the background: neither the run nor the next checkpoint
// waits for it. While one is copied, those that are committed meanwhile wait, and only the newest of them is copied
// next, with the increments of those that were left out. What goes wrong is told, and the next one is tried.
type archiver struct {
	archive *archive.Archive
	store   *checkpoint.Store
	dir     *runDir
	// from is where the recorded files are; base is how long they were when this process began to write, since pieces
	// of earlier ones are not relied on beyond that.
	from string
	base map[string]int64
	// first is the least number of a checkpoint that this process may write: the archive has none from there on.
	first uint64
	say   func(string)

	ctx    context.Context
	cancel context.CancelFunc
	wake   chan struct{}
	done   chan struct{}

	mu sync.Mutex
	// next is the checkpoint to copy; busy is the number of the one that is being copied.
	next    *offered
	busy    uint64
	closing bool

	// Of the goroutine alone: begun says that the archive is known to be that of the run, put up to where pieces of
	// files were stored by this process, and failing that the last copy failed.
	begun   bool
	put     map[string]int64
	failing bool
}

// offered is a checkpoint that is to be copied.
type offered struct {
	*checkpoint.Manifest
	// nodes is the archive of the nodes that took it; nil if it is in the store, where release lets go of it.
	nodes   *archive.Archive
	release func()
}

// newArchiver opens a place as the archive of a run. recording is the state that the run goes on from, nil at its
// beginning.
func newArchiver(ctx context.Context, where string, d *runDir, s *checkpoint.Store, from string, recording []byte, say func(string)) (*archiver, error) {
	a := &archiver{
		store: s, dir: d, from: from, say: say, first: max(s.Next(), d.settings.After+1),
		base: make(map[string]int64), put: make(map[string]int64), wake: make(chan struct{}, 1), done: make(chan struct{}),
	}
	if recording != nil {
		files, err := record.Files(recording)
		if err != nil {
			return nil, err
		}
		for _, f := range files {
			a.base[f.Name] = f.Length
		}
	}
	var err error
	if a.archive, err = archive.Open(ctx, where); err != nil {
		return nil, usageError{err}
	}
	a.ctx, a.cancel = context.WithCancel(context.WithoutCancel(ctx))
	return a, nil
}

// goneOnError says that a run has gone on from an archive itself. where is the place as it is given to commands.
type goneOnError struct {
	where  string
	number uint64
}

func (e *goneOnError) Error() string {
	return fmt.Sprintf("archive %s has checkpoint %d, which this run did not take: use resume %s --data with a new directory, or choose another --archive", e.where, e.number, shown(e.where))
}

// mustRefuse tells whether an error of begin is one that time does not heal.
func mustRefuse(err error) bool {
	var other *archive.OtherRunError
	var goneOn *goneOnError
	var damage *archive.DamageError
	return errors.As(err, &other) || errors.As(err, &goneOn) || errors.As(err, &damage)
}

// archiveIsFree refuses a place that is the archive of another run, or of this one when that has taken checkpoints.
func archiveIsFree(ctx context.Context, where, id string) (err error) {
	ctx, cancel := context.WithTimeout(ctx, archiveLook)
	defer cancel()
	a, err := archive.Open(ctx, where)
	if err != nil {
		return usageError{err}
	}
	defer func() { err = joined(err, a.Close()) }()
	run, err := a.Run(ctx)
	if errors.Is(err, archive.ErrNone) {
		return nil
	}
	if err != nil {
		return usageError{err}
	}
	if run.ID != id {
		return usageError{&archive.OtherRunError{Where: a.String(), Have: run.ID, Want: id}}
	}
	next, err := a.Next(ctx)
	if err == nil && next > 1 {
		err = &goneOnError{where, next - 1}
	}
	if err != nil {
		return usageError{err}
	}
	return nil
}

// begin makes the place the archive of the run, and sees that it is not ahead of the folder.
func (a *archiver) begin(ctx context.Context) error {
	if a.begun {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, archiveLook)
	defer cancel()
	bundle, err := a.dir.bundle()
	if err != nil {
		return err
	}
	data, err := json.Marshal(archivedSettings(a.dir.settings))
	if err != nil {
		return err
	}
	if err := a.archive.Begin(ctx, archive.Run{ID: a.dir.settings.ID, Settings: data}, bundle); err != nil {
		return usageError{err}
	}
	there, err := a.archive.Next(ctx)
	if err != nil {
		return usageError{err}
	}
	if there > a.first {
		return usageError{&goneOnError{a.dir.settings.Saving.Archive, there - 1}}
	}
	a.begun = true
	return nil
}

// run is the goroutine.
func (a *archiver) run() {
	defer close(a.done)
	for {
		select {
		case <-a.wake:
		case <-a.ctx.Done():
			return
		}
		for {
			o := a.take()
			if o == nil {
				break
			}
			if err := a.copy(o); err == nil || !a.isPruned(o) {
				a.tell(o.Manifest, err)
			}
			o.release()
		}
		a.mu.Lock()
		over := a.closing && a.next == nil
		a.mu.Unlock()
		if over {
			return
		}
	}
}

// take returns the checkpoint to copy next, nil if there is none.
func (a *archiver) take() *offered {
	a.mu.Lock()
	defer a.mu.Unlock()
	o := a.next
	a.next, a.busy = nil, 0
	if o != nil {
		a.busy = o.Number
	}
	return o
}

// offer has a checkpoint copied that was committed.
func (a *archiver) offer(m *checkpoint.Manifest) {
	release, err := a.store.Hold(m.Number)
	if err != nil {
		return // it is gone already; the next one comes
	}
	a.await(&offered{Manifest: m, release: release})
}

// offerFrom has a checkpoint copied that nodes have in an archive of theirs.
func (a *archiver) offerFrom(nodes *archive.Archive, m *checkpoint.Manifest) {
	a.await(&offered{m, nodes, func() {}})
}

// await lets a checkpoint wait in the place of the one before.
func (a *archiver) await(o *offered) {
	a.mu.Lock()
	if a.next != nil {
		a.next.release()
	}
	a.next = o
	a.mu.Unlock()
	a.knock()
}

func (a *archiver) knock() {
	select {
	case a.wake <- struct{}{}:
	default:
	}
}

const (
	// sayAfter is how long the last copy may take until it is told, leaveAfter how long one that was given up is
	// waited for.
	sayAfter   = 2 * time.Second
	leaveAfter = 2 * time.Second
)

// close waits for the copy of the newest checkpoint, but no longer than that, and ends the connection. What is not
// copied then is told. It is false if the copy was left behind: then it still uses the store.
func (a *archiver) close(within time.Duration) (bool, error) {
	a.mu.Lock()
	a.closing = true
	a.mu.Unlock()
	a.knock()
	if !a.wait(min(within, sayAfter)) {
		a.say(fmt.Sprintf("waiting for checkpoint %d to be copied to archive %s", a.last(), a.archive))
		if !a.wait(within - sayAfter) {
			a.say(fmt.Sprintf("checkpoint %d was not copied to archive %s: timed out", a.last(), a.archive))
			a.cancel()
			if !a.wait(leaveAfter) {
				return false, nil // a file system that does not answer
			}
		}
	}
	a.cancel()
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.next != nil {
		a.next.release()
		a.next = nil
	}
	return true, a.archive.Close()
}

// wait reports whether the goroutine has ended, which it waits for so long.
func (a *archiver) wait(within time.Duration) bool {
	timer := time.NewTimer(max(within, 0))
	defer timer.Stop()
	select {
	case <-a.done:
		return true
	case <-timer.C:
		return false
	}
}

// last is the number of the newest checkpoint that is being copied or waits for it.
func (a *archiver) last() uint64 {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.next != nil {
		return a.next.Number
	}
	return a.busy
}

// tell tells of a copy that failed, and of the first one after it that did not.
func (a *archiver) tell(m *checkpoint.Manifest, err error) {
	switch {
	case err != nil && a.ctx.Err() != nil: // close tells it
	case err != nil:
		a.failing = true
		a.say(fmt.Sprintf("checkpoint %d was not copied to archive %s: %v; will retry at the next checkpoint", m.Number, a.archive, err))
	case a.failing:
		a.failing = false
		a.say(fmt.Sprintf("archiving recovered: checkpoint %d at %v", m.Number, m.At))
	}
}

// copy copies a checkpoint within a time that its size allows.
func (a *archiver) copy(o *offered) error {
	size, err := a.size(o)
	if err != nil {
		return err
	}
	allowed := copyPatience + time.Duration(float64(size)/copyRate*float64(time.Second))
	ctx, cancel := context.WithTimeout(a.ctx, allowed)
	defer cancel()
	if err := a.begin(ctx); err != nil {
		return err
	}
	err = a.copyAll(ctx, o)
	if err == nil {
		err = a.archive.Prune(ctx, a.dir.settings.Saving.Keep, a.dir.settings.Saving.KeepEvery)
	}
	if err != nil && a.ctx.Err() == nil && ctx.Err() != nil {
		err = fmt.Errorf("timed out after %v: %w", allowed.Round(time.Second), err)
	}
	return err
}

// isPruned tells whether nodes have removed a checkpoint, which they do when there are newer ones.
func (a *archiver) isPruned(o *offered) bool {
	if o.nodes == nil {
		return false
	}
	_, err := o.nodes.Checkpoint(a.ctx, o.Number)
	return errors.Is(err, archive.ErrUnknown)
}

// size is how many bytes a checkpoint takes, older increments that it needs included.
func (a *archiver) size(o *offered) (uint64, error) {
	if o.nodes == nil {
		written, shared, err := a.store.Size(o.Number)
		return written + shared, err
	}
	sizes, err := o.nodes.Sizes(a.ctx, []archive.Checkpoint{{Manifest: o.Manifest}})
	if err != nil {
		return 0, err
	}
	return uint64(sizes[0].Written + sizes[0].Shared), nil
}

// copyAll copies a checkpoint and its recorded files, and commits it.
func (a *archiver) copyAll(ctx context.Context, o *offered) error {
	files, err := a.copyIncrements(ctx, o)
	if err != nil {
		return err
	}
	for _, f := range files {
		if err := a.copyFile(ctx, o, f); err != nil {
			return err
		}
	}
	return a.archive.Commit(ctx, o.Manifest, files)
}

// copyIncrements copies the increments of a checkpoint and returns which recorded files belong to it.
func (a *archiver) copyIncrements(ctx context.Context, o *offered) (files []archive.File, err error) {
	if o.nodes != nil {
		c, err := o.nodes.Checkpoint(ctx, o.Number)
		if err != nil {
			return nil, err
		}
		for _, f := range c.Files {
			files = append(files, archive.File{Name: f.Name, Length: f.Length})
		}
		return files, a.archive.CopyIncrements(ctx, o.nodes, o.Manifest)
	}
	if err := a.archive.PutIncrements(ctx, a.store, o.Manifest); err != nil {
		return nil, err
	}
	state, err := readRecording(a.store, o.Manifest)
	if err != nil {
		return nil, err
	}
	recorded, err := record.Files(state)
	for _, f := range recorded {
		files = append(files, archive.File{Name: f.Name, Length: f.Length})
	}
	return files, err
}

// copyFile stores what a recorded file has more than was stored.
func (a *archiver) copyFile(ctx context.Context, o *offered, f archive.File) (err error) {
	from, known := a.put[f.Name]
	if !known {
		covered, err := a.archive.Covered(ctx, f.Name)
		if err != nil {
			return err
		}
		from = min(covered, a.base[f.Name])
	}
	if from >= f.Length {
		return nil
	}
	var in *os.File
	if o.nodes == nil {
		in, err = openRecorded(a.from, f.Name)
	} else {
		in, err = a.fromNodes(ctx, o, f, from)
	}
	if err != nil {
		return err
	}
	err = a.archive.PutFile(ctx, a.first, f.Name, from, f.Length, in)
	err = errors.Join(err, in.Close())
	if o.nodes != nil {
		err = errors.Join(err, os.Remove(in.Name()))
	}
	if err != nil {
		return err
	}
	a.put[f.Name] = f.Length
	return nil
}

// fromNodes returns a temporary file that has a recorded file of the nodes from a place on.
func (a *archiver) fromNodes(ctx context.Context, o *offered, f archive.File, from int64) (*os.File, error) {
	file, err := os.CreateTemp(a.dir.path(a.dir.settings.Pending), "copy-")
	if err != nil {
		return nil, err
	}
	if err := o.nodes.ReadFile(ctx, o.Number, f.Name, from, io.NewOffsetWriter(file, from)); err != nil {
		return nil, errors.Join(err, file.Close(), os.Remove(file.Name()))
	}
	return file, nil
}
