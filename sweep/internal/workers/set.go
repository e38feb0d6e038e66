// Package workers keeps the worker processes of a sweep on one machine. A model that overflows its
// stack, exits or exhausts memory then fails only its own run, and no worker waits for another's
// garbage collector.
//
// A Set has a fixed number of Workers. Each starts a Process when it needs one, and replaces one
// that has died. A process is this executable, in which Serve takes over. It reads a greeting and
// then batches from standard input, and writes a line to standard output for each run. An empty
// line ends the sweep, and another sweep may follow.
//
// The package knows a run only by its RunID. What greetings, batches and replies hold, and what
// follows from a Death, is for package sweep to say.
package workers

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/simnode/simnode/internal/base/limits"
	"github.com/simnode/simnode/internal/base/version"
)

// RunID names a run within its sweep.
type RunID struct {
	Point       int `json:"point"`
	Replication int `json:"replication"`
}

// Options describe a Set.
type Options struct {
	// Size is the number of workers, and Threads is how many threads a run can use.
	Size, Threads int
	// Inherited, unless nil, is a file that each process gets; see InheritedFile.
	Inherited *os.File
	// NewGreeting is called for each process that joins the set.
	NewGreeting func() (Greeting, error)
	// Notify gets messages about runs that are stuck, in which RunName names the run.
	Notify  func(string)
	RunName func(point, replication int) string
	// Spares, unless nil, has processes of earlier sets. They are ended unless SharesSpares is set.
	Spares *Spares
	// SharesSpares lets the set's processes serve other sweeps before and after.
	SharesSpares bool
}

// Greeting is the first message of a sweep to a process.
type Greeting interface {
	Send(to io.Writer) error
	// Close is called when the process has ended.
	Close()
}

// Set is the workers of one sweep.
type Set struct {
	// Guard watches the memory of the set's processes.
	Guard *Guard

	options Options
	idle    chan *Worker
	// permits has one unit for each worker. A run holds one, or all of them if it must run alone.
	permits *semaphore.Weighted
}

// NewSet returns a set whose workers have no processes yet.
func NewSet(o Options) *Set {
	s := &Set{
		Guard:   startGuard(o.Size),
		options: o,
		idle:    make(chan *Worker, o.Size),
		permits: semaphore.NewWeighted(int64(o.Size)),
	}
	for range o.Size {
		s.idle <- &Worker{set: s}
	}
	return s
}

// Size returns the number of workers.
func (s *Set) Size() int { return s.options.Size }

// Idle delivers the free workers. Whoever receives one must Release it.
func (s *Set) Idle() <-chan *Worker { return s.idle }

// Close waits until all workers are released, and ends their processes or keeps them as spares.
func (s *Set) Close() {
	var processes []*Process
	for range s.Size() {
		if w := <-s.idle; w.process != nil {
			processes = append(processes, w.process)
		}
	}
	s.Guard.close() // It must not watch a process that another set has taken.
	for _, p := range processes {
		if !s.sharesSpares() || !s.options.Spares.keep(p) {
			p.end()
		}
	}
}

// sharesSpares also considers that a process can inherit a file only when it starts.
func (s *Set) sharesSpares() bool {
	return s.options.Spares != nil && s.options.SharesSpares && s.options.Inherited == nil
}

// environment returns that of a new process.
func (s *Set) environment(alone bool) []string {
	sharers := s.Size()
	if alone {
		sharers = 1
	}
	threads := fmt.Sprint("GOMAXPROCS=", min(s.options.Threads, limits.Processors()))
	return append(os.Environ(), workerVariable+"=1", threads, limits.SharedBy(sharers))
}

// addProcess takes a spare process, or else starts one.
func (s *Set) addProcess(alone bool) (*Process, error) {
	greeting, err := s.options.NewGreeting()
	if err != nil {
		return nil, err
	}
	env, oomKills := s.environment(alone), limits.Kills()
	var p *Process
	if s.sharesSpares() && !alone {
		p = s.options.Spares.take(env)
	} else if s.options.Spares != nil {
		s.options.Spares.Close() // Their memory is better left to the processes that will start.
	}
	if p == nil {
		if p, err = s.startProcess(env, alone); err != nil {
			greeting.Close()
			return nil, fmt.Errorf("cannot start a worker process: %w", err)
		}
	}
	p.options = &s.options
	p.greeting = greeting
	p.isReady = false
	p.oomKills = oomKills
	p.recent = pointTime{}
	s.Guard.add(p)
	return p, nil
}

func (s *Set) startProcess(env []string, alone bool) (*Process, error) {
	if IsWorker() {
		return nil, errors.New("this process should be a worker itself")
	}
	cmd, err := version.Command("--sweep-worker")
	if err != nil {
		return nil, err
	}
	if s.Guard.canFreeze() {
		endWithParent(cmd)
	}
	if f := s.options.Inherited; f != nil {
		cmd.ExtraFiles = append(cmd.ExtraFiles, f)
	}
	p := &Process{cmd: cmd, alone: alone}
	cmd.Env = env
	cmd.Stderr = &p.stderr
	cmd.WaitDelay = time.Second
	return p, p.start()
}

// Worker performs one run at a time, in a process that it replaces when necessary. It is for one
// goroutine.
type Worker struct {
	set *Set
	// process may be nil, or may have ended.
	process *Process
}

// Release gives the worker back to its set.
func (w *Worker) Release() { w.set.idle <- w }

// End ends the worker's process, if it has one, so that the next run gets a fresh one.
func (w *Worker) End() {
	if w.process != nil {
		w.process.end()
	}
}

// IsInBatch reports whether the worker has been sent runs to which it has not replied.
func (w *Worker) IsInBatch() bool { return w.process != nil && w.process.IsInBatch() }

// Startup returns the wall time that the worker's process took to get ready, or 0.
func (w *Worker) Startup() time.Duration {
	if w.process == nil {
		return 0
	}
	return w.process.startup
}

// Task is a run, with what it needs.
type Task struct {
	RunID
	// Alone asks for a process beside which no other exists.
	Alone bool
	// Fresh asks for a process that has performed no run.
	Fresh bool
}

// Outcome is what a worker must know of a reply.
type Outcome struct {
	Wall time.Duration
	// Failed is set for a failed run, which ends its batch.
	Failed bool
}

// Attempt calls perform with a process that suits the task. If perform fails, Attempt ends the
// process and returns a *Death. Any other error means that perform was not called.
func (w *Worker) Attempt(ctx context.Context, t Task, perform func(*Process) (Outcome, error)) error {
	s, permits := w.set, int64(1)
	if t.Alone {
		permits = int64(s.Size())
	}
	if err := s.permits.Acquire(ctx, permits); err != nil {
		return err
	}
	defer s.permits.Release(permits)
	if t.Alone {
		s.Guard.endProcesses()
	}
	if err := w.ensureProcess(t); err != nil {
		return err
	}
	p := w.process
	s.Guard.beginRun(p, t.RunID)
	outcome, err := perform(p)
	s.Guard.endRun(p)
	if err != nil || t.Alone {
		w.process = nil
		p.end()
	}
	if err != nil {
		return p.death(err)
	}
	p.noteReply(t.Point, outcome)
	return nil
}

func (w *Worker) ensureProcess(t Task) (err error) {
	if p := w.process; p != nil {
		// A process that was killed within a batch is kept until its replies are read, since the first
		// run without a reply is the one that has exhausted the memory.
		wasKilledIdle := p.starved.Load() && !p.IsInBatch()
		if !p.gone() && !wasKilledIdle && !(t.Fresh && p.isUsed) {
			return nil
		}
		p.end()
	}
	w.process, err = w.set.addProcess(t.Alone)
	return err
}
