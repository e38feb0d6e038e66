package sweep

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/formats/dataset"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/sweep/internal/workers"
)

// reportEvery is the time between two calls of Options.Progress.
const reportEvery = 200 * time.Millisecond

// execution is a sweep on this machine.
type execution struct {
	*Sweep
	Options
	// part is nil unless the execution belongs to a crew.
	part  *crewPart
	store *outputStore
	// dir is Out or, for an object store, a temporary copy.
	dir    string
	ledger *fileLedger
	tables *ledgerTables
	// mirror is nil unless Out is an object store.
	mirror *mirror
	pool   *Pool
	old    *keeper
	// build identifies this executable.
	build string
	// samples holds one successful row of each build in the ledger.
	samples map[string]*Row
	// hasCopies is set if a merge has copied rows of another store to Out.
	hasCopies bool
	// copies lists the files with those rows.
	copies []string
	// completes lists the unfinished parts whose runs a merge performs.
	completes []Part
	// unsent is set if dir has rows that the object store has not accepted.
	unsent bool
	// atClose has what close does, in reverse order.
	atClose []func()
}

func (s *Sweep) newExecution(o Options) *execution {
	e := &execution{Sweep: s, Options: o, dir: o.Out, samples: map[string]*Row{}}
	e.old = &keeper{execution: e}
	return e
}

// share returns the part whose runs the execution is responsible for. In a crew, that is all of them.
func (e *execution) share() Part {
	if e.Merge {
		return Part{}
	}
	return e.Part
}

// run runs a part or a whole sweep, and also uses the rows in sources. If lock is set, it locks a
// directory against other writers.
func (e *execution) run(ctx context.Context, sources []*outputStore, lock bool) (*Summary, error) {
	defer e.close()
	if err := e.open(ctx, lock); err != nil {
		return nil, err
	}
	if err := e.checkObjects(ctx); err != nil {
		return nil, err
	}
	if err := e.openLedger(ctx, sources); err != nil {
		return nil, err
	}
	if e.part == nil {
		e.showLife(ctx)
	}
	e.announceOwnRows(sources)
	d, err := e.drive(ctx, sources != nil)
	if d == nil || e.share().Of > 0 || e.unsent {
		return nil, err
	}
	if e.part != nil && err == nil {
		if err = e.lockToMerge(ctx); err == nil {
			err = e.part.checkIsLatest(ctx)
		}
	}
	return e.writeFinalResults(ctx, d, err)
}

// open makes the pool and the directory, and opens the store. In any case, the caller must call close.
func (e *execution) open(ctx context.Context, lock bool) (err error) {
	e.pool = e.newPool(e.Workers, e.Regions, e.Spares)
	e.atClose = append(e.atClose, e.pool.Close)
	e.pool.SetNotify(e.Notify)
	e.pool.SetGrace(e.Grace)
	if e.measureCost != nil {
		e.pool.costs.measure = e.measureCost
	}
	e.pool.points = e.knownPoints()
	if archive.IsURL(e.Out) {
		if e.dir, err = os.MkdirTemp("", "simnode-sweep-"); err != nil {
			return err
		}
		e.atClose = append(e.atClose, func() {
			if !e.unsent {
				_ = os.RemoveAll(e.dir)
			}
		})
	}
	if lock {
		if err := e.lock(); err != nil {
			return err
		}
	}
	if err := os.MkdirAll(filepath.Join(e.dir, ledgerDir), 0o777); err != nil {
		return &record.DirError{Dir: e.dir, Err: err}
	}
	if e.store, err = openOutputStore(ctx, e.Out); err != nil {
		return err
	}
	e.atClose = append(e.atClose, func() { _ = e.store.Close() })
	return nil
}

func (e *execution) close() {
	for _, f := range slices.Backward(e.atClose) {
		f()
	}
}

// newEmptyLedger makes the ledger, without reading any row.
func (e *execution) newEmptyLedger(ctx context.Context, sources []*outputStore) (err error) {
	if e.build, err = thisBuild(); err != nil {
		return err
	}
	prefix := fmt.Sprintf("%s-%s-%dof%d-", e.id, e.build, e.Part.Index, e.Part.Of)
	e.ledger = e.newLedger(filepath.Join(e.dir, ledgerDir), prefix, e.counted, e.NewReview(ctx))
	// For a user's model, counted decides whose failures count.
	e.ledger.retriesOthers = sources == nil && e.counted == nil
	if e.Fit != nil { // With other data or replications, it has placed its points elsewhere.
		e.ledger.keyOf = e.pointKey
	}
	local := dataset.Store(filepath.Join(e.ledger.dir, tablesDir))
	e.tables = &ledgerTables{local: local, out: e.store, sources: sources}
	return nil
}

func (e *execution) openLedger(ctx context.Context, sources []*outputStore) error {
	err := e.newEmptyLedger(ctx, sources)
	if err == nil && e.Fresh {
		err = e.store.clear(ctx)
	}
	if err != nil {
		return err
	}
	// Which part owns a run depends on the rule. After a change, or in a crew, any part may have it.
	share := e.share()
	isOtherRule := func(rule string) bool { return rule != e.rule }
	if slices.ContainsFunc(e.store.stems(".sweep"), isOtherRule) || e.store.hasRounds() {
		share = Part{}
	}
	var names []string
	for _, p := range append([]*outputStore{e.store}, sources...) {
		p.keepOnly(e.counted)
		files := p.rowFiles(e.id, share)
		for _, name := range files {
			if _, isInOut := e.store.sizes[name]; !isInOut {
				e.hasCopies = true
				e.copies = append(e.copies, name)
			}
		}
		if err := p.download(ctx, files, e.ledger.dir); err != nil {
			return err
		}
		names = append(names, files...)
	}
	if err := e.loadRows(names); err != nil || sources != nil {
		return err
	}
	return e.reviewPredecessors(ctx)
}

// loadRows adds files in the ledger's directory to its index.
func (e *execution) loadRows(names []string) error {
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		sample, err := e.ledger.load(name)
		if err != nil {
			return err
		}
		if sample != nil {
			e.samples[buildOf(name)] = sample
		}
	}
	return nil
}

func thisBuild() (string, error) {
	if build := version.Build(); build != "" {
		return build, nil
	}
	return "", errors.New("a sweep must read its own executable, and cannot: check its permissions")
}

// begin writes what Out needs before the first run.
func (e *execution) begin(ctx context.Context, d *Drive, merging bool) error {
	// The mark of the claim leads to the outline.
	if err := e.putOutline(ctx); err != nil {
		return err
	}
	if err := e.claim(ctx); err != nil {
		return err
	}
	if e.part != nil {
		e.part.earlier = nil
	}
	if err := e.putOrigin(ctx); err != nil {
		return err
	}
	if err := e.joinFamily(ctx); err != nil {
		return err
	}
	// Rows without a turn would pass for those of an earlier release.
	if !merging || e.hasCopies {
		if err := e.putTurn(ctx); err != nil {
			return err
		}
	}
	if err := e.uploadCopies(ctx); err != nil || e.Part.Of == 0 {
		return err
	}
	if _, isMarked := e.store.sizes[e.id+scatteredSuffix]; d.Part.Of > 1 && !d.dealsInTurn && !isMarked {
		if err := e.store.Put(ctx, ledgerDir+"/"+e.id+scatteredSuffix, bytes.NewReader(nil), 0); err != nil {
			return err
		}
	}
	if err := e.putParcel(ctx); err != nil {
		return err
	}
	return e.putMarker(ctx)
}

func (e *execution) putMarker(ctx context.Context) error {
	m := marker{Part: e.Part, Rule: e.rule, Started: time.Now(), Claims: e.Merge}
	if e.counted != nil {
		m.Builds = e.counted.Builds
	}
	return e.store.write(ctx, markerName(e.Part), m)
}

// newDrive connects the pool to the ledger, and returns a Drive without a Runner.
func (e *execution) newDrive(ctx context.Context, merging bool) (*Drive, error) {
	if err := e.keepSuspects(ctx); err != nil {
		return nil, err
	}
	e.pool.checkpoints = e.openCheckpoints()
	d := &Drive{Sweep: e.Sweep, Ledger: e.ledger, Part: e.share(), Parallel: e.Workers, Brief: e.Brief}
	d.dealsInTurn = d.Part.Of > 1 && e.store.dealsInTurn(e.id)
	d.Review = e.ledger.review
	d.Notify = e.Notify
	e.keepTables(d, merging)
	// A user's model may be edited.
	if !merging || e.isOwnModel() {
		d.Requester = new(spotcheck.ThisBuild())
	}
	return d, nil
}

// runOnPool is a Runner.
func (e *execution) runOnPool(ctx context.Context, point int, replications []int, done func(Row) error) error {
	if e.ledger.review.NeedsWorkerPerRun() {
		e.pool.UseWorkerPerRun()
	}
	done = e.pool.checkpoints.removingAfter(ctx, done)
	return e.pool.run(ctx, Row{Point: point, Key: e.pointKey(point)}, replications, done)
}

// drive completes the ledger.
func (e *execution) drive(ctx context.Context, merging bool) (*Drive, error) {
	d, err := e.newDrive(ctx, merging)
	if err != nil {
		return nil, err
	}
	checks, err := e.newChecker(ctx, d)
	if err != nil {
		return nil, err
	}
	// Before this program adds its first row, it checks the rows of other builds, and then stores
	// the turn by which it adopts them.
	check := sync.OnceValue(func() error { return checks.checkBuilds(ctx) })
	adopt := sync.OnceValue(func() error {
		if err := check(); err != nil {
			return err
		}
		return e.putTurn(ctx)
	})
	if d.family, err = checks.openFamily(ctx, adopt); err != nil {
		return nil, err
	}
	if err := e.checkAtStart(check, merging); err != nil {
		return nil, err
	}
	if err := e.begin(ctx, d, merging); err != nil {
		return nil, err
	}
	beforeRows := func(ctx context.Context) error {
		if err := adopt(); err != nil {
			return err
		}
		return e.old.keep(ctx)
	}
	d.Runner = func(ctx context.Context, point int, replications []int, done func(Row) error) error {
		if err := beforeRows(ctx); err != nil {
			return err
		}
		return e.runOnPool(ctx, point, replications, done)
	}
	if e.part != nil {
		d.crew = &leader{batches: batches{e, d}, beforeRows: beforeRows}
	}
	e.startMirror(ctx)
	err = e.runAndCheck(ctx, d, checks, merging)
	unsent, unflushed := e.storeLastRows(ctx, d, err == nil)
	switch err = cmp.Or(unsent, err, unflushed); {
	case err != nil:
		return d, err
	case e.Merge:
		return d, e.store.finish(ctx, e.Sweep, wholeInParts())
	case e.Part.Of == 0:
		return d, e.finishParts(ctx)
	}
	return d, e.store.finish(ctx, e.Sweep, e.Part)
}

// runAndCheck runs a Drive, reports its progress, and makes the spot checks that must come last.
func (e *execution) runAndCheck(ctx context.Context, d *Drive, checks *checker, merging bool) error {
	progress := func() Progress {
		p := d.Progress()
		p.Timing = e.pool.Timing()
		if d.crew != nil {
			return d.crew.progress(p)
		}
		return p
	}
	reports := wait.Start(wait.Schedule{Period: reportEvery}, func(error) error {
		e.Progress(progress())
		return nil
	})
	checkedBuilds := checks.otherBuilds()
	err := d.Run(ctx)
	reports.Wake() // for the final numbers
	<-reports.Stop()
	switch p := progress(); {
	case err != nil:
		return err
	case checks.otherBuilds() > checkedBuilds: // which other parts of the crew have run
		return checks.checkBuilds(ctx)
	case !merging && e.isOwnModel() && p.Done == p.Reused && !e.part.hasSeenWork():
		return checks.checkInputs(ctx)
	}
	return nil
}

// storeLastRows ends the writing of rows. isFinished is set if the Drive's share has all its rows.
func (e *execution) storeLastRows(ctx context.Context, d *Drive, isFinished bool) (unsent, unflushed error) {
	unsent, unflushed = e.mirror.end(ctx), e.ledger.flush()
	if e.unsent = unsent != nil; !e.unsent && unflushed == nil {
		e.settleSuspects()
		e.pool.checkpoints.settle(ctx, func(run workers.RunID) bool {
			return isFinished && d.owns(run.Point, run.Replication)
		})
	}
	return unsent, unflushed
}
