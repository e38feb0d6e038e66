// Package paging keeps states in a mapped file, so that the system can evict them where it has no
// swap space. That affects only speed.
//
// A run opens one [File], and gives it to its setup with scenario.Options.Paging, or with [Params].
// Every store of that program, and of a program that is rebuilt from it, then takes its memory from
// the file through an [Arena]. The garbage collector tells when a store is gone, so nothing is
// freed or closed by hand.
//
// A full disk ends a setup with an [Error]. Later, stores fall back to the heap so that nothing is
// left half done, and the caller of the engine must stop it; see [File.Watch].
package paging

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"sync"

	"github.com/simnode/simnode/internal/base/bytesize"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/oserror"
)

// FilePrefix starts the name that a file had before it was unlinked, as /proc/self/maps shows it.
const FilePrefix = ".simnode-paging-"

// smallStore is the size in bytes up to which a store stays on the heap. Many stores are small and
// short-lived.
const smallStore = 256 << 10

// File is the paging file of one run in one process. It has no name, and goes when nothing refers
// to it or the process ends. It is safe for concurrent use. A nil *File is a run that does not page.
type File struct {
	dir   string
	trial Trial
	// opened is what the process had used before.
	opened Usage
	// failed is done once the file could not grow. Its cause is an *Error.
	failed context.Context
	fail   context.CancelCauseFunc

	mu    sync.Mutex
	space space
}

// Trial changes a file for tests.
type Trial struct {
	// All puts even the smallest stores into the file, and accepts a directory in memory.
	All bool
	// Allocate, unless nil, is called before the file takes more of the disk, and may refuse that.
	Allocate func(bytes int64) error
}

// Open creates a file in a directory. It refuses a directory in which paging would not help.
func Open(dir string) (*File, error) { return OpenTrial(dir, Trial{}) }

// OpenTrial is Open for tests.
func OpenTrial(dir string, trial Trial) (*File, error) {
	file, err := create(dir, trial.All)
	if err != nil {
		return nil, err
	}
	f := &File{dir: dir, trial: trial, opened: usageOfProcess(), space: space{file: file}}
	f.failed, f.fail = context.WithCancelCause(context.Background())
	return f, nil
}

// Another opens a file in the same directory, for a run on the side whose failure must not stop this
// one. It returns nil if f is nil.
func (f *File) Another() (*File, error) {
	if f == nil {
		return nil, nil
	}
	return OpenTrial(f.dir, f.trial)
}

// Nearest returns dir if it exists, and otherwise the directory in which it would be created. A
// file without a name is as good there, and a run that is refused then leaves nothing behind.
func Nearest(dir string) string {
	for {
		if _, err := os.Stat(dir); !os.IsNotExist(err) || dir == filepath.Dir(dir) {
			return dir
		}
		dir = filepath.Dir(dir)
	}
}

// Error is the error of a file that could not grow.
type Error struct {
	Dir string
	// Bytes is what the file held by then.
	Bytes int64
	Err   error
}

const moreSpace = "free some space, or choose another disk with --paging-dir"

func (e *Error) Unwrap() []error { return []error{e.Err, diagnosis.MorePagingSpace.As(moreSpace)} }

func (e *Error) Error() string {
	cause := e.Err.Error()
	if oserror.IsDiskFull(e.Err) {
		cause = "the disk is full"
	}
	return fmt.Sprintf("the paging file in %s cannot grow beyond %s: %s; %s",
		e.Dir, bytesize.Format(uint64(e.Bytes)), cause, moreSpace)
}

// Err returns an *Error from the moment at which the file could not grow, and nil before.
func (f *File) Err() error {
	if f == nil || f.failed.Err() == nil {
		return nil
	}
	return context.Cause(f.failed)
}

// Watch returns a context that also ends once Err is not nil. The caller must call stop.
func (f *File) Watch(ctx context.Context) (_ context.Context, stop func()) {
	if f == nil {
		return ctx, func() {}
	}
	ctx, cancel := context.WithCancel(ctx)
	unwatch := context.AfterFunc(f.failed, cancel)
	return ctx, func() {
		unwatch()
		cancel()
	}
}

// Usage says how much a run has paged.
type Usage struct {
	// Bytes is the disk space that the file takes now, and Peak the most that it has taken.
	Bytes, Peak int64
	// Waits counts the major page faults, and ReadBack the bytes that were read from disks. The
	// system counts both for the whole process, so they include the checkpoint that a resume reads.
	// A run whose states fit into memory reads nothing back.
	Waits, ReadBack int64
}

// Usage returns the figures since the file was opened.
func (f *File) Usage() Usage {
	if f == nil {
		return Usage{}
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	now := usageOfProcess()
	return Usage{Bytes: f.space.bytes, Peak: f.space.peak, Waits: now.Waits - f.opened.Waits, ReadBack: now.ReadBack - f.opened.ReadBack}
}
