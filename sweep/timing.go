package sweep

import (
	"fmt"
	"sync"
	"time"
)

const (
	// A run is slow once it has taken slowFactor times the mean of the finished runs, and at least
	// slowAfter.
	slowFactor = 10
	slowAfter  = 3 * time.Second
	// slowAloneAfter replaces that rule until a run has finished.
	slowAloneAfter = 10 * time.Second
)

// Timing is the wall time of the runs of one or more pools. It affects no result.
type Timing struct {
	// Finished is the number of runs that have succeeded.
	Finished int `json:"finished"`
	// Total is the sum of the wall times of those runs.
	Total time.Duration `json:"total"`
	// Running is the age of the oldest run in progress, which is Replication of Point.
	Running     time.Duration `json:"running"`
	Point       int           `json:"point"`
	Replication int           `json:"replication"`
}

// Add combines the timings of two pools.
func (t Timing) Add(other Timing) Timing {
	if other.Running > t.Running {
		t, other = other, t
	}
	t.Finished, t.Total = t.Finished+other.Finished, t.Total+other.Total
	return t
}

// Slow reports whether the oldest run in progress takes far longer than the others.
func (t Timing) Slow() bool {
	if t.Finished == 0 {
		return t.Running >= slowAloneAfter
	}
	return t.Running >= max(slowAfter, slowFactor*t.mean())
}

func (t Timing) mean() time.Duration { return t.Total / time.Duration(t.Finished) }

// String describes the oldest run, as in "replication 7 of point 0 has run for 12s, others for
// 35ms".
func (t Timing) String() string {
	text := fmt.Sprintf("replication %d of point %d has run for %v",
		t.Replication, t.Point, t.Running.Round(time.Second))
	if t.Finished == 0 {
		return text
	}
	unit := time.Microsecond
	for t.mean() >= 100*unit {
		unit *= 10
	}
	return fmt.Sprintf("%s, others for %v", text, t.mean().Round(unit))
}

// stopwatch times the runs of a pool.
type stopwatch struct {
	mu       sync.Mutex
	running  map[*Row]time.Time
	finished Timing
}

// start records that a run has started. The caller passes the run's reply to stop, or an empty
// reply after an error.
func (w *stopwatch) start(task Row, now time.Time) (stop func(reply)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.running[&task] = now
	return func(r reply) {
		w.mu.Lock()
		defer w.mu.Unlock()
		delete(w.running, &task)
		if r.Row.Digest != "" {
			w.finished = w.finished.Add(Timing{Finished: 1, Total: r.Wall})
		}
	}
}

func (w *stopwatch) timing(now time.Time) Timing {
	w.mu.Lock()
	defer w.mu.Unlock()
	t := w.finished
	for task, began := range w.running {
		t = t.Add(Timing{Running: now.Sub(began), Point: task.Point, Replication: task.Replication})
	}
	return t
}
