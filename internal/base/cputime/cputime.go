// Package cputime measures how long work would take if nothing else ran on the machine.
package cputime

import "time"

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

// Slowed takes the results of Since. It returns the share of the wall time for which the work had a
// processor, and reports whether that share is so low that timings mislead. Work that is too short
// to judge never counts as slowed.
func Slowed(wall, alone time.Duration) (share float64, slowed bool) {
	const leastWall, leastShare = 500 * time.Millisecond, 0.8
	share = alone.Seconds() / wall.Seconds()
	return share, wall >= leastWall && share < leastShare
}
