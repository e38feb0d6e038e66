package footprint

import (
	"context"
	"fmt"
	"os"
	"sync/atomic"

	"github.com/simnode/simnode/internal/base/bytesize"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/wait"
)

// GuardVariable is the environment variable whose value "off" lets a run use its last memory.
const GuardVariable = "SIMNODE_MEMORY_GUARD"

// WatchRun has a Watcher follow a run in this process until stop is called. The returned context
// ends if the memory runs out; see Outgrown.
//
// One large allocation can kill the process between two samples. So warn is called, once, when live
// data have taken three quarters of the memory that the process can have.
func WatchRun(ctx context.Context, warn func(string)) (_ context.Context, stop func()) {
	return ThisProcess().watchRun(ctx, warn)
}

func (system *System) watchRun(ctx context.Context, warn func(string)) (_ context.Context, stop func()) {
	abandoned := new(atomic.Bool)
	ctx, cancel := context.WithCancelCause(context.WithValue(ctx, abandonedKey{}, abandoned))
	end := wait.Beside(ctx, func(watching context.Context) {
		if err := system.awaitLack(watching, warn); err != nil {
			cancel(diagnosis.OutOfMemory.Wrap(fmt.Errorf("the run ran out of memory: %w", err)))
			abandoned.Store(true)
		}
	})
	return ctx, func() {
		end()
		cancel(nil)
	}
}

// awaitLack returns the error of a Watcher, or nil once ctx is done.
func (system *System) awaitLack(ctx context.Context, warn func(string)) error {
	watcher := NewWatcher(system)
	mayStop := os.Getenv(GuardVariable) != "off"
	hasWarned := false
	// A run that ends within the first pause is spared the sample, which reads a dozen files.
	for pause := minPause; wait.Sleep(ctx, pause) == nil; {
		s := system.Read()
		if notice := s.notice(); notice != "" && !hasWarned {
			hasWarned = true
			warn(notice)
		}
		if mayStop {
			if err := watcher.Check(s); err != nil {
				return err
			}
		}
		pause = s.Pause()
	}
	return nil
}

// notice returns a text if live data take three quarters of what the process can have, and
// otherwise "".
func (s Sample) notice() string {
	room := s.Limit - s.Used + s.Own
	left := max(room-s.Live, 0)
	if s.Limit == 0 || s.Live <= max(3*left, negligible) {
		return ""
	}
	return fmt.Sprintf("the run may be killed for lack of memory: it has grown to %s, "+
		"other processes hold %s, and %s is left", bytesize.MiB(s.Live), bytesize.MiB(s.others()), bytesize.MiB(left))
}

// Outgrown returns the error with which WatchRun has ended ctx, and otherwise nil. Its cause is
// diagnosis.OutOfMemory. The caller adds the advice with Advise.
func Outgrown(ctx context.Context) error {
	if err := context.Cause(ctx); diagnosis.Of(err).Cause == diagnosis.OutOfMemory {
		return err
	}
	return nil
}
