package server

import (
	"context"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/server/internal/archiving"
)

// A run goes on while its archive fails. This file tells the user so: in the node's log, in the
// job's progress and in its summary.

// note records the outcome of an attempt to copy to the archive. It logs the outcome only if the
// innermost error differs from that of the previous attempt. The full text would differ each time,
// since it names an object or a temporary file.
func (a *archiver) note(err error) {
	if a.ctx.Err() != nil {
		return
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	cause := archiving.Innermost(err)
	if cause == a.cause {
		return
	}
	a.cause = cause
	if err == nil {
		a.trouble = ""
		a.e.log.Info("archiving recovered", "job", a.job.ID)
		return
	}
	a.trouble = archiving.DescribeTrouble(err)
	a.lastTrouble = a.trouble
	a.e.log.Warn("cannot copy checkpoints to the archive; the run continues and will retry",
		"job", a.job.ID, "error", a.trouble)
}

// isFailing reports whether the last attempt has failed. a may be nil.
func (a *archiver) isFailing() bool {
	if a == nil {
		return false
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.trouble != ""
}

// unarchived returns summary.Summary.Unarchived. a may be nil.
func (a *archiver) unarchived() string {
	if a == nil {
		return ""
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	switch {
	case a.trouble != "":
		return "the newest checkpoints are not stored: " + a.trouble
	case a.lastTrouble != "" && a.job.Spec.Checkpoints.KeepEvery > 0:
		return "some of the checkpoints to keep may be missing, after this failure: " + a.lastTrouble
	}
	return ""
}

// followedProgress is progressOf for a user who follows a job. It adds any failure of the archive
// to CheckpointTrouble, whereas the status of a job has a separate field for that failure.
func (b backend) followedProgress(ctx context.Context, job *control.Job) api.Progress {
	p := b.progressOf(ctx, job)
	if p.CheckpointTrouble != "" || !job.Active() || !awaitsArchive(job) {
		return p
	}
	if trouble := b.ArchiveTrouble(ctx, job.ID); trouble != "" {
		p.CheckpointTrouble = "checkpoints are not stored: " + trouble
	}
	return p
}

// awaitsArchive reports whether the newest checkpoint of a job has yet to be archived.
func awaitsArchive(job *control.Job) bool {
	newest := job.Newest()
	return newest != nil && !job.Origin(newest) && newest.Number > archivedUpTo(job)
}
