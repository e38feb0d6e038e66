package sweep

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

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
// so each upload ends the ledger's file, and no row is sent twice.
type mirror struct {
	store  *outputStore
	ledger *fileLedger
	tables *ledgerTables
	// sent is how many of the ledger's files the store has.
	sent int
	// ended is how many files tick has ended.
	ended int
	// wait is the time until tick may end another file.
	wait time.Duration
}

// startMirror uploads periodically. The returned function ends that with a final upload. If it
// fails, its error refers to the ledger's directory, which the caller must therefore keep.
func startMirror(ctx context.Context, store *outputStore, l *fileLedger, tables *ledgerTables,
	notify func(string)) (end func() error) {
	m := &mirror{store: store, ledger: l, tables: tables}
	loop := keepStoring(ctx, uploadEvery, notify, "the sweep continues and will retry", func() error { return m.tick(ctx) })
	return func() error {
		<-loop.Stop()
		ctx, cancel := finalContext(ctx)
		defer cancel()
		l.endFile()
		if err := persist(ctx, notify, func() error { return m.send(ctx) }); err != nil {
			if errors.Is(err, context.Canceled) { // it must not pass for a mere signal
				err = errors.New(err.Error())
			}
			return &StoreError{fmt.Errorf("%d finished runs are not stored: %w; the same command repeats them, unless you first copy %s*.rows to %s/%s",
				m.unsent(), err, filepath.Join(l.dir, l.prefix), store, ledgerDir)}
		}
		return nil
	}
}

// tick is called every uploadEvery. It uploads the new rows if the pause is over, and full files in
// any case.
func (m *mirror) tick(ctx context.Context) error {
	m.wait -= uploadEvery
	if m.wait <= 0 && m.ledger.endFile() {
		m.wait = pauseAfter(m.ended)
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

// send uploads the closed files that the store lacks, after the tables that their rows name.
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

// unsent counts the rows in the closed files that the store lacks.
func (m *mirror) unsent() (rows int) {
	for _, name := range m.ledger.closedFiles()[m.sent:] {
		data, _ := os.ReadFile(filepath.Join(m.ledger.dir, name))
		rows += bytes.Count(data, []byte("\n"))
	}
	return rows
}

// keepStoring calls write periodically. When writes begin to fail, it tells the user the error and
// its consequence.
func keepStoring(ctx context.Context, period time.Duration, notify func(string), consequence string, write func() error) *wait.Loop {
	return wait.Start(wait.Schedule{Period: period}, func(previous error) error {
		err := write()
		if err != nil && previous == nil && ctx.Err() == nil {
			notify(fmt.Sprintf("%v; %s", err, consequence))
		}
		return err
	})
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
