package scenario

import (
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/formats/csvtext"
)

// A header is one row. This file gives the messages for a table whose headings are in two.

const oneRowHelp = "put all headings in one row, and remove the other row"

// refuseSplitHeader reports a header of several rows, if the row that was taken for the header
// lacks a heading that is needed or has one twice. above holds the rows above that row.
func (t *tableReader) refuseSplitHeader(above [][]cell) (refused bool) {
	if t.parquet != nil || !t.header.isWrong(t.ofPoints) {
		return false
	}
	if t.sheet != nil {
		if merged, ok := t.sheet.MergedOverRows(t.header.cells[0].Line); ok {
			t.problem(merged.Top, t.sheet.Index(merged.Left)+1, "", faultf("unmerge the cells, "+oneRowHelp,
				"the header has more than one row: the heading %s is merged over %v",
				quote(t.sheet.At(merged.Top, merged.Left).Text), merged))
			return true
		}
	}
	ahead := t.scanner
	below, _ := ahead.Next(nil)
	for _, row := range append(slices.Clone(above[max(len(above)-1, 0):]), below) {
		const title = 1 // cell
		if h, ok := t.header.lackedHeadingIn(row); ok && csvtext.Filled(row) > title {
			t.problem(h.Line, h.Column, "", faultf(oneRowHelp,
				"the header has two rows: the heading %s is in %s %d, but others are in %[2]s %[4]d",
				quote(h.Text), t.scanner.LineWord(), h.Line, t.header.cells[0].Line))
			return true
		}
	}
	return false
}

// warnOfHeadingAmongUnits refuses the name of a missing column in the row of units.
func (t *tableReader) warnOfHeadingAmongUnits(units []cell) {
	h, ok := t.header.lackedHeadingIn(units)
	if ok && t.columnAt(slices.Index(units, h)) == nil {
		t.warn(warning.Refused, h, "", faultf("move it up into the row of the other headings",
			"the heading %s is in the row of units, so its column is not used", quote(h.Text)))
	}
}

// warnOfHeadingInFirstRow warns of the name of a missing column in a first row without numbers. The
// lower row of a header has empty cells, where the upper one has the whole heading.
func (t *tableReader) warnOfHeadingInFirstRow(row []cell) {
	h, ok := t.header.lackedHeadingIn(row)
	if ok && csvtext.Filled(row) < csvtext.Filled(t.header.cells) && t.columnAt(slices.Index(row, h)) == nil {
		t.warn(warning.UnknownName, h, "", faultf(oneRowHelp,
			"%s looks like a heading, but its row is read as data, and its column is not used", quote(h.Text)))
	}
}

// mergedHeaderHelp returns advice for a bad row of a sheet that belongs to the header, or "".
func (t *tableReader) mergedHeaderHelp(row []cell) string {
	if t.sheet == nil {
		return ""
	}
	merged, ok := t.sheet.MergedOverRows(t.header.cells[0].Line)
	if !ok || row[0].Line > merged.Bottom {
		return ""
	}
	return fmt.Sprintf("this row belongs to a header that is merged over %v: unmerge the cells, %s", merged, oneRowHelp)
}
