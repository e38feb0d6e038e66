package server

import (
	"errors"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/internal/base/stray"
	"github.com/simnode/simnode/record"
	"github.com/simnode/simnode/saved/replica"
)

// checkpointsDir is the subdirectory of the data directory that holds checkpoints, in one
// directory per job.
const checkpointsDir = "checkpoints"

// replicaStoreFor returns the checkpoint store of a job, set to the job's epoch. If another job's
// store is open, it closes that store in the background.
func (e *executor) replicaStoreFor(job *control.Job) *replica.Store {
	old := e.replicaStore.Load()
	if old != nil && old.Job() == job.ID {
		old.Begin(job.Epoch)
		return old
	}
	if old != nil {
		e.retire(old)
	}
	spec := job.Spec.Checkpoints
	dir := filepath.Join(e.store.dir, checkpointsDir, job.ID)
	k := replica.New(dir, job.ID, checkpoint.Options{
		Job: job.ID + " " + job.Bundle, Node: e.self, KeepLast: spec.KeepLast, KeepEvery: int(spec.KeepEvery), Log: e.log, Disk: e.disk,
	}, e.log, e.deliver)
	// Unless the job has a checkpoint of its own to resume from, any data in the directory is left
	// over from an earlier cluster.
	newest := job.Newest()
	k.Replace(e.replaced.Load(), newest == nil || job.Origin(newest))
	k.Begin(job.Epoch)
	e.replicaStore.Store(k)
	return k
}

// retire closes the current store k in the background, unless discard is closing it.
func (e *executor) retire(k *replica.Store) {
	e.replaced.Store(k) // first, so that discard finds it in one of the two places
	if e.replicaStore.CompareAndSwap(k, nil) {
		e.group.Go(func() { e.closeReplicaStore(k) })
	}
}

func (e *executor) closeReplicaStore(k *replica.Store) {
	if a := e.archiver.Load(); a != nil && a.replicaStore == k {
		e.stopArchiver()
	}
	if err := k.Close(); err != nil {
		e.log.Warn("cannot close a job's checkpoint store", "job", k.Job(), "error", err)
	}
}

// discard removes the checkpoints of a job that has ended, and the spool of its recording unless
// the job failed without a result. It may wait for operations in progress.
func (e *executor) discard(job string, failed bool) error {
	if k := e.replicaStore.Load(); k != nil && k.Job() == job && e.replicaStore.CompareAndSwap(k, nil) {
		e.closeReplicaStore(k)
	}
	// A store that is closing still writes to its directory.
	if k := e.replaced.Load(); k != nil {
		<-k.Closed()
	}
	dir, err := e.store.job(job)
	if err != nil {
		return err
	}
	err = os.RemoveAll(filepath.Join(e.store.dir, checkpointsDir, job))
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
		if brokeOff(state.Job(entry.Name())) {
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
