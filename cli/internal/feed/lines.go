package feed

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/simnode/simnode/textfile"
)

// maxLine is the length of the longest line, in bytes.
const maxLine = 16 << 10

// line is a line that is not blank, without its end.
type line struct {
	number int
	text   string
	// problem, unless nil, is why the line is bad whatever it says.
	problem error
	// first is set for the first line of a file or connection.
	first bool
}

// splitter cuts text into lines, which end with LF, CRLF or CR.
type splitter struct {
	number int
	// begun holds the start of the current line, up to one byte more than maxLine.
	begun   []byte
	afterCR bool
	started bool
}

// split returns the lines that data completes.
func (s *splitter) split(data []byte) (lines []line) {
	for len(data) > 0 {
		if s.afterCR && data[0] == '\n' {
			s.afterCR, data = false, data[1:]
			continue
		}
		n := bytes.IndexAny(data, "\r\n")
		if n < 0 {
			n = len(data)
		}
		s.begun = append(s.begun, data[:min(n, maxLine+1-len(s.begun))]...)
		s.afterCR = false
		if n == len(data) {
			break
		}
		lines = s.end(lines, nil)
		s.afterCR, data = data[n] == '\r', data[n+1:]
	}
	return lines
}

// end appends the current line to lines, unless it is blank.
func (s *splitter) end(lines []line, problem error) []line {
	text := s.begun
	s.number, s.begun = s.number+1, s.begun[:0]
	if len(text) > maxLine {
		text = text[:80]
		problem = fmt.Errorf("it is longer than %d KiB", maxLine>>10)
	} else if problem == nil && (!utf8.Valid(text) || bytes.IndexByte(text, 0) >= 0) {
		problem = errors.New("it is not UTF-8 text: send UTF-8, or convert it with iconv -f ENCODING -t UTF-8")
	}
	// Files that were joined have these marks between their lines.
	l := line{number: s.number, text: strings.Trim(string(text), "\ufeff\x1a "), problem: problem, first: !s.started}
	if strings.TrimFunc(l.text, textfile.IsSpace) == "" {
		return lines
	}
	s.started = true
	return append(lines, l)
}

// readLines passes the lines of r to deliver until r ends or deliver returns false. It returns the
// error of r, unless that is io.EOF.
func readLines(r io.Reader, deliver func([]line) bool) error {
	var s splitter
	r = transform.NewReader(r, unicode.BOMOverride(transform.Nop))
	for buffer := make([]byte, 4096); ; {
		n, err := r.Read(buffer)
		lines := s.split(buffer[:n])
		if err == io.EOF {
			lines = s.end(lines, nil)
		} else if err != nil {
			lines = s.end(lines, errors.New("it is truncated"))
		}
		if (len(lines) > 0 && !deliver(lines)) || err == io.EOF {
			return nil
		}
		if err != nil {
			return err
		}
	}
}
