package feed

import (
	"bytes"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/simnode/simnode/internal/base/wait"
)

// pollEvery is the wall time between two looks at a file that has no more to read.
const pollEvery = 25 * time.Millisecond

// errTruncated ends the reading of a file that was emptied or overwritten.
var errTruncated = errors.New("the file was truncated")

// follower reads a growing file. It ends with io.EOF once it has read all of a file whose name
// another has taken.
type follower struct {
	ctx    context.Context
	file   *os.File
	offset int64
	// tail holds the last bytes before offset. If they change, the file was overwritten, although
	// it may be as long as before.
	tail []byte
	// atEnd is told whether all that the file has was read.
	atEnd func(is, midLine bool)
}

const tailSize = 256

func (f *follower) Read(p []byte) (int, error) {
	buffer := make([]byte, len(f.tail)+len(p))
	for {
		// Asked first, so that what the old file got before it was replaced is read.
		replaced := f.isReplaced()
		n, err := f.file.ReadAt(buffer, f.offset-int64(len(f.tail)))
		switch {
		case err != nil && err != io.EOF:
			return 0, err
		case !bytes.HasPrefix(buffer[:n], f.tail):
			f.atEnd(false, false)
			return 0, errTruncated
		case n > len(f.tail):
			f.atEnd(false, false)
			read := copy(p, buffer[len(f.tail):n])
			f.offset, f.tail = f.offset+int64(read), buffer[max(n-tailSize, 0):n]
			return read, nil
		case replaced:
			f.atEnd(false, false)
			return 0, io.EOF
		}
		last := bytes.TrimRight(f.tail, "\x00\x1a \t")
		f.atEnd(true, len(last) > 0 && !bytes.ContainsAny(last[len(last)-1:], "\r\n"))
		if err := wait.Sleep(f.ctx, pollEvery); err != nil {
			return 0, err
		}
	}
}

// isReplaced reports whether another file has the name. Until that has content, the writer may
// still be using the old one.
func (f *follower) isReplaced() bool {
	named, err := os.Stat(f.file.Name())
	own, _ := f.file.Stat()
	return err == nil && named.Mode().IsRegular() && named.Size() > 0 && !os.SameFile(named, own)
}

// isSameFile reports whether two places are one file, which need not exist.
func (p *place) isSameFile(other *place) bool {
	if !p.isFile() || !other.isFile() {
		return false
	}
	a, err := os.Stat(p.address)
	b, _ := os.Stat(other.address)
	if err == nil {
		return a.Mode().IsRegular() && os.SameFile(a, b)
	}
	first, _ := filepath.Abs(p.address)
	second, _ := filepath.Abs(other.address)
	return first == second
}
