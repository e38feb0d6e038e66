package server

import (
	"sync"
	"time"

	"github.com/simnode/simnode/internal/base/stopwatch"
	"github.com/simnode/simnode/internal/protocol/control"
)

// stepGap is the longest gap between two grants that counts as running time while a job is paused.
// A view can step a paused job, and a member notices that only from the grants it receives.
const stepGap = 250 * time.Millisecond

// jobClock measures on one member how long a job has run, without its pauses.
type jobClock struct {
	stopwatch.Stopwatch
	// pauses measures the time that the Stopwatch leaves out.
	pauses stopwatch.Stopwatch

	mu                   sync.Mutex
	begun, paused, ended bool
	// granted is the wall time of the last grant in the current pause.
	granted time.Time
}

// set changes one of the clock's flags, and starts or stops the stopwatches accordingly.
func (c *jobClock) set(flag *bool, to bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if *flag == to {
		return
	}
	*flag, c.granted = to, time.Time{}
	if c.begun && !c.paused && !c.ended {
		c.Start()
	} else {
		c.Stop()
	}
	if c.begun && c.paused && !c.ended {
		c.pauses.Start()
	} else {
		c.pauses.Stop()
	}
}

func (c *jobClock) begin() { c.set(&c.begun, true) }
func (c *jobClock) end()   { c.set(&c.ended, true) }

// follow pauses or resumes the clock according to the job's phase. job may be nil.
func (c *jobClock) follow(job *control.Job) {
	if job != nil {
		c.set(&c.paused, job.Phase == control.Paused)
	}
}

// grant notes a grant. During a pause, the time since the previous grant counts as running if it is
// at most stepGap.
func (c *jobClock) grant() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.paused || c.ended {
		return
	}
	if gap := time.Since(c.granted); gap <= stepGap {
		c.Add(gap)
		c.pauses.Add(-gap)
	}
	c.granted = time.Now()
}

// followPhase pauses or resumes the current task's clock according to its job's phase.
func (e *executor) followPhase(state *control.State) {
	if s := e.published.Load(); s != nil {
		s.clock.follow(state.Job(s.job.ID))
	}
}
