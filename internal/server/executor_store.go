package server

import (
	"errors"
	"math"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/server/internal/replica"
)

// checkpointsDir is the subdirectory of the data directory that holds checkpoints, in one
// directory per job.
const checkpointsDir = "checkpoints"

// storeIdle is how long the store of a job that has left this node stays open after its last use.
const storeIdle = 10 * time.Second

// endedStoreIdle is storeIdle for a job that has ended. Many short jobs may end in that time.
const endedStoreIdle = time.Second

// stores holds the open checkpoint stores: that of the job which was prepared last, and those of
// earlier jobs, from which other nodes read.
type stores struct {
	mu   sync.Mutex
	open map[string]*openStore
	// closing holds, by job, a store for whose end the next store of the job must wait.
	closing map[string]*replica.Store
}

type openStore struct {
	*replica.Store
	// epoch is the last for which the store was prepared, or 0.
	epoch   uint64
	readers int
	used    time.Time
}

func (e *executor) checkpointsOf(job string) string {
	return filepath.Join(e.store.dir, checkpointsDir, job)
}

// storeOf returns the store of a job. If fresh is set and the store is not open, it discards the
// data on disk. e.stores.mu must be held.
func (e *executor) storeOf(job *control.Job, fresh bool) *openStore {
	s := &e.stores
	if o := s.open[job.ID]; o != nil {
		return o
	}
	spec := job.Spec.Checkpoints
	k := replica.New(e.checkpointsOf(job.ID), job.ID, checkpoint.Options{
		Job: job.ID + " " + job.Bundle, Node: e.self, KeepLast: spec.KeepLast, KeepEvery: int(spec.KeepEvery), Log: e.log, Disk: e.disk,
	}, e.log, e.deliver)
	k.Replace(s.closing[job.ID], fresh)
	k.OnAttempt(e.noteAttempt)
	if s.open == nil {
		s.open = map[string]*openStore{}
	}
	s.open[job.ID] = &openStore{Store: k}
	return s.open[job.ID]
}

// replicaStoreFor returns the checkpoint store of a job, set to the job's epoch.
func (e *executor) replicaStoreFor(job *control.Job) *replica.Store {
	e.stores.mu.Lock()
	defer e.stores.mu.Unlock()
	// Unless the job has a checkpoint of its own to resume from, any data in the directory is left
	// over from an earlier cluster.
	newest := job.Newest()
	o := e.storeOf(job, newest == nil || job.Origin(newest))
	o.epoch = job.Epoch
	o.Begin(job.Epoch)
	if old := e.replicaStore.Swap(o.Store); old != nil && old != o.Store {
		old.Begin(0)
		e.stores.open[old.Job()].used = time.Now()
	}
	return o.Store
}

// withStore calls read with the store in which this node has written parts of a job as a member.
func (e *executor) withStore(id string, read func(*checkpoint.Store) error) error {
	job := e.job(id)
	if job == nil {
		return checkpoint.ErrClosed // this node is behind the log
	}
	if _, err := os.Stat(replica.DatabaseDir(e.checkpointsOf(id))); err != nil {
		return err
	}
	e.stores.mu.Lock()
	o := e.storeOf(job, false)
	o.readers++
	e.stores.mu.Unlock()
	defer func() {
		e.stores.mu.Lock()
		defer e.stores.mu.Unlock()
		o.readers--
		o.used = time.Now()
	}()
	store, err := o.Open()
	if err != nil {
		return err
	}
	return read(store)
}

// withoutStore closes the store of a job and calls do, during which no store of the job opens. It
// does nothing if this node has prepared an epoch of the job after the given one. It may wait for
// operations in progress.
func (e *executor) withoutStore(job string, epoch uint64, do func() error) error {
	s := &e.stores
	s.mu.Lock()
	o, before := s.open[job], s.closing[job]
	if o != nil && o.epoch > epoch {
		s.mu.Unlock()
		return nil
	}
	gate := replica.New("", job, checkpoint.Options{}, e.log, nil) // it is never opened
	if s.closing == nil {
		s.closing = map[string]*replica.Store{}
	}
	s.closing[job] = gate
	if o != nil {
		delete(s.open, job)
		e.replicaStore.CompareAndSwap(o.Store, nil)
	}
	s.mu.Unlock()
	if o != nil {
		e.closeReplicaStore(o.Store)
	} else if before != nil {
		<-before.Closed()
	}
	err := errors.Join(do(), gate.Close())
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closing[job] == gate {
		delete(s.closing, job)
	}
	return err
}

// closeStores closes the open stores for which isDue returns true.
func (e *executor) closeStores(isDue func(*openStore) bool) {
	due := map[string]uint64{}
	e.stores.mu.Lock()
	for job, o := range e.stores.open {
		if isDue(o) {
			due[job] = o.epoch
		}
	}
	e.stores.mu.Unlock()
	for job, epoch := range due {
		_ = e.withoutStore(job, epoch, func() error { // a failure to close is logged
			if e.hasEnded(job) {
				return checkpoint.GiveSpace(replica.DatabaseDir(e.checkpointsOf(job))) // nothing more is written
			}
			return nil
		})
	}
}

func (e *executor) hasEnded(id string) bool {
	if e.job == nil { // it is nil in some tests
		return false
	}
	job := e.job(id)
	return job != nil && job.Phase.Ended()
}

// useStore keeps the store of a job open for a while, if it is open.
func (e *executor) useStore(job string) {
	e.stores.mu.Lock()
	defer e.stores.mu.Unlock()
	if o := e.stores.open[job]; o != nil {
		o.used = time.Now()
	}
}

// closeIdleStores frees the memory and the descriptors of the stores of earlier jobs.
func (e *executor) closeIdleStores() {
	e.closeStores(func(o *openStore) bool {
		if a := e.archiver.Load(); e.hasEnded(o.Job()) && (a == nil || a.replicaStore != o.Store || a.isIdle()) {
			return o.readers == 0 && time.Since(o.used) > endedStoreIdle
		}
		return o.Store != e.replicaStore.Load() && o.readers == 0 && time.Since(o.used) > storeIdle
	})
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
	if e.copies != nil {
		e.copies.stopPull(job)
	}
	return e.withoutStore(job, math.MaxUint64, func() error { return os.RemoveAll(e.checkpointsOf(job)) })
}
