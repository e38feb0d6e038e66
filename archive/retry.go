package archive

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"time"
)

const (
	conflictAttempts = 6
	requestAttempts  = 3
	// A pause is the minimum before the first retry, and doubles with each further retry.
	conflictPause = 50 * time.Millisecond
	requestPause  = 500 * time.Millisecond
)

// retryConflicts repeats a call after the status 409, which S3 answers when two requests for the
// same object overlap. An upload in parts must then start again. It returns the last error.
func retryConflicts(ctx context.Context, call func() error) error {
	for attempt, pause := 1, conflictPause; ; attempt, pause = attempt+1, 2*pause {
		err := call()
		if httpStatus(err) != http.StatusConflict || attempt == conflictAttempts {
			return err
		}
		if !backOff(ctx, pause) {
			return fmt.Errorf("%w: %w", err, ctx.Err())
		}
	}
}

// retryRequest repeats a request after a transient failure, and returns the last error.
func retryRequest(ctx context.Context, pause time.Duration, request func() error) error {
	var stalled error
	for attempt := 1; ; attempt, pause = attempt+1, 2*pause {
		err := request()
		switch {
		case stalled != nil && errors.Is(err, context.DeadlineExceeded): // the stall has used up the caller's time
			return fmt.Errorf("%w: %w", stalled, err)
		case !isTransient(err):
			return err
		case attempt == requestAttempts:
			return fmt.Errorf("%w, in each of %d attempts", err, attempt)
		case errors.Is(err, ErrStalled): // the stall was the pause
			stalled = err
		case !backOff(ctx, pause):
			return fmt.Errorf("%w: %w", err, ctx.Err())
		}
	}
}

func isTransient(err error) bool {
	e, ok := errors.AsType[*storeError](err)
	return ok && e.transient
}

// backOff waits for one to two times pause, and reports false if ctx is done first.
func backOff(ctx context.Context, pause time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(pause + rand.N(pause)): // jitter keeps two writers from colliding again
		return true
	}
}
