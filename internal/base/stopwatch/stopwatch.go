// Package stopwatch measures the wall time of a run without its pauses.
package stopwatch

import (
	"sync"
	"time"
)

// Stopwatch adds up the time between Start and Stop. The zero value is stopped. Its methods are
// safe for concurrent use.
type Stopwatch struct {
	mu    sync.Mutex
	total time.Duration
	// since is zero while the stopwatch is stopped.
	since time.Time
}

// Start starts the stopwatch, unless it is running.
func (s *Stopwatch) Start() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.since.IsZero() {
		s.since = time.Now()
	}
}

// Stop stops the stopwatch, unless it is stopped.
func (s *Stopwatch) Stop() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.total, s.since = s.elapsed(), time.Time{}
}

// Add adds time that was measured elsewhere.
func (s *Stopwatch) Add(d time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.total += d
}

// Elapsed returns the time measured so far.
func (s *Stopwatch) Elapsed() time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.elapsed()
}

func (s *Stopwatch) elapsed() time.Duration {
	if s.since.IsZero() {
		return s.total
	}
	return s.total + time.Since(s.since)
}
