package cluster

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"time"

	"github.com/hashicorp/raft"

	"github.com/simnode/simnode/internal/base/wait"
)

// shutdownLimit is how long replica.stop waits for Raft to shut down before it returns an error. It
// allows for a large snapshot that is being written or restored. A log write that hangs is reported
// much sooner, after Timing.WriteLimit.
const shutdownLimit = 30 * time.Second

// stop shuts down Raft and closes its transport and stores.
func (rep *replica) stop() error {
	future := rep.Shutdown()
	close(rep.done)
	err := rep.streams.Close()
	ended := make(chan error, 1)
	go func() { ended <- errors.Join(future.Error(), rep.trans.Close(), rep.store.close()) }()
	select {
	case closing := <-ended:
		return errors.Join(err, closing)
	case <-time.After(shutdownLimit):
		return errors.Join(err, fmt.Errorf("the log was still busy %v after it was asked to close; its stored data is safe",
			shutdownLimit))
	}
}

func (rep *replica) stopped() bool { return wait.IsClosed(rep.done) }

// await waits until a future completes, ctx is done or the replica stops. Never wait for a queued
// future in any other way: Raft does not complete those that are still queued when it shuts down.
func (rep *replica) await(ctx context.Context, future raft.Future) error {
	releaseOn(rep.done, future)
	answer := make(chan error, 1)
	go func() { answer <- future.Error() }()
	select {
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-rep.done:
		return errStopped
	case err := <-answer:
		if rep.stopped() {
			return errStopped // entries may have been skipped, see stoppable
		}
		return err
	}
}

// releaseOn makes future.Error return once done is closed, so that await leaks no goroutine.
// Futures have an exported field for this, but their types are not exported, and raft sets it only
// on those that it waits for itself.
func releaseOn(done chan struct{}, future raft.Future) {
	if field := reflect.Indirect(reflect.ValueOf(future)).FieldByName("ShutdownCh"); field.CanSet() {
		field.Set(reflect.ValueOf(done))
	}
}

// stoppable is a machine that skips its backlog once the replica stops; Raft would apply whole
// batches first. The skipped entries stay in the log and are applied at the next start.
type stoppable struct {
	*machine
	stopped func() bool
}

func (s stoppable) Apply(l *raft.Log) any {
	if s.stopped() {
		return applyResult{err: errStopped}
	}
	return s.machine.Apply(l)
}

// Snapshot fails once the replica has stopped, because Apply may then have skipped entries that
// Raft counts as applied.
func (s stoppable) Snapshot() (raft.FSMSnapshot, error) {
	if s.stopped() {
		return nil, errStopped
	}
	return s.machine.Snapshot()
}
