package scenario

import (
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/formats/csvtext"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/scenario/internal/workbook"
)

// totalRows tells the rows of totals from those of data. The sums so far are in the columns. A
// draft of the reader gets a new one, and is not adopted if that has used the sums.
type totalRows struct {
	header *tableHeader
	body   *tableBody
	cells  *cellParser
	log    *tableLog
	// hasFormulas is sourceFacts.hasSummaries.
	hasFormulas bool
	// usedSums is set once a row has been compared with the sums of the rows above it.
	usedSums bool
	// skippedUnlabelled is set once a row has been skipped for its formula or its numbers alone.
	skippedUnlabelled bool
	// endsWithMeanLabel is set if the last row has a label such as Average.
	endsWithMeanLabel bool
	// doubtedLine is the line of the last row, if isSummary has reported that it may be a total.
	doubtedLine int
}

func newTotalRows(body *tableBody, cells *cellParser, log *tableLog) *totalRows {
	return &totalRows{
		header: body.header, body: body, cells: cells, log: log,
		hasFormulas: body.header.source.facts().hasSummaries,
	}
}

// rowPosition says where a row stands in its table.
type rowPosition struct {
	// above is the number of data rows above it.
	above  int
	isLast bool
	// nextLine is the line after the row above it.
	nextLine int
}

// isSummary reports whether a row holds totals or a note instead of data. A label alone does not
// decide, since Total is also a name: the numbers have to add up. Doubtful rows are reported.
func (t *totalRows) isSummary(row []cell, at rowPosition) bool {
	l := label(row)
	labelled := namesTotal(l.Text)
	isFormula := t.hasFormulas && t.isSumFormula(row)
	mayBeSummary := labelled || isFormula || at.isLast
	if !mayBeSummary || t.header.mapping.choice(totalsKey) == noTotals {
		return false
	}
	if at.isLast && namesMean(l.Text) {
		t.endsWithMeanLabel, t.usedSums = true, true // A draft would lose it.
	}
	name := words(l.Text)
	// SUM in capitals may well be a code.
	bare := labelled && meansTotal(fold(l.Text)) && l.Text != "SUM"
	unnamed := slices.ContainsFunc(t.header.columns, func(c *column) bool { return c.kind == textField && !c.optional && c.in(row).Text == "" })
	adds := (labelled || (unnamed && row[0].Text == "" && at.isLast)) && t.addsUp(row)
	switch {
	case adds && ((labelled && unnamed) || (bare && at.above > 1 && at.isLast)):
		t.endGroup()
		return true
	case isFormula || t.isNamelessSum(row, at):
		t.endGroup()
		t.usedSums = true // No draft can end a group.
		t.skippedUnlabelled = true
		return true
	case adds && (at.above > 1 || (bare && at.isLast)):
		t.endGroup()
		t.log.problem(l.Line, l.Column, "", faultf(t.totalHelp(),
			"this looks like a totals row: it contains the sum of the rows above it"))
		return true
	case bare && (at.above == 0 || at.isLast):
		t.log.problem(l.Line, l.Column, "", faultf(t.totalHelp(),
			"%s looks like a totals row, but does not contain the sums of the rows above it", quote(l.Text)))
		return true
	case csvtext.Filled(row) == 1 && csvtext.Filled(t.header.cells) > 1 && len(name) > 1 && l.Line > at.nextLine && at.above > 0 && at.isLast:
		t.log.problem(l.Line, l.Column, "", faultf("remove it or, if it is data, remove the empty row above it",
			"%s looks like a note below the table", quote(l.Text)))
		return true
	case at.above > 1 && at.isLast && t.mayBeTotal(row, at.above):
		t.doubtedLine = row[0].Line
		t.log.warn(warning.Refused, l, "", faultf(t.totalHelp(),
			"%s may be a total: it contains the sum of the rows above it", quote(l.Text)))
	}
	return false
}

func meansTotal(word string) bool {
	switch word {
	case "total", "totals", "subtotal", "grandtotal", "sum", "summe", "gesamt", "gesamtergebnis", "ergebnis", "totale", "totaal", "итого", "合计", "合計":
		return true
	}
	return false
}

// namesTotal reports whether the label of a row has a word for a total.
func namesTotal(label string) bool {
	letters := 0
	for i := range len(label) {
		if label[i] >= 'A' {
			letters++
		}
	}
	if letters < len("sum") {
		return false // Most labels are numbers or codes.
	}
	for word := range strings.FieldsFuncSeq(strings.ToLower(label), isPunctuation) {
		if meansTotal(word) {
			return true
		}
	}
	return label == "All" // as pandas calls it
}

func namesMean(label string) bool {
	return hasWord(label, "average", "avg", "mean", "mittelwert", "durchschnitt", "moyenne", "promedio", "gemiddelde")
}

func (t *totalRows) totalHelp() string {
	return "remove the row or, if it is data, " + t.header.mapping.addHelp(totalsKey, noTotals)
}

// endGroup begins the rows of the next subtotal.
func (t *totalRows) endGroup() {
	for _, c := range t.header.columns {
		c.subtotal = 0
	}
}

// addsUp reports whether a number in the row is the sum of its column so far.
func (t *totalRows) addsUp(row []cell) bool {
	return slices.ContainsFunc(t.header.columns, func(c *column) bool { return t.holdsSum(c, row) })
}

// holdsSum reports whether the row's number in column c is the sum of the column so far.
func (t *totalRows) holdsSum(c *column, row []cell) bool {
	text := c.in(row).Text
	if !c.numeric() || text == "" {
		return false
	}
	t.usedSums = true
	t.cells.surveyMarks()
	// A sum may be out of the range of a single value.
	unbounded, f := *c, *c.field
	f.min = nil
	f.max = nil
	f.above = nil
	unbounded.field = &f
	v, fault := t.cells.number(&unbounded, text)
	x, tolerance := magnitude(v), 0.0
	if c.kind == floatField {
		tolerance = math.Abs(x) / 1e6
	}
	return fault == nil && x != 0 && min(math.Abs(x-c.total), math.Abs(x-c.subtotal)) <= tolerance
}

// mayBeTotal reports whether a row that is not labelled as a total looks like one. A single
// matching sum can be coincidence, so the row also needs a name such as "All towns", or other
// numbers that are all sums or 0.
func (t *totalRows) mayBeTotal(row []cell, above int) bool {
	var names, sums, zeros, others int
	for _, c := range t.header.columns {
		switch text := c.in(row).Text; {
		case text == "" || c.time != "":
		case !c.numeric():
			names++
		case (c.isPlaneAxis() || c.measure.Compass != "") && t.holdsSum(c, row):
			// The last corner of a square is the sum of the others.
		case t.holdsSum(c, row) && !t.isHalf(c, row):
			sums++
		case !strings.ContainsAny(text, "123456789"):
			zeros++
		case c.measure.Dimension != quantity.Angle || above < 3: // A total may be given a position.
			others++
		}
	}
	return sums > 0 && (hasWord(label(row).Text, "all", "overall", "combined", "whole", "entire") ||
		(names == 1 && others == 0 && (above > 2 || sums+zeros > 2)))
}

// isSumFormula reports whether a row of a sheet has a formula SUM over its own column, and no
// number that does not sum up its column.
func (t *totalRows) isSumFormula(row []cell) bool {
	if t.header.purpose == ofPoints {
		return false
	}
	hasSum := false
	for _, c := range t.header.columns {
		at := c.in(row)
		if !c.numeric() || at.Text == "" {
			continue
		}
		origin := c.origin(at)
		if !origin.IsSummary() {
			return false
		}
		hasSum = hasSum || origin == workbook.Total
	}
	return hasSum
}

// isNamelessSum reports whether a row is the last, has nothing but the sums of its columns, and
// lacks the name that all rows above it have.
func (t *totalRows) isNamelessSum(row []cell, at rowPosition) bool {
	if at.above < 2 || !at.isLast || t.header.purpose == ofPoints {
		return false
	}
	isOther := func(c *column) bool {
		return c.in(row).Text != "" && (c.time != "" || !t.holdsSum(c, row) || t.isHalf(c, row))
	}
	if slices.ContainsFunc(t.header.columns, isOther) || !t.addsUp(row) {
		return false
	}
	for i := range min(len(row), len(t.header.cells)) {
		c := t.header.columnAt(i)
		if row[i].Text == "" && (c == nil || c.kind == textField) && t.body.isFilledAbove(i, row[0].Line) {
			return true
		}
	}
	return false
}

// isHalf reports whether a cell is a share of one half. If shares add up to the whole, such a cell
// equals the sum of the others without being a total. A plain 50 counts as a share only under a
// heading that says so.
func (t *totalRows) isHalf(c *column, row []cell) bool {
	x, given := t.amountIn(row, c)
	if !given || c.measure.Dimension != quantity.Plain {
		return false
	}
	heading := t.header.cells[c.at].Text
	inPercent := strings.Contains(heading+c.in(row).Text, "%") ||
		hasWord(heading, "share", "percent", "percentage", "pct", "probability", "weight")
	return x == 0.5 || (x == 50 && inPercent)
}

// amountIn returns the number that a row has in a column, if any.
func (t *totalRows) amountIn(row []cell, c *column) (x float64, given bool) {
	text := c.in(row).Text
	if c.isMissing(text) {
		return 0, false
	}
	v, fault := t.cells.value(c, text)
	return magnitude(v), fault == nil
}
