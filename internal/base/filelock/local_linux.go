package filelock

import (
	"errors"
	"fmt"
	"io"
	"os"
	"syscall"
	"time"
)

// A local lock consists of slots, of which a reader holds one and a writer all. A slot is the name
// of an abstract socket, which only one process can bind and which needs no file system. Nothing
// listens on the socket.

const (
	notExcluded = "run on another machine or in another container"
	// slots is the most readers that can share a lock.
	slots = 4
	// A child process that is being started holds its parent's sockets for a moment, so a slot may
	// seem to be taken just after its release.
	tries    = 10
	tryPause = 5 * time.Millisecond
)

// descriptors are the open files that make up a local lock.
type descriptors []*os.File

func (d descriptors) Close() (err error) {
	for _, f := range d {
		err = errors.Join(err, f.Close())
	}
	return err
}

// lockLocally locks a file against the processes of this machine. It returns nil if the lock is
// taken.
func lockLocally(path string, shared bool) (io.Closer, error) {
	// The file stays open, so that no other file gets its inode.
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	info, err := f.Stat()
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	id := info.Sys().(*syscall.Stat_t)
	name := fmt.Sprintf("@simnode/lock/%d/%d/", id.Dev, id.Ino)
	for range tries {
		held, err := takeSlots(name, shared)
		if err == nil {
			return append(held, f), nil
		}
		if !errors.Is(err, syscall.EADDRINUSE) {
			return nil, errors.Join(err, f.Close())
		}
		time.Sleep(tryPause)
	}
	return nil, f.Close()
}

func takeSlots(name string, shared bool) (held descriptors, err error) {
	for slot := range slots {
		var socket *os.File
		socket, err = bind(fmt.Sprint(name, slot))
		switch {
		case err == nil && shared:
			return descriptors{socket}, nil
		case err == nil:
			held = append(held, socket)
		case !shared:
			return nil, errors.Join(err, held.Close())
		}
	}
	return held, err
}

func bind(name string) (*os.File, error) {
	fd, err := syscall.Socket(syscall.AF_UNIX, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, os.NewSyscallError("socket", err)
	}
	if err := syscall.Bind(fd, &syscall.SockaddrUnix{Name: name}); err != nil {
		_ = syscall.Close(fd)
		return nil, os.NewSyscallError("bind", err)
	}
	return os.NewFile(uintptr(fd), name), nil
}
