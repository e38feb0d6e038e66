package server

import (
	"fmt"
	"runtime/debug"
)

// guard runs f, which may call model code, on its own goroutine and waits for it. It turns a panic
// or runtime.Goexit into an error.
func guard(what string, f func() error) error {
	done := make(chan error, 1)
	go func() {
		err := fmt.Errorf("%s exited its goroutine (runtime.Goexit): this is a bug in the model", what)
		defer func() {
			if v := recover(); v != nil {
				err = fmt.Errorf("%s panicked: %v\n%s", what, v, debug.Stack())
			}
			done <- err
		}()
		err = f()
	}()
	return <-done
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
