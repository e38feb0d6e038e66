package sweep

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/archive/turns"
	"github.com/simnode/simnode/internal/base/fileurl"
	"github.com/simnode/simnode/internal/formats/dataset"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// ErrNoSweep reports that no sweep has begun in a directory or object store.
var ErrNoSweep = errors.New("no sweep has begun there")

// errNotStored is how the Runner of a Watcher answers.
var errNotStored = errors.New("the run is not stored")

// Watcher reads the sweep that has started last in a directory or object store, which may still be
// at work. It takes no lock, changes nothing there, and computes no run. Each call fetches only the
// rows that are new. A Watcher is for simnode's own commands, and for one goroutine at a time.
type Watcher struct {
	where  string
	models []sim.Model
	// ctx ends the setups of the ledger's Review.
	ctx context.Context
	// store is nil until there is a ledger.
	store *outputStore
	// copies is a temporary directory for the rows of an object store, or "".
	copies string
	// fetchesTables is set once the large tables of the scenario are worth a download.
	fetchesTables bool

	// identity is the store's identity when watched was found.
	identity string
	*watched
}

// watched is a sweep in a store, with the rows that have been read.
type watched struct {
	found
	ledger *fileLedger
	// census is nil unless it covers all that has been read.
	census *census
}

// Watch returns a Watcher that has read nothing yet. Without the sweep's model among the models, it
// cannot write results, nor follow the searches of a fit.
func Watch(ctx context.Context, where string, models []sim.Model) (_ *Watcher, err error) {
	if strings.HasPrefix(where, "file://") {
		if where, err = fileurl.Path(where); err != nil {
			return nil, usage.Wrap(err)
		}
	}
	return &Watcher{where: where, models: models, ctx: ctx}, nil
}

// Close removes the temporary files.
func (w *Watcher) Close() {
	if w.store != nil {
		_ = w.store.Close() // It was only read.
	}
	if w.copies != "" {
		_ = os.RemoveAll(w.copies)
	}
}

// refresh lists the ledger, and indexes the new rows.
func (w *Watcher) refresh(ctx context.Context) (err error) {
	if w.store == nil {
		w.store, err = openIfUsed(ctx, w.where)
	} else {
		w.store.sizes, err = w.store.List(ctx, ledgerDir)
	}
	if err != nil {
		return err
	}
	if w.store == nil {
		return ErrNoSweep
	}
	if identity := w.store.identity(); w.watched == nil || identity != w.identity || w.hasLostRows() {
		if err := w.begin(ctx); err != nil {
			return err
		}
		w.identity = identity
	}
	w.store.keepOnly(w.ledger.counted)
	names := slices.DeleteFunc(w.store.rowFiles(w.sweep.id, Part{}), func(name string) bool {
		return !w.ledger.lacks(name, w.store.sizes[name])
	})
	slices.Sort(names)
	if w.copies != "" {
		if err := w.store.download(ctx, names, w.copies); err != nil {
			return err
		}
	}
	for _, name := range names {
		w.census = nil
		if _, err := w.ledger.load(name); err != nil {
			return fmt.Errorf("reading the sweep's ledger: %w", err)
		}
	}
	return nil
}

// identity changes when another sweep or program starts in the store, or a program in another share.
func (p *outputStore) identity() string {
	marks := map[string]int64{}
	for name, size := range p.sizes {
		switch filepath.Ext(name) {
		case resultsSuffix, outlineSuffix, turns.Suffix:
			marks[name] = size
		}
	}
	// Only a user's own model has turns, and only there does it matter who has which share.
	if len(p.stems(turns.Suffix)) > 0 {
		for _, w := range p.work() {
			marks[fmt.Sprint(buildOf(w.Name), partOf(w.Name))] = 0
		}
	}
	return fingerprint(marks)
}

// hasLostRows reports whether a file of rows has been removed, as by --fresh.
func (w *Watcher) hasLostRows() bool {
	for name, length := range w.ledger.scanned {
		if w.store.sizes[name] < length {
			return true
		}
	}
	return false
}

// begin finds the latest sweep, and forgets all rows.
func (w *Watcher) begin(ctx context.Context) error {
	w.watched = nil
	f, err := w.find(ctx)
	if err != nil {
		return err
	}
	dir := filepath.Join(w.where, ledgerDir)
	if archive.IsURL(w.where) {
		if w.copies == "" {
			if w.copies, err = os.MkdirTemp("", "simnode-watch-"); err != nil {
				return err
			}
		}
		dir = w.copies
	}
	s := f.sweep
	ledger := s.newLedger(dir, "", nil, s.NewReview(w.ctx))
	if f.isOwnModel {
		if ledger.counted, err = w.store.latestTurn(ctx, s.id); err != nil {
			return err
		}
	}
	if s.Fit != nil {
		ledger.keyOf = s.pointKey
	}
	if f.lacksModel != nil {
		ledger.review.programAt = func(int) *sim.Program { return nil }
	}
	if s.Template.Model.Name == "" { // Nothing tells which corrections it has.
		ledger.review = nil
	}
	w.watched = &watched{found: f, ledger: ledger}
	return nil
}

// newDrive returns a drive that computes nothing, and leaves the tables of runs in the store.
func (w *Watcher) newDrive() *Drive {
	if !w.hasCourse { // Its points are those that have rows.
		w.sweep.Template.Points = slices.Max(append(slices.Collect(maps.Keys(w.ledger.ends)), -1)) + 1
	}
	d := &Drive{Sweep: w.sweep, Ledger: w.ledger, Review: w.ledger.review, Brief: true}
	d.Runner = func(context.Context, int, []int, func(Row) error) error { return errNotStored }
	d.TableDir = string(dataset.Store(filepath.Join(w.ledger.dir, tablesDir)))
	d.FetchTable = func(_ context.Context, f TableFile) (bool, error) { return w.store.hasTable(f), nil }
	return d
}

// replay takes a drive as far as the stored rows reach. It calls unfinished with each point that
// lacks a row, and with the tally of the rows before the first gap.
func (w *Watcher) replay(ctx context.Context, d *Drive, unfinished func(point int, t *tally) error) error {
	d.beginPass()
	if w.hasCourse {
		if err := d.runPass(ctx); !isGap(err) {
			return err
		}
	}
	for point := range d.counts {
		if t := d.active[point]; w.needsPass(d, point, t) {
			if err := d.runPoint(ctx, point); err != nil && !isGap(err) {
				return err
			}
		}
		if d.counts[point] > 0 {
			continue
		}
		t := d.active[point]
		if t == nil {
			t = d.Sweep.newTally()
		}
		delete(d.active, point)
		if err := unfinished(point, t); err != nil {
			return err
		}
	}
	return ctx.Err()
}

// needsPass reports whether a point has rows that the pass has not come to. t may be nil.
func (w *Watcher) needsPass(d *Drive, point int, t *tally) bool {
	isBegun := d.counts[point] > 0 || (t != nil && t.n+t.failed > 0)
	return w.hasCourse && !d.isChoosing() && !isBegun && w.ledger.endOf(point) > 0
}

// isGap reports whether a pass has ended at a run that is not stored, or that ends the sweep.
func isGap(err error) bool { return errors.Is(err, errNotStored) || usage.Is(err) }
