package server

import (
	"context"
	"fmt"
	"runtime/debug"

	"github.com/simnode/simnode/internal/base/wait"
)

// guard runs f, which may call model code, on its own goroutine and waits for it. It turns a panic
// or runtime.Goexit into an error.
func guard(what string, f func() error) error { return guardUntil(context.Background(), what, f) }

// guardUntil is like guard, but abandons f and returns ctx.Err() if ctx is done first.
func guardUntil(ctx context.Context, what string, f func() error) error {
	err := fmt.Errorf("%s exited its goroutine (runtime.Goexit): this is a bug in the model", what)
	if !wait.For(ctx, wait.Go(func() { err = catchPanic(what, f) })) {
		return ctx.Err()
	}
	return err
}

// catchPanic calls f and turns a panic into an error. It is for short calls on the loop's
// goroutine.
func catchPanic(what string, f func() error) (err error) {
	defer func() {
		if v := recover(); v != nil {
			err = fmt.Errorf("%s panicked: %v\n%s", what, v, debug.Stack())
		}
	}()
	return f()
}
