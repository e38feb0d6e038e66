package paging

import (
	"os"
	"time"
)

// longestRead is the most that a wait for one page is believed to take.
const longestRead = 10 * time.Millisecond

// Cost is what paging has cost one process while its events ran.
type Cost struct {
	// Bytes is the largest size of the file.
	Bytes int64
	// ReadBack is the number of bytes that the process has read from disks.
	ReadBack int64
	// Waited is the least time for which a worker has waited for pages, as a mean over the workers.
	Waited time.Duration
}

// Add counts a further part of the run.
func (c *Cost) Add(more Cost) {
	c.Bytes = max(c.Bytes, more.Bytes)
	c.ReadBack += more.ReadBack
	c.Waited += more.Waited
}

// CostSince returns the cost between an earlier reading and u. The system does not time page
// faults, so the caller gives the time for which all workers together were blocked in handlers.
// That counts as far as the reads from the disk can explain it.
func (u Usage) CostSince(earlier Usage, blocked time.Duration, workers int) Cost {
	c := Cost{Bytes: u.Peak, ReadBack: u.ReadBack - earlier.ReadBack}
	reads := min(u.Waits-earlier.Waits, c.ReadBack/int64(os.Getpagesize()))
	c.Waited = min(max(blocked, 0), time.Duration(reads)*longestRead) / time.Duration(workers)
	return c
}
