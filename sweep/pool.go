package sweep

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"golang.org/x/sync/errgroup"
	"golang.org/x/sync/semaphore"

	"github.com/simnode/simnode/internal/base/limits"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/formats/dataset"
	"github.com/simnode/simnode/internal/program/arithmetic"
)

// maxKillRetries is how many times a replication is retried after a signal has killed its process,
// regardless of on_error.
const maxKillRetries = 2

// Pool runs replications in worker processes on this machine, which it starts when they are needed.
type Pool struct {
	sweep   *Sweep
	regions int
	// idle has an entry for each free worker. A nil entry is a worker without a process.
	idle  chan *process
	watch *stopwatch
	// permits has one unit for each worker. A run holds one, or all of them if it must run alone.
	permits *semaphore.Weighted
	guard   *memoryGuard
	// pools is the number of pools that share the runs of the sweep.
	pools       int
	repetitions *repetitions
	// tables is empty unless the runs write tables.
	tables dataset.Store
	// checkpoints is nil unless the runs take checkpoints.
	checkpoints *ledgerCheckpoints
	// spares may be nil.
	spares *Spares
}

// NewPool returns a pool that runs up to workers replications at once, each in the given number of
// regions with one thread per region.
func (s *Sweep) NewPool(workers, regions int) *Pool {
	p := &Pool{sweep: s, regions: max(regions, 1), idle: make(chan *process, max(workers, 1))}
	p.pools = 1
	p.repetitions = newRepetitions()
	p.repetitions.isBuiltIn = arithmetic.IsBuiltIn(s.Template.Model)
	p.watch = &stopwatch{running: map[*Row]time.Time{}}
	p.permits, p.guard = semaphore.NewWeighted(int64(cap(p.idle))), startMemoryGuard(cap(p.idle))
	for range cap(p.idle) {
		p.idle <- nil
	}
	return p
}

// Close waits for running calls of Run to return, and ends the processes.
func (p *Pool) Close() {
	var idle []*process
	for range cap(p.idle) {
		if w := <-p.idle; w != nil {
			idle = append(idle, w)
		}
	}
	p.guard.close() // It must not watch a worker that another pool has taken.
	for _, w := range idle {
		p.release(w)
	}
}

// Timing returns the wall times of the pool's runs. It can be called at any time.
func (p *Pool) Timing() Timing { return p.watch.timing(time.Now()) }

// Run is a Runner.
func (p *Pool) Run(ctx context.Context, point int, replications []int, done func(Row) error) error {
	return p.run(ctx, Row{Point: point}, replications, func(r Row) error {
		r.encoded = nil // the caller may change the row
		return done(r)
	})
}

// run is Run for the point of a row, from which all rows start.
func (p *Pool) run(ctx context.Context, like Row, replications []int, done func(Row) error) error {
	like = like.ofThisBuild()
	like.At = p.sweep.Template.Position(like.Point)
	group, ctx := errgroup.WithContext(ctx)
	todo := &pendingRuns{replications: replications, workers: cap(p.idle)}
	// A worker stays with a point while the point has replications left. Once none are left, run
	// stops waiting for more workers.
	needWorkers, stopWaiting := context.WithCancel(ctx)
	defer stopWaiting()
	for range min(cap(p.idle), len(replications)) {
		group.Go(func() error {
			var w *process
			select {
			case w = <-p.idle:
			case <-needWorkers.Done():
				return ctx.Err()
			}
			defer func() { stopWaiting(); p.idle <- w }()
			for {
				taken := todo.take(w.batchLimit(like.Point))
				if len(taken) == 0 {
					return nil
				}
				if err := p.runBatch(ctx, &w, batch{Like: like, Replications: taken}, done); err != nil {
					return err
				}
			}
		})
	}
	return group.Wait()
}

// runBatch passes the rows of a batch to done. After an error, no run of it is left in the worker.
func (p *Pool) runBatch(ctx context.Context, w **process, b batch, done func(Row) error) error {
	defer func() {
		if *w != nil && (*w).unanswered > 0 {
			(*w).end()
		}
	}()
	for ; len(b.Replications) > 0; b.Replications = b.Replications[1:] {
		row, err := p.replicateAndCheck(ctx, w, b)
		if err == nil {
			err = done(row)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// replicate performs the first run of a batch with its retries, and replaces the process if that
// dies. A run that is out of memory is repeated alone, since the others may have taken the memory.
func (p *Pool) replicate(ctx context.Context, w **process, b batch) (r reply, err error) {
	task := b.first()
	earlier := p.guard.inheritedSuspicion(task)
	if earlier == guilty {
		return reply{Row: task.tooLarge()}, nil
	}
	retries := p.sweep.Retries
	kills := maxKillRetries
	alone := earlier == suspected
	for {
		var dead *process
		if r, dead, err = p.attempt(ctx, w, b, alone); err != nil && dead == nil {
			return r, err
		}
		if unread, ok := errors.AsType[*fetchError](err); ok {
			return r, unread.error
		}
		if err != nil {
			switch r.Row = task.failedWith("its process crashed: " + dead.reason); {
			case ctx.Err() != nil:
				return r, ctx.Err()
			case errors.Is(err, errBeginAgain):
				continue
			case errors.Is(err, errTimeout):
				r = reply{Row: task.timedOut(p.sweep.Timeout).heldUpBy(dead.stuck), Wall: p.sweep.Timeout}
			case dead.starved.Load() && !alone:
				p.guard.notify(fmt.Sprintf("replication %d of point %d was %s: repeating it alone", task.Replication, task.Point, dead.reason))
				alone = true
				continue
			case dead.starved.Load():
				r.Row = task.tooLarge()
			case dead.killed && kills > 0:
				kills--
				continue
			case dead.init != nil:
				return r, fmt.Errorf("a worker process did not start: %s; does this program's main function call cli.Main or sweep.Init?", dead.reason)
			}
		}
		if r.Fault != "" {
			return r, machineFault(task, r.Fault)
		}
		p.checkpoints.forget(runOf(task))
		if retries--; r.Row.Error == "" || r.Row.Refused || retries < 0 {
			return r, nil
		}
		if *w != nil && !p.repetitions.isBuiltIn {
			(*w).end() // A retry must not find what the failed run has left behind.
		}
	}
}

func (r Row) tooLarge() Row {
	return r.failedWith("it was " + limits.OutOfMemory() + ", although it ran alone; give it more memory")
}

// attempt performs the first run of a batch once. dead is the worker's process if attempt has ended
// it, which it does after an error and after a run that had to be alone.
func (p *Pool) attempt(ctx context.Context, w **process, b batch, alone bool) (r reply, dead *process, err error) {
	task, permits := b.first(), int64(1)
	if alone {
		permits = int64(cap(p.idle))
	}
	// A worker starts the later runs of a batch by itself, so a timeout in this process could not
	// start with them. Such runs are sent one at a time.
	if alone || p.sweep.Timeout > 0 || p.isWorkerPerRun() || p.guard.hasSuspects() {
		b = batchOf(task)
	}
	if err := p.permits.Acquire(ctx, permits); err != nil {
		return r, nil, err
	}
	defer p.permits.Release(permits)
	if alone {
		p.guard.endWorkers()
	}
	if *w != nil && p.needsReplacing(*w) {
		(*w).end()
		*w = nil
	}
	if *w == nil {
		if *w, err = p.start(alone); err != nil {
			return r, nil, err
		}
	}
	stop, ended := p.watch.start(task, time.Now()), p.guard.running(*w, task)
	r, err = p.runOrContinue(ctx, *w, b)
	stop(r)
	if err == nil {
		r.past = max(r.past, (*w).noteRun(task))
	}
	if ended(); err != nil || alone {
		dead, *w = *w, nil
		dead.end()
	}
	return r, dead, err
}

// needsReplacing reports whether a worker must be replaced before the next run. A worker that was
// killed within a batch is kept until its replies are read, since the first run without a reply is
// the one that has exhausted the memory.
func (p *Pool) needsReplacing(w *process) bool {
	wasKilledIdle := w.starved.Load() && w.unanswered == 0
	isUsed := w.firstPoint != nil
	return w.gone() || wasKilledIdle || (p.isWorkerPerRun() && isUsed)
}

// workerEnv returns the environment of a worker process.
func (p *Pool) workerEnv(alone bool) []string {
	sharers := cap(p.idle)
	if alone {
		sharers = 1
	}
	threads := fmt.Sprint("GOMAXPROCS=", min(p.regions, limits.Processors()))
	return append(os.Environ(), workerVariable+"=1", threads, limits.SharedBy(sharers))
}

func (p *Pool) newInit() *workerInit {
	g := &workerInit{Spec: p.sweep.Spec, Regions: p.regions}
	if p.checkpoints != nil {
		g.Checkpoints = &p.checkpoints.orders
	}
	return g
}

func (p *Pool) start(alone bool) (*process, error) {
	env := p.workerEnv(alone)
	if alone && p.spares != nil {
		p.spares.Close()
	} else if w := p.takeSpare(env); w != nil {
		return w, nil
	}
	cmd, err := version.Command("--sweep-worker")
	if os.Getenv(workerVariable) != "" {
		err = errors.New("this process should be a worker itself")
	}
	if err != nil {
		return nil, fmt.Errorf("cannot start a worker process: %w", err)
	}
	w := &process{cmd: cmd, init: p.newInit(), oomKills: limits.Kills(), alone: alone}
	if w.tables, err = newTableWriter(p.tables); err != nil {
		return nil, fmt.Errorf("cannot keep the tables of runs: %w", err)
	}
	w.init.Tables = w.tables
	if p.guard.canFreeze() {
		endWithParent(w.cmd)
	}
	w.cmd.Env = env
	if f := p.sweep.Spec.temporaryFork(); f != nil {
		w.cmd.ExtraFiles = append(w.cmd.ExtraFiles, f)
	}
	w.cmd.Stderr, w.cmd.WaitDelay = &w.stderr, time.Second
	if err := w.start(); err != nil {
		w.tables.close()
		return nil, fmt.Errorf("cannot start a worker process: %w", err)
	}
	w.notify = p.guard.notify
	w.runName = p.sweep.runName
	p.guard.add(w)
	return w, nil
}
