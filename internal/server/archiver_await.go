package server

import (
	"context"
	"time"

	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/lbts"
)

// An archiver copies only the newest checkpoint, and the end of a job removes what a copy needs. So
// the recorder waits for the checkpoints that must not be skipped, unless the archive fails.

// keptWait is how long a checkpoint waits for the copy of its predecessor. It is shorter than
// control.Config.SaveWait, after which the checkpoint would be abandoned.
const keptWait = 2 * time.Minute

// keepsBySimTime reports whether a job takes checkpoints at intervals of simulated time, and keeps
// some of them for good.
func keepsBySimTime(job *control.Job) bool {
	policy := job.Spec.Checkpoints
	return policy.EverySim > 0 && policy.KeepEvery > 0
}

// isKeptForGood reports whether c is a checkpoint of an unpaced job that --keep-every retains.
func isKeptForGood(job *control.Job, c *control.Checkpoint) bool {
	every := job.Spec.Checkpoints.KeepEvery
	return keepsBySimTime(job) && job.Pace == 0 && c.Number/every != c.Parent/every
}

// awaitKept waits until the job's newest checkpoint is in the archive, if it is kept for good.
func (e *executorHost) awaitKept(ctx context.Context, s *task) {
	if keepsBySimTime(s.job) && s.records() {
		e.awaitCopy(ctx, s, keptWait, isKeptForGood)
	}
}

// awaitClosing is awaitKept at the end of a job, and also waits for a closing checkpoint.
func (e *executorHost) awaitClosing(s *task) {
	if e.archive == nil || (!e.takesClosing && !s.job.Closing && !keepsBySimTime(s.job)) {
		return
	}
	e.awaitCopy(s.ctx, s, e.archive.times.Copy, func(job *control.Job, c *control.Checkpoint) bool {
		return c.At == lbts.ClosingTime(s.run.End) || isKeptForGood(job, c)
	})
}

// awaitCopy waits until the newest checkpoint of a task's epoch is in the archive, if it is needed.
func (e *executorHost) awaitCopy(
	ctx context.Context, s *task, timeout time.Duration, isNeeded func(*control.Job, *control.Checkpoint) bool,
) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	if e.archive == nil || e.readLog(ctx) != nil {
		return
	}
	for range wait.Poll(ctx, minPollInterval/5) {
		job := e.job(s.job.ID)
		if job == nil || job.Newest() == nil || s.archiver.Load().isFailing() {
			return
		}
		last := job.Newest()
		if last.Epoch != s.job.Epoch || archivedUpTo(job) == last.Number || !isNeeded(job, last) {
			return
		}
	}
}
