package scenario

import (
	"iter"
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/formats/csvtext"
	"github.com/simnode/simnode/internal/reading/quantity"
)

// tableBody gives the rows below the header as often as they are needed, with the values that the
// mapping gives them. Once the columns are bound it never changes, so a copy may share all of it.
// Only a stream is for one goroutine.
type tableBody struct {
	header *tableHeader
	// start stays at the first row.
	start csvtext.Scanner
	// stream is the text of a streamed table, or nil.
	stream *textStream
	// split, unless nil, holds rows of a shared file that need not be scanned again.
	split splitRows
	// skipped lists the hidden lines that the mapping leaves out, in order.
	skipped      []int
	translations []translation
}

func (b *tableBody) beginAt(first csvtext.Scanner) {
	b.start = first
	b.start.More = nil // Otherwise all text that is read from here on would stay in memory.
}

// under returns the same rows under a copy of their header.
func (b *tableBody) under(h *tableHeader) *tableBody {
	same := *b
	same.header = h
	return &same
}

func (b *tableBody) separator() byte { return b.start.Separator }

// lineWord returns what a line number counts, for messages.
func (b *tableBody) lineWord() string { return b.start.LineWord() }

// endOfTable is an offset after all rows.
const endOfTable = math.MaxInt64

// rows iterates over the well-formed rows below the header without consuming them.
func (b *tableBody) rows(yield func([]cell) bool) {
	s := b.start
	if b.stream != nil {
		s.More = b.stream.from(s.Passed + int64(len(s.Text)))
	}
	b.scanRows(&s, endOfTable, yield)
}

// scanRows advances a scanner to an offset, and yields the well-formed rows on the way.
func (b *tableBody) scanRows(s *csvtext.Scanner, end int64, yield func([]cell) bool) {
	buffer := make([]cell, 0, len(b.header.cells)+1)
	for s.Offset() < end && s.Fill() {
		if row, _ := b.nextRow(s, buffer); row != nil && !b.isDecoration(row) && !yield(b.translate(row)) {
			return
		}
	}
}

// dataRows iterates over the rows that have been read as data.
func (b *tableBody) dataRows(data *rowLines) iter.Seq[[]cell] {
	return func(yield func([]cell) bool) {
		n := 0
		for row := range b.rows {
			if !data.is(n, row[0].Line) {
				continue
			}
			n++
			if !yield(row) {
				return
			}
		}
	}
}

// nextRow is s.Next. It copies split cells only for a reader that changes them.
func (b *tableBody) nextRow(s *csvtext.Scanner, buffer []cell) ([]cell, *csvtext.Error) {
	if b.split == nil {
		return s.Next(buffer)
	}
	row := b.split[startOfRow(s)]
	if row == nil {
		return s.Next(buffer)
	}
	*s = row.after
	if b.changesCells() || b.header.purpose == ofRecording {
		return append(buffer[:0], row.cells...), nil
	}
	return row.cells, nil
}

// ruleMarks are the characters of a horizontal rule.
const ruleMarks = "-:+"

// isDecoration reports whether a row is a comment, a horizontal rule, a header that is repeated
// because files were concatenated, or a hidden row that the mapping leaves out.
func (b *tableBody) isDecoration(row []cell) bool {
	if len(b.skipped) > 0 {
		if _, isSkipped := slices.BinarySearch(b.skipped, row[0].Line); isSkipped {
			return true
		}
	}
	if len(b.header.cells) == 1 {
		return false
	}
	first := row[0].Text
	comment := len(row) != len(b.header.cells) && strings.HasPrefix(first, "#") && (len(row) == 1 || strings.HasPrefix(first, "# "))
	// A lone dash is a value in a table of text, and "no unit" or "nothing" under a number.
	rule := !slices.ContainsFunc(row, func(c cell) bool { return strings.Trim(c.Text, ruleMarks) != "" }) &&
		(len(label(row).Text) > 2 || slices.ContainsFunc(b.header.columns, func(c *column) bool { return c.numeric() && c.in(row).Text != "" }))
	return comment || rule || slices.EqualFunc(row, b.header.cells, func(x, y cell) bool { return x.Text == y.Text })
}

// splitsNumber reports whether a row that is too wide may hold a number with an unquoted comma.
func (b *tableBody) splitsNumber(row []cell) bool {
	return slices.ContainsFunc(b.header.columns, func(c *column) bool { return b.splits(c, row) })
}

// splits reports whether a column's cell and the next may be one number.
func (b *tableBody) splits(c *column, row []cell) bool {
	return b.separator() == ',' && c.numeric() && c.at >= 0 && c.at+1 < len(row) &&
		!strings.Contains(row[c.at].Text, ".") && quantity.Digits(row[c.at+1].Text) > 0
}

// label returns the first non-empty cell of a row.
func label(row []cell) cell {
	return row[max(slices.IndexFunc(row, func(c cell) bool { return c.Text != "" }), 0)]
}
