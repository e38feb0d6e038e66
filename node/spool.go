package node

import (
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"slices"
)

// spool stores byte strings to be read again: in memory while they are few, and else in a temporary
// file. Reads may be concurrent with one another.
type spool struct {
	// dir is the directory for the file. If it is empty, everything stays in memory.
	dir string
	// limit is the size in bytes from which the spool needs its file.
	limit int
	// large is set once it is known to reach the limit. tail is then written in smaller portions.
	large bool
	file  *os.File
	// named is set if the system could not remove the file while it is open.
	named bool
	// tail holds what follows the first written bytes, which are in the file.
	tail    []byte
	written int64
}

// spooled locates a byte string in a spool.
type spooled struct {
	offset int64
	size   int
	sum    uint32
}

// small reports whether the spool has not reached its limit.
func (s *spool) small() bool { return s.written == 0 && len(s.tail) < s.limit }

// add stores a copy of data.
func (s *spool) add(data []byte) (spooled, error) {
	at := spooled{s.written + int64(len(s.tail)), len(data), crc32.ChecksumIEEE(data)}
	if cap(s.tail)-len(s.tail) < len(data) { // Doubling touches less new memory than append would.
		s.tail = slices.Grow(s.tail, max(len(data), len(s.tail)))
	}
	if s.tail = append(s.tail, data...); len(s.tail) < s.portion() || s.dir == "" {
		return at, nil
	}
	if err := s.flush(); err != nil {
		return at, fmt.Errorf("the final states cannot be stored in %s, which needs free space for twice their size: %w", s.dir, err)
	}
	return at, nil
}

// portion returns the size of tail at which it is written.
func (s *spool) portion() int {
	if s.large {
		return s.limit / 16
	}
	return s.limit
}

func (s *spool) flush() (err error) {
	if s.file == nil {
		// Lists of a job's files leave out partial ones.
		if s.file, err = os.CreateTemp(s.dir, ".states-*.partial"); err != nil {
			return err
		}
		s.named = os.Remove(s.file.Name()) != nil // so that a killed process leaves nothing
	}
	if _, err := s.file.WriteAt(s.tail, s.written); err != nil {
		return err
	}
	s.written, s.tail = s.written+int64(len(s.tail)), s.tail[:0]
	if !s.large {
		s.large, s.tail = true, nil
	}
	return nil
}

// read appends a stored byte string to dst.
func (s *spool) read(dst []byte, at spooled) ([]byte, error) {
	if at.offset >= s.written {
		return append(dst, s.tail[at.offset-s.written:][:at.size]...), nil
	}
	dst = slices.Grow(dst, at.size)[:len(dst)+at.size]
	data := dst[len(dst)-at.size:]
	_, err := s.file.ReadAt(data, at.offset)
	if err == nil && crc32.ChecksumIEEE(data) != at.sum {
		err = errors.New("the file is damaged")
	}
	if err != nil {
		return nil, fmt.Errorf("the final states cannot be read from their temporary file in %s: %w: check that disk", s.dir, err)
	}
	return dst, nil
}

// close frees the file and the memory, and leaves the spool empty.
func (s *spool) close() {
	if s.file != nil {
		_ = s.file.Close() // its content is of no more use
		if s.named {
			_ = os.Remove(s.file.Name())
		}
	}
	*s = spool{dir: s.dir, limit: s.limit}
}
