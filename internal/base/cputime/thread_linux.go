package cputime

import (
	"time"

	"golang.org/x/sys/unix"
)

// usedByThread returns the processor time of this thread, or 0 if it is unknown.
func usedByThread() time.Duration {
	var t unix.Timespec
	if unix.ClockGettime(unix.CLOCK_THREAD_CPUTIME_ID, &t) != nil {
		return 0
	}
	return time.Duration(t.Nano())
}

// thread identifies the thread whose time usedByThread returns.
func thread() int { return unix.Gettid() }
