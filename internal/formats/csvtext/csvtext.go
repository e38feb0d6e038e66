// Package csvtext splits CSV text into rows and cells, for tables, feeds and the options of flags.
package csvtext

import (
	"fmt"
	"strings"
	"unicode"

	"github.com/simnode/simnode/internal/base/bytesize"
	"github.com/simnode/simnode/internal/formats/flaw"
	"github.com/simnode/simnode/textfile"
)

const (
	// MaxTable limits the bytes of a table that are in memory at one time.
	MaxTable = 256 << 20
	// MaxRow limits the bytes of a row, which an unclosed quote can make as long as the file.
	MaxRow = 1 << 20
	// Separators lists the separators that a reader tries on a header.
	Separators = ",;\t|"
)

// Cell is one value of a table, without its quotes and the spaces outside them.
type Cell struct {
	Text         string
	Line, Column int
	Quoted       bool
}

// Dialect is a set of rules for quotes and spaces. All dialects read RFC 4180.
type Dialect uint8

const (
	// Spreadsheet also allows spaces around cells and quotes, and Excel's ="007". A row without any
	// value counts as empty, and a row has at most MaxRow bytes.
	Spreadsheet Dialect = iota
	// Strict allows only RFC 4180, and keeps all spaces.
	Strict
	// Lax takes a quote that neither opens nor closes a cell as text, and lets a quote stay open.
	// Spaces before a cell are dropped, unless tabs separate the cells.
	Lax
	// Inches switches to Lax at the first quote within an unquoted cell, as in 12", for the rest of
	// the row. Before such a quote, a quoted cell must be closed properly.
	Inches
)

// Scanner splits decoded text into rows. To look ahead, scan with a copy of the Scanner. The
// dialect is Spreadsheet unless NewScanner has set another.
type Scanner struct {
	// Text is the whole text or, in a streamed table, a window that holds at least the next row.
	Text string
	// More is the text after the window, or nil.
	More *Piece
	// Passed is the number of bytes before the window.
	Passed    int64
	Separator byte
	// at is the offset of the next byte.
	at int
	// Line is the line number of the next byte.
	Line int
	// start is the offset at which the current line begins.
	start int
	// ByRow is set for text that was made from a Parquet file or a workbook. A line number then
	// counts the rows, which in Parquet are those below the header, and a column number the cells.
	ByRow   bool
	dialect Dialect
	// lax is set while the rules of Lax apply to the current row.
	lax bool
}

// NewScanner returns a Scanner for a whole text, whose lines end with LF or CRLF.
func NewScanner(text string, separator byte, d Dialect) *Scanner {
	text = strings.ReplaceAll(strings.TrimSuffix(text, "\r"), "\r\n", "\n")
	return &Scanner{Text: text, Separator: separator, Line: 1, dialect: d}
}

// Split returns the texts of the cells in one row. It returns nil if the text is not exactly one
// row, or has a misplaced quote.
func Split(text string, separator byte, d Dialect) (texts []string) {
	s := NewScanner(text, separator, d)
	row, _ := s.Next(make([]Cell, 0, strings.Count(text, string(separator))+1))
	if row == nil || !s.AtEnd() {
		return nil
	}
	for _, c := range row {
		texts = append(texts, c.Text)
	}
	return texts
}

// FirstLine returns the number of the first line.
func (s *Scanner) FirstLine() int {
	if s.ByRow {
		return 0
	}
	return 1
}

// LineWord returns what a line number counts, for messages.
func (s *Scanner) LineWord() string {
	if s.ByRow {
		return "row"
	}
	return "line"
}

// Error is a row that cannot be split.
type Error struct {
	Line, Column int
	Flaw         *flaw.Flaw
}

// CellError is a flaw in a cell. It lets the caller of a reader name the cell of a workbook.
type CellError struct {
	// Index counts the cells of the row from 0.
	Line, Index int
	Flaw        *flaw.Flaw
}

func (e *CellError) Error() string { return fmt.Sprintf("line %d: %v", e.Line, e.Flaw) }

// MisplacedQuote is the flaw of a quote that neither opens nor closes a cell.
func MisplacedQuote() *flaw.Flaw {
	return flaw.New("quote the cell, and write a quote inside as \"\"", "misplaced quote")
}

// Next returns the next row that is not empty, reusing buffer. It returns nil, nil at the end.
func (s *Scanner) Next(buffer []Cell) ([]Cell, *Error) {
	line := s.Line
	from := s.Offset()
	for s.Fill() {
		if s.Offset()-from > MaxTable { // A copy that looks ahead keeps the skipped text in memory.
			s.stop()
			return nil, &Error{
				line, 1,
				flaw.New("remove them", "more than %s of empty rows follow", bytesize.MiB(MaxTable)),
			}
		}
		counts := s.dialect != Spreadsheet && s.Text[s.at] != '\n'
		row, err := s.Row(buffer[:0])
		if err != nil || counts || Filled(row) > 0 || (len(row) == 1 && row[0].Quoted) {
			return row, err
		}
		buffer = row
	}
	return nil, nil
}

// Skip passes about n bytes of a text that is not streamed, and at least one row. It stops where
// repeated calls of Next would also stop. n must be less than MaxRow.
func (s *Scanner) Skip(n int) {
	end := min(s.at+n, len(s.Text))
	// Before the first quote, each line break ends a row.
	plain, _, _ := strings.Cut(s.Text[s.at:end], `"`)
	if last := strings.LastIndexByte(plain, '\n'); last >= 0 {
		s.Line += strings.Count(plain, "\n")
		s.at += last + 1
		s.start = s.at
	}
	row, _ := s.Next(nil)
	for s.at < end {
		row, _ = s.Next(row)
	}
}

// LinesUntil returns the number of line breaks up to an offset in a text that is not streamed.
func (s *Scanner) LinesUntil(end int64) int { return strings.Count(s.Text[s.at:end], "\n") }

// Offset returns the position of the next byte in the whole text.
func (s *Scanner) Offset() int64 { return s.Passed + int64(s.at) }

// Fill moves the window until it is sure to hold the next row, and reports whether text is left.
func (s *Scanner) Fill() bool {
	ahead := MaxRow + 1
	if s.ByRow {
		ahead = 0 // Each piece consists of whole rows.
	}
	for s.More != nil && len(s.Text)-s.at <= ahead {
		text, more := s.More.read()
		s.Text = s.Text[s.at:] + text
		s.More = more
		s.Passed = s.Offset()
		s.start -= s.at
		s.at = 0
	}
	return s.at < len(s.Text)
}

// stop skips the rest of the text.
func (s *Scanner) stop() {
	s.at = len(s.Text)
	s.More = nil
}

// AtEnd reports whether only empty rows are left.
func (s *Scanner) AtEnd() bool {
	rest := strings.TrimPrefix(s.Text[min(s.at, len(s.Text)):], `"`)
	rest = strings.TrimPrefix(rest, "-")
	if len(rest) > 0 && startsCell(rest[0]) {
		return false // AtEnd is called for every row, which must not be scanned twice.
	}
	ahead := *s
	row, err := ahead.Next(nil)
	return row == nil && err == nil
}

// startsCell reports whether c is an ASCII letter or digit, and so cannot be a separator.
func startsCell(c byte) bool { return ('0' <= c && c <= '9') || ('a' <= c|0x20 && c|0x20 <= 'z') }

// Filled returns the number of non-empty cells in a row.
func Filled(row []Cell) int {
	n := 0
	for _, c := range row {
		if c.Text != "" {
			n++
		}
	}
	return n
}

// Row appends the cells of the next row to row, even if all of them are empty.
func (s *Scanner) Row(row []Cell) ([]Cell, *Error) {
	if cells := s.bareRow(row); cells != nil {
		return cells, nil
	}
	return s.anyRow(row)
}

// bareRow is Row for a complete line without quotes, whose cells start and end with visible ASCII
// characters. For any other row it returns nil, and leaves the scanner where it is.
func (s *Scanner) bareRow(row []Cell) []Cell {
	text := s.Text[s.at:]
	end := strings.IndexByte(text, '\n')
	if s.ByRow || end < 0 || end > MaxRow || strings.IndexByte(text[:end], '"') >= 0 {
		return nil
	}
	text = text[:end]
	separator := s.Separator
	for from := 0; from <= len(text); {
		to := from
		for to < len(text) && text[to] != separator {
			to++
		}
		if to > from && !(isVisible(text[from]) && isVisible(text[to-1])) {
			return nil
		}
		row = append(row, Cell{})
		c := &row[len(row)-1]
		c.Text = text[from:to]
		c.Line = s.Line
		c.Column = s.at + from - s.start + 1
		from = to + 1
	}
	s.at += end + 1
	s.start = s.at
	s.Line++
	return row
}

func isVisible(c byte) bool { return '!' <= c && c <= '~' }

func (s *Scanner) anyRow(row []Cell) ([]Cell, *Error) {
	line := s.Line
	limit := s.at + MaxRow
	s.lax = s.dialect == Lax
	if s.dialect != Spreadsheet {
		limit = len(s.Text)
	}
	for {
		c := Cell{Line: s.Line, Column: s.at - s.start + 1}
		if s.ByRow {
			c.Line, c.Column = line, len(row)+1
		}
		n, ok := s.cut(&c, s.Text[s.at:min(limit+1, len(s.Text))])
		s.advance(n)
		if s.at > limit {
			s.stop()
			return nil, &Error{
				line, 1,
				flaw.New("is a closing quote missing?",
					"a row is longer than %s", bytesize.MiB(MaxRow)),
			}
		}
		if !ok {
			rest, _, _ := strings.Cut(s.Text[s.at:], "\n")
			s.advance(len(rest))
			return nil, &Error{c.Line, c.Column, MisplacedQuote()}
		}
		row = append(row, c)
		if s.at == len(s.Text) {
			return row, nil
		}
		s.advance(1)
		if s.at == s.start {
			if s.ByRow {
				s.Line = line + 1
			}
			return row, nil
		}
	}
}

// cut reads the cell at the start of text into c and returns its length.
func (s *Scanner) cut(c *Cell, text string) (n int, ok bool) {
	if s.dialect != Spreadsheet {
		return s.cutPlain(c, text)
	}
	n = s.untilSeparator(text)
	c.Text = strings.TrimFunc(text[:n], textfile.IsSpace)
	c.Quoted = strings.HasPrefix(strings.TrimPrefix(c.Text, "="), `"`)
	if !c.Quoted {
		return n, true
	}
	if c.Text, n, ok = s.unquote(text); !ok {
		return n, false
	}
	if strings.HasPrefix(c.Text, `="`) && strings.HasSuffix(c.Text, `"`) &&
		strings.Count(c.Text, `"`) == 2 {
		c.Text = c.Text[2 : len(c.Text)-1]
	}
	end := n + s.untilSeparator(text[n:])
	return end, strings.TrimFunc(text[n:end], textfile.IsSpace) == ""
}

// cutPlain is cut for the dialects other than Spreadsheet.
func (s *Scanner) cutPlain(c *Cell, text string) (n int, ok bool) {
	n = s.untilSeparator(text)
	c.Text = text[:n]
	if s.dialect != Strict && s.Separator != '\t' {
		c.Text = strings.TrimLeftFunc(c.Text, unicode.IsSpace)
	}
	quote := strings.IndexByte(c.Text, '"')
	c.Quoted = quote == 0
	if !c.Quoted {
		s.lax = s.lax || (quote > 0 && s.dialect == Inches)
		return n, quote < 0 || s.lax
	}
	c.Text, n, ok = s.unquote(text)
	return n, s.lax || (ok && s.endsCell(text[n:]))
}

// unquote returns the content of the first quotes in text, and the offset after the closing quote.
func (s *Scanner) unquote(text string) (content string, n int, closed bool) {
	open := strings.IndexByte(text, '"') + 1
	for n = open; ; n++ {
		i := strings.IndexByte(text[n:], '"')
		if i < 0 {
			return strings.ReplaceAll(text[open:], `""`, `"`), len(text), false
		}
		n += i + 1
		if !strings.HasPrefix(text[n:], `"`) && (!s.lax || s.endsCell(text[n:])) {
			return strings.ReplaceAll(text[open:n-1], `""`, `"`), n, true
		}
	}
}

func (s *Scanner) endsCell(rest string) bool { return rest == "" || s.untilSeparator(rest[:1]) == 0 }

func (s *Scanner) untilSeparator(text string) int {
	for i := range len(text) {
		if text[i] == s.Separator || text[i] == '\n' {
			return i
		}
	}
	return len(text)
}

func (s *Scanner) advance(n int) {
	for end := s.at + n; s.at < end; s.at++ {
		if s.Text[s.at] == '\n' {
			s.Line++
			s.start = s.at + 1
		}
	}
}

// Piece is a link in the chain of a text's pieces. A piece is fetched once, for the first copy of a
// Scanner that reaches it, and is freed when all copies have passed it.
type Piece struct {
	// Fetch reads this piece, and on later calls the following ones. It is nil once text is valid.
	Fetch func() (text string, more bool)
	text  string
	next  *Piece
}

func (p *Piece) read() (text string, next *Piece) {
	if p.Fetch != nil {
		var more bool
		p.text, more = p.Fetch()
		if more {
			p.next = &Piece{Fetch: p.Fetch}
		}
		p.Fetch = nil
	}
	return p.text, p.next
}

// TooLarge is the flaw of a table that has more than limit bytes.
func TooLarge(limit int64) *flaw.Flaw {
	return flaw.New("remove unused columns and rows",
		"the table is larger than %s", bytesize.MiB(limit))
}
