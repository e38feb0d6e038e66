//go:build !linux

package cputime

import "time"

// usedByThread returns the processor time of all threads, for want of that of one.
func usedByThread() time.Duration { return used() }

// thread identifies the thread whose time usedByThread returns.
func thread() int { return 0 }
