package saved

import (
	"context"
	"errors"
	"os"
	"time"

	"github.com/gofrs/flock"

	"github.com/simnode/simnode/usage"
)

// The nodes of a local run record into one directory, so a new recorder must be sure that the old one has stopped: that
// of an earlier epoch, or one whose parent was killed a moment ago. A recording node locks the directory itself.

// fenceWait is how long an old recorder gets to let go of the files.
const fenceWait = 5 * time.Second

func lockRecording(ctx context.Context, dir string) (*flock.Flock, error) {
	ctx, cancel := context.WithTimeout(ctx, fenceWait)
	defer cancel()
	lock := flock.New(dir, flock.SetFlag(os.O_RDONLY))
	_, err := lock.TryLockContext(ctx, 5*time.Millisecond)
	return lock, err
}

// ClaimRecording makes this node the only writer of the recorded files until release is called. A node that keeps them
// for too long, such as a stopped process, is killed.
func (r *Remote) ClaimRecording(ctx context.Context) (release func(), err error) {
	if r.RecordIn == "" {
		return func() {}, nil
	}
	lock, err := lockRecording(ctx, r.RecordIn)
	for errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil {
		if _, err = r.ask(request{Verb: verbEvict}, nil); err == nil {
			lock, err = lockRecording(ctx, r.RecordIn)
		}
	}
	if err == nil {
		_, err = r.ask(request{Verb: verbClaim}, nil) // fails without a parent: then another run may own the files
	}
	if err != nil {
		return nil, errors.Join(err, lock.Close())
	}
	return func() { _ = lock.Close() }, nil
}

// awaitRecorder waits until no node of a killed run writes to an output directory.
func awaitRecorder(dir string) error {
	lock, err := lockRecording(context.Background(), dir)
	if errors.Is(err, context.DeadlineExceeded) {
		return usage.Errorf("a node of an earlier run is still writing to %s: end its process, or choose another directory with --out", dir)
	}
	return lock.Close() // where directories cannot be locked, no node has recorded
}
