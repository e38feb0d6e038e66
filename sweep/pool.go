package sweep

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
	"golang.org/x/sync/semaphore"

	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/outdir/dataset"
	"github.com/simnode/simnode/internal/recovery/arithmetic"
	"github.com/simnode/simnode/limits"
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
	// turns has a unit for each worker. A run that must be alone takes them all.
	turns *semaphore.Weighted
	guard *memoryGuard
	// pools is the number of pools that share the runs of the sweep.
	pools       int
	repetitions *repetitions
	// tables is empty unless the runs write tables.
	tables dataset.Store
	// spares may be nil.
	spares *Spares
	// workerPerRun is Options.WorkerPerRun.
	workerPerRun bool
}

// NewPool returns a pool that runs up to workers replications at once, each in the given number of
// regions with one thread per region.
func (s *Sweep) NewPool(workers, regions int) *Pool {
	p := &Pool{sweep: s, regions: max(regions, 1), idle: make(chan *process, max(workers, 1))}
	p.pools = 1
	p.repetitions = newRepetitions()
	p.repetitions.needless = arithmetic.IsBuiltIn(s.Template.Model)
	p.watch = &stopwatch{running: map[*Row]time.Time{}}
	p.turns, p.guard = semaphore.NewWeighted(int64(cap(p.idle))), startMemoryGuard(cap(p.idle))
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
	group, ctx := errgroup.WithContext(ctx)
	todo := make(chan int, len(replications))
	for _, i := range replications {
		todo <- i
	}
	close(todo)
	// A worker stays with a point while the point has replications left. Once none are left, Run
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
			for i := range todo {
				task := Row{Point: point, Replication: i, At: p.sweep.Template.Position(point)}
				row, err := p.replicateAndCheck(ctx, &w, task)
				if err == nil {
					err = done(row.ofThisBuild())
				}
				if err != nil {
					return err
				}
			}
			return nil
		})
	}
	return group.Wait()
}

// replicate runs a replication with its retries, and replaces the process if that dies. A run that
// is out of memory is repeated alone, since the others may have taken it.
func (p *Pool) replicate(ctx context.Context, w **process, task Row) (r reply, err error) {
	earlier := p.guard.earlier(task)
	if earlier == guilty {
		return reply{Row: task.tooLarge()}, nil
	}
	retries := p.sweep.Retries
	kills := maxKillRetries
	alone := earlier == suspected
	for {
		var dead *process
		if r, dead, err = p.attempt(ctx, w, task, alone); err != nil && dead == nil {
			return r, err
		}
		if err != nil {
			switch r.Row = task.failedWith("its process crashed: " + dead.reason); {
			case ctx.Err() != nil:
				return r, ctx.Err()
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
		if r.Unwritten != "" {
			return r, fmt.Errorf("cannot keep the tables of replication %d of point %d: %s; "+
				"the same command continues once that is fixed", task.Replication, task.Point, r.Unwritten)
		}
		if retries--; r.Row.Error == "" || retries < 0 {
			return r, nil
		}
	}
}

func (r Row) tooLarge() Row {
	return r.failedWith("it was " + limits.OutOfMemory() + ", although it ran alone; give it more memory")
}

// attempt runs a replication once. If it has ended the process, it returns that too.
func (p *Pool) attempt(ctx context.Context, w **process, task Row, alone bool) (r reply, dead *process, err error) {
	turns := int64(1)
	if alone {
		turns = int64(cap(p.idle))
	}
	if err := p.turns.Acquire(ctx, turns); err != nil {
		return r, nil, err
	}
	defer p.turns.Release(turns)
	if alone {
		p.guard.endWorkers()
	}
	if *w != nil && ((*w).gone() || (*w).starved.Load() || p.isUsedUp(*w)) {
		(*w).end()
		*w = nil
	}
	if *w == nil {
		if *w, err = p.start(alone); err != nil {
			return r, nil, err
		}
	}
	stop, ended := p.watch.start(task, time.Now()), p.guard.running(*w, task)
	r, err = (*w).runTask(ctx, task, p.sweep.Timeout)
	stop(r)
	if err == nil {
		r.past = (*w).noteRun(task)
	}
	if ended(); err != nil || alone {
		dead, *w = *w, nil
		dead.end()
	}
	return r, dead, err
}

// isUsedUp reports whether a worker has performed the only run that it may.
func (p *Pool) isUsedUp(w *process) bool {
	return p.workerPerRun && !p.repetitions.needless && w.firstPoint != nil
}

// process is a worker process.
type process struct {
	cmd *exec.Cmd
	// init is the first message to send. It is nil once the process has answered it.
	init   *workerInit
	in     io.Writer
	out    *bufio.Reader
	stderr crashLog
	// oomKills is the value of limits.Kills before the process started.
	oomKills int64
	// alone is set if the process serves one run, and no other worker exists meanwhile.
	alone bool
	// run is the run in progress, or nil. It belongs to the memoryGuard.
	run *runID
	// starved is set if the process was killed for lack of memory.
	starved atomic.Bool
	// stuck describes a call of the model that has not returned in the current run, or is empty.
	stuck  string
	notify func(string)
	// startup is the wall time that the process took to get ready.
	startup time.Duration
	// firstPoint is the point of its first run, or nil until that has ended.
	firstPoint *int
	tables     tableWriter

	ending sync.Once
	ended  atomic.Bool
	// reason says, after end, why a process that had already ended did so.
	reason string
	// killed is set by end if that was a signal.
	killed bool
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
	w := &process{cmd: cmd, init: &workerInit{Spec: p.sweep.Spec, Regions: p.regions}, oomKills: limits.Kills(), alone: alone}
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
	in, noInput := w.cmd.StdinPipe()
	out, noOutput := w.cmd.StdoutPipe()
	if err = cmp.Or(noInput, noOutput); err == nil {
		err = w.cmd.Start()
	}
	if err != nil {
		w.tables.close()
		return nil, fmt.Errorf("cannot start a worker process: %w", err)
	}
	w.in, w.out = in, bufio.NewReader(out)
	w.notify = p.guard.notify
	p.guard.add(w)
	return w, nil
}

// runTask has the process compute a row. After an error the process cannot be used again. The
// timeout excludes the start of the process. When it expires the process is killed, since a model's
// code cannot be interrupted.
func (w *process) runTask(ctx context.Context, task Row, timeout time.Duration) (r reply, err error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	defer context.AfterFunc(ctx, func() { _ = w.cmd.Process.Kill() })()
	if w.init != nil {
		began := time.Now()
		err = w.init.writeTo(w.in)
		for line := ""; err == nil && line != readyLine; {
			line, err = w.out.ReadString('\n')
		}
		if err != nil {
			return r, err
		}
		w.init = nil
		w.startup = time.Since(began)
	}
	if timeout > 0 {
		go func() {
			if sleepInSteps(ctx, timeout) {
				cancel(errTimeout)
			}
		}()
	}
	w.stuck = ""
	err = cmp.Or(ctx.Err(), json.NewEncoder(w.in).Encode(task))
	for err == nil {
		var line []byte
		line, err = w.out.ReadBytes('\n')
		// A model may have kept the real standard output.
		if i := bytes.Index(line, []byte(`{"Row":`)); i >= 0 && err == nil {
			return r, json.Unmarshal(line[i:], &r)
		}
		if bytes.Contains(line, []byte(outgrownLine)) {
			w.killForMemory()
			return r, errors.New("the worker has run out of memory")
		}
		w.takeNote(line, task)
	}
	return r, cmp.Or(context.Cause(ctx), err)
}

// end kills the process and waits for it. It may be called more than once.
func (w *process) end() {
	w.ending.Do(func() {
		_ = w.cmd.Process.Kill()
		_ = w.cmd.Wait()
		w.tables.close()
		w.ended.Store(true)
		switch w.killed = !w.cmd.ProcessState.Exited(); {
		case w.killed && (w.starved.Load() || limits.Kills() > w.oomKills):
			w.starved.Store(true)
			w.reason = limits.OutOfMemory()
		case w.killed:
			w.reason = w.cmd.ProcessState.String() + " (out of memory? try fewer --workers)"
		case w.init != nil:
			w.reason = cmp.Or(w.stderr.cause, w.stderr.last, w.cmd.ProcessState.String())
		case w.stderr.cause == "" && w.stderr.last != "": // os.Exit or log.Fatal
			w.reason = fmt.Sprintf("%v, after the output %q", w.cmd.ProcessState, w.stderr.last)
		default:
			w.reason = cmp.Or(w.stderr.cause, w.cmd.ProcessState.String())
		}
	})
}

func (w *process) gone() bool { return w.ended.Load() }

// crashLog keeps the line in which the Go runtime says why a process has crashed, and the last
// line.
type crashLog struct {
	line        []byte
	cause, last string
}

func (c *crashLog) Write(p []byte) (int, error) {
	for piece := range bytes.Lines(p) {
		c.line = append(c.line, piece[:min(len(piece), maxError-len(c.line))]...)
		if piece[len(piece)-1] != '\n' {
			break
		}
		c.last, c.line = string(bytes.TrimSpace(c.line)), c.line[:0]
		if strings.HasPrefix(c.last, "panic: ") || strings.HasPrefix(c.last, "fatal error: ") {
			c.cause = c.last
		}
	}
	return len(p), nil
}
