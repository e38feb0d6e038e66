package scaling

import (
	"time"

	"golang.org/x/sys/unix"
)

// threadClock advances with the processor time of the calling thread, so that other programs on the
// machine do not count.
func threadClock() time.Time {
	var t unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_THREAD_CPUTIME_ID, &t) // this clock always exists
	return time.Unix(t.Unix())
}
