// Package latest holds a value that goroutines can wait for.
package latest

import (
	"context"
	"sync"
)

// Value holds the latest T. Its zero value is ready for use.
type Value[T comparable] struct {
	mu    sync.Mutex
	value T
	// changed, unless nil, is closed at the next change.
	changed chan struct{}
}

// Get returns the value.
func (l *Value[T]) Get() T {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.value
}

// Set replaces the value.
func (l *Value[T]) Set(v T) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if v != l.value && l.changed != nil {
		close(l.changed)
		l.changed = nil
	}
	l.value = v
}

// Await waits until the value is as wanted or ctx is done. It returns the value, and whether it is
// as wanted.
func (l *Value[T]) Await(ctx context.Context, wanted func(T) bool) (T, bool) {
	for {
		l.mu.Lock()
		v := l.value
		if ok := wanted(v); ok || ctx.Err() != nil {
			l.mu.Unlock()
			return v, ok
		}
		if l.changed == nil {
			l.changed = make(chan struct{})
		}
		changed := l.changed
		l.mu.Unlock()
		select {
		case <-changed:
		case <-ctx.Done():
		}
	}
}
