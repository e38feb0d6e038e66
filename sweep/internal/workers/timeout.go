package workers

import (
	"context"
	"errors"
	"time"

	"github.com/simnode/simnode/internal/base/wait"
)

// ErrTimeout reports that a run has taken too long.
var ErrTimeout = errors.New("sweep.timeout has passed")

// sleepInSteps waits for d, and reports false if ctx is done first. It waits in steps, so that a
// sweep that is suspended, by Ctrl-Z or a scheduler, loses at most one step of its timeout.
func sleepInSteps(ctx context.Context, d time.Duration) bool {
	step := min(max(d/10, time.Millisecond), time.Second)
	for ; d > 0; d -= step {
		if wait.Sleep(ctx, min(d, step)) != nil {
			return false
		}
	}
	return true
}

// CallWithTimeout returns the result of f. It abandons f when ctx is done, or with ErrTimeout when
// timeout expires. A timeout of 0 means no limit.
func CallWithTimeout[T any](ctx context.Context, timeout time.Duration, f func() T) (result T, err error) {
	waiting, done := context.WithCancel(ctx)
	defer done()
	results := make(chan T, 1)
	go func() {
		results <- f()
		done()
	}()
	if timeout > 0 && sleepInSteps(waiting, timeout) {
		return result, ErrTimeout
	}
	select {
	case result = <-results:
		return result, nil
	case <-ctx.Done():
		return result, ctx.Err()
	}
}
