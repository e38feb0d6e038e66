package server

import (
	"cmp"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"sync"
	"syscall"
	"time"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/base/oserror"
	"github.com/simnode/simnode/internal/protocol/control"
)

// A node that could not store a part of a checkpoint is unhealthy until it has stored another. Jobs
// avoid an unhealthy node, so it may never get the chance. The node therefore also makes trials: it
// starts a part in a temporary store.

const (
	// trialDir is the subdirectory of checkpointsDir that holds the store of a trial.
	trialDir = "trial"
	// trialBytes is the room that a trial asks for, as does the start of a part.
	trialBytes = 16 << 20
	// mostDoublings bounds how often the wait for a trial doubles.
	mostDoublings = 6
)

// storeFailures remembers which parts this node has failed to store.
type storeFailures struct {
	mu     sync.Mutex
	byPart map[partOf]storeFailure
}

// partOf names a member's parts of the checkpoints of a job.
type partOf struct{ job, member string }

type storeFailure struct {
	// faults is 0 once a trial has succeeded.
	faults control.Faults
	// at is the time of the last attempt or trial that failed.
	at time.Time
	// trials counts the successful trials. Each doubles the wait for the next trial: if another is
	// needed, the earlier success was misleading, and has cost the job a rollback.
	trials int
}

// note records how an attempt has ended, unless it has failed for a reason outside this node.
func (s *storeFailures) note(a control.StoreAttempt) {
	s.mu.Lock()
	defer s.mu.Unlock()
	part := partOf{a.Job, a.Member}
	old := s.byPart[part]
	faults := faultsOf(a.Err)
	if errors.Is(a.Err, checkpoint.ErrUnknown) {
		faults = old.faults // the failure has cost it the earlier parts, so no job may count on them
	}
	if a.Err == nil {
		delete(s.byPart, part)
	} else if faults != 0 {
		if s.byPart == nil {
			s.byPart = map[partOf]storeFailure{}
		}
		s.byPart[part] = storeFailure{faults, time.Now(), old.trials}
	}
}

// faultsOf returns the faults of this node that an attempt's error shows. Errors of the model and
// of other nodes show none: they are mere text, without the types of this node's files and stores.
func faultsOf(err error) control.Faults {
	full, isFull := errors.AsType[*checkpoint.FullError](err)
	switch {
	case isOutOfFiles(err), isFull && (full.What == "descriptors" || full.What == "mappings"):
		return control.StoreFails | control.OutOfFiles
	case isFull, oserror.IsDiskFull(err):
		return control.StoreFails | control.LowSpace
	case errors.As(err, new(*fs.PathError)), errors.As(err, new(*os.LinkError)),
		errors.As(err, new(*checkpoint.DamageError)), errors.As(err, new(*checkpoint.AccessError)),
		errors.Is(err, checkpoint.ErrInUse):
		return control.StoreFails
	}
	return 0
}

func isOutOfFiles(err error) bool {
	return errors.Is(err, syscall.EMFILE) || errors.Is(err, syscall.ENFILE)
}

// faults returns the faults that still hold. It calls trial for a failure that is as old as wait.
// Once a job has ended, it forgets a failure that is mended, or that was a lack of room for it.
func (s *storeFailures) faults(
	wait time.Duration, ended func(job string) bool, trial func(job string) error,
) (all control.Faults) {
	s.mu.Lock()
	before := maps.Clone(s.byPart)
	s.mu.Unlock()
	for part, old := range before {
		f, over := old, ended(part.job)
		if over {
			f.trials = 0
		}
		if f.faults != 0 && time.Since(f.at) >= wait<<min(f.trials, mostDoublings) {
			f = f.after(trial(part.job))
		}
		s.mu.Lock()
		switch {
		case s.byPart[part] != old: // an attempt has ended meanwhile
		case over && (f.faults == 0 || f.faults&control.LowSpace != 0):
			delete(s.byPart, part)
		default:
			s.byPart[part] = f
		}
		all |= s.byPart[part].faults
		s.mu.Unlock()
	}
	return all
}

// after returns what is left of f after a trial that has ended with err.
func (f storeFailure) after(err error) storeFailure {
	if err == nil {
		return storeFailure{trials: f.trials + 1}
	}
	return storeFailure{cmp.Or(faultsOf(err), f.faults), time.Now(), f.trials}
}

// storeFaults returns the faults that this node's attempts to store checkpoints have shown.
func (n *Node) storeFaults() control.Faults {
	ended := func(id string) bool {
		job := n.machine.state.Load().Job(id)
		return job == nil || job.Phase.Ended()
	}
	// A job that keeps this node tries again first, and is the better test.
	const defaultRetry = 10 * time.Second
	wait := cmp.Or(n.config.Control.RetryAfter, defaultRetry) * 3 / 2
	return n.storeFailures.faults(wait, ended, n.tryToStore)
}

// tryToStore writes to the directory of a job's checkpoints, if there is one, and starts a part in
// a new store beside it. It leaves nothing behind.
func (n *Node) tryToStore(job string) error {
	all := filepath.Join(n.config.Dir, checkpointsDir)
	if err := tryToWrite(filepath.Join(all, job)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	dir := filepath.Join(all, trialDir)
	if err := os.RemoveAll(dir); err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	store, err := checkpoint.Open(checkpoint.Options{Dir: dir, Disk: n.config.disk})
	if err != nil {
		return err
	}
	w, err := store.Write(1, 0, nil, trialBytes)
	if err == nil {
		w.Abort()
	}
	return errors.Join(err, store.Close())
}

// noteAttempt lets the node's health follow how an attempt to store a part has ended.
func (n *Node) noteAttempt(a control.StoreAttempt) {
	n.storeFailures.note(a)
	if faultsOf(a.Err) != 0 && a.Member == n.config.Name { // a failed copy is logged already
		n.log.Warn("cannot store this node's part of a checkpoint", "job", a.Job, "error", a.Err)
	}
}
