package sweep

import (
	"os"
	"sync"
	"time"

	"github.com/simnode/simnode/internal/base/cputime"
	"github.com/simnode/simnode/summary"
)

// RunUsage is where a run was computed, and what it has taken. It travels in the run's row, and
// enters no result. A field that is zero is unknown.
type RunUsage struct {
	Host string `json:"host,omitempty"`
	// Wall and Processor include the time up to the checkpoint that the run has continued from.
	Wall      time.Duration `json:"wall,omitempty"`
	Processor time.Duration `json:"processor,omitempty"`
	// PeakMemory is the most resident memory that the worker has had so far, in bytes.
	PeakMemory int64 `json:"peak,omitempty"`
	// WorkerRuns is the number of runs that PeakMemory covers, with this one.
	WorkerRuns int `json:"worker_runs,omitempty"`
}

var thisHost = sync.OnceValue(func() string {
	host, _ := os.Hostname() // It is then unknown.
	return host
})

// continuing returns the usage of a run that has continued from a checkpoint.
func (u RunUsage) continuing(from runCheckpoint) RunUsage {
	u.Wall += from.wall
	u.Processor = sumIfKnown(u.Processor, from.processor)
	return u
}

func sumIfKnown(a, b time.Duration) time.Duration {
	if a == 0 || b == 0 {
		return 0
	}
	return a + b
}

// memoryInterval is the least time between two readings of the peak memory, which would slow very
// short runs if one followed each run.
const memoryInterval = 50 * time.Millisecond

// usageMeter measures the runs of a worker process.
type usageMeter struct {
	// usedBefore is the processor time of the process before the present run.
	usedBefore time.Duration
	runs       int
	// memory is the peak memory of the process, as of memoryRead.
	memory     int64
	memoryRead time.Time
}

func processorTime() time.Duration { return cputime.Used(cputime.Mark{}) }

// beginBatch leaves out what the process has done since its last run. Within a batch, the reading
// at the end of one run also serves the next.
func (m *usageMeter) beginBatch() { m.usedBefore = processorTime() }

// sinceStart returns the processor time of the present run, given that of the process.
func (m *usageMeter) sinceStart(used time.Duration) time.Duration {
	if used == 0 { // The system does not tell.
		return 0
	}
	return max(used-m.usedBefore, time.Nanosecond)
}

// endRun completes the usage of a run that has just ended.
func (m *usageMeter) endRun(u *RunUsage, wall time.Duration) {
	used := processorTime()
	u.Wall = wall
	u.Processor = m.sinceStart(used)
	m.usedBefore = used
	if time.Since(m.memoryRead) > memoryInterval {
		m.memory, m.memoryRead = summary.PeakRSS(), time.Now()
	}
	m.runs++
	u.PeakMemory = m.memory
	u.WorkerRuns = m.runs
}

// usageTotal sums up the usage of runs.
type usageTotal struct {
	// wall and processor cover the runs for which they are known.
	wall, processor meanTime
	peakMemory      int64
}

func (t *usageTotal) add(u RunUsage) {
	if u.Wall > 0 {
		t.wall = t.wall.plus(u.Wall)
	}
	if u.Processor > 0 {
		t.processor = t.processor.plus(u.Processor)
	}
	t.peakMemory = max(t.peakMemory, u.PeakMemory)
}
