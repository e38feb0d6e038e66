package cputime

import "time"

const (
	// longLap is the time between two readings from which the work may have lost its processor.
	longLap = 50 * time.Microsecond
	// longestUnchecked is the wall time after which a clock asks the system in any case.
	longestUnchecked = time.Millisecond
)

// Clock counts the processor time of work that does one thing at a time, and is cheap to read.
// Asking the system for processor time takes longer than many an event. So a short lap counts as
// its wall time, and only a long one is checked. A Clock is not safe for concurrent use.
type Clock struct {
	wall func() time.Duration
	// ask is nil if there is no processor time to check against.
	ask func() check
	// read is the wall time of the last reading, and counted is its result.
	read, counted time.Duration
	checked       check
}

// check holds what the system has said, and the clock's fields at that time.
type check struct {
	thread              int
	ofThread, ofProcess time.Duration
	read, counted       time.Duration
}

// NewClock returns a clock at 0.
func NewClock() *Clock {
	origin := time.Now()
	c := &Clock{wall: func() time.Duration { return time.Since(origin) }}
	// The time of synctest has no monotonic reading. Work on it sleeps instead of computing.
	if origin != origin.Round(0) && used() > 0 {
		c.ask = askSystem
		c.check(c.ask())
	}
	return c
}

// Own reads the clock after work that the calling goroutine has done itself. It must be locked to
// its thread, or the clock misses what it has done on another meanwhile.
func (c *Clock) Own() time.Duration { return c.lap(true) }

// Shared reads the clock after work in which other goroutines may have had a part. Unlike Own, it
// may take the garbage collector's time for that of the work, while the work had no processor.
func (c *Clock) Shared() time.Duration { return c.lap(false) }

func (c *Clock) lap(isOwn bool) time.Duration {
	wall := c.wall()
	took := wall - c.read
	c.read = wall
	if c.ask == nil || (took < longLap && wall-c.checked.read < longestUnchecked) {
		c.counted += took
		return c.counted
	}
	now := c.ask()
	if took >= longLap {
		spent := now.ofProcess - c.checked.ofProcess
		if isOwn && now.thread == c.checked.thread {
			spent = now.ofThread - c.checked.ofThread
		}
		took = min(max(spent-(c.counted-c.checked.counted), 0), took)
	}
	c.counted += took
	c.check(now)
	return c.counted
}

// check starts the next lap, so that the time for asking the system does not count.
func (c *Clock) check(now check) {
	c.read = c.wall()
	now.read, now.counted = c.read, c.counted
	c.checked = now
}

func askSystem() check { return check{thread: thread(), ofThread: usedByThread(), ofProcess: used()} }
