package sweep

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync"

	"github.com/simnode/simnode/usage"
)

var errPlaced = errors.New("the point has been placed")

// Locate makes a point known to Replicate and Replication. Only those that a fit has searched for
// need it: it follows the searches again, through the runs in o.Out and by repeating any others. It
// writes nothing to o.Out.
func (s *Sweep) Locate(ctx context.Context, point int, o Options) error {
	if s.Fit == nil || point < s.Fit.Survey {
		return nil
	}
	dir, err := os.MkdirTemp("", "simnode-sweep-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	o = s.completeOptions(o)
	ledger, err := s.copyLedger(ctx, o, dir)
	if err != nil {
		return err
	}
	defer func() { _ = ledger.flush() }() // it is thrown away
	pool := s.NewPool(o.Workers, o.Regions)
	defer pool.Close()
	tell := sync.OnceFunc(func() {
		o.Notify(fmt.Sprintf("point %d of a fit depends on earlier runs: repeating those missing from %s", point, o.Out))
	})
	d := &Drive{Sweep: s, Ledger: ledger, Parallel: o.Workers, course: fitCourse{sought: point}}
	d.Review = ledger.review
	d.Notify = o.Notify
	d.Runner = func(ctx context.Context, point int, replications []int, done func(Row) error) error {
		tell()
		if d.Review.NeedsWorkerPerRun() {
			pool.UseWorkerPerRun()
		}
		return pool.Run(ctx, point, replications, done)
	}
	switch err := d.Run(ctx); {
	case errors.Is(err, errPlaced):
		return nil
	case err != nil:
		return err
	}
	return usage.Errorf("the fit ends before point %d: expected a point from 0 to %d", point, len(d.counts)-1)
}

// copyLedger returns a ledger in dir with the sweep's rows in o.Out, which need not exist.
func (s *Sweep) copyLedger(ctx context.Context, o Options, dir string) (*fileLedger, error) {
	ledger := s.newLedger(dir, "", nil, s.NewReview(ctx))
	ledger.keyOf = s.pointKey
	store, err := openIfUsed(ctx, o.Out)
	if store == nil {
		return ledger, err
	}
	defer store.Close()
	if ledger.counted, err = s.chooseRows(ctx, store, o); err != nil {
		return nil, err
	}
	s.announce(ctx, store, ledger.counted, o)
	names := store.rowFiles(s.id, Part{})
	if err := store.download(ctx, names, dir); err != nil {
		return nil, err
	}
	for _, name := range names {
		if _, err := ledger.load(name); err != nil {
			return nil, err
		}
	}
	return ledger, nil
}
