//go:build linux || darwin || freebsd || netbsd || openbsd

package limits

import (
	"errors"
	"os"
	"syscall"
)

// taken locks a file until it is closed, or reports that another process has done so.
func taken(f *os.File) bool {
	return errors.Is(syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB), syscall.EWOULDBLOCK)
}
