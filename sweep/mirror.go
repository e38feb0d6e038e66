package sweep

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/wait"
)

const (
	// uploadEvery is the shortest pause between two uploads of rows to an object store.
	uploadEvery = 5 * time.Second
	// The pause doubles after every uploadsPerDoubling uploads, up to longestPause. So a day's work
	// makes about 200 files, and a process that is killed loses at most a fifth of its work.
	uploadsPerDoubling = 10
	longestPause       = 10 * time.Minute
	// retryFor is how long a sweep that has nothing else to do retries a store that fails.
	retryFor = time.Minute
	// signalGrace is how long after a signal rows may still be uploaded. It is well below the 30 s
	// after which Kubernetes and Slurm kill by default, so that a loss is reported.
	signalGrace = 10 * time.Second
)

// mirror uploads the new rows and tables of a ledger to an object store. An object cannot grow,
// so each upload ends the ledger's file, and no row is sent twice. It is safe for concurrent use.
type mirror struct {
	store  *outputStore
	ledger *fileLedger
	tables *ledgerTables
	notify func(string)
	// isFlushedByOthers is set in a crew, where the end of each batch brings an upload.
	isFlushedByOthers bool
	loop              *wait.Loop
	// endAlert ends the watch for a stop.
	endAlert func()

	// turn guards the other fields. Unlike the wait for a mutex, that for a turn can be given up.
	turn *semaphore.Weighted
	// sent is how many of the ledger's files the store has.
	sent int
	// ended is how many files tick has ended.
	ended int
	// waited is the time since the last file was ended, in whole ticks.
	waited time.Duration
}

func newMirror(store *outputStore, l *fileLedger, tables *ledgerTables, notify func(string)) *mirror {
	return &mirror{store: store, ledger: l, tables: tables, notify: notify, turn: semaphore.NewWeighted(1)}
}

// startMirror uploads the ledger, if Out is an object store.
func (e *execution) startMirror(ctx context.Context) {
	if e.dir == e.Out {
		return
	}
	e.mirror = newMirror(e.store, e.ledger, e.tables, e.Notify)
	e.mirror.isFlushedByOthers = e.Merge
	e.mirror.start(ctx)
	if l := e.pool.checkpoints; l != nil {
		l.place = afterRows{l.place, e.mirror}
	}
}

// afterRows stores a checkpoint only after the finished rows, which matter more if time runs out.
type afterRows struct {
	CheckpointStore
	mirror *mirror
}

func (s afterRows) Put(ctx context.Context, name, path string) error {
	_ = s.mirror.flush(ctx) // The mirror tries again, and reports what it cannot upload.
	return s.CheckpointStore.Put(ctx, name, path)
}

// start uploads periodically, and at once when ctx is done.
func (m *mirror) start(ctx context.Context) {
	m.loop = wait.Start(wait.Schedule{Period: uploadEvery}, func(previous error) error {
		err := m.tick(ctx)
		if err != nil && previous == nil && ctx.Err() == nil {
			m.notify(fmt.Sprintf("%v; the sweep continues and will retry", err))
		}
		return err
	})
	m.endAlert = wait.Beside(context.WithoutCancel(ctx), func(watching context.Context) {
		if wait.For(watching, ctx.Done()) {
			_ = m.flush(watching) // end tries again
		}
	})
}

// end makes a final upload. If that fails, its error refers to the ledger's directory, which the
// caller must therefore keep. m may be nil.
func (m *mirror) end(ctx context.Context) error {
	if m == nil {
		return nil
	}
	<-m.loop.Stop()
	ctx, cancel := finalContext(ctx)
	defer cancel()
	err := persist(ctx, m.notify, func() error { return m.flush(ctx) })
	m.endAlert()
	if err == nil {
		return nil
	}
	if errors.Is(err, context.Canceled) { // it must not pass for a mere signal
		err = errors.New(err.Error())
	}
	return &StoreError{fmt.Errorf("%d finished runs are not stored: %w; the same command repeats them, unless you first copy %s*.rows to %s/%s",
		m.unsent(), err, filepath.Join(m.ledger.dir, m.ledger.prefix), m.store, ledgerDir)}
}

// flush uploads all rows so far.
func (m *mirror) flush(ctx context.Context) error {
	hasEnded := m.ledger.endFile()
	if err := m.turn.Acquire(ctx, 1); err != nil {
		return fmt.Errorf("waiting for an upload to %s: %w", m.store, err)
	}
	defer m.turn.Release(1)
	if hasEnded {
		m.waited = 0
	}
	return m.send(ctx)
}

// tick is called every uploadEvery. It uploads the new rows if the pause is over, and full files in
// any case.
func (m *mirror) tick(ctx context.Context) error {
	if err := m.turn.Acquire(ctx, 1); err != nil {
		return err
	}
	defer m.turn.Release(1)
	pause := pauseAfter(m.ended - 1)
	if m.isFlushedByOthers {
		pause = longestPause
	}
	if m.waited += uploadEvery; m.waited >= pause && m.ledger.endFile() {
		m.waited = 0
		m.ended++
	}
	return m.send(ctx)
}

// pauseAfter returns the pause that follows an upload, given the number of earlier uploads.
func pauseAfter(earlier int) time.Duration {
	pause := uploadEvery
	for ; earlier >= uploadsPerDoubling && pause < longestPause; earlier -= uploadsPerDoubling {
		pause *= 2
	}
	return min(pause, longestPause)
}

// send uploads the closed files that the store lacks, after the tables that their rows name. The
// caller must have the turn.
func (m *mirror) send(ctx context.Context) error {
	names := m.ledger.closedFiles()[m.sent:]
	if err := m.tables.send(ctx); err != nil {
		return err
	}
	for _, name := range names {
		if err := m.store.putFile(ctx, ledgerDir+"/"+name, filepath.Join(m.ledger.dir, name)); err != nil {
			return err
		}
		m.sent++
	}
	return nil
}

// unsent counts the runs in the closed files that the store lacks, once no upload is in progress.
func (m *mirror) unsent() (rows int) {
	for _, name := range m.ledger.closedFiles()[m.sent:] {
		data, _ := os.ReadFile(filepath.Join(m.ledger.dir, name))
		rows += bytes.Count(data, []byte("\n")) - bytes.Count(data, []byte(confirmsKey))
	}
	return rows
}

// finalContext returns a context for last writes, which is done signalGrace after ctx is.
func finalContext(ctx context.Context) (context.Context, context.CancelFunc) {
	final, cancel := context.WithCancel(context.WithoutCancel(ctx))
	stop := context.AfterFunc(ctx, func() {
		_ = wait.Sleep(final, signalGrace) // cancel follows either way
		cancel()
	})
	return final, func() { stop(); cancel() }
}

// persist calls f until it succeeds, retryFor has passed or ctx is done. It returns the last error.
// A call that has stalled was already repeated by package archive.
func persist(ctx context.Context, notify func(string), f func() error) error {
	const pause = 2 * time.Second
	for began, first := time.Now(), true; ; first = false {
		err := f()
		if err == nil || ctx.Err() != nil || errors.Is(err, archive.ErrStalled) || time.Since(began) >= retryFor {
			return err
		}
		if first {
			notify(fmt.Sprintf("%v; retrying for up to %v", err, retryFor))
		}
		if wait.Sleep(ctx, pause) != nil {
			return err
		}
	}
}
