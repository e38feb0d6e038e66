package sweep

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/internal/base/wait"
)

// checkpointGrace is how long after a signal a run may take to store its checkpoint. With
// signalGrace, which follows it, it is below the 30 s after which Kubernetes and Slurm kill.
const checkpointGrace = 15 * time.Second

// errBeginAgain reports that a worker could not use the checkpoint of a run.
var errBeginAgain = errors.New("the run must begin again")

// runInProgress connects one attempt at a run with the checkpoints of the ledger.
type runInProgress struct {
	checkpoints *ledgerCheckpoints
	task        Row
	// past is what the worker had done before this run.
	past workerPast
	// from is the checkpoint that the run continues, or nil.
	from *runCheckpoint
	// isStoppable is set once the worker has said that it takes a checkpoint when it is stopped.
	isStoppable atomic.Bool
}

// runOrContinue is runFirst for a run that may have a checkpoint, and may take some. After
// errBeginAgain, the process cannot be used again.
func (p *Pool) runOrContinue(ctx context.Context, w *process, b batch) (reply, error) {
	l, timeout := p.checkpoints, p.sweep.Timeout
	run := &runInProgress{checkpoints: l, task: b.first()}
	run.past = w.pastBefore(run.task)
	// A worker starts the later runs of a batch by itself, and so from their beginning.
	if w.unanswered == 0 && l.hasPoint(run.task.Point) {
		b = batchOf(run.task)
		run.from = l.newest(run.task, p.isWorkerPerRun())
	}
	if run.from == nil {
		return w.runFirst(ctx, b, timeout, run)
	}
	path, release, err := l.fetch(ctx, *run.from)
	if err != nil {
		return reply{}, &fetchError{err}
	}
	defer release()
	b.Continues = path
	if timeout > 0 {
		timeout = max(timeout-run.from.wall, time.Nanosecond)
	}
	r, err := w.runFirst(ctx, b, timeout, run)
	if err != nil {
		return r, err
	}
	if r.CannotContinue {
		l.reject(ctx, *run.from, r.Row.Error)
		return reply{}, errBeginAgain
	}
	r.Wall += run.from.wall
	r.past = run.from.past
	r.Row = r.Row.continuing(*run.from)
	return r, nil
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

// interrupt ends the run of a worker whose context is done. A run that can take a checkpoint gets
// time for that, and its worker then exits.
func (w *process) interrupt(ctx context.Context, run *runInProgress) {
	if !run.isStoppable.Load() || errors.Is(context.Cause(ctx), errTimeout) {
		w.kill()
		return
	}
	_ = w.in.Close()
	l := run.checkpoints
	l.sayStopping.Do(func() {
		l.notify(fmt.Sprintf("stopping: the runs in progress have %v to store checkpoints", checkpointGrace))
	})
	_ = wait.Sleep(w.storing, checkpointGrace)
	w.kill()
}

// kill ends the process, and any upload of its checkpoint.
func (w *process) kill() {
	w.giveUp()
	_ = w.cmd.Process.Kill()
}

// takeNote handles a line of the worker's output, if the line holds a checkpointNote.
func (run *runInProgress) takeNote(ctx context.Context, line []byte) {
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
	c := runCheckpoint{
		sweep: s.id, run: runOf(run.task), key: s.checkpointKey(run.task), at: note.At, wall: note.Wall,
		corrections: len(s.Template.Model.Corrections), rules: max(s.rules(), ruleset.Spared),
		past: run.past, authors: []string{l.build},
	}
	if from := run.from; from != nil {
		c.wall += from.wall
		c.corrections = min(c.corrections, from.corrections)
		c.past = max(c.past, from.past)
		c.authors = l.withThisBuild(from.authors)
	}
	c.name = c.fileName()
	return c
}
