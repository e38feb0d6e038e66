package sweep

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/simnode/simnode/internal/base/limits"
	"github.com/simnode/simnode/internal/formats/dataset"
	"github.com/simnode/simnode/sweep/internal/workers"
)

// maxKillRetries is how many times a replication is retried after a signal has killed its process,
// regardless of on_error.
const maxKillRetries = 2

// defaultGrace, with the time for the last writes, is below the 30 s after which Kubernetes and Slurm
// kill by default.
const defaultGrace = 15 * time.Second

// joinDelay is how long a point has only one worker, if later points can employ the others. Each
// worker sets the point up, which may take longer than all its runs.
const joinDelay = 50 * time.Millisecond

// Pool runs replications in worker processes on this machine, which it starts when they are needed.
// Package workers keeps the processes, and the pool decides what a run's fate means for its row.
type Pool struct {
	sweep   *Sweep
	regions int
	workers *workers.Set
	watch   *stopwatch
	notify  func(string)
	// isBuiltIn is set if the model has only simnode's own code. Its runs need no fresh workers, since
	// tests show that they carry no values over.
	isBuiltIn bool
	// workerPerRun is set once each run gets a fresh worker.
	workerPerRun atomic.Bool
	costs        *runCosts
	// points is the number of points that the pool gets in order, or 0 if others choose its runs.
	points int
	// tables is empty unless the runs write tables.
	tables dataset.Store
	// checkpoints is nil unless the runs take checkpoints.
	checkpoints *ledgerCheckpoints
	// grace is Options.Grace.
	grace time.Duration
}

// NewPool returns a pool that runs up to size replications at once, each in the given number of
// regions with one thread per region.
func (s *Sweep) NewPool(size, regions int) *Pool { return s.newPool(size, regions, nil) }

// newPool is NewPool with spares, which may be nil.
func (s *Sweep) newPool(size, regions int, spares *Spares) *Pool {
	p := &Pool{
		sweep:     s,
		regions:   max(regions, 1),
		watch:     &stopwatch{running: map[*Row]time.Time{}},
		notify:    func(string) {},
		isBuiltIn: !s.isOwnModel(),
		costs:     newRunCosts(max(size, 1)),
		grace:     defaultGrace,
	}
	o := workers.Options{
		Size:        max(size, 1),
		Threads:     p.regions,
		Inherited:   s.Spec.temporaryFork(),
		NewGreeting: p.newGreeting,
		Notify:      func(message string) { p.notify(message) },
		RunName:     s.runName,
	}
	if spares != nil {
		o.Spares = &spares.processes
		o.SharesSpares = p.isBuiltIn && len(s.KeepTables) == 0
	}
	p.workers = workers.NewSet(o)
	return p
}

// SetNotify sets the function that receives messages about runs that are stuck or lack memory. It
// must be called before Run, and notify must be safe for concurrent use.
func (p *Pool) SetNotify(notify func(message string)) { p.notify = notify }

// SetGrace sets how long a run that is stopped may take to store its checkpoint. It must be called
// before Run.
func (p *Pool) SetGrace(grace time.Duration) { p.grace = grace }

// UseWorkerPerRun gives each further run of a user's own model a fresh worker. It can be called at
// any time.
func (p *Pool) UseWorkerPerRun() { p.workerPerRun.Store(true) }

func (p *Pool) isWorkerPerRun() bool { return p.workerPerRun.Load() && !p.isBuiltIn }

// Close waits for running calls of Run to return, and ends the processes.
func (p *Pool) Close() { p.workers.Close() }

// Timing returns the wall times of the pool's runs. It can be called at any time.
func (p *Pool) Timing() Timing { return p.watch.timing(time.Now()) }

// Run is a Runner.
func (p *Pool) Run(ctx context.Context, point int, replications []int, done func(Row) error) error {
	return p.run(ctx, Row{Point: point}, replications, func(r Row) error {
		// The caller may change the row, and a cluster keeps rows in its log and among its results.
		r.encoded = nil
		r.Usage = RunUsage{}
		return done(r)
	})
}

// run is Run for the point of a row, from which all rows start.
func (p *Pool) run(ctx context.Context, like Row, replications []int, done func(Row) error) error {
	like = p.startingRow(like)
	group, ctx := errgroup.WithContext(ctx)
	todo := &workers.Pending{Point: like.Point, Replications: replications, OthersAreBusy: p.hasSuccessors(like.Point)}
	// A worker stays with a point while the point has replications left. Once none are left, run
	// stops waiting for more workers.
	needWorkers, stopWaiting := context.WithCancel(ctx)
	defer stopWaiting()
	for i := range min(p.workers.Size(), len(replications)) {
		group.Go(func() error {
			if i > 0 && todo.OthersAreBusy {
				select {
				case <-time.After(joinDelay):
				case <-needWorkers.Done():
					return ctx.Err()
				}
			}
			var w *workers.Worker
			select {
			case w = <-p.workers.Idle():
			case <-needWorkers.Done():
				return ctx.Err()
			}
			defer w.Release()
			defer stopWaiting()
			for {
				taken := w.TakeBatch(todo)
				if len(taken) == 0 {
					return nil
				}
				if err := p.runBatch(ctx, w, batch{Like: like, Replications: taken}, done); err != nil {
					return err
				}
			}
		})
	}
	return group.Wait()
}

// runInOrder is run on a single worker, which gets all replications at once.
func (p *Pool) runInOrder(ctx context.Context, like Row, replications []int, done func(Row) error) error {
	like = p.startingRow(like)
	select {
	case w := <-p.workers.Idle():
		defer w.Release()
		return p.runBatch(ctx, w, batch{Like: like, Replications: replications}, done)
	case <-ctx.Done():
		return ctx.Err()
	}
}

// startingRow adds what all rows of a point have in common on this machine.
func (p *Pool) startingRow(like Row) Row {
	like = like.ofThisBuild()
	like.Usage.Host = thisHost()
	like.At = p.sweep.Template.Position(like.Point)
	return like
}

// hasSuccessors reports whether the later points have work for all workers.
func (p *Pool) hasSuccessors(point int) bool { return point+p.workers.Size() < p.points }

// runBatch passes the rows of a batch to done. After an error, no run of it is left in the worker.
func (p *Pool) runBatch(ctx context.Context, w *workers.Worker, b batch, done func(Row) error) error {
	defer func() {
		if w.IsInBatch() {
			w.End()
		}
	}()
	for ; len(b.Replications) > 0; b.Replications = b.Replications[1:] {
		row, err := p.nextRow(ctx, w, b)
		if err == nil {
			err = done(row)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// nextRow returns the row of the first run of a batch. A costly run of a user's own model gets a
// fresh worker, into which no value is carried over.
func (p *Pool) nextRow(ctx context.Context, w *workers.Worker, b batch) (Row, error) {
	if p.isBuiltIn {
		r, err := p.replicate(ctx, w, b)
		return r.Row, err
	}
	var isFresh, isTrial bool
	if !w.IsInBatch() {
		isFresh, isTrial = p.costs.choose(b.Like.Point)
	}
	if isFresh {
		w.End()
	}
	// The row keeps this even if the worker dies, which leaves its past unknown.
	b.Like.Isolated = p.isWorkerPerRun()
	r, err := p.replicate(ctx, w, b)
	if err != nil {
		return r.Row, err
	}
	if r.past == workers.NoRuns {
		r.Row = r.Row.isolated()
	}
	r.startup = w.Startup()
	p.costs.note(r, isTrial)
	endsSweep := r.Row.Refused || (r.Row.Error != "" && !p.sweep.Skip)
	if endsSweep && r.past > workers.NoRuns {
		return p.checkFailure(ctx, w, b.first())
	}
	return r.Row, nil
}

// checkFailure repeats a run that has failed in a used worker. The failure would end the sweep before
// the check of the workers.
func (p *Pool) checkFailure(ctx context.Context, w *workers.Worker, task Row) (Row, error) {
	r, err := p.replicateAfresh(ctx, w, task)
	row := r.Row.isolated()
	if err != nil || row.Error != "" {
		return row, err
	}
	differences := []string{"whether it fails"}
	if !p.workerPerRun.Swap(true) {
		p.notify(leakNotice(task, differences))
	}
	return row.markedWith(differences), nil
}

// replicateAfresh is replicate in a worker that has performed no run.
func (p *Pool) replicateAfresh(ctx context.Context, w *workers.Worker, task Row) (reply, error) {
	w.End() // The fresh process takes its place, and so needs no more memory.
	return p.replicate(ctx, w, batchOf(task))
}

// replicate performs the first run of a batch with its retries, and replaces the process if that
// dies. A run that is out of memory is repeated alone, since the others may have taken the memory.
func (p *Pool) replicate(ctx context.Context, w *workers.Worker, b batch) (reply, error) {
	task := b.first()
	earlier := p.workers.Guard.InheritedSuspicion(runOf(task))
	if earlier == workers.Guilty {
		return reply{Row: task.tooLarge()}, nil
	}
	retries := p.sweep.Retries
	kills := maxKillRetries
	alone := earlier == workers.Suspected
	for {
		r, err := p.attempt(ctx, w, b, alone)
		if unread, ok := errors.AsType[*fetchError](err); ok {
			return r, unread.error
		}
		if dead, ok := errors.AsType[*workers.Death](err); ok {
			switch r.Row = task.failedWith("its process crashed: " + dead.Reason); {
			case ctx.Err() != nil:
				return r, ctx.Err()
			case errors.Is(err, errBeginAgain):
				continue
			case errors.Is(err, workers.ErrTimeout):
				r = reply{Row: task.timedOut(p.sweep.Timeout).heldUpBy(dead.Stuck), Wall: p.sweep.Timeout}
				r.Row.Usage.Wall = r.Wall
			case dead.WasStarved && !alone:
				p.notify(fmt.Sprintf("%s was %s: repeating it alone", task.name(), dead.Reason))
				alone = true
				continue
			case dead.WasStarved:
				r.Row = task.tooLarge()
			case dead.WasKilled && kills > 0:
				kills--
				continue
			case dead.WasUsed && !dead.WasKilled && !p.isBuiltIn:
				continue // What earlier runs have left behind may have caused the crash.
			case !dead.WasReady:
				return r, fmt.Errorf("a worker process did not start: %s; does this program's main "+
					"function call cli.Main or sweep.Init?", dead.Reason)
			}
		} else if err != nil {
			return r, err
		}
		if r.Fault != "" {
			return r, machineFault(task, r.Fault)
		}
		p.checkpoints.forget(runOf(task))
		if retries--; r.Row.Error == "" || r.Row.Refused || retries < 0 {
			return r, nil
		}
		if !p.isBuiltIn {
			w.End() // A retry must not find what the failed run has left behind.
		}
	}
}

func (r Row) tooLarge() Row {
	return r.failedWith("it was " + limits.OutOfMemory() + ", although it ran alone; give it more memory")
}

// heldUpBy appends the description of a stuck call, if any, to the error of a run that has timed
// out.
func (r Row) heldUpBy(call string) Row {
	if call == "" {
		return r
	}
	return r.failedWith(r.Error + ": " + call)
}

// attempt performs the first run of a batch once.
func (p *Pool) attempt(ctx context.Context, w *workers.Worker, b batch, alone bool) (reply, error) {
	task := b.first()
	needs := workers.Task{RunID: runOf(task), Alone: alone, Fresh: p.isWorkerPerRun()}
	// A worker starts the later runs of a batch by itself, so a timeout in this process could not
	// start with them. Such runs are sent one at a time.
	if alone || p.sweep.Timeout > 0 || needs.Fresh || p.workers.Guard.HasSuspects() {
		b = batchOf(task)
	}
	var r reply
	err := w.Attempt(ctx, needs, func(process *workers.Process) (_ workers.Outcome, err error) {
		stop := p.watch.start(task, time.Now())
		r, err = p.runOrContinue(ctx, process, b)
		stop(r)
		return workers.Outcome{Wall: r.Wall, Failed: r.Row.Error != ""}, err
	})
	return r, err
}

func (p *Pool) newGreeting() (workers.Greeting, error) {
	tables, err := newTableWriter(p.tables)
	if err != nil {
		return nil, fmt.Errorf("cannot keep the tables of runs: %w", err)
	}
	g := &greeting{Spec: p.sweep.Spec, Regions: p.regions, Tables: tables}
	if p.checkpoints != nil {
		g.Checkpoints = &p.checkpoints.orders
	}
	return g, nil
}
