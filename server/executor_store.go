package server

import (
	"os"
	"path/filepath"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/control"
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

// removeCheckpoints removes all that this node has of a job's checkpoints. It may wait for
// operations in progress.
func (e *executor) removeCheckpoints(job string) error {
	if k := e.replicaStore.Load(); k != nil && k.Job() == job && e.replicaStore.CompareAndSwap(k, nil) {
		e.closeReplicaStore(k)
	}
	// A store that is closing still writes to its directory.
	if k := e.replaced.Load(); k != nil {
		<-k.Closed()
	}
	return os.RemoveAll(filepath.Join(e.store.dir, checkpointsDir, job))
}
