//go:build !nocloud

package archive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"strconv"
	"time"

	"github.com/simnode/simnode/internal/base/wait"
)

const (
	conflictAttempts = 6
	requestAttempts  = 3
	// requestPause is the minimum before the first retry. The minimum doubles with each further retry.
	requestPause = 500 * time.Millisecond
	// maxRetryAfter limits the pause that a store can ask for.
	maxRetryAfter = time.Minute
)

// do makes a call that is one request, with all retries.
func (b *cloudBucket) do(ctx context.Context, request func() error) error {
	return b.retryConflicts(ctx, func() error { return b.retry(ctx, request) })
}

// retryConflicts repeats a call after the status 409, which S3 answers when two requests for the
// same object overlap. An upload in parts must then start again. It returns the last error.
func (b *cloudBucket) retryConflicts(ctx context.Context, call func() error) error {
	for attempt, pause := 1, b.pause/10; ; attempt, pause = attempt+1, 2*pause {
		err := call()
		if httpStatus(err) != http.StatusConflict || attempt == conflictAttempts {
			return err
		}
		if wait.Sleep(ctx, pause+rand.N(pause)) != nil { // jitter keeps two writers from colliding again
			return fmt.Errorf("%w: %w", err, ctx.Err())
		}
	}
}

// retry repeats a request after a transient failure, and returns the last error.
func (b *cloudBucket) retry(ctx context.Context, request func() error) error {
	var stalled error
	for attempt, pause := 1, b.pause; ; attempt, pause = attempt+1, 2*pause {
		err := request()
		failure, _ := errors.AsType[*storeError](err)
		switch {
		case stalled != nil && errors.Is(err, context.DeadlineExceeded): // the stall has used up the caller's time
			return fmt.Errorf("%w: %w", stalled, err)
		case !isTransient(err):
			return err
		case attempt >= cmp.Or(failure.attempts, requestAttempts):
			return fmt.Errorf("%w, in each of %d attempts", err, attempt)
		case errors.Is(err, ErrStalled): // the stall was the pause
			stalled = err
		case wait.Sleep(ctx, pauseAfter(failure, pause)) != nil:
			return fmt.Errorf("%w: %w", err, ctx.Err())
		}
	}
}

func isTransient(err error) bool {
	e, ok := errors.AsType[*storeError](err)
	return ok && e.transient
}

// pauseAfter returns how long to wait before the next attempt, which is at least minimum.
func pauseAfter(failure *storeError, minimum time.Duration) time.Duration {
	if failure.status != 0 { // an overloaded store needs longer than a broken connection
		minimum *= 2
	}
	return max(minimum, failure.retryAfter) + rand.N(minimum)
}

// retryAfter returns the pause that the header of a response asks for, or 0.
func retryAfter(header http.Header) time.Duration {
	for _, field := range []struct {
		name string
		unit time.Duration
	}{
		{"Retry-After-Ms", time.Millisecond},
		{"X-Ms-Retry-After-Ms", time.Millisecond},
		{"X-Amz-Retry-After", time.Millisecond},
		{"Retry-After", time.Second},
	} {
		if n, _ := strconv.ParseInt(header.Get(field.name), 10, 32); n > 0 {
			return min(time.Duration(n)*field.unit, maxRetryAfter)
		}
	}
	until, err := http.ParseTime(header.Get("Retry-After"))
	if err != nil {
		return 0
	}
	now, err := http.ParseTime(header.Get("Date")) // the store's clock may differ from this machine's
	if err != nil {
		now = time.Now()
	}
	return min(max(until.Sub(now), 0), maxRetryAfter)
}
