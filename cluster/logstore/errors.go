package logstore

import (
	"errors"
	"fmt"
	"syscall"
)

// Errors of a Log.
var (
	// ErrAbandoned says that a write failed in a way that leaves its effect unknown. Every later write
	// returns it; the process must begin anew with what the disk really holds.
	ErrAbandoned = errors.New("the log accepts no more writes: its state on disk is unknown after a failed sync; restart the node")
	// ErrClosed says that the Log was closed.
	ErrClosed = errors.New("the log is closed")
)

// DamageError says that what was stored cannot be read back.
type DamageError struct {
	Path   string
	Offset int64  // of the record; -1 if it concerns the whole file
	Index  uint64 // of the entry; 0 if it concerns none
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

// errNotFound is the text by which raft tells that a key was never set.
var errNotFound = errors.New("not found")

// syncError marks a failure whose effect nobody knows.
type syncError struct{ err error }

func (e *syncError) Error() string { return e.err.Error() }
func (e *syncError) Unwrap() error { return e.err }

// IsFull reports whether an error says that the disk or a quota is full.
func IsFull(err error) bool {
	return errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT)
}
