package textfile

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"math"
	"unicode/utf8"

	"golang.org/x/text/transform"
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
}

// NewStream reads a file once to check its text. It may have up to limit bytes when unpacked.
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
	return s, checkStream(io.MultiReader(bytes.NewReader(head), r), limit)
}

// checkStream reads all of an unpacked file, so that a reader of its pieces meets no error halfway.
func checkStream(r io.Reader, limit int64) error {
	limited := &io.LimitedReader{R: r, N: min(limit, math.MaxInt64-1) + 1}
	next := piecesOf(limited)
	for line := 1; ; {
		piece, err := next()
		if err != nil && err != io.EOF {
			return err
		}
		if limited.N <= 0 {
			return ErrTooLarge
		}
		if invalid := checkUTF8(piece, line); invalid != nil || err == io.EOF {
			return invalid
		}
		line += bytes.Count(piece, []byte("\n"))
	}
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
	return piecesOf(r)
}

func piecesOf(r io.Reader) func() (piece []byte, err error) {
	c := &cutter{from: transform.NewReader(r, toUTF8())}
	first := true
	return func() ([]byte, error) {
		piece, err := c.next()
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
	// The decoder reads a few kilobytes at a time.
	r := bufio.NewReaderSize(io.NewSectionReader(s.file, 0, s.file.Size()), pieceSize)
	if !s.gzipped {
		return r, nil
	}
	z, err := gzip.NewReader(r)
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
	if c.cut == 0 { // The line is longer than any that is read, so any character may end the piece.
		c.cut = len(c.buffer) - 1
		for c.cut > len(c.buffer)-utf8.UTFMax && !utf8.RuneStart(c.buffer[c.cut]) {
			c.cut--
		}
	}
	return c.buffer[:c.cut], nil
}
