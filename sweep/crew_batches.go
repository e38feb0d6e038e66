package sweep

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"sync/atomic"

	"github.com/simnode/simnode/sweep/internal/claims"
)

// roundOrders is claims.Round.Orders.
type roundOrders struct {
	// Positions has the places of the points that a fit has searched for.
	Positions map[int][]float64 `json:"positions,omitempty"`
	// Isolated is set once each run needs a fresh worker.
	Isolated bool `json:"isolated,omitempty"`
}

// batches is the claims.Worker of an execution.
type batches struct {
	*execution
	drive *Drive
}

func (b batches) Prepare(ctx context.Context, r claims.Round, hasFreed bool) error {
	var orders roundOrders
	if err := json.Unmarshal(r.Orders, &orders); err != nil {
		return err
	}
	for point, at := range orders.Positions {
		if err := b.Template.Place(point, at); err != nil {
			return err
		}
	}
	if orders.Isolated {
		b.pool.UseWorkerPerRun()
	}
	if !hasFreed {
		return nil
	}
	return b.findCheckpoints(ctx)
}

func (b batches) Run(ctx context.Context, runs claims.Span) (done int, _ error) {
	key := b.pointKey(runs.Point)
	store := b.pool.checkpoints.removingAfter(ctx, b.ledger.Append)
	err := b.pool.runInOrder(ctx, Row{Point: runs.Point, Key: key}, replicationsOf(runs), func(r Row) error {
		r.Key = key
		if err := store(r); err != nil {
			return err
		}
		b.part.noteRow(r)
		if err := b.checkRow(r); err != nil {
			return err
		}
		done++
		b.noteOwnRun(r)
		return nil
	})
	return done, err
}

// noteOwnRun lets a follower check its workers. The leader checks those whose rows it counts.
func (b batches) noteOwnRun(r Row) {
	if d := b.drive; d.crew == nil {
		d.mu.Lock()
		defer d.mu.Unlock()
		d.noteLastRun(r)
	}
}

func (b batches) Publish(ctx context.Context, isLast bool) error {
	// The leader would otherwise repeat a run of every worker of every part.
	if d := b.drive; isLast && d.crew == nil && len(d.uncheckedRuns()) > 0 {
		wasPerRun := b.pool.workerPerRun.Load()
		if err := d.checkWorkers(ctx); err != nil && !errors.Is(err, errOvertaken) {
			return err
		}
		b.pool.workerPerRun.Store(wasPerRun || d.Review.hidesUsedWorkers())
	}
	if b.mirror != nil {
		return cmp.Or(b.mirror.flush(ctx), b.ledger.failure())
	}
	b.ledger.sync()
	return b.ledger.failure()
}

func replicationsOf(runs claims.Span) []int {
	all := make([]int, runs.To-runs.From)
	for i := range all {
		all[i] = runs.From + i
	}
	return all
}

// follower is the claims.Worker of a part that does not lead. It reads no rows. It opens its
// execution only for its first batch, when the leader has made the spot check.
type follower struct {
	part *crewPart
	batches
	pool atomic.Pointer[Pool]
}

func (f *follower) Prepare(ctx context.Context, r claims.Round, hasFreed bool) error {
	if f.execution == nil {
		e := f.part.newExecution(f.part.Options)
		e.part = f.part
		d, err := e.openToFollow(ctx)
		if err != nil {
			e.close()
			return err
		}
		f.batches = batches{e, d}
		f.part.earlier = nil // The leader has replaced those marks.
		f.pool.Store(e.pool)
		hasFreed = false // Its listing is new.
	}
	return f.batches.Prepare(ctx, r, hasFreed)
}

// openToFollow returns a Drive that only checks workers.
func (e *execution) openToFollow(ctx context.Context) (*Drive, error) {
	if err := e.open(ctx, false); err != nil {
		return nil, err
	}
	if err := e.newEmptyLedger(ctx, nil); err != nil {
		return nil, err
	}
	d, err := e.newDrive(ctx, false)
	if err != nil {
		return nil, err
	}
	if err := e.putTurn(ctx); err != nil {
		return nil, err
	}
	if err := e.putMarker(ctx); err != nil {
		return nil, err
	}
	d.Runner = e.runOnPool
	d.beginPass()
	e.startMirror(ctx)
	return d, nil
}

// timing can be called from any goroutine.
func (f *follower) timing() Timing {
	if pool := f.pool.Load(); pool != nil {
		return pool.Timing()
	}
	return Timing{}
}

// close stores the last rows. ended is the error with which the part has stopped following, if any.
func (f *follower) close(ctx context.Context, isComplete bool, ended error) error {
	if f.execution == nil {
		return ended
	}
	defer f.execution.close()
	unsent, unflushed := f.storeLastRows(ctx, f.drive, isComplete)
	return cmp.Or(unsent, ended, unflushed)
}
