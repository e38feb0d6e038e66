package workbook

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/formats/filetype"
)

// The size of a sheet.
const (
	maxRows    = 1 << 20
	maxColumns = 1 << 14
)

// Range is a rectangle of cells. Rows and columns count from 1, and all four edges belong to it.
type Range struct{ Top, Left, Bottom, Right int }

func wholeSheet() Range { return Range{1, 1, maxRows, maxColumns} }

func (r Range) has(row, column int) bool {
	return r.Top <= row && row <= r.Bottom && r.Left <= column && column <= r.Right
}

// String writes the range as in A3:H40.
func (r Range) String() string { return cellName(r.Top, r.Left) + ":" + cellName(r.Bottom, r.Right) }

// ColumnName returns the letters of a column, counted from 1.
func ColumnName(column int) (letters string) {
	for ; column > 0; column = (column - 1) / 26 {
		letters = string(rune('A'+(column-1)%26)) + letters
	}
	return letters
}

func cellName(row, column int) string { return ColumnName(column) + strconv.Itoa(row) }

// Position names a place in a file, as in feeder.xlsx#Lines!D7 or lines.csv:7:4.
func Position(file string, line, column int) string {
	if _, sheet := filetype.CutSheet(file); sheet != "" {
		return file + "!" + cellName(line, max(column, 1))
	}
	return fmt.Sprintf("%s:%d:%d", file, line, column)
}

// parseCorner reads D7, $D$7, D or 7. What is left out is 0.
func parseCorner(text string) (row, column int, ok bool) {
	text = strings.TrimPrefix(text, "$")
	for text != "" && 'a' <= text[0]|0x20 && text[0]|0x20 <= 'z' && column <= maxColumns {
		column = column*26 + int(text[0]|0x20-'a') + 1
		text = text[1:]
	}
	if text == "" {
		return 0, column, 0 < column && column <= maxColumns
	}
	n, err := strconv.ParseUint(strings.TrimPrefix(text, "$"), 10, 24)
	return int(n), column, err == nil && 0 < n && n <= maxRows && column <= maxColumns
}

// parseRange reads A3:H40. An edge that is left out, as in A3:H, A:H or 3:40, is that of the sheet.
func parseRange(text string) (r Range, ok bool) {
	from, to, _ := strings.Cut(text, ":")
	top, left, okFrom := parseCorner(from)
	bottom, right, okTo := parseCorner(to)
	r = Range{max(top, 1), max(left, 1), bottom, right}
	if bottom == 0 {
		r.Bottom = maxRows
	}
	if right == 0 {
		r.Right = maxColumns
	}
	return r, okFrom && okTo && r.Top <= r.Bottom && r.Left <= r.Right
}
