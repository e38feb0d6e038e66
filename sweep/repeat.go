package sweep

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/semaphore"
)

// A worker performs one run after another, so a model's package variables can carry values from run
// to run. A pool either rules that out, by giving each run a fresh worker, or looks for it, by
// repeating some runs in a fresh worker. The pool chooses by the wall time that each way costs. A
// model whose runs repeat has the same rows either way.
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
	// maxDifferences is how many names Row.Unrepeatable and Summary.Unrepeatable hold.
	maxDifferences = 20

	doNotRepeat = "runs do not repeat"
)

// workerPast is what a worker had done before a run.
type workerPast int

const (
	// unknownPast is that of a worker that has not answered.
	unknownPast workerPast = iota
	noRuns
	// beganAtThisPoint means that the worker's first run was of the same point. A repetition then
	// reveals a variable that accumulates.
	beganAtThisPoint
	// beganAtOtherPoint means that its first run was of another point. A repetition then also
	// reveals a variable that is computed once from the parameters.
	beganAtOtherPoint
)

// noteRun records that the worker has answered a task, and returns its past before that task.
func (w *process) noteRun(task Row) workerPast {
	past := w.pastBefore(task)
	if past == noRuns {
		w.firstPoint = new(task.Point)
	}
	return past
}

func (w *process) pastBefore(task Row) workerPast {
	switch {
	case w.firstPoint == nil:
		return noRuns
	case *w.firstPoint == task.Point:
		return beganAtThisPoint
	}
	return beganAtOtherPoint
}

// repetitions decides which runs of a pool are repeated, and holds the verdict.
type repetitions struct {
	// isBuiltIn is set if the model has only simnode's own code. Its runs need no repetition, since
	// tests show that they carry no values over.
	isBuiltIn bool
	// lock guards the fields below. It is held during a repetition, so that no row of a used worker
	// is stored before the verdict, which a kill would then lose.
	lock  *semaphore.Weighted
	began time.Time
	// runs counts the runs in used workers.
	runs int
	// next is the value of runs from which an optional repetition is due.
	next int
	// checked is the highest past of a successful run that was repeated.
	checked workerPast
	// checkedFailure is set once a failed run was repeated.
	checkedFailure bool
	// spent is the wall time of all repetitions.
	spent time.Duration
	// last is the wall time of the latest repetition.
	last time.Duration
	// differences is nil as long as all runs have repeated.
	differences []string
	// skipped makes skipsRepetition notify the user only once.
	skipped sync.Once
}

func newRepetitions() *repetitions {
	return &repetitions{lock: semaphore.NewWeighted(1), began: time.Now()}
}

// due reports whether to repeat a run of a used worker.
func (c *repetitions) due(r reply, elapsed time.Duration) bool {
	switch {
	case c.differences != nil:
		return false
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

func (p *Pool) runsPerWorker() float64 {
	runs := float64(p.sweep.Template.Points) * float64(p.sweep.Most)
	return runs / float64(p.pools*cap(p.idle))
}

// skipsRepetition reports whether repeating a run like r would be too large a share of the work.
// The user is told so once.
func (p *Pool) skipsRepetition(r reply) bool {
	if r.Wall < costlyRun || r.Row.Error != "" || p.runsPerWorker() >= fewRuns {
		return false
	}
	p.repetitions.skipped.Do(func() {
		p.guard.notify(fmt.Sprintf("these runs are too few and costly to repeat one in a fresh worker: "+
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
func (p *Pool) replicateAndCheck(ctx context.Context, w **process, b batch) (Row, error) {
	r, err := p.replicate(ctx, w, b)
	if p.repetitions.isBuiltIn {
		return r.Row, err
	}
	if err == nil && r.past > noRuns {
		r.Row, err = p.check(ctx, w, b.first(), r)
	}
	if *w != nil && p.prefersFreshWorkers(r, (*w).startup) {
		(*w).end()
	}
	return r.Row, err
}

// check returns the row of a run in a used worker, after repeating the run if that is due. Once a
// run has differed, all such rows are marked, since any one of them may not count in the results.
func (p *Pool) check(ctx context.Context, w **process, task Row, r reply) (Row, error) {
	c, row := p.repetitions, r.Row
	// A run that has ended just before a signal is still stored, unless it has to wait.
	if !c.lock.TryAcquire(1) {
		if err := c.lock.Acquire(ctx, 1); err != nil {
			return row, err
		}
	}
	defer c.lock.Release(1)
	c.runs++
	// A repetition ends the worker, so it waits for the end of a batch.
	isInBatch := (*w).unanswered > 0
	if isInBatch || !c.due(r, time.Since(c.began)) || p.skipsRepetition(r) {
		return row.markedWith(c.differences), nil
	}
	began := time.Now()
	(*w).end() // The fresh worker takes its place, and so needs no more memory.
	fresh, err := p.replicate(ctx, w, batchOf(task))
	if err != nil {
		return row, err
	}
	c.note(r, time.Since(began))
	run := fmt.Sprintf("replication %d of point %d", task.Replication, task.Point)
	if fresh.past == unknownPast {
		p.guard.notify(fmt.Sprintf("cannot check that %s repeats in a fresh worker: %s",
			run, fresh.Row.Error))
		return row, nil
	}
	c.differences = differencesOf(row, fresh.Row)
	if c.differences == nil {
		return row, nil
	}
	p.guard.notify(fmt.Sprintf("%s, repeated in a fresh worker, differs in %s: "+
		"the estimates will be marked", run, strings.Join(c.differences, ", ")))
	return fresh.Row.markedWith(c.differences), nil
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
	return joinDifferences(names, nil)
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

// joinDifferences returns the first names of the sorted union, or nil if there are none.
func joinDifferences(a, b []string) []string {
	names := slices.Concat(a, b)
	slices.Sort(names)
	names = slices.Compact(names)
	return names[:min(len(names), maxDifferences)]
}

func (s *Sweep) unrepeatableWarning(differences []string) string {
	return fmt.Sprintf("%s, so these estimates cannot be trusted: a run that was repeated in a fresh "+
		"worker differs in %s. The model may carry a package variable from run to run, or depend on "+
		"the clock or the order of a map: keep what changes in the states of entities, test the model "+
		"with %s check, and start over with sweep --fresh",
		doNotRepeat, strings.Join(differences, ", "), s.Program)
}

// estimateSuffix returns the mark that follows each printed estimate.
func (s *Summary) estimateSuffix() string {
	if len(s.Unrepeatable) > 0 {
		return " (unreliable)"
	}
	return ""
}
