package sweep

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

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
}

// NewPool returns a pool that runs up to workers replications at once, each in the given number of
// regions with one thread per region.
func (s *Sweep) NewPool(workers, regions int) *Pool {
	p := &Pool{sweep: s, regions: max(regions, 1), idle: make(chan *process, max(workers, 1))}
	p.watch = &stopwatch{running: map[*Row]time.Time{}}
	for range cap(p.idle) {
		p.idle <- nil
	}
	return p
}

// Close waits for running calls of Run to return, and ends the processes.
func (p *Pool) Close() {
	for range cap(p.idle) {
		if w := <-p.idle; w != nil {
			w.end()
		}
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
				r, err := p.replicate(ctx, &w, Row{Point: point, Replication: i})
				if err == nil {
					err = done(r.Row)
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

// replicate runs a replication with its retries, and replaces the process if that dies.
func (p *Pool) replicate(ctx context.Context, w **process, task Row) (r reply, err error) {
	for retries, kills := p.sweep.Retries, maxKillRetries; ; {
		if *w == nil {
			if *w, err = p.start(); err != nil {
				return r, err
			}
		}
		stop := p.watch.start(task, time.Now())
		r, err = (*w).runTask(ctx, task, p.sweep.Timeout)
		if stop(r); err != nil {
			dead := *w
			*w = nil
			reason, killed := dead.end()
			switch r.Row = task.failedWith("its process crashed: " + reason); {
			case ctx.Err() != nil:
				return r, ctx.Err()
			case errors.Is(err, errTimeout):
				r = reply{Row: task.timedOut(p.sweep.Timeout), Wall: p.sweep.Timeout}
			case killed && kills > 0:
				kills--
				continue
			case dead.init != nil:
				return r, fmt.Errorf("a worker process did not start: %s; does this program's main function call cli.Main or sweep.Init?", reason)
			}
		}
		if retries--; r.Row.Error == "" || retries < 0 {
			return r, nil
		}
	}
}

// process is a worker process.
type process struct {
	cmd *exec.Cmd
	// init is the first message to send. It is nil once the process has answered it.
	init   *workerInit
	in     *json.Encoder
	out    *bufio.Reader
	stderr crashLog
	// oomKills is the value of limits.Kills before the process started.
	oomKills int64
}

func (p *Pool) start() (*process, error) {
	self, err := os.Executable()
	if os.Getenv(workerVariable) != "" {
		err = errors.New("this process should be a worker itself")
	}
	if err != nil {
		return nil, fmt.Errorf("cannot start a worker process: %w", err)
	}
	w := &process{cmd: exec.Command(self, "--sweep-worker"), init: &workerInit{p.sweep.Spec, p.regions}, oomKills: limits.Kills()}
	w.cmd.Env = append(os.Environ(), workerVariable+"=1", fmt.Sprint("GOMAXPROCS=", min(p.regions, limits.Processors())), limits.SharedBy(cap(p.idle)))
	w.cmd.Stderr, w.cmd.WaitDelay = &w.stderr, time.Second
	in, noInput := w.cmd.StdinPipe()
	out, noOutput := w.cmd.StdoutPipe()
	if err = cmp.Or(noInput, noOutput); err == nil {
		err = w.cmd.Start()
	}
	if err != nil {
		return nil, fmt.Errorf("cannot start a worker process: %w", err)
	}
	w.in, w.out = json.NewEncoder(in), bufio.NewReader(out)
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
		err = w.in.Encode(w.init)
		for line := ""; err == nil && line != readyLine; {
			line, err = w.out.ReadString('\n')
		}
		if err != nil {
			return r, err
		}
		w.init = nil
	}
	if timeout > 0 {
		go func() {
			if sleepInSteps(ctx, timeout) {
				cancel(errTimeout)
			}
		}()
	}
	err = cmp.Or(ctx.Err(), w.in.Encode(task))
	for err == nil {
		var line []byte
		line, err = w.out.ReadBytes('\n')
		// A model may have kept the real standard output.
		if i := bytes.Index(line, []byte(`{"Row":`)); i >= 0 && err == nil {
			return r, json.Unmarshal(line[i:], &r)
		}
	}
	return r, cmp.Or(context.Cause(ctx), err)
}

// end kills the process. If the process had already ended, the results say why.
func (w *process) end() (reason string, bySignal bool) {
	_ = w.cmd.Process.Kill()
	_ = w.cmd.Wait()
	if !w.cmd.ProcessState.Exited() {
		if limits.Kills() > w.oomKills {
			return limits.OutOfMemory() + "; give it more memory or use fewer --workers", true
		}
		return w.cmd.ProcessState.String() + " (out of memory? try fewer --workers)", true
	}
	if w.init != nil {
		w.stderr.cause = cmp.Or(w.stderr.cause, w.stderr.last)
	}
	return cmp.Or(w.stderr.cause, w.cmd.ProcessState.String()), false
}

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
