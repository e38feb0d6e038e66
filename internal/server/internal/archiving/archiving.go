// Package archiving holds what nodes and ranks share in using an archive, which may hang or fail at
// any time: calls with a timeout, and the words for a failure.
package archiving

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"runtime/debug"
	"time"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/oserror"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/saved"
)

const (
	// CopyTimeout is the usual timeout for copying a checkpoint part, a scenario or recorded files.
	CopyTimeout = 10 * time.Minute
	// LookTimeout is the usual timeout for a call that transfers little data.
	LookTimeout = 30 * time.Second
)

// Call calls f with a context that expires after d. If f has not returned a second after that
// context is done, as on a hung file system, Call abandons f. It then returns an error, and a
// channel left that is closed when f does return. Otherwise left is nil. After an error, the caller
// must therefore leave alone the variables that f writes.
func Call(ctx context.Context, d time.Duration, f func(context.Context) error) (left <-chan struct{}, err error) {
	ctx, cancel := context.WithTimeout(ctx, d)
	result := errors.New("a call of the archive has exited its goroutine")
	returned := wait.Go(func() {
		defer cancel()
		defer func() {
			if v := recover(); v != nil {
				result = fmt.Errorf("the archive panicked: %v\n%s", v, debug.Stack())
			}
		}()
		result = f(ctx)
	})
	<-ctx.Done() // f has returned, or gets a moment to notice that its time is up
	if !wait.Within(context.Background(), time.Second, returned) {
		return returned, fmt.Errorf("no response within %v", d)
	}
	return nil, result
}

// OpenRun returns the named run of an archive, and its settings.
func OpenRun(ctx context.Context, all *archive.Archive, name string) (a *archive.Archive, s saved.Settings, err error) {
	if a, err = all.Sub(name); err != nil {
		return nil, s, err
	}
	run, err := a.Run(ctx)
	if err == nil {
		s, err = saved.ArchivedSettings(a, run)
	}
	return a, s, err
}

// Innermost returns the text of the last error in a chain, or "" for nil.
func Innermost(err error) (text string) {
	for ; err != nil; err = errors.Unwrap(err) {
		text = err.Error()
	}
	return text
}

// DescribeTrouble adds advice to a timeout and to an error of a file system. Package archive adds
// its own advice for a full store and for the refusals of object stores.
func DescribeTrouble(err error) string {
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		return err.Error() + "; check that the archive responds"
	case errors.As(err, new(*fs.PathError)) && !oserror.IsDiskFull(err):
		return err.Error() + "; check that this path is mounted and can be written"
	}
	return err.Error()
}
