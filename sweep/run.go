package sweep

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/filelock"
	"github.com/simnode/simnode/internal/base/limits"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/formats/dataset"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/sweep/internal/workers"
	"github.com/simnode/simnode/usage"
)

// Options say where and how a sweep runs on this machine. None of them changes a result.
type Options struct {
	// Out is the directory or object store for the ledger and the results.
	Out  string
	Part Part
	// Merge makes a part write the results if it finds that all others have finished in Out too.
	// If all have started, it may wait for them, and it takes over the share of one that is lost.
	Merge bool
	// LostAfter is how long a part with Merge must be silent to count as lost. All parts should have
	// the same value. The default is a minute.
	LostAfter time.Duration
	// Workers is the number of replications that run at once. The default is as many as there are
	// processors for.
	Workers int
	// Regions is the number of regions in each replication. The default is 1.
	Regions int
	// Fresh discards the rows that Out has.
	Fresh bool
	// Resume continues this program's rows in Out, with those that it has adopted. A program without
	// any adopts those of the newest other program, provided that one of its runs repeats. Resume
	// matters only for a user's own model or part: the rows of a built-in model are always used.
	Resume bool
	// ResumeBuild, unless empty, adopts the rows of that build instead. It implies Resume.
	ResumeBuild string
	// Brief saves memory: the returned Summary has Params and Outputs only for the points that Page
	// and the text form of Print show. The files are complete.
	Brief bool
	// JSON, unless nil, gets a copy of summary.json once that is written.
	JSON io.Writer
	// Progress is called several times a second and at the end.
	Progress func(Progress)
	// Notify is called with messages for the user, one at a time.
	Notify func(string)
	// Spares, unless nil, supplies the workers of earlier sweeps, and keeps those of this one.
	Spares *Spares
	// Advise, unless nil, gets the messages that name a flag, in place of Notify. It is for simnode's
	// own commands, and no promise.
	Advise func(text string, remedy diagnosis.Remedy)

	// counted says whose rows count. Run and Merge set it once, for all their executions.
	counted *counted
	// schedule and measureCost are nil except in tests.
	schedule    *checkpointSchedule
	measureCost func(reply) runCost
}

// shownOut returns Out without the parameters of a URL.
func (o Options) shownOut() string { return archive.Shown(o.Out) }

func (o Options) withDefaults() Options {
	o.Resume = o.Resume || o.ResumeBuild != ""
	o.Regions = max(o.Regions, 1)
	o.Workers = cmp.Or(o.Workers, max(limits.Processors()/o.Regions, 1))
	if o.LostAfter <= 0 {
		o.LostAfter = defaultLostAfter
	}
	if o.Progress == nil {
		o.Progress = func(Progress) {}
	}
	notify, mu := o.Notify, new(sync.Mutex)
	o.Notify = func(text string) {
		mu.Lock()
		defer mu.Unlock()
		if notify != nil {
			notify(text)
		}
	}
	if o.Advise == nil {
		o.Advise = func(text string, _ diagnosis.Remedy) { o.Notify(text) }
	}
	return o
}

// Run runs the replications that o.Out lacks and writes the results. The summary of a part is nil
// unless it has merged. If a whole sweep ends early, because ctx is done or with a *Failure, Run
// writes partial results and returns their summary along with the error.
func (s *Sweep) Run(ctx context.Context, o Options) (*Summary, error) {
	o = s.completeOptions(o)
	if err := s.checkOptions(o, false); err != nil {
		return nil, err
	}
	s, counted, err := s.asStored(ctx, o)
	if err != nil {
		return nil, err
	}
	s.announceSeeds(o)
	o.counted = counted
	if o.Merge && o.Part.Of > 0 {
		return s.runInCrew(ctx, o)
	}
	return s.newExecution(o).run(ctx, nil, o.Part.Of == 0)
}

// checkOptions refuses, before anything is written, what a sweep cannot do. stored is as for
// checkOutput.
func (s *Sweep) checkOptions(o Options, stored bool) error {
	if o.Fresh && o.Resume {
		return usage.Errorf("--fresh discards the stored runs, and --resume uses them: choose one")
	}
	if o.Fresh && o.Part.Of > 0 {
		return usage.Errorf("--fresh would discard the rows of other parts too: remove %s/%s before starting them", o.Out, ledgerDir)
	}
	return cmp.Or(workers.CheckGuardVariable(), s.checkOutput(o.Out, stored))
}

// execution is a sweep on this machine.
type execution struct {
	*Sweep
	Options
	store *outputStore
	// dir is Out or, for an object store, a temporary copy.
	dir    string
	ledger *fileLedger
	tables *ledgerTables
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
	// replaced lists the builds that have rows of this share which do not count.
	replaced []string
	// completes lists the unfinished parts whose runs a merge performs.
	completes []Part
	// unsent is set if dir has rows that the object store has not accepted.
	unsent bool
}

func (s *Sweep) newExecution(o Options) *execution {
	e := &execution{Sweep: s, Options: o, dir: o.Out, samples: map[string]*Row{}}
	e.old = &keeper{execution: e}
	return e
}

// run runs a part or a whole sweep, and also uses the rows in sources. If lock is set, it locks a
// directory against other writers.
func (e *execution) run(ctx context.Context, sources []*outputStore, lock bool) (_ *Summary, err error) {
	o := e.Options
	e.pool = e.newPool(o.Workers, o.Regions, o.Spares)
	e.pool.SetNotify(o.Notify)
	if o.measureCost != nil {
		e.pool.costs.measure = o.measureCost
	}
	e.pool.points = e.knownPoints()
	defer e.pool.Close()
	if archive.IsURL(o.Out) {
		if e.dir, err = os.MkdirTemp("", "simnode-sweep-"); err != nil {
			return nil, err
		}
		defer func() {
			if !e.unsent {
				_ = os.RemoveAll(e.dir)
			}
		}()
	}
	if lock {
		held, err := saved.LockOutput(e.dir)
		if err != nil {
			return nil, err
		}
		defer held.Close()
		filelock.Warn(held, o.Notify)
	}
	if err := os.MkdirAll(filepath.Join(e.dir, ledgerDir), 0o777); err != nil {
		return nil, &record.DirError{Dir: e.dir, Err: err}
	}
	if e.store, err = openOutputStore(ctx, o.Out); err != nil {
		return nil, err
	}
	defer e.store.Close()
	if err := e.checkObjects(ctx); err != nil {
		return nil, err
	}
	if err := e.openLedger(ctx, sources); err != nil {
		return nil, err
	}
	e.announceOwnRows(sources)
	d, err := e.drive(ctx, sources != nil)
	if d == nil || o.Part.Of > 0 || e.unsent {
		return nil, err
	}
	return e.writeFinalResults(ctx, d, err)
}

func (e *execution) openLedger(ctx context.Context, sources []*outputStore) (err error) {
	if e.build, err = thisBuild(); err == nil && e.Fresh {
		err = e.store.clear(ctx)
	}
	if err != nil {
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
	// Which part owns a run depends on the rule, so after a change any part may have it.
	share := e.Part
	if slices.ContainsFunc(e.store.stems(".sweep"), func(rule string) bool { return rule != e.rule }) {
		share = Part{}
	}
	e.replaced = slices.DeleteFunc(buildsOf(e.store.rowFiles(e.id, share)), func(build string) bool {
		return e.counted.position(build) >= 0
	})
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
	if sources != nil {
		return nil
	}
	return e.reviewPredecessors(ctx)
}

func thisBuild() (string, error) {
	if build := version.Build(); build != "" {
		return build, nil
	}
	return "", errors.New("a sweep must read its own executable, and cannot: check its permissions")
}

// begin writes what Out needs before the first run.
func (e *execution) begin(ctx context.Context, merging bool) error {
	// The mark of the claim leads to the outline.
	if err := e.putOutline(ctx); err != nil {
		return err
	}
	if err := e.claim(ctx); err != nil {
		return err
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
	if err := e.putParcel(ctx); err != nil {
		return err
	}
	m := marker{Part: e.Part, Rule: e.rule, Started: time.Now()}
	if e.counted != nil {
		m.Builds = e.counted.Builds
	}
	return e.store.write(ctx, markerName(e.Part), m)
}

// drive completes the ledger.
func (e *execution) drive(ctx context.Context, merging bool) (*Drive, error) {
	if err := e.keepSuspects(ctx); err != nil {
		return nil, err
	}
	checkpoints := e.openCheckpoints()
	e.pool.checkpoints = checkpoints
	d := &Drive{Sweep: e.Sweep, Ledger: e.ledger, Part: e.Part, Parallel: e.Workers, Brief: e.Brief}
	d.Review = e.ledger.review
	d.Notify = e.Notify
	e.keepTables(d, merging)
	// A part that merges was asked for the runs of its own model, and a user's model may be edited.
	if !merging || e.Merge || e.isOwnModel() {
		d.Requester = new(spotcheck.ThisBuild())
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
	// Any machine can merge the rows of one executable, as long as it adds no rows.
	if !merging || len(e.samples) > 1 {
		if err := check(); err != nil {
			return nil, err
		}
	}
	if err := e.begin(ctx, merging); err != nil {
		return nil, err
	}
	d.Runner = func(ctx context.Context, point int, replications []int, done func(Row) error) error {
		if err := adopt(); err != nil {
			return err
		}
		if err := e.old.keep(ctx); err != nil {
			return err
		}
		done = checkpoints.removingAfter(ctx, done)
		if d.Review.NeedsWorkerPerRun() {
			e.pool.UseWorkerPerRun()
		}
		return e.pool.run(ctx, Row{Point: point, Key: e.pointKey(point)}, replications, done)
	}
	endMirror := func() error { return nil }
	if e.dir != e.Out {
		endMirror = startMirror(ctx, e.store, e.ledger, e.tables, e.Notify)
	}
	report := func(error) error {
		p := d.Progress()
		p.Timing = e.pool.Timing()
		e.Progress(p)
		return nil
	}
	reports := wait.Start(wait.Schedule{Period: 200 * time.Millisecond}, report)
	err = d.Run(ctx)
	reports.Wake() // for the final numbers
	<-reports.Stop()
	if p := d.Progress(); err == nil && !merging && e.isOwnModel() && p.Done == p.Reused {
		err = checks.checkInputs(ctx)
	}
	unsent, unflushed := endMirror(), e.ledger.flush()
	if e.unsent = unsent != nil; !e.unsent && unflushed == nil {
		e.settleSuspects()
		checkpoints.settle(ctx, e.Part, err == nil)
	}
	if err = cmp.Or(unsent, err, unflushed); err != nil {
		return d, err
	}
	if e.Part.Of == 0 {
		return d, e.finishParts(ctx)
	}
	return d, e.store.finish(ctx, e.Sweep, e.Part)
}
