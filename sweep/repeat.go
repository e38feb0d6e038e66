package sweep

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/simnode/simnode/sweep/internal/workers"
)

// A worker performs one run after another, so a model's package variables can carry values from run
// to run. A pool either rules that out, by giving each run a fresh worker, or looks for it, by
// repeating some runs in a fresh worker. The pool chooses by the wall time that each way costs. A
// model whose runs repeat has the same results either way.
//
// Once a run has differed, the pool gives each run a fresh worker, and marks a row. Whoever finds
// that row in a ledger hides all rows of used workers; see carry_over.go. A run that differs between
// two fresh workers ends the sweep.
const (
	// smallShare is the reciprocal of the share of a pool's time that optional repetitions may take.
	smallShare = 20
	// unnoticedTime is how long optional repetitions may take in all, even in a short sweep.
	unnoticedTime = 200 * time.Millisecond
	// firstOptional is the number of runs in used workers at which the first optional repetition is
	// due.
	firstOptional = 8
	// costlyRun is the wall time from which a run is not repeated if fresh workers cost less.
	costlyRun = time.Second
	// fewRuns is the number of runs for each worker below which a costly run is never repeated.
	fewRuns = 10
	// maxDifferences is how many names Row.Unrepeatable holds.
	maxDifferences = 20
)

// repetitions decides which runs of a pool are repeated, and holds the verdict.
type repetitions struct {
	// isBuiltIn is set if the model has only simnode's own code. Its runs need no repetition, since
	// tests show that they carry no values over.
	isBuiltIn bool
	// workerPerRun is set once each run gets a fresh worker.
	workerPerRun atomic.Bool
	// lock guards the fields below. It is held during a repetition, so that no row of a used worker
	// is stored before the verdict, which a kill would then lose.
	lock  *semaphore.Weighted
	began time.Time
	// runs counts the runs that could have been repeated.
	runs int
	// next is the value of runs from which an optional repetition is due.
	next int
	// checked is the highest past of a successful run that was repeated.
	checked workers.Past
	// checkedFailure is set once a failed run was repeated.
	checkedFailure bool
	// spent is the wall time of all repetitions.
	spent time.Duration
	// last is the wall time of the latest repetition.
	last time.Duration
	// differences is nil as long as all runs of used workers have repeated.
	differences []string
	// skipped makes skipsRepetition notify the user only once.
	skipped sync.Once
}

func newRepetitions() *repetitions {
	return &repetitions{lock: semaphore.NewWeighted(1), began: time.Now()}
}

// due reports whether to repeat a run.
func (c *repetitions) due(r reply, elapsed time.Duration) bool {
	switch {
	case r.Row.Error != "":
		return !c.checkedFailure
	case r.past > c.checked:
		return true
	}
	return c.runs >= c.next && c.spent+c.last <= max(elapsed/smallShare, unnoticedTime)
}

// note records that a run was repeated.
func (c *repetitions) note(r reply, took time.Duration) {
	if r.Row.Error == "" {
		c.checked = max(c.checked, r.past)
	} else {
		c.checkedFailure = true
	}
	c.next = max(2*c.runs, firstOptional)
	c.spent += took
	c.last = took
}

// SetPools tells the pool how many pools share the runs of the sweep, by default 1. That affects
// only its speed. SetPools must be called before Run.
func (p *Pool) SetPools(n int) { p.pools = max(n, 1) }

// UseWorkerPerRun gives each further run of a user's own model a fresh worker. It can be called at
// any time.
func (p *Pool) UseWorkerPerRun() { p.repetitions.workerPerRun.Store(true) }

func (p *Pool) isWorkerPerRun() bool {
	return p.repetitions.workerPerRun.Load() && !p.repetitions.isBuiltIn
}

func (p *Pool) runsPerWorker() float64 {
	runs := float64(p.sweep.Template.Points) * float64(p.sweep.Most)
	return runs / float64(p.pools*p.workers.Size())
}

// skipsRepetition reports whether repeating a run like r would be too large a share of the work.
// The user is told so once.
func (p *Pool) skipsRepetition(r reply) bool {
	if r.Wall < costlyRun || r.Row.Error != "" || p.runsPerWorker() >= fewRuns {
		return false
	}
	p.repetitions.skipped.Do(func() {
		p.notify(fmt.Sprintf("these runs are too few and costly to repeat one in a fresh worker: "+
			"use %s check to test that the model carries nothing from run to run", p.sweep.Program))
	})
	return true
}

// prefersFreshWorkers reports whether a repetition of a run like r would be a large share of a
// worker's time, and would cost more than starting a worker for each run.
func (p *Pool) prefersFreshWorkers(r reply, startup time.Duration) bool {
	each := p.runsPerWorker()
	if each >= smallShare || r.Wall < costlyRun || r.Replayed {
		return false
	}
	// With a repetition, two workers are started too.
	return (each-2)*startup.Seconds() <= r.Wall.Seconds()
}

// replicateAndCheck is replicate, with the defences against values that a worker carries over.
func (p *Pool) replicateAndCheck(ctx context.Context, w *workers.Worker, b batch) (Row, error) {
	// The row keeps this even if the worker dies, which leaves its past unknown.
	b.Like.Isolated = p.isWorkerPerRun()
	r, err := p.replicate(ctx, w, b)
	if p.repetitions.isBuiltIn {
		return r.Row, err
	}
	if r.past == workers.NoRuns {
		r.Row = r.Row.isolated()
	}
	if err == nil && (r.past > workers.NoRuns || (b.Like.Isolated && r.past == workers.NoRuns)) {
		r.Row, err = p.check(ctx, w, b.first(), r)
	}
	if p.prefersFreshWorkers(r, w.Startup()) {
		w.End()
	}
	return r.Row, err
}

// check returns the row of a run, after repeating the run if that is due. Once a run has differed,
// all rows of used workers are marked, so that none is stored without the verdict.
func (p *Pool) check(ctx context.Context, w *workers.Worker, task Row, r reply) (Row, error) {
	c, row := p.repetitions, r.Row
	// A run that has ended just before a signal is still stored, unless it has to wait.
	if !c.lock.TryAcquire(1) {
		if err := c.lock.Acquire(ctx, 1); err != nil {
			return row, err
		}
	}
	defer c.lock.Release(1)
	if p.isWorkerPerRun() && !row.Isolated {
		return row.markedWith(c.differences), nil
	}
	c.runs++
	// A repetition ends the worker, so it waits for the end of a batch.
	if w.IsInBatch() || !c.due(r, time.Since(c.began)) || p.skipsRepetition(r) {
		return row, nil
	}
	began := time.Now()
	fresh, differences, err := p.compareWithFresh(ctx, w, task, row)
	if err != nil {
		return row, err
	}
	c.note(r, time.Since(began))
	switch {
	case differences == nil:
		return row, nil
	case row.Isolated:
		return task.unrepeatable(differences), nil
	}
	c.differences = differences
	p.UseWorkerPerRun()
	p.notify(fmt.Sprintf("%s, repeated in a fresh worker, differs in %s, as with a package "+
		"variable: starting again with a worker for each run", task.name(), strings.Join(differences, ", ")))
	// This run is known to show the cause, so it is the best test of whether fresh workers help.
	// After an error, the fresh row still takes the verdict to the ledger.
	if _, still, _ := p.compareWithFresh(ctx, w, task, fresh); still != nil {
		return task.unrepeatable(still), nil
	}
	return fresh.markedWith(differences), nil
}

// compareWithFresh repeats a run in a fresh worker, and names what differs from its row. Nothing
// differs if that worker dies.
func (p *Pool) compareWithFresh(
	ctx context.Context, w *workers.Worker, task, was Row,
) (fresh Row, differences []string, _ error) {
	r, err := p.replicateAfresh(ctx, w, task)
	if err != nil {
		return r.Row, nil, err
	}
	if r.past == workers.UnknownPast {
		p.notify(fmt.Sprintf("cannot check that %s repeats in a fresh worker: %s",
			task.name(), r.Row.Error))
		return r.Row, nil, nil
	}
	return r.Row.isolated(), differencesOf(was, r.Row), nil
}

// replicateAfresh is replicate in a worker that has performed no run.
func (p *Pool) replicateAfresh(ctx context.Context, w *workers.Worker, task Row) (reply, error) {
	w.End() // The fresh process takes its place, and so needs no more memory.
	return p.replicate(ctx, w, batchOf(task))
}

// name returns what messages call the row's run.
func (r Row) name() string { return fmt.Sprintf("replication %d of point %d", r.Replication, r.Point) }

func (r Row) isolated() Row {
	r.Isolated = true
	r.encoded = nil
	return r
}

// unrepeatable returns the row of a task whose run differs between two fresh workers.
func (r Row) unrepeatable(differences []string) Row {
	r.Refused = true
	r = r.failedWith("two fresh workers differ in " + strings.Join(differences, ", "))
	return r.isolated().markedWith(differences)
}

// markedWith returns the row with the differences that a repetition has shown, if any.
func (r Row) markedWith(differences []string) Row {
	if differences != nil {
		r.Unrepeatable, r.encoded = differences, nil
	}
	return r
}

// differencesOf names what differs between two rows of one run, or returns nil.
func differencesOf(a, b Row) []string {
	if (a.Error == "") != (b.Error == "") {
		return []string{"whether it fails"}
	}
	names := slices.Concat(
		differingKeys("", a.Outputs, b.Outputs),
		differingKeys("", a.Infinite, b.Infinite),
		differingKeys("the series ", a.Curves, b.Curves))
	for _, f := range a.Tables {
		if !slices.Contains(b.Tables, f) {
			names = append(names, "the table "+f.Table)
		}
	}
	if !reflect.DeepEqual(a.Flows, b.Flows) {
		names = append(names, "the traffic of links")
	}
	if a.Digest != b.Digest {
		names = append(names, "the digest")
	}
	slices.Sort(names)
	names = slices.Compact(names)
	return names[:min(len(names), maxDifferences)]
}

func differingKeys[V any](prefix string, a, b map[string]V) (names []string) {
	for _, either := range []map[string]V{a, b} {
		for key := range either {
			if !reflect.DeepEqual(a[key], b[key]) {
				names = append(names, prefix+key)
			}
		}
	}
	return names
}
