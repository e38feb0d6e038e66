package session

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/wait"
)

// Forever is a Patience without a limit.
const Forever = time.Duration(math.MaxInt64)

// retryEvery is the pause between attempts.
const retryEvery = 500 * time.Millisecond

// ErrNoJob is the error with which a function makes Patiently wait for a job's submission.
var ErrNoJob = errors.New("the job has not been submitted yet")

// Patiently retries ask while the cluster is unreachable, has no leader or lacks the job, for at
// most patience. It reports what it is waiting for to notify, which may be nil.
func Patiently(ctx context.Context, patience time.Duration, notify func(string), ask func() error) error {
	began, notified := time.Now(), map[string]bool{}
	for range wait.Poll(ctx, retryEvery) {
		err := ask()
		lost, isLost := errors.AsType[*api.Unreachable](err)
		what := "the cluster"
		switch {
		case err == nil, patience == 0, ctx.Err() != nil:
			return err
		case errors.Is(err, ErrNoJob):
			what = "the job"
		case isLost && lost.Misconfigured(), !isLost && !isKind(err, api.Unavailable):
			return err
		}
		if time.Since(began) >= patience {
			return fmt.Errorf("gave up waiting for %s after %v: %w", what, patience, err)
		}
		if notify != nil && !notified[what] {
			notified[what] = true
			notify(fmt.Sprintf("waiting for %s: %v", what, err))
		}
	}
	return ctx.Err()
}
