package scenario

import (
	"cmp"
	"reflect"
	"strings"

	"github.com/simnode/simnode/internal/reading/quantity"
)

// This file notes what was assumed to read a cell. A cellReview reports it.

// noteAssumptions remembers what was assumed to read v from a cell.
func (p *cellParser) noteAssumptions(c *column, at cell, v reflect.Value) {
	if c.unitAssumed && !c.dated && magnitude(v) != 0 { // 0 is the same in every unit.
		if _, rest := quantity.CutNumber("1" + cellNumeral(at.Text).Rest); rest == "" {
			c.bare.note(at)
		}
	}
	if p.assumption(c, at.Text) != nil {
		c.assumed.note(at)
	}
	if p.proven != 0 && p.guessesThousands(c, at.Text) {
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
func (p *cellParser) assumption(c *column, text string) *fault {
	if c.utc && !p.calendar.isUTC() && !c.dated && strings.Contains(text, ":") {
		return faultf("add the date, or specify start in UTC", "%s has no date, and is not read as UTC", quote(text))
	}
	if c.dated && c.isPointInTime() && (p.calendar.zoned || !p.calendar.given) {
		return nil // This saves parsing each date again.
	}
	if c.unit == "%" || (c.clockUnit == "min" && quantity.IsShortClock(text)) {
		return nil
	}
	mayBeTimeOfDay := p.calendar.startOfDay() > 0 && c.isPointInTime()
	if c.isLength(text) || (c.clockUnit != "" && quantity.IsShortClock(text) && !mayBeTimeOfDay) {
		return nil
	}
	return p.calendar.assumption(c.field, c.order.YearFirst(text))
}

// thousandsMark returns the mark that separates thousands in a column, given the decimal mark that
// the column or else the table proves.
func (p *cellParser) thousandsMark(c *column) string {
	if cmp.Or(c.proven, p.proven) == quantity.DecimalComma {
		return "."
	}
	return ","
}

// guessesThousands reports whether a cell was read with a thousands mark although the column would
// also accept the cell as a fraction.
func (p *cellParser) guessesThousands(c *column, text string) bool {
	if !c.numeric() || c.dated || !strings.Contains(text, p.thousandsMark(c)) {
		return false
	}
	n := cellNumeral(text)
	if n.ValidMarks() != quantity.EitherMark || (c.mustBeWhole(n) && !c.converts()) {
		return false
	}
	return p.decimalMark(c, n) != n.AsDecimal()
}
