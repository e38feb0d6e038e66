package sweep

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/internal/base/filelock"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/sweep/internal/claims"
)

// usualCheapRound is the time below which the leader computes a round by itself.
const usualCheapRound = time.Second

// leader is how the Drive of the leading part reaches the other parts.
type leader struct {
	batches
	// beforeRows must succeed before any part adds a row.
	beforeRows func(context.Context) error
	isSharing  atomic.Bool
}

// workers returns about how many runs the crew can perform at once.
func (l *leader) workers() int { return l.part.crew.Size() * l.Workers }

// share has the runs of a round computed, and their rows added to the ledger.
func (l *leader) share(ctx context.Context, r claims.Round) error {
	if len(r.Runs) == 0 {
		return nil
	}
	if err := l.beforeRows(ctx); err != nil {
		return err
	}
	orders, runs := roundOrders{Positions: map[int][]float64{}, Isolated: l.drive.Review.hidesUsedWorkers()}, 0
	for _, span := range r.Runs {
		runs += span.To - span.From
		if span.Point >= l.knownPoints() {
			orders.Positions[span.Point] = l.Template.Position(span.Point)
		}
	}
	turns := time.Duration((runs + l.Workers - 1) / l.Workers)
	if t := l.pool.Timing(); t.Finished > 0 && t.mean() < cmp.Or(l.cheapRound, usualCheapRound)/turns {
		return l.computeAlone(ctx, r.Runs)
	}
	var err error
	if r.Orders, err = json.Marshal(orders); err != nil {
		return err
	}
	l.isSharing.Store(true)
	if err := l.part.crew.Lead(ctx, r, l.batches); err != nil {
		return err // The last progress is then that of the round.
	}
	defer l.isSharing.Store(false)
	return persist(ctx, l.Notify, func() error { return l.loadNewRows(ctx) })
}

func (l *leader) computeAlone(ctx context.Context, all []claims.Span) error {
	return l.drive.inParallel(ctx, len(all), func(ctx context.Context, i int) error {
		key := l.pointKey(all[i].Point)
		return l.drive.Runner(ctx, all[i].Point, replicationsOf(all[i]), func(r Row) error {
			r.Key = key
			l.part.noteRow(r)
			return l.ledger.Append(r)
		})
	})
}

// loadNewRows adds what the other parts have stored to the ledger.
func (l *leader) loadNewRows(ctx context.Context) error {
	sizes, err := l.store.List(ctx, ledgerDir)
	if err != nil {
		return err
	}
	l.store.sizes = sizes
	l.store.keepOnly(l.counted)
	l.pool.checkpoints.offer(l.store, l.counted)
	names := slices.DeleteFunc(l.store.rowFiles(l.id, Part{}), func(name string) bool {
		return !l.ledger.lacks(name, sizes[name])
	})
	if err := l.store.download(ctx, names, l.ledger.dir); err != nil {
		return err
	}
	return l.loadRows(names)
}

// progress corrects that of the Drive, which counts the rows of a round only after it, and takes
// even those of this part for stored.
func (l *leader) progress(p Progress) Progress {
	if done, _, _ := l.part.crew.Progress(); l.isSharing.Load() || (p.Left > 0 && p.Done < done) {
		return l.part.withCrew(p)
	}
	p.Reused = max(p.Reused-l.part.ownProgress(false).Done, 0)
	return p
}

// lockToMerge takes the lock of a directory. The lock only saves work and is not required, since a
// lost machine may hold it for ever.
func (e *execution) lockToMerge(ctx context.Context) error {
	const lockRetry = 100 * time.Millisecond
	e.Notify(fmt.Sprintf("all runs are done: part %v is merging", e.Part))
	sayWaiting := sync.OnceFunc(func() {
		e.Notify(fmt.Sprintf("waiting up to %v for another process that is writing to %s", e.LostAfter, e.store))
	})
	for began := time.Now(); e.dir == e.Out && time.Since(began) < e.LostAfter; {
		if err := e.lock(); !errors.Is(err, saved.ErrOutputLocked) {
			return err
		}
		if sayWaiting(); wait.Sleep(ctx, lockRetry) != nil {
			return ctx.Err()
		}
	}
	return nil
}

// lock keeps other writers out of the directory until the execution is closed.
func (e *execution) lock() error {
	held, err := saved.LockOutput(e.dir)
	if err != nil {
		return err
	}
	e.atClose = append(e.atClose, func() { _ = held.Close() })
	filelock.Warn(held, e.Notify)
	return nil
}
