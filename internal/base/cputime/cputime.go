// Package cputime measures how long work would take if nothing else ran on the machine.
package cputime

import (
	"runtime"
	"time"
)

// Mark is a reading of the wall clock and of the processor time of this process.
type Mark struct {
	wall time.Time
	used time.Duration
}

// Now returns the current reading.
func Now() Mark { return Mark{time.Now(), used()} }

// Since returns the wall time since m, and the shorter of that and the processor time. Other
// programs lengthen the first, and other threads of this one the second.
func Since(m Mark) (wall, alone time.Duration) {
	wall = time.Since(m.wall)
	if now := used(); now > m.used {
		return wall, min(wall, now-m.used)
	}
	return wall, wall
}

// Used returns the processor time of this process since m. It also works on the clock of synctest.
func Used(m Mark) time.Duration { return used() - m.used }

// Of calls work, and returns the processor time of the calling goroutine, less that of reading the
// clock. Outside Linux it counts all goroutines.
func Of(work func()) time.Duration {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	first := usedByThread()
	second := usedByThread()
	work()
	return max(usedByThread()-second-(second-first), 0)
}

// Slowed takes the results of Since. It returns the share of the wall time for which the work had a
// processor, and reports whether that share is so low that timings mislead. Work that is too short
// to judge never counts as slowed.
func Slowed(wall, alone time.Duration) (share float64, slowed bool) {
	const leastWall, leastShare = 500 * time.Millisecond, 0.8
	share = alone.Seconds() / wall.Seconds()
	return share, wall >= leastWall && share < leastShare
}
