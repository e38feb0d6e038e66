//go:build unix

package cputime

import (
	"syscall"
	"time"
)

// used returns the processor time of this process, or 0 if it is unknown.
func used() time.Duration {
	var u syscall.Rusage
	if syscall.Getrusage(syscall.RUSAGE_SELF, &u) != nil {
		return 0
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}
