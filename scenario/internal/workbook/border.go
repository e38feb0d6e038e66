package workbook

import "slices"

// A spreadsheet does not extend a name when cells are typed next to its range, and a scenario does
// not show where that range ends. So the cells that adjoin a named range are kept for warnings.

// maxHeaderDepth is the number of rows at the top of a range among which its header may be.
const maxHeaderDepth = 128

// selection is the range that is read.
type selection struct {
	Range
	// name is that of a named range or an Excel table, and otherwise empty.
	name string
	// totalsRows is the number of rows below the range that hold the totals of an Excel table.
	totalsRows int
}

// border holds cells outside a named range.
type border struct {
	selection
	// beside holds the cells to the left and right of the first rows.
	beside []Cell
	// below holds the rows under the range, up to the first empty one.
	below [][]Cell
}

// wants reports whether add would keep a cell outside the range.
func (b *border) wants(row, column int) bool {
	if b.name == "" || row < b.Top {
		return false
	}
	if row <= b.Bottom {
		return row < b.Top+maxHeaderDepth
	}
	depth := row - b.Bottom - b.totalsRows
	return b.has(b.Top, column) && depth > 0 && depth <= len(b.below)+1
}

func (b *border) add(c Cell) {
	if c.Row() <= b.Bottom {
		b.beside = append(b.beside, c)
		return
	}
	depth := c.Row() - b.Bottom - b.totalsRows
	if depth > len(b.below) {
		b.below = append(b.below, nil)
	}
	b.below[depth-1] = append(b.below[depth-1], c)
}

// RangeName returns the name of the named range or the Excel table that was chosen, and its cells.
// The name is empty for any other choice.
func (s *Sheet) RangeName() (string, Range) { return s.border.name, s.border.Range }

// RowsBelow returns the rows between a named range and the next empty row, without their empty
// cells and without the totals row of an Excel table.
func (s *Sheet) RowsBelow() [][]Cell { return s.border.below }

// CellsBeside returns the cells that continue one of the first rows of a named range to the left
// or right, up to the next empty cell.
func (s *Sheet) CellsBeside(row int) (cells []Cell) {
	b := &s.border
	inRow := slices.DeleteFunc(slices.Clone(b.beside), func(c Cell) bool { return c.Row() != row })
	left, right := b.Left, b.Right
	for _, c := range slices.Backward(inRow) {
		if c.Column() == left-1 {
			cells = append(cells, c)
			left--
		}
	}
	for _, c := range inRow {
		if c.Column() == right+1 {
			cells = append(cells, c)
			right++
		}
	}
	return cells
}
