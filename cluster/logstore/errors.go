package logstore

import (
	"errors"
	"fmt"

	"github.com/simnode/simnode/internal/base/oserror"
)

// Errors of a Log.
var (
	// ErrAbandoned means that a write failed in a way that leaves its effect unknown. Every later
	// write returns it. The process must restart from what the disk really holds.
	ErrAbandoned = errors.New("the log accepts no more writes: its state on disk is unknown after a failed sync; restart the node")
	// ErrClosed is returned by writes after Close.
	ErrClosed = errors.New("the log is closed")
)

// DamageError means that stored data cannot be read back.
type DamageError struct {
	Path   string
	Offset int64  // of the record in bytes, or -1 if the whole file is affected
	Index  uint64 // of the affected entry, or 0 if there is none
	Err    error
}

func (e *DamageError) Error() string {
	where := e.Path
	if e.Offset >= 0 {
		where += fmt.Sprintf(" at byte %d", e.Offset)
	}
	if e.Index > 0 {
		where += fmt.Sprintf(", entry %d", e.Index)
	}
	return fmt.Sprintf("raft log damaged: %s: %v; delete the directory and the node will resync from its peers", where, e.Err)
}

func (e *DamageError) Unwrap() error { return e.Err }

// errNotFound has the exact text by which Raft recognizes a key that was never set.
var errNotFound = errors.New("not found")

// syncError marks a failure whose effect on the disk is unknown.
type syncError struct{ err error }

func (e *syncError) Error() string { return e.err.Error() }
func (e *syncError) Unwrap() error { return e.err }

// IsFull reports whether err means that the disk is full or a quota is exceeded.
func IsFull(err error) bool {
	return oserror.IsDiskFull(err)
}
