package scenario

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/units"
	"github.com/simnode/simnode/internal/formats/csvtext"
	"github.com/simnode/simnode/internal/reading/quantity"
)

// This file gives the columns the units that the header states.

// setUnit makes name, which is written in h, the unit of the column's bare numbers.
func (b *headingBinder) setUnit(c *column, h cell, name string) {
	switch earlier := c.unit; {
	case name == units.Blank:
		b.log.problem(h.Line, h.Column, c.name, c.measure.BlankFlaw(c.name+" ("+name+")"))
	case !c.takeUnit(name):
		b.log.problem(h.Line, h.Column, c.name, faultf(fmt.Sprintf("convert the values if necessary and name the column just %q; %s", c.name, c.cellHelp()),
			"the heading %s specifies the unit %s, which cannot be converted to this column's unit", quote(h.Text), quote(name)))
	case earlier != "" && earlier != c.unit:
		b.log.problem(h.Line, h.Column, c.name, faultf("keep one", "the header specifies two units, %s and %s", earlier, c.unit))
	}
}

// takeUnit is setUnit, and reports whether the unit suits the column.
func (c *column) takeUnit(name string) bool {
	u, known := c.headingUnit(name)
	switch clock := clockFormatUnit(name); {
	case name == "", c.measure.Own() && name == c.measure.Name:
	case c.tag.Get("any_unit") == "yes":
		c.writtenUnit = name
	case c.measure.Name == "" && isCounted(name), c.isNamedRate(name):
	case slices.Contains([]string{"UTC", "GMT", "Z"}, strings.ToUpper(name)) && c.measure.Dimension == quantity.Duration:
		c.utc = true
	case clock != "" && c.measure.Dimension == quantity.Duration:
		c.clockUnit = clock
	case !known || u.Dimension != c.measure.Dimension:
		return false
	default:
		c.setKnownUnit(u)
	}
	return true
}

// isCounted reports whether the unit in a heading merely names what a plain number counts.
func isCounted(unit string) bool {
	const nouns = "veh vehicles cars trips people persons staff pcs pieces count number"
	return slices.Contains(strings.Fields(nouns), strings.ToLower(unit))
}

func (c *column) setKnownUnit(u quantity.Unit) {
	c.unit = u.Name
	if u.Name == "h" || u.Name == "min" {
		c.clockUnit = u.Name
	}
}

// setMappedUnit sets the unit of a column from its heading h and from the unit that the mapping
// gives, if any. The mapping overrules only brackets that hold no known unit.
func (b *headingBinder) setMappedUnit(c *column, h cell, given string) {
	if !c.numeric() {
		return
	}
	unit, isSure := c.unitIn(h.Text)
	given = c.rateUnit(given)
	own, known := c.headingUnit(unit)
	other, _ := c.headingUnit(given)
	e := b.header.renamings[c.at].entry
	switch {
	case given == units.Blank:
		b.mappingProblem(e.Value.At, headingsKey, c.measure.BlankFlaw(e.Value.Text))
	case given != "" && known && isSure && own != other && !c.isNamedRate(unit):
		b.mappingProblem(e.Value.At, headingsKey,
			faultf("leave the unit out here, since the values are converted",
				"the heading %s has the unit %s, not %s", quote(h.Text), own.Name, given))
	case given == noUnit && c.measure.Name == "":
	case given != "":
		if !c.takeUnit(given) {
			b.mappingProblem(e.Value.At, headingsKey,
				faultf(c.cellHelp(), "%s cannot be converted to the unit of %q", quote(given), c.name))
		}
	case !c.takeUnit(unit):
		help := c.cellHelp()
		if !known || c.namedPeriods() != nil {
			help = b.unknownUnitHelp(c, unit)
		}
		b.mappingProblem(e.Value.At, headingsKey, faultf(help,
			"the heading %s specifies the unit %s, which cannot be converted to the unit of %q",
			quote(h.Text), quote(unit), c.name))
	}
}

// unknownUnitHelp shows no unit to copy, since that would relabel the numbers and not convert them.
func (b *headingBinder) unknownUnitHelp(c *column, unit string) string {
	for _, other := range b.header.columns {
		if other.isNamedRate(unit) {
			return fmt.Sprintf("did you mean the column %q?", other.name)
		}
	}
	target := cmp.Or(c.measure.Name, "plain numbers")
	if periods := c.namedPeriods(); periods != nil {
		target = "1/" + strings.Join(periods, "/")
	}
	return fmt.Sprintf("convert its numbers to %s in the table; if the brackets hold no unit, write "+
		"the unit of the numbers here, as \"%s (%s)\", and %s", target, c.name, units.Blank, c.measure.BlankHelp())
}

// readUnitRow consumes a row of units below the header, if there is one.
func (b *headingBinder) readUnitRow() {
	ahead := b.scanner
	row, _ := ahead.Next(nil)
	row = b.body.translate(row)
	found := false
	for _, c := range b.header.columns {
		name := bareUnit(c.in(row).Text)
		if !c.numeric() || name == "" {
			continue
		}
		u, known := c.headingUnit(name)
		if !known && quantity.NewNumeral(name).Body != "" {
			return
		}
		if known && name[0] == '1' && b.continuesAsData(c, row, ahead) {
			continue
		}
		found = found || (known && c.tag.Get("any_unit") == "yes")
		found = found || (known && u.Dimension == c.measure.Dimension) || name == c.measure.Name
	}
	if !found {
		b.warnOfHeadingInFirstRow(row)
		return
	}
	b.scanner = ahead
	b.warnOfHeadingAmongUnits(row)
	for _, c := range b.header.columns {
		h := c.in(row)
		if c.numeric() {
			b.setUnit(c, h, bareUnit(h.Text))
		}
	}
}

// continuesAsData reports whether the 1/h in the first row of a column is a rate rather than the
// unit of the rows below: there are none, or the next is as full and has a unit of its own.
func (b *headingBinder) continuesAsData(c *column, first []cell, rest csvtext.Scanner) bool {
	next, _ := rest.Next(nil)
	next = b.body.translate(next)
	n := cellNumeral(c.in(next).Text)
	_, unit := quantity.CutNumber("1" + n.Rest)
	hasUnit := n.Body != "" && unit != ""
	return len(next) == 0 || (hasUnit && csvtext.Filled(first) >= csvtext.Filled(next))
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
