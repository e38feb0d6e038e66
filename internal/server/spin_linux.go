package server

import (
	"encoding/binary"
	"errors"
	"os"

	"golang.org/x/sys/unix"
)

// whileIdle calls again() whenever no other goroutine can run, until again() returns false. Between
// two calls, whileIdle waits for a descriptor that is already ready, so the runtime polls all
// sockets and does not sleep. In a loop with runtime.Gosched, the runtime would not poll the
// sockets.
func whileIdle(again func() bool) error {
	fd, err := unix.Eventfd(0, unix.EFD_NONBLOCK|unix.EFD_CLOEXEC)
	if err != nil {
		return err
	}
	f := os.NewFile(uintptr(fd), "idle")
	defer f.Close()
	raw, err := f.SyscallConn()
	if err != nil {
		return err
	}
	one := binary.NativeEndian.AppendUint64(nil, 1)
	var failed error
	err = raw.Read(func(uintptr) (done bool) {
		if !again() {
			return true
		}
		_, failed = unix.Write(fd, one)
		return failed != nil
	})
	return errors.Join(err, failed)
}
