// Package filelock locks files against other processes. The system releases a lock however its
// process ends.
//
// Some file systems have no locks, such as Lustre without the option flock. A Lock then excludes
// only the processes of this machine, or none on systems other than Linux, and Warn says so.
package filelock

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/gofrs/flock"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/oserror"
)

// Lock is a lock on one file. It is not safe for concurrent use, and must be closed before it is
// taken again.
type Lock struct {
	file    *flock.Flock
	creates bool
	// local is held in place of file if the file system has no locks.
	local io.Closer
}

// New returns the lock of a file that is created, as the umask allows, if it is missing.
func New(path string) *Lock {
	l := Existing(path)
	l.creates = true
	return l
}

// Existing returns the lock of a file or directory that must exist.
func Existing(path string) *Lock {
	return &Lock{file: flock.New(path, flock.SetFlag(os.O_RDONLY))}
}

// Path returns the path of the file.
func (l *Lock) Path() string { return l.file.Path() }

// TryLock takes the lock exclusively. It returns false if anyone else holds the lock.
func (l *Lock) TryLock() (bool, error) { return l.try(l.file.TryLock, false) }

// TryRLock shares the lock with other readers. It returns false if a writer holds the lock.
func (l *Lock) TryRLock() (bool, error) { return l.try(l.file.TryRLock, true) }

// Await takes the lock exclusively, and waits for it until ctx is done.
func (l *Lock) Await(ctx context.Context) error {
	const pause = 5 * time.Millisecond
	for ctx.Err() == nil {
		if mine, err := l.TryLock(); mine || err != nil {
			return err
		}
		time.Sleep(pause)
	}
	return ctx.Err()
}

func (l *Lock) try(take func() (bool, error), shared bool) (bool, error) {
	if l.creates {
		// Package flock cannot be given this mode: on NFS it fails if the umask removes any of it.
		f, err := os.OpenFile(l.Path(), os.O_CREATE|os.O_RDONLY, 0o666)
		if err != nil {
			return false, err
		}
		_ = f.Close()
	}
	mine, err := take()
	if !oserror.IsWithoutLocks(err) {
		return mine, err
	}
	l.local, err = lockLocally(l.Path(), shared)
	return l.local != nil, err
}

// IsLocal reports whether the lock is held without excluding other machines.
func (l *Lock) IsLocal() bool { return l != nil && l.local != nil }

// Close releases the lock, if it is held.
func (l *Lock) Close() error {
	err := l.file.Close()
	if l.local != nil {
		err = errors.Join(err, l.local.Close())
		l.local = nil
	}
	return err
}

// Warn passes a warning to notify if lock is a Lock that does not exclude other machines.
func Warn(lock io.Closer, notify func(string)) {
	if l, _ := lock.(*Lock); l.IsLocal() {
		notify(diagnosis.WarningMark + fmt.Sprintf("the file system of %s has no file locks: make sure that no "+
			"%s uses this directory at the same time", filepath.Dir(l.Path()), notExcluded))
	}
}
