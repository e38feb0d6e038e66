package textfile

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"unicode/utf8"
)

// pieceSize is the number of bytes that a Stream reads at a time.
const pieceSize = 1 << 20

// ErrTooLarge is the error of NewStream for text beyond its limit.
var ErrTooLarge = errors.New("the file is too large")

// Stream is Gunzip and Decode for a file that is read several times and need not fit into memory.
// It is safe for concurrent use.
type Stream struct {
	file    *io.SectionReader
	gzipped bool
	// whole is the decoded text if short is set, for a file of no more than one piece.
	whole []byte
	short bool
	// wide is the encoding if it is UTF-16 or UTF-32, and size the number of bytes in that encoding.
	wide wide
	size int64
	// western is set if the bytes that are not UTF-8 are Windows-1252.
	western bool
}

// NewStream reads a file once to find its encoding. It may have up to limit bytes when unpacked.
func NewStream(file *io.SectionReader, limit int64) (*Stream, error) {
	magic := make([]byte, len(gzipMagic))
	_, _ = file.ReadAt(magic, 0) // An error recurs below.
	s := &Stream{file: file, gzipped: string(magic) == gzipMagic}
	r, err := s.unpacked()
	if err != nil {
		return nil, err
	}
	head, err := io.ReadAll(io.LimitReader(r, pieceSize+1))
	if err != nil {
		return nil, err
	}
	if s.short = len(head) <= pieceSize; s.short {
		s.whole, err = Decode(head)
		return s, err
	}
	if err := checkFormat(head); err != nil {
		return nil, err
	}
	s.wide = findWide(head)
	return s, s.survey(io.MultiReader(bytes.NewReader(head), r), limit)
}

// survey reads the unpacked file, and decides what Decode decides from all of it.
func (s *Stream) survey(r io.Reader, limit int64) error {
	const tailSize = 12
	var tail []byte
	var invalid, foreign bool
	for c, more := (&cutter{from: r}), true; more; {
		piece, err := c.next()
		if more = err == nil; !more && err != io.EOF {
			return err
		}
		if s.size += int64(len(piece)); s.size > limit {
			return ErrTooLarge
		}
		tail = append(tail, piece[max(len(piece)-tailSize, 0):]...)
		tail = tail[max(len(tail)-tailSize, 0):]
		if s.wide.Encoding == nil && !foreign && !utf8.Valid(piece) {
			invalid, foreign = true, len(fromWindows1252(piece)) == len(piece)
		}
	}
	if s.wide.Encoding == nil {
		s.western = invalid && !foreign
		return checkNarrowEnd(tail)
	}
	unit := int64(len(s.wide.mark))
	extra := s.size % unit
	s.size -= extra // Only a final Ctrl-Z passes the check below.
	_, err := s.wide.decode(tail[tailSize-int(2*unit+extra):])
	return err
}

// Pieces returns a function that gives the decoded text piece by piece, the last with io.EOF. A
// piece must not be changed, and is valid until the next call.
func (s *Stream) Pieces() func() (piece []byte, err error) {
	if s.short {
		return func() ([]byte, error) { return s.whole, io.EOF }
	}
	r, err := s.unpacked()
	if err != nil {
		return func() ([]byte, error) { return nil, err }
	}
	if s.wide.Encoding != nil {
		r = s.wide.NewDecoder().Reader(io.LimitReader(r, s.size))
	}
	c, first := &cutter{from: r}, true
	return func() ([]byte, error) {
		piece, err := c.next()
		if s.western && !utf8.Valid(piece) {
			piece = fromWindows1252(piece)
		}
		if first {
			piece, first = bytes.TrimLeft(piece, byteOrderMark), false
		}
		if err == io.EOF {
			piece = bytes.TrimRight(piece, "\x1a")
		}
		return plainLineEnds(piece), err
	}
}

func (s *Stream) unpacked() (io.Reader, error) {
	r := io.NewSectionReader(s.file, 0, s.file.Size())
	if !s.gzipped {
		return r, nil
	}
	z, err := gzip.NewReader(bufio.NewReaderSize(r, pieceSize))
	if err != nil {
		return nil, damagedGzip(err)
	}
	return gzipReader{z}, nil
}

type gzipReader struct{ io.Reader }

func (z gzipReader) Read(p []byte) (int, error) {
	n, err := z.Reader.Read(p)
	if err != nil && err != io.EOF {
		err = damagedGzip(err)
	}
	return n, err
}

// cutter cuts text just before line ends, where neither a character nor a line end is split.
type cutter struct {
	from io.Reader
	// buffer holds the last piece, and from cut on the start of the next.
	buffer []byte
	cut    int
}

// next returns a piece that is valid until the next call. The last one comes with io.EOF.
func (c *cutter) next() ([]byte, error) {
	rest := bytes.NewBuffer(append(c.buffer[:0], c.buffer[c.cut:]...))
	_, err := io.CopyN(rest, c.from, pieceSize)
	c.buffer = rest.Bytes()
	if err != nil {
		c.cut = len(c.buffer)
		return c.buffer, err
	}
	c.cut = len(bytes.TrimRight(c.buffer[:bytes.LastIndexAny(c.buffer, "\r\n")+1], "\r\n"))
	if c.cut == 0 {
		c.cut = len(c.buffer) // The line is longer than any that is read.
	}
	return c.buffer[:c.cut], nil
}
