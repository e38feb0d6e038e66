package scenario

import (
	"strings"

	"github.com/simnode/simnode/internal/base/bytesize"
	"github.com/simnode/simnode/textfile"
)

// cell is one value of a table, without its quotes and the spaces outside them.
type cell struct {
	text         string
	line, column int
	quoted       bool
}

// scanner splits decoded text into rows as RFC 4180 does. Unlike encoding/csv it allows spaces
// around quotes and Excel's ="007", and tells quoted cells from bare ones. A copy of a scanner
// looks ahead.
type scanner struct {
	// text is the whole text or, in a streamed table, a window that holds at least the next row.
	text string
	// more is the text after the window, or nil.
	more *textPiece
	// passed is the number of bytes before the window.
	passed    int64
	separator byte
	// at is the offset of the next byte.
	at int
	// line is the line number of that byte.
	line int
	// start is the offset at which that line begins.
	start int
	// byRow is set for text that was made from a Parquet file, which has no lines. A line number
	// then counts the rows below the header, and a column number the cells.
	byRow bool
}

// firstLine returns the number of the first line.
func (s *scanner) firstLine() int {
	if s.byRow {
		return 0
	}
	return 1
}

// lineWord returns what a line number counts, for messages.
func (s *scanner) lineWord() string {
	if s.byRow {
		return "row"
	}
	return "line"
}

// scanError is a row that cannot be split.
type scanError struct {
	line, column int
	fault        *fault
}

func misplacedQuote() *fault {
	return faultf("quote the cell, and write a quote inside as \"\"", "misplaced quote")
}

// next returns the next row that is not empty, reusing buffer. It returns nil, nil at the end.
func (s *scanner) next(buffer []cell) ([]cell, *scanError) {
	for line, from := s.line, s.offset(); s.fill(); {
		if s.offset()-from > maxTable { // The copies that look ahead hold all that they skip.
			s.stop()
			return nil, &scanError{line, 1, faultf("remove them", "more than %s of empty rows follow", bytesize.MiB(maxTable))}
		}
		row, err := s.row(buffer[:0])
		if err != nil || filled(row) > 0 || len(row) == 1 && row[0].quoted {
			return row, err
		}
		buffer = row
	}
	return nil, nil
}

// offset returns the position of the next byte in the whole text.
func (s *scanner) offset() int64 { return s.passed + int64(s.at) }

// fill moves the window until it holds the longest row possible, and reports whether text is left.
func (s *scanner) fill() bool {
	for s.more != nil && len(s.text)-s.at <= maxRow+1 {
		text, more := s.more.read()
		s.text, s.more = s.text[s.at:]+text, more
		s.passed, s.start, s.at = s.offset(), s.start-s.at, 0
	}
	return s.at < len(s.text)
}

// stop skips the rest of the text.
func (s *scanner) stop() { s.at, s.more = len(s.text), nil }

// atEnd reports whether only empty rows are left.
func (s *scanner) atEnd() bool {
	if rest := s.text[min(s.at, len(s.text)):]; len(rest) > 0 && startsCell(rest[0]) {
		return false // This is asked for every row, so avoid scanning each one twice.
	}
	ahead := *s
	row, err := ahead.next(nil)
	return row == nil && err == nil
}

// startsCell reports whether c is an ASCII letter or digit, which no separator is.
func startsCell(c byte) bool { return '0' <= c && c <= '9' || 'a' <= c|0x20 && c|0x20 <= 'z' }

// filled returns the number of non-empty cells in a row.
func filled(row []cell) int {
	n := 0
	for _, c := range row {
		if c.text != "" {
			n++
		}
	}
	return n
}

func (s *scanner) row(row []cell) ([]cell, *scanError) {
	line, limit := s.line, s.at+maxRow
	for {
		c := cell{line: s.line, column: s.at - s.start + 1}
		if s.byRow {
			c.line, c.column = line, len(row)+1
		}
		n, ok := s.cut(&c, s.text[s.at:min(limit+1, len(s.text))])
		if s.advance(n); s.at > limit {
			s.stop()
			return nil, &scanError{line, 1, faultf("is a closing quote missing?", "a row is longer than %s", bytesize.MiB(maxRow))}
		}
		if !ok {
			rest, _, _ := strings.Cut(s.text[s.at:], "\n")
			s.advance(len(rest))
			return nil, &scanError{c.line, c.column, misplacedQuote()}
		}
		row = append(row, c)
		if s.at == len(s.text) {
			return row, nil
		}
		if s.advance(1); s.at == s.start {
			if s.byRow {
				s.line = line + 1
			}
			return row, nil
		}
	}
}

// cut reads the cell at the start of text into c and returns its length.
func (s *scanner) cut(c *cell, text string) (n int, ok bool) {
	n = s.untilSeparator(text)
	c.text = strings.TrimFunc(text[:n], textfile.IsSpace)
	if c.quoted = strings.HasPrefix(strings.TrimPrefix(c.text, "="), `"`); !c.quoted {
		return n, true
	}
	open := strings.IndexByte(text, '"') + 1
	for n = open; ; n++ {
		i := strings.IndexByte(text[n:], '"')
		if i < 0 {
			return len(text), false
		}
		if n += i + 1; !strings.HasPrefix(text[n:], `"`) {
			break
		}
	}
	c.text = strings.ReplaceAll(text[open:n-1], `""`, `"`)
	if strings.HasPrefix(c.text, `="`) && strings.HasSuffix(c.text, `"`) && strings.Count(c.text, `"`) == 2 {
		c.text = c.text[2 : len(c.text)-1]
	}
	end := n + s.untilSeparator(text[n:])
	return end, strings.TrimFunc(text[n:end], textfile.IsSpace) == ""
}

func (s *scanner) untilSeparator(text string) int {
	for i := range len(text) {
		if text[i] == s.separator || text[i] == '\n' {
			return i
		}
	}
	return len(text)
}

func (s *scanner) advance(n int) {
	for end := s.at + n; s.at < end; s.at++ {
		if s.text[s.at] == '\n' {
			s.line, s.start = s.line+1, s.at+1
		}
	}
}
