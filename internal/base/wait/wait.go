// Package wait sleeps, polls and retries in wall time, and gives up when a context is done.
package wait

import (
	"context"
	"time"
)

// For waits until c delivers or is closed. It reports false if ctx is done first.
func For[T any](ctx context.Context, c <-chan T) bool {
	select {
	case <-c:
		return true
	case <-ctx.Done():
		return false
	}
}

// Within is like For, but also reports false once limit has passed.
func Within(ctx context.Context, limit time.Duration, c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	case <-time.After(limit):
	case <-ctx.Done():
	}
	return false
}

// Sleep waits until d has passed or ctx is done, and returns ctx.Err().
func Sleep(ctx context.Context, d time.Duration) error {
	Within(ctx, d, nil)
	return ctx.Err()
}

// Poll returns an iterator for a range loop that sleeps for pause between iterations. The first
// iteration always runs, without a delay. The iterator ends when ctx is done.
func Poll(ctx context.Context, pause time.Duration) func(round func() bool) {
	return func(round func() bool) {
		for round() && Sleep(ctx, pause) == nil {
		}
	}
}

// Go calls f on a new goroutine, and returns a channel that is closed when the goroutine ends. With
// For or Within, the caller can abandon a call that hangs.
func Go(f func()) (done <-chan struct{}) {
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		f()
	}()
	return ended
}

// Beside calls f on a new goroutine. stop cancels the context of f, and waits until f has returned.
func Beside(ctx context.Context, f func(context.Context)) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	done := Go(func() { f(ctx) })
	return func() {
		cancel()
		<-done
	}
}

// Either returns a child of ctx that is also cancelled when other is done.
func Either(ctx, other context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	stop := context.AfterFunc(other, cancel)
	return ctx, func() {
		stop()
		cancel()
	}
}

// Send waits until c takes v. It reports false if ctx is done first.
func Send[T any](ctx context.Context, c chan<- T, v T) bool {
	select {
	case c <- v:
		return true
	case <-ctx.Done():
		return false
	}
}

// Signal wakes the reader of wake, which must have a buffer of one value. Signal never blocks.
func Signal(wake chan<- struct{}) {
	select {
	case wake <- struct{}{}:
	default:
	}
}

// IsClosed reports whether c has been closed. No values may be sent on c.
func IsClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}
