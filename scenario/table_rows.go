package scenario

import (
	"math"
	"reflect"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/feature"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/formats/csvtext"
	"github.com/simnode/simnode/internal/reading/quantity"
)

// ruleMarks are the characters of a horizontal rule.
const ruleMarks = "-:+"

// isDecoration reports whether a row is a comment, a horizontal rule, a header that is repeated
// because files were concatenated, or a hidden row that the mapping leaves out.
func (t *tableReader) isDecoration(row []cell) bool {
	if t.skipsAsHidden(row) {
		return true
	}
	if len(t.header.cells) == 1 {
		return false
	}
	first := row[0].Text
	comment := len(row) != len(t.header.cells) && strings.HasPrefix(first, "#") && (len(row) == 1 || strings.HasPrefix(first, "# "))
	// A lone dash is a value in a table of text, and "no unit" or "nothing" under a number.
	rule := !slices.ContainsFunc(row, func(c cell) bool { return strings.Trim(c.Text, ruleMarks) != "" }) &&
		(len(label(row).Text) > 2 || slices.ContainsFunc(t.columns, func(c *column) bool { return c.numeric() && c.in(row).Text != "" }))
	return comment || rule || slices.EqualFunc(row, t.header.cells, func(a, b cell) bool { return a.Text == b.Text })
}

// checkWidth returns a fault if the cells of a row may not line up with their headings.
func (t *tableReader) checkWidth(row []cell) *fault {
	if t.width == 0 {
		t.width = len(row)
	}
	if len(t.header.cells) > 1 && !row[0].Quoted && strings.HasPrefix(row[0].Text, "# ") {
		return faultf("remove the row or, if it is data, quote its first cell", "the row starts like a comment but has as many cells as the header")
	}
	spills := func(c *column) bool {
		return c.at+1 < len(t.header.cells) && t.header.cells[c.at+1].Text == "" && t.splits(c, row)
	}
	if slices.ContainsFunc(t.columns, spills) {
		return faultf("quote numbers with decimal or thousands commas, or give the column a heading", "a number is followed by digits in a column without a heading")
	}
	help := "quote text that contains commas"
	switch n := len(t.header.cells); {
	case len(row) <= n && csvtext.Filled(t.header.cells[len(row):]) == 0:
		return nil
	case len(row) == 1:
		help = "use the header's separator in every row, and begin a note with #"
	case len(row) < n:
		help = "keep the separators of empty cells"
	case len(row) == t.width && csvtext.Filled(row[n:]) == 0 && (t.count > 1 || !t.splitsNumber(row)):
		return nil // Every row ends with a separator.
	case t.splitsNumber(row):
		help = "quote text with commas and numbers with decimal or thousands commas; if all rows end with a comma, end the header with one too"
	case t.scanner.Separator != ',':
		help = "give every column a heading, and quote text that contains the separator"
	}
	return faultf(help, "the row has %d cells but the header has %d", len(row), len(t.header.cells))
}

// splitsNumber reports whether a row that is too wide may hold a number with an unquoted comma.
func (t *tableReader) splitsNumber(row []cell) bool {
	return slices.ContainsFunc(t.columns, func(c *column) bool { return t.splits(c, row) })
}

// splits reports whether a column's cell and the next may be one number.
func (t *tableReader) splits(c *column, row []cell) bool {
	return t.scanner.Separator == ',' && c.numeric() && c.at >= 0 && c.at+1 < len(row) &&
		!strings.Contains(row[c.at].Text, ".") && quantity.Digits(row[c.at+1].Text) > 0
}

// label returns the first non-empty cell of a row.
func label(row []cell) cell {
	return row[max(slices.IndexFunc(row, func(c cell) bool { return c.Text != "" }), 0)]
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

// isSummary reports whether a row holds totals or a note instead of data. A label alone does not
// decide, since Total is also a name: the numbers have to add up. Doubtful rows are reported.
func (t *tableReader) isSummary(row []cell) bool {
	l := label(row)
	labelled := namesTotal(l.Text)
	isFormula := t.isSumFormula(row)
	mayBeSummary := labelled || isFormula || t.scanner.AtEnd()
	if !mayBeSummary || t.mapping.choice(totalsKey) == noTotals {
		return false
	}
	if t.scanner.AtEnd() && namesMean(l.Text) {
		t.endsWithMeanLabel, t.usedSums = true, true // A draft would lose it.
	}
	name := words(l.Text)
	// SUM in capitals may well be a code.
	bare := labelled && meansTotal(fold(l.Text)) && l.Text != "SUM"
	unnamed := slices.ContainsFunc(t.columns, func(c *column) bool { return c.kind == textField && !c.optional && c.in(row).Text == "" })
	adds := (labelled || (unnamed && row[0].Text == "" && t.scanner.AtEnd())) && t.addsUp(row)
	switch {
	case adds && ((labelled && unnamed) || (bare && t.count > 1 && t.scanner.AtEnd())):
		t.endGroup()
		return true
	case isFormula || t.isNamelessSum(row):
		t.endGroup()
		t.usedSums = true // No draft can end a group.
		t.uses(feature.Totals)
		return true
	case adds && (t.count > 1 || (bare && t.scanner.AtEnd())):
		t.endGroup()
		t.problem(l.Line, l.Column, "", faultf(t.totalHelp(),
			"this looks like a totals row: it contains the sum of the rows above it"))
		return true
	case bare && (t.count == 0 || t.scanner.AtEnd()):
		t.problem(l.Line, l.Column, "", faultf(t.totalHelp(),
			"%s looks like a totals row, but does not contain the sums of the rows above it", quote(l.Text)))
		return true
	case csvtext.Filled(row) == 1 && csvtext.Filled(t.header.cells) > 1 && len(name) > 1 && l.Line > t.nextLine && t.count > 0 && t.scanner.AtEnd():
		t.problem(l.Line, l.Column, "", faultf("remove it or, if it is data, remove the empty row above it",
			"%s looks like a note below the table", quote(l.Text)))
		return true
	case t.count > 1 && t.scanner.AtEnd() && t.mayBeTotal(row):
		t.doubtedLine = row[0].Line
		t.warn(warning.Refused, l, "", faultf(t.totalHelp(),
			"%s may be a total: it contains the sum of the rows above it", quote(l.Text)))
	}
	return false
}

// endGroup begins the rows of the next subtotal.
func (t *tableReader) endGroup() {
	for _, c := range t.columns {
		c.subtotal = 0
	}
}

// addsUp reports whether a number in the row is the sum of its column so far.
func (t *tableReader) addsUp(row []cell) bool {
	return slices.ContainsFunc(t.columns, func(c *column) bool { return t.holdsSum(c, row) })
}

// holdsSum reports whether the row's number in column c is the sum of the column so far.
func (t *tableReader) holdsSum(c *column, row []cell) bool {
	text := c.in(row).Text
	if !c.numeric() || text == "" {
		return false
	}
	t.usedSums = true
	t.surveyMarks()
	// A sum may be out of the range of a single value.
	unbounded, f := *c, *c.field
	f.min = nil
	f.max = nil
	f.above = nil
	unbounded.field = &f
	v, fault := t.number(&unbounded, text)
	x, tolerance := magnitude(v), 0.0
	if c.kind == floatField {
		tolerance = math.Abs(x) / 1e6
	}
	return fault == nil && x != 0 && min(math.Abs(x-c.total), math.Abs(x-c.subtotal)) <= tolerance
}

// mayBeTotal reports whether a row that is not labelled as a total looks like one. A single
// matching sum can be coincidence, so the row also needs a name such as "All towns", or other
// numbers that are all sums or 0.
func (t *tableReader) mayBeTotal(row []cell) bool {
	var names, sums, zeros, others int
	for _, c := range t.columns {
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
		case c.measure.Dimension != quantity.Angle || t.count < 3: // A total may be given a position.
			others++
		}
	}
	return sums > 0 && (hasWord(label(row).Text, "all", "overall", "combined", "whole", "entire") ||
		(names == 1 && others == 0 && (t.count > 2 || sums+zeros > 2)))
}

// magnitude returns a number as a float, and 0 for anything else.
func magnitude(v reflect.Value) float64 {
	switch {
	case v.CanFloat():
		return v.Float()
	case v.CanInt():
		return float64(v.Int())
	case v.CanUint():
		return float64(v.Uint())
	}
	return 0
}
