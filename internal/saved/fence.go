package saved

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"time"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/filelock"
	"github.com/simnode/simnode/usage"
)

// The nodes of a local run record into one directory, so a new recorder must be sure that the old
// one has stopped. The old one may belong to an earlier epoch, or to a parent process that was just
// killed. The recorder therefore holds a lock on the directory itself.

// fenceWait is how long to wait for an old recorder to release the lock.
const fenceWait = 5 * time.Second

func lockRecording(ctx context.Context, dir string) (*filelock.Lock, error) {
	ctx, cancel := context.WithTimeout(ctx, fenceWait)
	defer cancel()
	lock := filelock.Existing(dir)
	return lock, lock.Await(ctx)
}

// ClaimRecording makes this node the only writer of the recorded files until release is called. If
// the previous recorder holds the lock for longer than fenceWait, for example because its process
// is suspended, ClaimRecording asks the parent process to kill that recorder.
func (r *Remote) ClaimRecording(ctx context.Context) (release func(), err error) {
	if r.RecordIn == "" {
		return func() {}, nil
	}
	lock, err := lockRecording(ctx, r.RecordIn)
	for errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil {
		if _, err = r.roundTrip(request{Verb: verbEvict}, nil); err == nil {
			lock, err = lockRecording(ctx, r.RecordIn)
		}
	}
	if err == nil {
		// Tell the parent process that this node is the recorder. The call fails if the parent is
		// gone, in which case another run may own the files.
		_, err = r.roundTrip(request{Verb: verbClaim}, nil)
	}
	if err != nil {
		return nil, errors.Join(err, lock.Close())
	}
	return func() { _ = lock.Close() }, nil
}

// awaitRecorder waits for any node of a killed run to stop writing to dir. It returns a usage error
// if one still holds the lock after fenceWait.
func awaitRecorder(dir string) error {
	lock, err := lockRecording(context.Background(), dir)
	if errors.Is(err, context.DeadlineExceeded) {
		return usage.Errorf("a node of an earlier run is still writing to %s: stop its process, "+
			"or %w", dir, diagnosis.OtherOut())
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("cannot tell whether a node of an earlier run is still writing to %s: %w", dir, err)
	}
	return lock.Close()
}
