package scenario

import (
	"cmp"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/scenario/internal/workbook"
)

// maxNamedColumns bounds the unused columns that the warning of one table names.
const maxNamedColumns = 40

// notesPrefix begins the heading of a column that is unused on purpose.
const notesPrefix = "_"

// warnedCells counts the cells that deserve the same warning, so that the warning is given only
// once.
type warnedCells struct {
	first cell
	count int
}

func (d *warnedCells) note(at cell) {
	if d.count++; d.count == 1 {
		d.first = at
	}
}

// extend adds the cells of later rows.
func (d *warnedCells) extend(later warnedCells) {
	if d.count == 0 {
		d.first = later.first
	}
	d.count += later.count
}

func (t *tableReader) warn(code string, at cell, name string, f *fault) {
	path := t.path
	if name != "" {
		path = join(path, name)
	}
	t.problems.warn(code, t.place(at.Line, max(at.Column, 1)), path, f)
}

// warnOf gives one warning for the cells in d, at the first of them.
func (t *tableReader) warnOf(code string, d warnedCells, name string, f *fault) {
	f.Text += wording.MoreLikeIt(d.count - 1)
	t.warn(code, d.first, name, f)
}

// warnOfTable reviews a table that has been read without problems. It refuses what may have been
// misread, and warns of what was not used.
func (t *tableReader) warnOfTable() {
	t.warnOfSheet()
	if t.lines.count == 0 {
		t.refuseEmpty()
		return
	}
	degrees := t.refuseDegrees()
	for _, c := range t.columns {
		if c.bare.count > 0 && !slices.Contains(degrees, c) {
			t.refuseBare(c)
		}
		if c.assumed.count > 0 {
			t.warnOfAssumedCells(c)
		}
		t.warnOfThousands(c)
		t.warnOfPresence(c)
		if c.percents.count > 0 && c.nonPercents.count > 0 {
			t.warnOf(warning.Refused,
				c.nonPercents, c.name, faultf("write all of them with a percent sign, or none",
					"%s has no percent sign, unlike %s, and is read as a fraction, so that 1 is 100%%",
					quote(c.nonPercents.first.Text), quote(c.percents.first.Text)))
		}
	}
	t.warnOfTotals()
	t.warnOfMapping()
	t.refuseRivalIDs()
	t.warnOfParquet()
	unused, timed := t.checkTimelines(t.unusedColumns())
	t.warnOfColumns(t.refuseLostNumbers(t.refuseSplitTimes(unused)))
	// In a table of one column, an empty line is an empty cell.
	if t.gaps.count > 0 && ((t.field.step > 0 && !timed) || len(t.header.cells) == 1) {
		t.warnOf(warning.Refused,
			t.gaps, "", faultf("fill in the missing value, or remove the line",
				"this empty row is skipped, which moves the later rows up"))
	}
}

// thousandsMark returns the mark that separates thousands in a column, given the decimal mark that
// the column or else the table proves.
func (t *tableReader) thousandsMark(c *column) string {
	if cmp.Or(c.proven, t.proven) == quantity.DecimalComma {
		return "."
	}
	return ","
}

// guessesThousands reports whether a cell was read with a thousands mark although the column would
// also accept the cell as a fraction.
func (t *tableReader) guessesThousands(c *column, text string) bool {
	if !c.numeric() || c.dated || !strings.Contains(text, t.thousandsMark(c)) {
		return false
	}
	n := cellNumeral(text)
	if n.ValidMarks() != quantity.EitherMark || (c.mustBeWhole(n) && !c.converts()) {
		return false
	}
	return t.decimalMark(c, n) != n.AsDecimal()
}

// warnOfThousands names the guess that 12.345 is 12345, unless a cell such as 1.234,5 shows that the
// column separates thousands.
func (t *tableReader) warnOfThousands(c *column) {
	if c.thousands.count == 0 {
		return
	}
	for row := range t.rows {
		n := cellNumeral(c.in(row).Text)
		if c.proven != 0 && n.ValidMarks() == c.proven && strings.Contains(n.Body, t.thousandsMark(c)) {
			return
		}
	}
	text := c.thousands.first.Text
	n := cellNumeral(text)
	read, _ := n.With(t.decimalMark(c, n))
	t.warnOf(warning.AssumedValue,
		c.thousands, c.name, faultf("use one decimal mark in all cells, and none for thousands",
			"%s is read as %s, because other cells use a different decimal mark", quote(text), read))
}

const degreesHelp = "project them to metres, or specify them as lat and lon if the model accepts positions on the earth"

func (f *field) isPlaneAxis() bool { return (f.name == "x" || f.name == "y") && f.measure.Name == "m" }

// refuseDegrees refuses and returns the columns x and y if they have no unit, and hold what may well
// be longitudes and latitudes: numbers up to 180, not all of them whole.
func (t *tableReader) refuseDegrees() []*column {
	axes := slices.DeleteFunc(slices.Clone(t.columns), func(c *column) bool { return !c.isPlaneAxis() || c.bare.count == 0 })
	if len(axes) != 2 {
		return nil
	}
	fractions := false
	for row := range t.rows {
		for _, c := range axes {
			v, _ := t.value(c, c.in(row).Text)
			if x := math.Abs(magnitude(v)); x <= 181 { // AIS has 181 for no position.
				fractions = fractions || x != math.Floor(x)
			} else if !c.isMissing(c.in(row).Text) {
				return nil
			}
		}
	}
	if !fractions {
		return nil
	}
	t.warn(warning.Refused, t.header.cells[axes[0].at], axes[0].name,
		faultf(degreesHelp+`; if they are metres, write the headings "x (m)" and "y (m)"`,
			"the coordinates have no unit, and look like degrees"))
	return axes
}

// noteAssumptions remembers what was assumed to read v from a cell.
func (t *tableReader) noteAssumptions(c *column, at cell, v reflect.Value) {
	if c.unitAssumed && !c.dated && magnitude(v) != 0 { // 0 is the same in every unit.
		if _, rest := quantity.CutNumber("1" + cellNumeral(at.Text).Rest); rest == "" {
			c.bare.note(at)
		}
	}
	if t.assumption(c, at.Text) != nil {
		c.assumed.note(at)
	}
	if t.proven != 0 && t.guessesThousands(c, at.Text) {
		c.thousands.note(at)
	}
	switch {
	case !c.countsPercents():
	case strings.Contains(at.Text, "%"):
		c.percents.note(at)
	case magnitude(v) != 0:
		c.nonPercents.note(at)
	}
}

// countsPercents reports whether a percent sign changes the meaning of a number in the column.
func (c *column) countsPercents() bool {
	mode := c.measure.Percent
	return mode != quantity.NoPercent && mode != quantity.AsPercent && c.unit != "%"
}

// assumption returns what was assumed to read a cell, unless the heading settles it.
func (t *tableReader) assumption(c *column, text string) *fault {
	if c.utc && !t.calendar.isUTC() && !c.dated && strings.Contains(text, ":") {
		return faultf("add the date, or specify start in UTC", "%s has no date, and is not read as UTC", quote(text))
	}
	if c.dated && c.isPointInTime() && (t.calendar.zoned || !t.calendar.given) {
		return nil // This saves parsing each date again.
	}
	if c.unit == "%" || (c.clockUnit == "min" && quantity.IsShortClock(text)) {
		return nil
	}
	mayBeTimeOfDay := t.calendar.startOfDay() > 0 && c.isPointInTime()
	if c.isLength(text) || (c.clockUnit != "" && quantity.IsShortClock(text) && !mayBeTimeOfDay) {
		return nil
	}
	return t.calendar.assumption(c.field, c.order.YearFirst(text))
}

// impliesUnit reports whether the column's name leaves no doubt about the unit of a bare number, as
// mw, range_km and latitude do.
func (f *field) impliesUnit() bool {
	if f.measure.Dimension == quantity.Plain || (f.measure.Compass != "" && f.measure.Name != "rad") {
		return true
	}
	if f.isBearing {
		return true
	}
	list := words(f.name)
	for i := range list {
		ending := strings.Join(list[i:], "_")
		if u, ok := quantity.SpelledUnit(ending); (ok && u.Dimension == f.measure.Dimension && u.Ratio().Cmp(f.measure.Ratio) == 0) ||
			ending == strings.ToLower(f.measure.Name) {
			return true
		}
	}
	return false
}

// unusedColumns returns the indexes of the columns that the model does not declare, without notes,
// those that the mapping or a known export lists, and those that have neither a heading nor values.
func (t *tableReader) unusedColumns() []int {
	var unused []int
	for i, h := range t.header.cells {
		if t.isSpare(i) && !t.header.isExported(i) && !strings.HasPrefix(h.Text, notesPrefix) && (h.Text != "" || t.hasValues[i]) {
			unused = append(unused, i)
		}
	}
	return unused
}

// warnOfColumns warns of unused columns. Each one that resembles a missing column gets its own
// warning, and the rest share one.
func (t *tableReader) warnOfColumns(unused []int) {
	if len(unused) == 0 {
		return
	}
	var missing []string
	meant := t.meantColumns()
	for _, c := range t.columns {
		if c.at >= 0 || t.ofPoints {
			continue
		}
		k := slices.IndexFunc(unused, func(i int) bool { return meant[i] == c })
		if k < 0 {
			k = slices.IndexFunc(unused, func(i int) bool {
				return meant[i] == nil && c.resembles(t.header.cells[i].Text)
			})
		}
		if k < 0 {
			if !t.recorded || !c.isAltitude() { // Ships and cars have none.
				missing = append(missing, c.name)
			}
			continue
		}
		h := t.header.cells[unused[k]]
		f := faultf(fmt.Sprintf("did you mean %q? without that column, its default is used", c.name),
			"the column %s is not used", quote(h.Text))
		if meant[unused[k]] != nil {
			f = t.withProposal(f)
		}
		t.warn(warning.UnknownName, h, "", f)
		unused = slices.Delete(unused, k, k+1)
	}
	if len(unused) == 0 {
		return
	}
	var columns []unusedColumn
	for _, i := range unused {
		name := quote(t.header.cells[i].Text)
		if t.header.cells[i].Text == "" && t.sheet != nil {
			name = workbook.ColumnName(t.sheet.Column(i)) + " (no heading)"
		} else if t.header.cells[i].Text == "" {
			name = fmt.Sprintf("%d (no heading)", i+1)
		}
		columns = append(columns, unusedColumn{t.headingCell(i), name})
	}
	help := "begin a heading with " + notesPrefix + " to keep its column as notes"
	if t.mapping.written != nil {
		help += ", or list it under " + t.mapping.path(ignoreKey)
	}
	if t.ofPoints {
		help = choiceHelp(t.header.cells[unused[0]].Text, "headings", fieldNames(t.field.columns)) + "; " + help
	} else if len(missing) > 0 {
		help = "optional columns that are missing and use their defaults: " + strings.Join(missing, ", ") + "; " + help
	}
	f := faultf(help, "%s", unusedText(columns))
	if t.ofPoints {
		f = t.withProposal(f)
	}
	code := warning.UnusedInput
	mayBeMeant := func(c *column) bool {
		return slices.ContainsFunc(unused, func(i int) bool { return t.isForeign(i) && c.isMeantBy(t.header.cells[i].Text) })
	}
	if slices.ContainsFunc(t.missingColumns(), mayBeMeant) {
		code = warning.UnknownName // It fits several missing columns, so none was proposed.
	}
	t.warn(code, t.header.cells[unused[0]], "", f)
	if code == warning.UnusedInput {
		t.use.Warning = t.problems.warnings[len(t.problems.warnings)-1]
		t.use.Unused = columns
	}
}
