//go:build unix

package command

import (
	"errors"
	"os"

	"golang.org/x/sys/unix"
)

// takeStreams returns standard input and output under descriptors that no child inherits. For all
// other code, the input is empty from then on, and the output is standard error.
func takeStreams() (in, out *os.File, err error) {
	empty, err := os.Open(os.DevNull)
	if err != nil {
		return nil, nil, err
	}
	defer empty.Close()
	take := func(fd, replacement int, name string) (*os.File, error) {
		own, err := unix.FcntlInt(uintptr(fd), unix.F_DUPFD_CLOEXEC, 3)
		if err != nil {
			return nil, err
		}
		return os.NewFile(uintptr(own), name), unix.Dup2(replacement, fd)
	}
	in, noInput := take(unix.Stdin, int(empty.Fd()), "standard input")
	out, noOutput := take(unix.Stdout, unix.Stderr, "standard output")
	return in, out, errors.Join(noInput, noOutput)
}
