package scenario

import (
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/reading/quantity"
)

// The table is refused if a formula or the numbers suggest that a row which has been read as data
// is a total.

// review gives one refusal for all rows that look like totals. It reads the table again only
// if the first reading has given it a reason to.
func (t *totalRows) review(data *rowLines) {
	if t.header.mapping.choice(totalsKey) == noTotals {
		return
	}
	amounts := t.header.amountColumns()
	isSuspect := func(c *column) bool {
		f := &c.totals
		return f.hasSums() || f.startsWithSum() || f.endsWithSum() || f.endsWithMean() || (t.endsWithMeanLabel && f.endsNearMean(loosely))
	}
	if !slices.ContainsFunc(amounts, isSuspect) && !t.hasFormulas {
		return
	}
	var found warnedCells
	var firstReason string
	finders := make([]totalFinder, len(amounts))
	lastLine := data.of(data.count - 1)
	for row := range t.body.dataRows(data) {
		at, reason := t.sumIn(row, amounts, finders)
		if row[0].Line == data.of(0) {
			at, reason = t.firstTotalIn(row, amounts)
		}
		if reason == "" && row[0].Line == lastLine {
			at, reason = t.finalTotalIn(row, amounts)
		}
		if formula, ok := t.summaryFormulaIn(row); ok {
			at, reason = formula, "its formula sums up other rows"
		}
		if reason == "" || row[0].Line == t.doubtedLine {
			continue
		}
		if found.note(at); found.count == 1 {
			firstReason = reason
		}
	}
	if found.count > 0 {
		t.log.warnOf(warning.Refused, found, "", faultf(t.totalHelp(),
			"%s may be a total: %s", quote(found.first.Text), firstReason))
	}
}

// amountColumns returns the columns whose numbers someone may add up. It returns none if each row
// needs a point in time, which a row of totals lacks.
func (h *tableHeader) amountColumns() (amounts []*column) {
	for _, c := range h.columns {
		switch {
		case c.at < 0 || !c.numeric():
		case c.time != "" && !c.optional && h.purpose != ofPoints:
			return nil
		case c.time == "" && !c.dated && !c.isPlaneAxis() && c.measure.Compass == "":
			amounts = append(amounts, c)
		}
	}
	return amounts
}

// summaryFormulaIn returns the first cell that is read and has a formula such as SUM or AVERAGE
// over its own column.
func (t *totalRows) summaryFormulaIn(row []cell) (cell, bool) {
	for _, c := range t.header.columns {
		at := c.in(row)
		if at.Text != "" && c.origin(at).IsSummary() {
			return at, true
		}
	}
	return cell{}, false
}

// sumIn passes a row to the finders of the columns, and returns its first sum. The reason is empty
// if it has none.
func (t *totalRows) sumIn(row []cell, amounts []*column, finders []totalFinder) (at cell, reason string) {
	for i, c := range amounts {
		if !c.totals.hasSums() {
			continue
		}
		if x, given := t.amountIn(row, c); given && finders[i].add(x) && reason == "" && !t.isHalf(c, row) {
			at, reason = c.in(row), "it is the sum of rows above it"
		}
	}
	return at, reason
}

// firstTotalIn returns a cell of the first row that is the sum of all other rows, if there is one.
func (t *totalRows) firstTotalIn(row []cell, amounts []*column) (at cell, reason string) {
	for _, c := range amounts {
		if c.totals.startsWithSum() && !c.isMissing(c.in(row).Text) && !t.isHalf(c, row) {
			return c.in(row), "it is the sum of the rows below it"
		}
	}
	return cell{}, ""
}

// finalTotalIn returns a sum or a mean in the last row. The sum of a few numbers counts only if the
// row has nothing but sums.
func (t *totalRows) finalTotalIn(row []cell, amounts []*column) (at cell, reason string) {
	const isSum = "it is the sum of the rows above it"
	hasOthers := false
	for _, c := range amounts {
		x, _ := t.amountIn(row, c)
		switch f := &c.totals; {
		case x == 0:
		case t.isHalf(c, row):
			hasOthers = true
		case f.endsWithSum() && f.above.nonZero >= manyNumbers:
			return c.in(row), isSum
		case f.endsWithMean() && hasManyDigits(c.in(row).Text), t.endsWithMeanLabel && f.endsNearMean(loosely):
			return c.in(row), "it is the mean of the rows above it"
		case f.above.addsUpTo(x, exactly):
			at, reason = c.in(row), isSum
		case !f.above.equals(x, exactly):
			hasOthers = true
		}
	}
	if hasOthers {
		return cell{}, ""
	}
	return at, reason
}

// hasManyDigits reports whether a number has at least two decimals and three significant digits. A
// rounder number is often the mean of its column by chance.
func hasManyDigits(text string) bool {
	n := cellNumeral(text)
	mark := "."
	if n.ValidMarks() == quantity.DecimalComma || !strings.Contains(n.Body, ".") {
		mark = ","
	}
	whole, fraction, _ := strings.Cut(n.Body, mark)
	fraction = strings.TrimRight(fraction, "0")
	return len(fraction) >= 2 && len(strings.TrimLeft(whole+fraction, "0")) >= 3
}
