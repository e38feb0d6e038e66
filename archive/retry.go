package archive

import (
	"context"
	"errors"
	"math/rand/v2"
	"net/http"
	"time"
)

const (
	conflictAttempts = 6
	// conflictPause is the minimum pause before the first retry of a conflict. The minimum doubles
	// with each further retry.
	conflictPause = 50 * time.Millisecond
)

// retryConflicts tries an operation up to conflictAttempts times while the object store answers
// 409, as S3 does when two requests for the same object overlap. It returns the last error. The SDK
// does not retry a 409 itself: a multipart upload has to start over.
func retryConflicts(ctx context.Context, operation func() error) error {
	pause := conflictPause
	for attempt := 1; ; attempt++ {
		err := operation()
		if httpStatus(err) != http.StatusConflict || attempt == conflictAttempts {
			return err
		}
		select {
		case <-ctx.Done():
			return errors.Join(err, ctx.Err())
		case <-time.After(pause + rand.N(pause)): // jitter keeps two writers from colliding again
		}
		pause *= 2
	}
}

// httpStatus returns the status code of an object store's error response, or 0 for any other error.
func httpStatus(err error) int {
	var response interface{ HTTPStatusCode() int }
	if errors.As(err, &response) {
		return response.HTTPStatusCode()
	}
	return 0
}
