package archive

import (
	"errors"
	"fmt"
	"strings"
)

var (
	// ErrNone says that there is no archive of a run in a place.
	ErrNone = errors.New("no archived run found")
	// ErrUnknown says that an archive has no such checkpoint, or that it was pruned.
	ErrUnknown = errors.New("no such checkpoint")
)

// DamageError says that an object is not what was written. Nothing of it was handed out.
type DamageError struct {
	// Where is the archive, Object the name of the object in it.
	Where, Object string
	// Number is the checkpoint that needs it, 0 if it is not known.
	Number uint64
	// Err says what is wrong.
	Err error
}

func (e *DamageError) Error() string {
	var b strings.Builder
	fmt.Fprintf(&b, "archive %s is damaged: object %s", e.Where, e.Object)
	if e.Number > 0 {
		fmt.Fprintf(&b, " of checkpoint %d", e.Number)
	}
	fmt.Fprintf(&b, ": %v", e.Err)
	return b.String()
}

func (e *DamageError) Unwrap() error { return e.Err }

// OtherRunError says that an archive is of another run. Nothing in it was changed.
type OtherRunError struct {
	// Where is the archive; Have is the run that it holds, Want the one that it was to take.
	Where, Have, Want string
}

func (e *OtherRunError) Error() string {
	return fmt.Sprintf("archive %s belongs to run %.12s, not %.12s: choose an empty location or a subdirectory", e.Where, e.Have, e.Want)
}

// ConflictError says that an object is there with other content than was to be written. Nothing was changed.
type ConflictError struct {
	Where, Object string
	// Detail says what differs.
	Detail string
}

func (e *ConflictError) Error() string {
	return fmt.Sprintf("archive %s already has object %s with different content: %s; is another run writing to it? choose another location", e.Where, e.Object, e.Detail)
}
