package crash

import (
	"os"

	"golang.org/x/sys/unix"
)

// shrink gives a pipe the least capacity, if the system allows that.
func shrink(pipe *os.File) { _, _ = unix.FcntlInt(pipe.Fd(), unix.F_SETPIPE_SZ, os.Getpagesize()) }
