package workbook

import (
	"cmp"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/bytesize"
	"github.com/simnode/simnode/internal/formats/csvtext"
	"github.com/simnode/simnode/internal/formats/flaw"
	"github.com/simnode/simnode/internal/reading/quantity"
)

// Kind says what a cell holds.
type Kind uint8

const (
	// Text is a text, which may spell a number in any notation, or an empty cell.
	Text Kind = iota
	// Value is a number with a decimal point, a truth value, a date or a time.
	Value
	// ShortClock is a time that the sheet shows as hours and minutes, such as 1:30.
	ShortClock
	// Error is an error value, such as #DIV/0!.
	Error
	// Uncalculated is a formula without a stored value.
	Uncalculated
)

// Cell is a cell that is not empty.
type Cell struct {
	Text   string
	row    int32
	column int16
	Kind   Kind
	Origin Origin
}

// Row returns the cell's row in the sheet.
func (c Cell) Row() int { return int(c.row) }

// Column returns the cell's column in the sheet.
func (c Cell) Column() int { return int(c.column) }

// Sheet holds the chosen cells of a sheet. Rows and columns count from 1, as the sheet has them.
type Sheet struct {
	// Name is the name in messages, such as feeder.xlsx#Lines.
	Name string
	// Hidden lists the rows with data that are hidden, by hand or by a filter.
	Hidden []int
	// cells is sorted by row and column.
	cells []Cell
	// columns lists the columns that have data. Only they are part of the text, so that a stray
	// cell far to the right costs nothing.
	columns []int
	merged  []Range
	border  border
	// needsCalculation is set if the workbook or the sheet asks to be recalculated.
	needsCalculation bool
}

// finish finds the columns, and refuses a sheet whose text would be too large. That of a small
// file can be, if many cells share a long text or each row is in another column.
func (s *Sheet) finish() *flaw.Flaw {
	used := make([]bool, maxColumns+1)
	var size, rows int64
	for i, c := range s.cells {
		used[c.column] = true
		if i == 0 || c.row != s.cells[i-1].row {
			rows++
		}
		if size += int64(len(c.Text)); size > csvtext.MaxTable {
			break
		}
	}
	for column := range used {
		if used[column] {
			s.columns = append(s.columns, column)
		}
	}
	if size+rows*int64(len(s.columns)) > csvtext.MaxTable {
		return flaw.New("choose a range, or remove unused columns and rows",
			"the sheet is larger than %s as text", bytesize.MiB(csvtext.MaxTable))
	}
	return nil
}

// FirstRow returns the row at which the text begins.
func (s *Sheet) FirstRow() int { return int(s.cells[0].row) }

// Column returns the column of the sheet that holds cell i of each row of the text, counted from 0.
func (s *Sheet) Column(i int) int { return s.columns[min(max(i, 0), len(s.columns)-1)] }

// Index is the inverse of Column.
func (s *Sheet) Index(column int) int {
	i, _ := slices.BinarySearch(s.columns, column)
	return i
}

// HasSummaries reports whether any cell sums up its column.
func (s *Sheet) HasSummaries() bool {
	return slices.ContainsFunc(s.cells, func(c Cell) bool { return c.Origin.IsSummary() })
}

// StaleCells returns the cells with formulas if the workbook asks to be recalculated.
func (s *Sheet) StaleCells() (stale []Cell) {
	if !s.needsCalculation {
		return nil
	}
	for _, c := range s.cells {
		if c.Origin != Typed && c.Kind != Uncalculated {
			stale = append(stale, c)
		}
	}
	return stale
}

// At returns a cell.
func (s *Sheet) At(row, column int) Cell {
	i, found := slices.BinarySearchFunc(s.cells, row, func(c Cell, row int) int {
		return cmp.Or(int(c.row)-row, int(c.column)-column)
	})
	if !found {
		return Cell{}
	}
	return s.cells[i]
}

// MergedInto returns the merged ranges below a row that hide cells of a column, from top to bottom.
// It leaves out those that show nothing.
func (s *Sheet) MergedInto(column, below int) (ranges []Range) {
	for _, r := range s.merged {
		if r.Top > below && r.has(r.Top, column) && s.At(r.Top, r.Left).Text != "" {
			ranges = append(ranges, r)
		}
	}
	slices.SortStableFunc(ranges, func(a, b Range) int { return a.Top - b.Top })
	return ranges
}

// MergedOverRows returns a merged range of several rows that shows something, and that begins or
// ends in a row.
func (s *Sheet) MergedOverRows(row int) (Range, bool) {
	for _, r := range s.merged {
		if r.Top < r.Bottom && (r.Top == row || r.Bottom == row) && s.At(r.Top, r.Left).Text != "" {
			return r, true
		}
	}
	return Range{}, false
}

// Separator separates the cells in the result of Sheet.Text.
const Separator = '\t'

// Text returns the cells for a csvtext.Scanner that counts by row, from FirstRow.
func (s *Sheet) Text() string {
	return s.write(s.FirstRow(), Separator, func(c Cell) string { return c.Text })
}

// CSV returns the cells for a reader that knows nothing of workbooks. Each row of the sheet is on
// the line with its number, and no number can be mistaken for one with a thousands separator.
func (s *Sheet) CSV() []byte {
	return []byte(s.write(1, ',', func(c Cell) string {
		if c.Kind != Value {
			return strings.ReplaceAll(c.Text, "\n", " ")
		}
		if n := quantity.NewNumeral(c.Text); n.ValidMarks() == quantity.EitherMark {
			return n.Sign + n.Body + "0" + n.Rest
		}
		return c.Text
	}))
}

func (s *Sheet) write(firstRow int, separator byte, textOf func(Cell) string) string {
	var b strings.Builder
	rest := s.cells
	for row := firstRow; len(rest) > 0; row++ {
		n := 0
		for n < len(rest) && int(rest[n].row) == row {
			n++
		}
		at := 0 // in s.columns
		for _, c := range rest[:n] {
			for ; s.columns[at] < int(c.column); at++ {
				b.WriteByte(separator)
			}
			if c.Kind == Text {
				b.WriteString(`"` + strings.ReplaceAll(textOf(c), `"`, `""`) + `"`)
			} else {
				b.WriteString(textOf(c))
			}
		}
		isComment := n == 1 && at == 0 && strings.HasPrefix(rest[0].Text, "# ")
		for ; n > 0 && !isComment && at < len(s.columns)-1; at++ {
			b.WriteByte(separator)
		}
		b.WriteByte('\n')
		rest = rest[n:]
	}
	return b.String()
}
