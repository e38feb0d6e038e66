package session

import (
	"sync"
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/saved"
)

// schedule decides when a checkpoint is due by wall time.
type schedule struct {
	saved.Policy

	mu sync.Mutex
	// next is when the next checkpoint is due.
	next time.Time
	// costs holds the durations of the most recent checkpoints.
	costs []time.Duration
}

func newSchedule(p saved.Policy) *schedule {
	return &schedule{Policy: p, next: time.Now().Add(p.Every)}
}

// due reports whether a checkpoint is due and, if so, schedules the next one.
func (s *schedule) due() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := time.Now()
	if s.Every == 0 || now.Before(s.next) {
		return false
	}
	s.next = now.Add(s.every())
	return true
}

// wrote records the duration of a checkpoint.
func (s *schedule) wrote(cost time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.costs) == control.RememberedCosts {
		s.costs = s.costs[1:]
	}
	s.costs = append(s.costs, cost)
	if s.Auto {
		s.next = time.Now().Add(s.every())
	}
}

// every returns the wall time until the next checkpoint. With Auto, that is Young's interval for
// the mean duration.
func (s *schedule) every() time.Duration {
	if !s.Auto || len(s.costs) == 0 {
		return s.Every
	}
	sum := time.Duration(0)
	for _, c := range s.costs {
		sum += c
	}
	return control.YoungInterval(sum/time.Duration(len(s.costs)), s.MTBF)
}

// retry describes when the next checkpoint will be attempted, for a message.
func (s *schedule) retry() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.Every == 0 {
		return "when the next one is due"
	}
	return "in " + s.every().Round(time.Millisecond).String()
}
