package sweep

import (
	"context"
	"crypto/rand"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/simnode/simnode/internal/run/replicate"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/sweep/internal/workers"
)

// A worker writes each checkpoint of a run to a new file, and names that in a checkpointNote. The
// pool then takes the file into the ledger. To stop a run, the pool closes the worker's input: the
// worker takes a last checkpoint and exits. Signals cannot do that, since a scheduler sends them to
// all processes at once, and Windows has none.

// checkpointSchedule says when a run takes checkpoints, by the wall time for which its engine has
// run in this process.
type checkpointSchedule struct {
	// OnStop is the time from which a run is worth a checkpoint when the sweep is stopped.
	OnStop time.Duration
	// Least and Most bound the time between two checkpoints, which grows with the age of the run.
	Least, Most time.Duration
}

func usualSchedule() checkpointSchedule {
	return checkpointSchedule{OnStop: time.Second, Least: 30 * time.Second, Most: 10 * time.Minute}
}

// pause returns the time until the next checkpoint of a run whose last one has taken cost.
func (s checkpointSchedule) pause(age, cost time.Duration) time.Duration {
	const shareOfAge, timesCost = 10, 30
	pause := min(max(age/shareOfAge, s.Least), s.Most)
	return max(pause, timesCost*cost)
}

// checkpointOrders tell a worker to take checkpoints.
type checkpointOrders struct {
	checkpointSchedule
	// Dir is the directory for the files, and Sweep is the id of the sweep.
	Dir, Sweep string
}

// checkpointNote is what a worker writes between replies, about the run in progress. The first
// note of a run has no file, and says that the run can be stopped at a checkpoint.
type checkpointNote struct {
	// Checkpoint is the path of a complete file, or "".
	Checkpoint string
	// At is its simulated time, and Wall is how long the engine has run since the run last continued.
	At   sim.Time
	Wall time.Duration
	// Processor is the run's processor time since it last continued, or 0 if that is unknown.
	Processor time.Duration
	// Unwritten says why a checkpoint could not be written.
	Unwritten string
}

// checkpointNoteStart begins an encoded checkpointNote.
const checkpointNoteStart = `{"Checkpoint":`

// runSaver decides when the runs of a worker take checkpoints. Its methods do nothing if it is nil.
type runSaver struct {
	checkpointOrders
	parent *workers.Parent
	stop   context.CancelFunc
	meter  *usageMeter
	// watching is nil unless the parent's input is watched. It is closed when input comes or ends.
	watching chan struct{}

	mu  sync.Mutex
	run savedRun
}

// savedRun is what a runSaver knows of the run in progress.
type savedRun struct {
	id          workers.RunID
	isContinued bool
	// isStoppable is set once the pool has been told so.
	isStoppable bool
	// began is when the engine first asked for a checkpoint, and next is when one is due.
	began, next time.Time
	// file is the path of the last checkpoint.
	file string
}

// begin returns the checkpoints of a run. from is the file to continue from, or "".
func (s *runSaver) begin(task Row, from string) *replicate.Checkpoints {
	if s == nil {
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.run = savedRun{id: runOf(task), isContinued: from != ""}
	return &replicate.Checkpoints{From: from, Due: s.isDue, Save: s.save}
}

func (s *runSaver) isDue() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	run, now := &s.run, time.Now()
	if run.began.IsZero() {
		run.began = now
		run.next = now.Add(s.Least)
	}
	age := now.Sub(run.began)
	if !run.isStoppable && (run.isContinued || age >= s.OnStop) {
		run.isStoppable = true
		s.watchInput()
		_ = s.parent.Send(checkpointNote{}) // writing the reply will fail too
	}
	if now.Before(run.next) {
		return false
	}
	// The pool may still be uploading the last checkpoint.
	if _, err := os.Stat(run.file); err == nil {
		return false
	}
	run.next = now.Add(s.Most) // until save knows the cost
	return true
}

// watchInput stops the run when the input ends. Only long runs pay for the goroutine.
func (s *runSaver) watchInput() {
	if s.watching != nil {
		return
	}
	done := make(chan struct{})
	s.watching = done
	go func() {
		defer close(done)
		if _, err := s.parent.Input.Peek(1); err != nil {
			s.stop()
		}
	}()
}

// releaseInput returns once the caller may read the input.
func (s *runSaver) releaseInput() {
	if s != nil && s.watching != nil {
		<-s.watching
		s.watching = nil
	}
}

func (s *runSaver) save(at sim.Time, write func(path string) error) {
	s.mu.Lock()
	run := s.run
	s.mu.Unlock()
	began := time.Now()
	name := runPrefix(s.Sweep, run.id) + strings.ToLower(rand.Text()[:12]) + unfinishedSuffix
	note := checkpointNote{Checkpoint: filepath.Join(s.Dir, name), At: at, Wall: began.Sub(run.began)}
	switch err := write(note.Checkpoint); {
	case errors.Is(err, node.ErrOver):
		return
	case err != nil:
		note = checkpointNote{Unwritten: err.Error()}
	}
	note.Processor = s.meter.sinceStart(processorTime())
	s.mu.Lock()
	s.run.file = note.Checkpoint
	s.run.next = time.Now().Add(s.pause(time.Since(run.began), time.Since(began)))
	s.mu.Unlock()
	_ = s.parent.Send(note) // writing the reply will fail too
}
