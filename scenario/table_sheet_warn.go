package scenario

import (
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/scenario/internal/workbook"
)

// sheetReview refuses what the chosen cells of a sheet do not show: that their formulas are out of
// date, or that their named range has been outgrown.
type sheetReview struct {
	*workbook.Sheet
	// header is the row of the headings.
	header int
	// isRead reports whether the value of a cell is used.
	isRead func(workbook.Cell) bool
	// wouldRead reports whether a column with that heading would be used.
	wouldRead func(heading string) bool
	path      string
	to        *problemList
}

func (s *sheetSource) review(h *tableHeader, data *rowLines, log *tableLog) {
	used := map[int]bool{}
	for _, c := range h.columns {
		if c.at >= 0 {
			used[s.sheet.Column(c.at)] = true
		}
	}
	r := sheetReview{Sheet: s.sheet, header: h.cells[0].Line, path: log.path, to: log.problems}
	r.isRead = func(c workbook.Cell) bool { return used[c.Column()] && data.has(c.Row()) }
	r.wouldRead = func(heading string) bool {
		return !strings.HasPrefix(heading, notesPrefix) && slices.ContainsFunc(h.columns, func(c *column) bool {
			found, _, _ := h.headings(c.field, []cell{{Text: heading}})
			return c.at < 0 && (len(found) > 0 || c.resembles(heading))
		})
	}
	r.review()
}

// warnOfWholeSheet reviews a sheet for a reader that may use any cell.
func warnOfWholeSheet(sheet *workbook.Sheet, path string, to *problemList) {
	r := sheetReview{Sheet: sheet, header: sheet.FirstRow(), path: path, to: to}
	r.isRead = func(workbook.Cell) bool { return true }
	r.wouldRead = func(heading string) bool { return !namesTotal(heading) }
	r.review()
}

func (r *sheetReview) review() {
	r.warnOfStaleFormulas()
	r.warnOfRowsBelow()
	r.warnOfColumnsBeside()
}

// refuse gives one refusal at the first of some cells, if there are any.
func (r *sheetReview) refuse(cells []workbook.Cell, f *fault) {
	if len(cells) == 0 {
		return
	}
	f.Text += wording.MoreLikeIt(len(cells) - 1)
	r.to.warn(warning.Refused, place{File: r.Name, Line: cells[0].Row(), Column: cells[0].Column()}, r.path, f)
}

func (r *sheetReview) warnOfStaleFormulas() {
	stale := slices.DeleteFunc(r.StaleCells(), func(c workbook.Cell) bool { return !r.isRead(c) })
	r.refuse(stale, faultf("open the workbook in a spreadsheet, recalculate all formulas and save it",
		"the workbook asks to be recalculated, so the stored value of this formula may be out of date"))
}

// warnOfRowsBelow passes over totals and comments, which a range leaves out for a good reason.
func (r *sheetReview) warnOfRowsBelow() {
	var rows []workbook.Cell
	for _, row := range r.RowsBelow() {
		isSummary := slices.ContainsFunc(row, func(c workbook.Cell) bool { return c.Origin.IsSummary() })
		if !isSummary && !meansTotal(fold(row[0].Text)) && !strings.HasPrefix(row[0].Text, "# ") {
			rows = append(rows, row[0])
		}
	}
	r.warnOfOutside(rows, "row", "below")
}

func (r *sheetReview) warnOfColumnsBeside() {
	headings := slices.DeleteFunc(r.CellsBeside(r.header), func(c workbook.Cell) bool { return !r.wouldRead(c.Text) })
	r.warnOfOutside(headings, "column", "beside")
}

func (r *sheetReview) warnOfOutside(cells []workbook.Cell, what, where string) {
	name, area := r.RangeName()
	help := fmt.Sprintf("extend the range in the spreadsheet or, if the %s does not belong to it, "+
		"leave an empty %[1]s between them, or name the cells, as in %q", what, fmt.Sprint(r.Name, "!", area))
	r.refuse(cells,
		faultf(help, "this %s is not read, since it lies %s the range %s, which is %v", what, where, quote(name), area))
}
