//go:build linux || darwin || freebsd || netbsd || openbsd

package limits

import (
	"errors"
	"os"
	"syscall"
)

// lockedByOther tries to lock a file until it is closed, and reports whether another process holds
// the lock.
func lockedByOther(f *os.File) bool {
	return errors.Is(syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB), syscall.EWOULDBLOCK)
}
