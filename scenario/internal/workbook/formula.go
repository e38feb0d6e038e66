package workbook

import (
	"regexp"
	"strings"
)

// This file finds the formulas that sum up their own column, such as =SUM(A2:A41) in A42.

// Origin says where the value of a cell comes from.
type Origin uint8

const (
	// Typed is a value without a formula.
	Typed Origin = iota
	// Formula is the result of a formula that is no Summary.
	Formula
	// Summary is a mean, a count or the like of other cells in the same column.
	Summary
	// Total is a Summary whose formula is just one call that adds the cells up.
	Total
)

// IsSummary reports whether the origin is Summary or Total.
func (o Origin) IsSummary() bool { return o == Summary || o == Total }

// formula is the element f of a cell.
type formula struct {
	// text is empty if the cell shares the formula of an earlier one.
	text []byte
	// group is the same for the cells that share a formula, and otherwise empty.
	group string
	// cells is the range of the group, in its first cell.
	cells string
}

// A file has the English names of functions, whatever the language of its spreadsheet.
const statistics = `SUM|SUBTOTAL|AGGREGATE|AVERAGE|GEOMEAN|HARMEAN|TRIMMEAN|MEDIAN|MODE|MIN|MAX|` +
	`COUNT|STDEV|VAR|PERCENTILE|QUARTILE`

const cellPattern = `\$?[A-Z]{1,3}\$?\d+`

var (
	// statistic matches a formula that begins with a statistic, perhaps inside ROUND or the like.
	// The remaining share =1-SUM(B2:B5) is data.
	statistic = regexp.MustCompile(`^\+?(?:[\w.]*\()*(?:_XLFN\.)?(?:` + statistics + `)[\w.]*\(`)
	addition  = regexp.MustCompile(`^\+?` + cellPattern + `(?:\+` + cellPattern + `)+$`)
	plainSum  = regexp.MustCompile(`(?i)^\+?(?:SUM\(|SUBTOTAL\((?:9|109),)[^()]*\)$`)
	// tableTotal matches what Excel writes into the totals row of a table.
	tableTotal = regexp.MustCompile(`^SUBTOTAL\(\d+,[^\[\]]*\[[^\[\]@]+\]\)$`)
	// reference has the groups: the mark of another sheet, the first cell, and the last cell.
	reference = regexp.MustCompile(`(!?)\$?\b(` + cellPattern + `)(?::(` + cellPattern + `))?\b`)
)

// summary is a formula that sums up cells of its own column.
type summary struct {
	// row is the row of the formula.
	row int
	// shape is the formula without its references.
	shape string
	// bottom is the last row that the formula sums up, or 0 in the totals row of a table.
	bottom int
	// index is the place of the formula's cell in Sheet.cells, or -1.
	index int
}

// parseSummary returns nil unless a formula sums up several cells of its column, which lie all
// above it or all below it, and takes nothing from its own row.
func parseSummary(text string, row, column int) *summary {
	text = strings.ToUpper(strings.ReplaceAll(text, " ", ""))
	if tableTotal.MatchString(text) {
		return &summary{row: row, shape: text}
	}
	if !statistic.MatchString(text) && !addition.MatchString(text) {
		return nil
	}
	top, bottom := maxRows, 0
	hasRange := false
	for _, g := range reference.FindAllStringSubmatch(text, -1) {
		last := g[3]
		if last == "" {
			last = g[2]
		}
		cells, ok := parseRange(g[2] + ":" + last)
		switch {
		case !ok || g[1] != "":
		case cells.has(row, cells.Left):
			return nil
		case cells.has(cells.Top, column):
			top = min(top, cells.Top)
			bottom = max(bottom, cells.Bottom)
			hasRange = hasRange || g[3] != ""
		}
	}
	isAround := top < row && row < bottom
	if isAround || (!hasRange && top >= bottom) {
		return nil
	}
	return &summary{row: row, shape: reference.ReplaceAllString(text, ""), bottom: bottom}
}

// continues reports whether s is an earlier formula that has been filled down by one row. Such
// formulas compute a series of data, as =MAX(A$2:A7)+1 does.
func (s *summary) continues(earlier *summary) bool {
	return earlier != nil && s.row == earlier.row+1 && s.bottom == earlier.bottom+1 &&
		s.shape == earlier.shape
}

// summaryFinder tells the origins of the cells of a sheet, which it must be given in order.
type summaryFinder struct {
	// latest holds the latest summary of each column.
	latest map[int]*summary
	// groups holds the origin of each group of cells that share a summary.
	groups map[string]Origin
}

// originOf returns the origin of a cell with a formula. The cell is about to be appended to cells
// if isKept is set. An earlier one of cells may turn out to be no summary.
func (sf *summaryFinder) originOf(f *formula, row, column int, cells []Cell, isKept bool) Origin {
	if len(f.text) == 0 && sf.groups[f.group].IsSummary() {
		return sf.groups[f.group]
	}
	if shared, ok := parseRange(f.cells); ok && shared.Top < shared.Bottom {
		return Formula // It has been filled down.
	}
	s := parseSummary(string(f.text), row, column)
	if s == nil {
		return Formula
	}
	s.index = -1
	if isKept {
		s.index = len(cells)
	}
	earlier := sf.latest[column]
	sf.latest[column] = s
	if s.continues(earlier) {
		if earlier.index >= 0 {
			cells[earlier.index].Origin = Formula
		}
		return Formula
	}
	origin := Summary
	if plainSum.Match(f.text) {
		origin = Total
	}
	if f.group != "" {
		sf.groups[f.group] = origin
	}
	return origin
}
