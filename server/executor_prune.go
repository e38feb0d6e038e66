package server

import (
	"errors"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/internal/base/stray"
	"github.com/simnode/simnode/record"
)

// discard removes the checkpoints of a job that has ended, and the spool of its recording unless
// the job failed without a result. It may wait for operations in progress.
func (e *executor) discard(job string, failed bool) error {
	dir, err := e.store.job(job)
	if err != nil {
		return err
	}
	err = e.removeCheckpoints(job)
	if _, missing := os.Stat(filepath.Join(dir, resultFile)); failed && missing != nil {
		return err // the recording broke off, and its spool may hold the only copy of its rows
	}
	return errors.Join(err, record.Release(filesOf(dir)))
}

// prune removes the checkpoints of jobs that have ended or are no longer in the replicated state.
func (e *executor) prune(state *control.State) error {
	dir := filepath.Join(e.store.dir, checkpointsDir)
	entries, err := stray.ReadDirWithout(dir)
	if err != nil {
		return nil // there are no checkpoints
	}
	var errs []error
	for _, entry := range entries {
		if keepsCheckpoints(state.Job(entry.Name())) {
			continue
		}
		// A job that state lacks counts as forgotten only if its ID was assigned. Otherwise this
		// node may not have read the job from the Raft log yet.
		if job := state.Job(entry.Name()); (job != nil && job.Phase.Ended()) || (job == nil && wasAssigned(entry.Name(), state)) {
			errs = append(errs, e.discard(entry.Name(), job != nil && job.Phase == control.Failed))
		}
	}
	return errors.Join(errs...)
}

// keepsCheckpoints reports whether a job, which may be nil, has ended but keeps its checkpoints.
func keepsCheckpoints(job *control.Job) bool {
	return job != nil && (job.Team.IsKept() || brokeOff(job))
}

// brokeOff reports whether a job, which may be nil, has ended before its recorder could finish. Its
// checkpoints are then all that is left of its work, and stay as long as the job is listed.
func brokeOff(job *control.Job) bool {
	if job == nil || !job.Phase.Ended() || job.Newest() == nil {
		return false
	}
	if job.Phase == control.Done && job.Away {
		return false // a user has discarded a suspended job
	}
	r, _ := decodeResult(job) // nil after an error
	return r == nil || r.Recorder == ""
}

// wasAssigned reports whether the cluster has already assigned the job ID, according to state.
func wasAssigned(id string, state *control.State) bool {
	n, err := strconv.ParseUint(strings.TrimPrefix(id, "job-"), 10, 64)
	return control.IsJobID(id) && err == nil && n <= state.NextJob
}
