package sweep

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/sweep/internal/claims"
	"github.com/simnode/simnode/sweep/internal/workers"
)

// errBeginAgain reports that a worker could not use the checkpoint of a run.
var errBeginAgain = errors.New("the run must begin again")

// runInProgress is the workers.Run of one attempt, which it connects with the checkpoints of the
// ledger.
type runInProgress struct {
	checkpoints *ledgerCheckpoints
	grace       time.Duration
	// batch begins with the run.
	batch batch
	// past is what the worker had done before this run.
	past workers.Past
	// from is the checkpoint that the run continues, or nil.
	from *runCheckpoint
	// isStoppable is set once the worker has said that it takes a checkpoint when it is stopped.
	isStoppable atomic.Bool
}

// runOrContinue performs the first run of a batch, from its checkpoint if it has one.
func (p *Pool) runOrContinue(ctx context.Context, process *workers.Process, b batch) (reply, error) {
	l, timeout := p.checkpoints, p.sweep.Timeout
	run := &runInProgress{checkpoints: l, grace: p.grace, batch: b, past: process.Past()}
	// A worker starts the later runs of a batch by itself, and so from their beginning.
	if !process.IsInBatch() && l.hasPoint(b.Like.Point) {
		run.batch = batchOf(b.first())
		run.from = l.newest(b.first(), p.isWorkerPerRun())
	}
	if run.from == nil {
		return run.perform(ctx, process, timeout)
	}
	path, release, err := l.fetch(ctx, *run.from)
	if err != nil {
		return reply{}, &fetchError{err}
	}
	defer release()
	run.batch.Continues = path
	if timeout > 0 {
		timeout = max(timeout-run.from.wall, time.Nanosecond)
	}
	r, err := run.perform(ctx, process, timeout)
	if err != nil {
		return r, err
	}
	if r.CannotContinue {
		l.reject(ctx, *run.from, r.Row.Error)
		return reply{}, errBeginAgain
	}
	r.Wall += run.from.wall
	r.Row.Usage = r.Row.Usage.continuing(*run.from)
	r.Row.encoded = nil
	r.past = max(r.past, run.from.past)
	if run.from.past > workers.NoRuns && !p.isBuiltIn {
		// The worker that has begun the run is unknown, so only the run itself can vouch for it.
		r.Row.After = WorkerPast{Worker: newWorkerName(), Runs: 1}
	}
	r.Row = r.Row.continuing(*run.from)
	return r, nil
}

func (run *runInProgress) perform(
	ctx context.Context, process *workers.Process, timeout time.Duration,
) (r reply, _ error) {
	line, err := process.Perform(ctx, run, timeout)
	if err != nil {
		return r, err
	}
	if r, err = decodeReply(line); err == nil {
		r.past = run.past
	}
	return r, err
}

func (run *runInProgress) SendBatch(to io.Writer) (runs int, err error) {
	return len(run.batch.Replications), json.NewEncoder(to).Encode(&run.batch)
}

// fetchError reports that the store has failed before a worker got its run.
type fetchError struct{ error }

// continuing returns the row of a run that has continued from a checkpoint. It belongs to the build
// that has begun the run, so that it counts only as long as the rows of that build do.
func (r Row) continuing(from runCheckpoint) Row {
	if r.Error != "" || r.Build == "" {
		return r
	}
	if first := from.authors[0]; first != r.Build {
		r.Build = first
		r.Commit = ""
		r.Corrections = min(r.Corrections, from.corrections)
		r.encoded = nil
	}
	return r
}

func (run *runInProgress) BeginStop(cause error) time.Duration {
	if !run.isStoppable.Load() || errors.Is(cause, workers.ErrTimeout) || errors.Is(cause, claims.ErrNotNeeded) {
		return 0
	}
	l := run.checkpoints
	l.sayStopping.Do(func() {
		l.notify(fmt.Sprintf("stopping: the runs in progress have %v to store checkpoints", run.grace))
	})
	return run.grace
}

// TakeNote handles a line of the worker's output, if the line holds a checkpointNote.
func (run *runInProgress) TakeNote(ctx context.Context, line []byte) {
	var note checkpointNote
	start := bytes.Index(line, []byte(checkpointNoteStart))
	if run.checkpoints == nil || start < 0 || json.Unmarshal(line[start:], &note) != nil {
		return
	}
	run.isStoppable.Store(true)
	if note.Unwritten != "" {
		run.checkpoints.warnOfUnsaved(note.Unwritten)
	}
	if note.Checkpoint != "" {
		run.checkpoints.take(ctx, note.Checkpoint, run.describe(note))
	}
}

// describe returns the checkpoint of a note.
func (run *runInProgress) describe(note checkpointNote) runCheckpoint {
	l, s := run.checkpoints, run.checkpoints.sweep
	task := run.batch.first()
	c := runCheckpoint{
		sweep: s.id, run: runOf(task), key: s.checkpointKey(task), at: note.At, wall: note.Wall,
		corrections: len(s.Template.Model.Corrections), rules: max(s.rules(), ruleset.Spared),
		past: run.past, authors: []string{l.build}, processor: note.Processor,
	}
	if from := run.from; from != nil {
		c.wall += from.wall
		c.processor = sumIfKnown(c.processor, from.processor)
		c.corrections = min(c.corrections, from.corrections)
		c.past = max(c.past, from.past)
		c.authors = l.withThisBuild(from.authors)
	}
	c.name = c.fileName()
	return c
}
