package checkpoint

import (
	"encoding/hex"
	"errors"
	"fmt"
	"strings"

	"github.com/simnode/simnode/internal/base/oserror"
)

var (
	// ErrInUse means that another process, or another Store in this process, has the directory
	// open.
	ErrInUse = errors.New("in use by another process")
	// ErrClosed is returned by operations on a closed store.
	ErrClosed = errors.New("the checkpoint store is closed")
	// ErrReadOnly is returned by attempts to modify a read-only store.
	ErrReadOnly = errors.New("the checkpoint store is read-only")
	// ErrUnknown means that the checkpoint never existed or has been pruned.
	ErrUnknown = errors.New("no such checkpoint")
	// ErrUsed means that a checkpoint number cannot be written or committed, because it was used
	// before or a higher one is already committed.
	ErrUsed = errors.New("the checkpoint number was used before")
)

// DamageError reports that stored data differs from what was written. A read stops where it finds
// the damage. The caller must use another copy of the checkpoint, or an older checkpoint.
type DamageError struct {
	// Dir is the store's directory, or the name of an exported file.
	Dir string
	// File is the damaged file, relative to Dir, or empty if unknown.
	File string
	// Offset is the byte offset in the file, or -1 if unknown.
	Offset int64
	// Number is the damaged checkpoint, or 0 if none applies. Part, Region and Chunk locate the
	// damage within it; each is -1 if it does not apply.
	Number              uint64
	Part, Region, Chunk int
	// Detail describes the damage.
	Detail string
}

func (e *DamageError) Error() string {
	var b strings.Builder
	fmt.Fprintf(&b, "checkpoint data in %s is damaged: ", e.Dir)
	if e.File != "" {
		fmt.Fprintf(&b, "file %s: ", e.File)
	}
	if e.Offset >= 0 {
		fmt.Fprintf(&b, "at byte %d: ", e.Offset)
	}
	if e.Number != 0 {
		fmt.Fprintf(&b, "checkpoint %d", e.Number)
		if e.Part >= 0 {
			fmt.Fprintf(&b, ", part %d", e.Part)
		}
		if e.Region >= 0 {
			fmt.Fprintf(&b, ", region %d", e.Region)
		}
		if e.Chunk >= 0 {
			fmt.Fprintf(&b, ", chunk %d", e.Chunk)
		}
		b.WriteString(": ")
	}
	b.WriteString(e.Detail)
	return b.String()
}

// damaged returns a DamageError for a file in dir, or for all of dir if file is empty.
func damaged(dir, file, format string, a ...any) *DamageError {
	return &DamageError{Dir: dir, File: file, Offset: -1, Part: -1, Region: -1, Chunk: -1, Detail: fmt.Sprintf(format, a...)}
}

// FullError reports that the disk has no room for a checkpoint. Stored data is unharmed, and the
// operation may be retried.
type FullError struct {
	Dir string
	// What is the exhausted resource: "bytes", "inodes", "descriptors", "mappings", or "quota" for
	// bytes that cannot be stored although the file system reports them as free.
	What string
	// Need is the amount required, including the reserve, and Free is the amount available.
	Need, Free uint64
}

// Is reports whether target is simnode's error for a fault of the machine.
func (e *FullError) Is(target error) bool { return target == oserror.ErrMachine }

func (e *FullError) Error() string {
	switch e.What {
	case "quota":
		return fmt.Sprintf("no space for a checkpoint in %s: %.1f MiB needed, but the disk or "+
			"your quota of bytes or files is full; free some space, raise the quota or keep fewer "+
			"checkpoints", e.Dir, float64(e.Need)/(1<<20))
	case "descriptors":
		return fmt.Sprintf("too many open files for the checkpoints in %s: %d more descriptors "+
			"needed, %d available; raise the hard limit (ulimit -n, LimitNOFILE) or keep fewer "+
			"checkpoints", e.Dir, e.Need, e.Free)
	case "mappings":
		return fmt.Sprintf("too many memory mappings for the checkpoints in %s: %d more needed, "+
			"%d available; raise the limit (sysctl vm.max_map_count) or keep fewer checkpoints",
			e.Dir, e.Need, e.Free)
	case "bytes":
		return fmt.Sprintf("no space for a checkpoint in %s: %.1f MiB needed, %.1f MiB available; free some space or keep fewer checkpoints", e.Dir, float64(e.Need)/(1<<20), float64(e.Free)/(1<<20))
	}
	return fmt.Sprintf("no space for a checkpoint in %s: %d %s needed, %d available", e.Dir, e.Need, e.What, e.Free)
}

// AccessError reports that the directory must be writable but is not, because of permissions or a
// read-only disk. The directory is unchanged, and the error does not imply damage.
type AccessError struct {
	Dir string
	// ToRead is true if the directory was opened read-only, but needs a repair because it was not
	// closed cleanly.
	ToRead bool
	Err    error
}

func (e *AccessError) Error() string {
	if e.ToRead {
		return fmt.Sprintf("checkpoint directory %s was not closed cleanly and needs recovery, but is not writable: %v: make it writable or use a copy", e.Dir, e.Err)
	}
	return fmt.Sprintf("checkpoint directory %s is not writable: %v: make it writable or use a copy", e.Dir, e.Err)
}

// Unwrap returns the cause.
func (e *AccessError) Unwrap() error { return e.Err }

// identityError reports that the directory belongs to another job or node. It is left unchanged.
type identityError struct {
	Dir string
	// What is the field that differs, "job" or "node". Have is its stored value, and Want is the
	// requested one.
	What, Have, Want string
}

func (e *identityError) Error() string {
	if _, err := hex.DecodeString(e.Have); err == nil && len(e.Have) >= 16 { // a hash tells nothing
		return fmt.Sprintf("checkpoint directory %s belongs to another %s: use the matching directory "+
			"or an empty one", e.Dir, e.What)
	}
	return fmt.Sprintf("checkpoint directory %s belongs to %s %q, not %q: use the matching directory or an empty one", e.Dir, e.What, e.Have, e.Want)
}

// staleError reports that the directory is an old copy: it lacks a checkpoint that is known to have
// been committed.
type staleError struct {
	Dir string
	// Newest is the directory's newest checkpoint, and AtLeast is the one that it must have.
	Newest, AtLeast uint64
}

func (e *staleError) Error() string {
	return fmt.Sprintf("checkpoint directory %s is out of date: its newest checkpoint is %d, but %d was committed; use another copy", e.Dir, e.Newest, e.AtLeast)
}
