package server

import (
	"errors"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/base/stray"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/record"
)

// discard removes the checkpoints of a job that has ended, and the spool of its recording unless
// the job failed without a result. It may wait for operations in progress.
func (e *executor) discard(job string, failed bool) error {
	dir, err := e.store.job(job)
	if err != nil {
		return err
	}
	err = errors.Join(e.removeCheckpoints(job), e.removeUncorrected(job))
	if _, missing := os.Stat(filepath.Join(dir, resultFile)); failed && missing != nil {
		return err // the recording broke off, and its spool may hold the only copy of its rows
	}
	return errors.Join(err, record.Release(filesOf(dir)))
}

// prune removes the checkpoints of the jobs that are no longer in the replicated state. A cluster
// for one run removes them as soon as a job ends.
func (e *executor) prune(state *control.State) error {
	dir := filepath.Join(e.store.dir, checkpointsDir)
	entries, err := stray.ReadDirWithout(dir)
	if err != nil {
		return nil // there are no checkpoints
	}
	var errs []error
	for _, entry := range entries {
		// A job that state lacks counts as forgotten only if its ID was assigned. Otherwise this
		// node may not have read the job from the Raft log yet.
		switch job := state.Job(entry.Name()); {
		case job == nil && wasAssigned(entry.Name(), state):
			errs = append(errs, e.discard(entry.Name(), false))
		case job != nil && job.Phase.Ended() && e.disposable:
			errs = append(errs, e.discard(entry.Name(), job.Phase == control.Failed))
		}
	}
	return errors.Join(errs...)
}

// wasAssigned reports whether the cluster has already assigned the job ID, according to state.
func wasAssigned(id string, state *control.State) bool {
	n, err := strconv.ParseUint(strings.TrimPrefix(id, "job-"), 10, 64)
	return control.IsJobID(id) && err == nil && n <= state.NextJob
}
