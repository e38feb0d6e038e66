package record

import (
	"io"
	"os"
	"sync/atomic"

	"github.com/cespare/xxhash/v2"

	"github.com/simnode/simnode/internal/base/oserror"
)

// file is the part of *os.File that an appender uses.
type file interface {
	io.Writer
	io.ReaderAt
	io.WriterAt
	Truncate(size int64) error
	Sync() error
	Close() error
}

var _ file = (*os.File)(nil)

const bufferSize = 1 << 16

// appender appends to a file through a buffer. Bytes that did not fit on a full disk stay in the
// buffer and are retried. After any other failure the file's content is unknown, and the appender
// keeps returning that error.
type appender struct {
	file file
	buf  []byte
	// length is the number of bytes written to the file.
	length int64
	// hash is the hash of those bytes, or nil if none is needed.
	hash *xxhash.Digest
	// synced is the number of bytes known to be durable.
	synced int64
	// syncErr is the error of a sync, which may have run on another goroutine.
	syncErr atomic.Pointer[error]
	broken  error
	// torn is the number of bytes written since the buffer was last emptied. They may end within a
	// row.
	torn int64
}

// Write always buffers all of p. An error means that the buffer could not be flushed.
func (a *appender) Write(p []byte) (int, error) {
	a.buf = append(a.buf, p...)
	if len(a.buf) < bufferSize {
		return len(p), nil
	}
	return len(p), a.flush()
}

// flush writes the buffer to the file.
func (a *appender) flush() error {
	if err := a.syncErr.Load(); err != nil {
		a.broken = *err
	}
	if a.broken != nil || len(a.buf) == 0 {
		return a.broken
	}
	n, err := a.file.Write(a.buf)
	a.addToHash(a.buf[:n])
	a.length += int64(n)
	a.buf = a.buf[:copy(a.buf, a.buf[n:])]
	if err == nil {
		a.torn = 0
		return nil
	}
	a.torn += int64(n)
	if !DiskFull(err) {
		a.broken = err
	}
	return err
}

func (a *appender) addToHash(p []byte) {
	if a.hash != nil {
		_, _ = a.hash.Write(p) // never fails
	}
}

// DiskFull reports whether err is caused by a lack of disk space or quota.
func DiskFull(err error) bool {
	return oserror.IsDiskFull(err)
}

// dropTornRow truncates a CSV file to its last whole row, so that a truncated number is not read as
// a valid one.
func (a *appender) dropTornRow() error {
	if a.torn == 0 {
		return nil
	}
	tail, start := make([]byte, a.torn), a.length-a.torn
	if _, err := a.file.ReadAt(tail, start); err != nil {
		return err
	}
	whole, quoted := 0, false
	for i, c := range tail {
		if c == '"' {
			quoted = !quoted
		} else if c == '\n' && !quoted {
			whole = i + 1
		}
	}
	return a.file.Truncate(start + int64(whole))
}

// sync flushes the buffer and syncs the file.
func (a *appender) sync() error {
	if err := a.flush(); err != nil {
		return err
	}
	return a.syncUpTo(a.length)
}

// syncUpTo makes bytes durable that have been flushed. It may run beside Write, but not beside
// another sync. A failed sync is never retried, because the operating system may have dropped the
// unwritten data.
func (a *appender) syncUpTo(length int64) error {
	if a.synced == length {
		return nil
	}
	if err := a.file.Sync(); err != nil {
		a.syncErr.Store(&err)
		return err
	}
	a.synced = length
	return nil
}
