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
	stallAttempts    = 3
	// retryPause is the minimum pause before the first retry. The minimum doubles with each further
	// retry.
	retryPause = 50 * time.Millisecond
)

// retry repeats an operation after the two failures that an SDK does not retry itself: a stall,
// and the status 409, which S3 answers when two requests for the same object overlap. It returns
// the last error.
func retry(ctx context.Context, operation func() error) error {
	var stalled error
	conflicts, stalls := 0, 0
	for pause := retryPause; ; pause *= 2 {
		err := operation()
		switch {
		case errors.Is(err, ErrStalled):
			if stalled, stalls = err, stalls+1; stalls == stallAttempts {
				return fmt.Errorf("%w, in each of %d attempts", err, stalls)
			}
		case httpStatus(err) == http.StatusConflict:
			if conflicts++; conflicts == conflictAttempts {
				return err
			}
		case stalled != nil && errors.Is(err, context.DeadlineExceeded): // the stall has used up the caller's time
			return fmt.Errorf("%w: %w", stalled, err)
		default:
			return err
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("%w: %w", err, ctx.Err())
		case <-time.After(pause + rand.N(pause)): // jitter keeps two writers from colliding again
		}
	}
}
