package scenario

import (
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/scenario/internal/workbook"
)

// This file finds totals that have no such label. The certain ones are skipped. The table is refused
// if a formula or the numbers suggest that a row which has been read as data is a total.

const (
	// manyNumbers is the number of rows whose sum or mean is hardly ever matched by chance.
	manyNumbers = 8
	// exactly is the relative error of a sum of numbers that have all their digits.
	exactly = 1e-6
	// roughly is the relative error of a sum of numbers that were rounded when they were saved.
	roughly = 0.005
	// loosely is the relative error of a mean that was rounded to two digits.
	loosely = 0.05
)

// numberRun describes consecutive numbers of a column.
type numberRun struct {
	sum, largest float64
	count        int
	// nonZero counts the numbers other than 0.
	nonZero int
}

func (r *numberRun) add(x float64) {
	r.sum += x
	r.count++
	if x != 0 {
		r.nonZero++
	}
	if x > r.largest {
		r.largest = x
	}
}

// equals reports whether x is the sum of at least two numbers of the run.
func (r *numberRun) equals(x, tolerance float64) bool {
	return x > r.largest && math.Abs(x-r.sum) < x*tolerance
}

// addsUpTo reports whether x is the sum of the run, and is not also a likely next number of the
// series. For example, 3 is likely after 1, 2, and so is 30 after 5, 10, 15, and so is each number
// of a series that doubles.
func (r *numberRun) addsUpTo(x, tolerance float64) bool {
	return r.equals(x, tolerance) && (x > 2*r.largest || (r.nonZero >= manyNumbers && x < 2*r.largest))
}

// isHalf reports whether a cell is a share of one half. If shares add up to the whole, such a cell
// equals the sum of the others without being a total. A plain 50 counts as a share only under a
// heading that says so.
func (t *tableReader) isHalf(c *column, row []cell) bool {
	x, given := t.amountIn(row, c)
	if !given || c.measure.Dimension != quantity.Plain {
		return false
	}
	heading := t.header.cells[c.at].Text
	inPercent := strings.Contains(heading+c.in(row).Text, "%") ||
		hasWord(heading, "share", "percent", "percentage", "pct", "probability", "weight")
	return x == 0.5 || (x == 50 && inPercent)
}

// totalFinder follows the numbers of a column, and notices those that sum up earlier ones.
type totalFinder struct {
	// all holds the numbers so far, and above those before the latest.
	all, above numberRun
	// group holds the numbers since the last sum.
	group numberRun
	// below holds the numbers after the first.
	below         numberRun
	first, latest float64
	// summed counts the numbers other than 0 that sums have covered.
	summed int
}

// add reports whether x is the sum of all numbers so far, or of those since the last sum.
func (f *totalFinder) add(x float64) (isSum bool) {
	isSum = f.group.addsUpTo(x, exactly) || f.all.addsUpTo(x, exactly)
	if f.all.count == 0 {
		f.first = x
	} else {
		f.below.add(x)
	}
	f.above = f.all
	f.latest = x
	f.all.add(x)
	if isSum {
		f.summed += f.group.nonZero
	}
	// A subtotal that could be a coincidence must not hide those of the later groups.
	if isSum || f.group.equals(x, exactly) {
		f.group = numberRun{}
	} else {
		f.group.add(x)
	}
	return isSum
}

// hasSums reports whether the sums that add has reported are too many for a coincidence.
func (f *totalFinder) hasSums() bool { return f.summed >= manyNumbers }

func (f *totalFinder) startsWithSum() bool {
	return f.below.nonZero >= manyNumbers && f.below.addsUpTo(f.first, exactly)
}

func (f *totalFinder) endsWithSum() bool { return f.above.addsUpTo(f.latest, roughly) }

func (f *totalFinder) endsWithMean() bool {
	return f.above.count >= manyNumbers && f.endsNearMean(exactly)
}

func (f *totalFinder) endsNearMean(tolerance float64) bool {
	return f.latest < f.above.largest && math.Abs(f.latest-f.above.sum/float64(f.above.count)) < f.latest*tolerance
}

func namesMean(label string) bool {
	return hasWord(label, "average", "avg", "mean", "mittelwert", "durchschnitt", "moyenne", "promedio", "gemiddelde")
}

// amountColumns returns the columns whose numbers someone may add up. It returns none if each row
// needs a point in time, which a row of totals lacks.
func (t *tableReader) amountColumns() (amounts []*column) {
	for _, c := range t.columns {
		switch {
		case c.at < 0 || !c.numeric():
		case c.time != "" && !c.optional && !t.ofPoints:
			return nil
		case c.time == "" && !c.dated && !c.isPlaneAxis() && c.measure.Compass == "":
			amounts = append(amounts, c)
		}
	}
	return amounts
}

// dataRows iterates over the rows that have been read as data.
func (t *tableReader) dataRows(yield func([]cell) bool) {
	n := 0
	for row := range t.rows {
		if !t.lines.is(n, row[0].Line) {
			continue
		}
		n++
		if !yield(row) {
			return
		}
	}
}

func (t *tableReader) totalHelp() string {
	return "remove the row or, if it is data, " + t.mapping.addHelp(totalsKey, noTotals)
}

// isSumFormula reports whether a row of a sheet has a formula SUM over its own column, and no number
// that does not sum up its column.
func (t *tableReader) isSumFormula(row []cell) bool {
	if t.sheet == nil || t.ofPoints {
		return false
	}
	hasSum := false
	for _, c := range t.columns {
		at := c.in(row)
		if !c.numeric() || at.Text == "" {
			continue
		}
		origin := t.sheet.At(at.Line, t.sheet.Column(c.at)).Origin
		if !origin.IsSummary() {
			return false
		}
		hasSum = hasSum || origin == workbook.Total
	}
	return hasSum
}

// isNamelessSum reports whether a row is the last, has nothing but the sums of its columns, and lacks
// the name that all rows above it have.
func (t *tableReader) isNamelessSum(row []cell) bool {
	if t.count < 2 || !t.scanner.AtEnd() || t.ofPoints {
		return false
	}
	isOther := func(c *column) bool {
		return c.in(row).Text != "" && (c.time != "" || !t.holdsSum(c, row) || t.isHalf(c, row))
	}
	if slices.ContainsFunc(t.columns, isOther) || !t.addsUp(row) {
		return false
	}
	for i := range min(len(row), len(t.header.cells)) {
		c := t.columnAt(i)
		if row[i].Text == "" && (c == nil || c.kind == textField) && t.isFilledAbove(i, row[0].Line) {
			return true
		}
	}
	return false
}

// isFilledAbove reports whether all rows above a line have a value in cell i.
func (t *tableReader) isFilledAbove(i, line int) bool {
	for row := range t.rows {
		if row[0].Line < line && (i >= len(row) || row[i].Text == "") {
			return false
		}
	}
	return true
}

// warnOfTotals gives one refusal for all rows that look like totals. It reads the table again only
// if the first reading has given it a reason to.
func (t *tableReader) warnOfTotals() {
	if t.mapping.choice(totalsKey) == noTotals {
		return
	}
	amounts := t.amountColumns()
	isSuspect := func(c *column) bool {
		f := &c.totals
		return f.hasSums() || f.startsWithSum() || f.endsWithSum() || f.endsWithMean() || (t.endsWithMeanLabel && f.endsNearMean(loosely))
	}
	if !slices.ContainsFunc(amounts, isSuspect) && (t.sheet == nil || !t.sheet.HasSummaries()) {
		return
	}
	var found warnedCells
	var firstReason string
	finders := make([]totalFinder, len(amounts))
	lastLine := t.lines.of(t.lines.count - 1)
	for row := range t.dataRows {
		at, reason := t.sumIn(row, amounts, finders)
		if row[0].Line == t.lines.of(0) {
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
		t.warnOf(warning.Refused, found, "", faultf(t.totalHelp(),
			"%s may be a total: %s", quote(found.first.Text), firstReason))
	}
}

// summaryFormulaIn returns the first cell that is read and has a formula such as SUM or AVERAGE
// over its own column.
func (t *tableReader) summaryFormulaIn(row []cell) (cell, bool) {
	for _, c := range t.columns {
		at := c.in(row)
		if t.sheet != nil && at.Text != "" && t.sheet.At(at.Line, t.sheet.Column(c.at)).Origin.IsSummary() {
			return at, true
		}
	}
	return cell{}, false
}

// amountIn returns the number that a row has in a column, if any.
func (t *tableReader) amountIn(row []cell, c *column) (x float64, given bool) {
	text := c.in(row).Text
	if c.isMissing(text) {
		return 0, false
	}
	v, fault := t.value(c, text)
	return magnitude(v), fault == nil
}

// sumIn passes a row to the finders of the columns, and returns its first sum. The reason is empty
// if it has none.
func (t *tableReader) sumIn(row []cell, amounts []*column, finders []totalFinder) (at cell, reason string) {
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
func (t *tableReader) firstTotalIn(row []cell, amounts []*column) (at cell, reason string) {
	for _, c := range amounts {
		if c.totals.startsWithSum() && !c.isMissing(c.in(row).Text) && !t.isHalf(c, row) {
			return c.in(row), "it is the sum of the rows below it"
		}
	}
	return cell{}, ""
}

// finalTotalIn returns a sum or a mean in the last row. The sum of a few numbers counts only if the
// row has nothing but sums.
func (t *tableReader) finalTotalIn(row []cell, amounts []*column) (at cell, reason string) {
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
