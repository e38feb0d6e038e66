package sweep

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"
)

// A worker performs one run after another, so a model's package variables can carry values from run
// to run. A costly run gets a fresh worker, which rules that out; see costs.go. Any other row says
// which worker has computed it. When a Drive has all its rows, it repeats the last run of each such
// worker in a fresh one, and stores the verdict as a row.
//
// The check needs only the ledger. So whoever completes a sweep also checks the workers of a
// process that was stopped or killed, of a lost part, and of another design.

// maxDifferences is how many names Row.Unrepeatable holds.
const maxDifferences = 20

// WorkerPast is what a worker had done before a run of a user's own model. It is zero for a fresh
// worker.
type WorkerPast struct {
	// Worker is a random name of the process.
	Worker string `json:"worker"`
	// Runs is the number of its earlier runs.
	Runs int `json:"runs"`
	// Kind sets apart the runs for which the worker's last run cannot vouch.
	Kind runKind `json:"kind,omitempty"`
}

// runKind says what a run of a used worker can show. The values are stored.
type runKind int

const (
	// atOtherPoint is a success at another point than that of the worker's first run.
	atOtherPoint runKind = iota
	// atFirstPoint is any other success. It cannot show a variable that is computed once from the
	// parameters.
	atFirstPoint
	// failedRun has no results, and shows only whether a variable has made it fail.
	failedRun
)

// runSeries is the runs of one kind in one worker.
type runSeries struct {
	worker string
	kind   runKind
}

func (p WorkerPast) series() runSeries { return runSeries{p.Worker, p.Kind} }

func newWorkerName() string { return rand.Text()[:10] }

// workerHistory is what a worker process remembers of its runs.
type workerHistory struct {
	name       string
	runs       int
	firstPoint int
}

// add counts a run, and returns the past for its row.
func (h *workerHistory) add(r Row) WorkerPast {
	past := WorkerPast{Worker: h.name, Runs: h.runs}
	h.runs++
	switch {
	case past.Runs == 0:
		h.name = newWorkerName()
		h.firstPoint = r.Point
	case r.Error != "":
		past.Kind = failedRun
	case r.Point == h.firstPoint:
		past.Kind = atFirstPoint
	}
	return past
}

// lastRuns has the last counted row of each series.
type lastRuns map[runSeries]Row

// noteLastRun records a counted row for checkWorkers. d.mu must be held.
func (d *Drive) noteLastRun(r Row) {
	if r.After.Runs == 0 || d.Review == nil || d.Review.isConfirmed(r.After) {
		return
	}
	if series := r.After.series(); r.After.Runs > d.lastRuns[series].After.Runs {
		d.lastRuns[series] = r
	}
}

// uncheckedRuns returns the runs that checkWorkers has to repeat.
func (d *Drive) uncheckedRuns() []Row {
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.DeleteFunc(slices.Collect(maps.Values(d.lastRuns)), func(r Row) bool {
		elsewhere := d.lastRuns[runSeries{r.After.Worker, atOtherPoint}]
		isCovered := r.After.Kind == atFirstPoint && elsewhere.After.Runs > r.After.Runs
		return isCovered || d.Review.isConfirmed(r.After)
	})
}

// checkWorkers repeats the last runs of the used workers whose rows the pass has counted, all at
// once. It returns errOvertaken if a run differs.
func (d *Drive) checkWorkers(ctx context.Context) error {
	runs := d.uncheckedRuns()
	if len(runs) == 0 {
		return nil
	}
	d.Review.isChecking.Store(true)
	var told sync.Once
	tell := func(text string) { told.Do(func() { d.notify(text) }) }
	group, inner := errgroup.WithContext(ctx)
	group.SetLimit(max(d.Parallel, 1))
	for _, was := range runs {
		group.Go(func() error { return d.checkRun(inner, was, tell) })
	}
	if err := group.Wait(); err != nil || !d.isOvertaken() {
		return err
	}
	return errOvertaken
}

// checkRun repeats a run of a used worker, and stores the verdict.
func (d *Drive) checkRun(ctx context.Context, was Row, tell func(string)) error {
	if d.isOvertaken() {
		return nil
	}
	fresh, err := d.repeat(ctx, was)
	if err != nil {
		return err
	}
	if fresh.Timeout > 0 {
		d.notify(fmt.Sprintf("cannot check that %s repeats in a fresh worker: %s", was.name(), fresh.Error))
		return nil
	}
	differences := differencesOf(was, fresh)
	mayDiffer := was.Error == "" && was.predates(len(d.Sweep.Template.Model.Corrections))
	switch {
	case differences == nil:
		return d.storeVerdict(fresh.confirming(was))
	case mayDiffer: // The summary says so. The fresh row must not replace one that was counted.
		return nil
	}
	tell(leakNotice(was, differences))
	// This run is known to show the cause, so it is the best test of whether fresh workers help.
	again, err := d.repeat(ctx, was)
	if err != nil {
		return err
	}
	if still := differencesOf(fresh, again); still != nil && again.Timeout == 0 {
		return d.storeVerdict(fresh.unrepeatable(still))
	}
	return d.storeVerdict(fresh.markedWith(differences))
}

// repeat has the Runner compute a row again.
func (d *Drive) repeat(ctx context.Context, was Row) (fresh Row, _ error) {
	err := d.Runner(ctx, was.Point, []int{was.Replication}, func(r Row) error {
		fresh = r
		return nil
	})
	fresh.Key = d.Sweep.pointKey(was.Point)
	fresh.encoded = nil
	return fresh, err
}

func (d *Drive) storeVerdict(r Row) error {
	d.mu.Lock()
	d.kept++
	d.mu.Unlock()
	return d.Ledger.Append(r)
}

// runCheckedPass is runPass, followed by the check of the workers if results follow from the pass.
func (d *Drive) runCheckedPass(ctx context.Context) error {
	ended := d.runPass(ctx)
	if ended != nil && !errors.Is(ended, errPlaced) {
		return ended
	}
	if err := d.checkWorkers(ctx); err != nil {
		return err
	}
	return ended
}

func (d *Drive) notify(text string) {
	if d.Notify != nil {
		d.Notify(text)
	}
}

func leakNotice(r Row, differences []string) string {
	return fmt.Sprintf("%s, repeated in a fresh worker, differs in %s, as with a package "+
		"variable: starting again with a worker for each run", r.name(), strings.Join(differences, ", "))
}

// name returns what messages call the row's run.
func (r Row) name() string { return fmt.Sprintf("replication %d of point %d", r.Replication, r.Point) }

func (r Row) isolated() Row {
	r.Isolated = true
	r.encoded = nil
	return r
}

// confirming returns the row of a repetition that agrees with was.
func (r Row) confirming(was Row) Row {
	r.Confirms = was.After
	return r
}

// unrepeatable returns the row that ends a sweep, for a run that differs between two fresh workers.
func (r Row) unrepeatable(differences []string) Row {
	task := Row{Point: r.Point, Replication: r.Replication, Key: r.Key, At: r.At, Build: r.Build, Commit: r.Commit}
	task.Refused = true
	task = task.failedWith("two fresh workers differ in " + strings.Join(differences, ", "))
	return task.isolated().markedWith(differences)
}

// markedWith returns the row with the differences that a repetition has shown.
func (r Row) markedWith(differences []string) Row {
	r.Unrepeatable = differences
	r.encoded = nil
	return r
}

// differencesOf names what differs between two rows of one run, or returns nil. It compares only
// what both have, since an earlier command may have asked for other outputs, series or tables.
func differencesOf(a, b Row) []string {
	if (a.Error == "") != (b.Error == "") {
		return []string{"whether it fails"}
	}
	var names []string
	for name := range a.Outputs {
		if _, inBoth := b.Outputs[name]; inBoth && a.output(name) != b.output(name) {
			names = append(names, name)
		}
	}
	if a.Digest != b.Digest {
		names = append(names, "the digest")
	}
	if a.Build == b.Build { // The spot check compares the records of two builds.
		names = append(names, differingRecords(a, b)...)
		for _, f := range otherFiles(a, b) {
			names = append(names, "the table "+f.Table)
		}
	}
	slices.Sort(names)
	return names[:min(len(names), maxDifferences)]
}
