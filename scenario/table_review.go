package scenario

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/base/units"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/scenario/internal/yamltree"
)

// review looks over a table that has been read without problems. It refuses what may have been
// misread, and warns of what was not used.
func (t *tableReader) review() {
	t.header.source.review(t.header, &t.lines, t.log)
	if t.lines.count == 0 {
		t.log.warn(warning.Refused, t.header.cells[0], "",
			faultf("add the rows or, if there are none, leave the table out; was it exported with a filter on?",
				"the table has a header but no rows"))
		return
	}
	cells := cellReview{header: t.header, body: t.body, cells: t.cells, log: t.log}
	ids := idReview{header: t.header, body: t.body, log: t.log}
	steps := stepReview{header: t.header, body: t.body, calendar: t.calendar, log: t.log, step: t.field.step}
	columns := unusedReview{header: t.header, body: t.body, times: t.times(), proposals: t.proposals, log: t.log}

	cells.review()
	t.totals.review(&t.lines)
	columns.warnOfMapping()
	ids.refuseRivalIDs()
	unused, timed := steps.checkTimelines(t.header.unusedColumns(), &t.lines)
	t.use = columns.review(unused)
	if t.field.offersUnread() {
		t.use.Unread = t.body.unreadColumns(&t.lines)
	}
	// In a table of one column, an empty line is an empty cell.
	if t.gaps.count > 0 && ((t.field.step > 0 && !timed) || len(t.header.cells) == 1) {
		t.log.warnOf(warning.Refused,
			t.gaps, "", faultf("fill in the missing value, or remove the line",
				"this empty row is skipped, which moves the later rows up"))
	}
}

// cellReview reports what was assumed to read the cells of a table. It refuses the numbers that
// could be read only under an assumption.
type cellReview struct {
	header *tableHeader
	body   *tableBody
	cells  *cellParser
	log    *tableLog
}

func (r *cellReview) review() {
	degrees := r.refuseDegrees()
	for _, c := range r.header.columns {
		if c.bare.count > 0 && !slices.Contains(degrees, c) {
			r.refuseBare(c)
		}
		if c.assumed.count > 0 {
			r.warnOfAssumedCells(c)
		}
		r.warnOfThousands(c)
		r.warnOfPresence(c)
		if c.percents.count > 0 && c.nonPercents.count > 0 {
			r.log.warnOf(warning.Refused,
				c.nonPercents, c.name, faultf("write all of them with a percent sign, or none",
					"%s has no percent sign, unlike %s, and is read as a fraction, so that 1 is 100%%",
					quote(c.nonPercents.first.Text), quote(c.percents.first.Text)))
		}
	}
}

// refuseBare refuses the numbers of a column for which nothing gives a unit.
func (r *cellReview) refuseBare(c *column) {
	mapping := r.header.mapping
	heading := yamltree.Quote(r.header.cells[c.at].Text)
	withBlank := c.name + " (" + units.Blank + ")"
	help := fmt.Sprintf("write the unit of the numbers in the cells or in the heading, as in %q", withBlank)
	if mapping.key != "" && r.header.renamings[c.at].entry == nil {
		help += "; to leave the file as it is, " + mapping.addHelp(headingsKey, fmt.Sprintf("{%s: %s}", heading, withBlank))
	} else if mapping.key != "" {
		help = fmt.Sprintf("write the unit of the numbers under %s, as in `%s: %s`", mapping.path(headingsKey), heading, withBlank)
	}
	help += "; " + c.measure.BlankHelp()
	if c.isPointInTime() && isSerialDate(c.bare.first.Text) {
		help = "if these are a spreadsheet's dates, give the cells the format of a date; otherwise " + help
	}
	if r.header.purpose == ofParam && c.isPlaneAxis() { // A Go model's space is in metres, and so are projected maps.
		r.log.warnOf(warning.AssumedUnit, c.bare, c.name,
			faultf(help, "%s has no unit and is read in m", quote(c.bare.first.Text)))
		return
	}
	r.log.warnOf(warning.Refused, c.bare, c.name,
		faultf(help, "%s has no unit, and would be read in %s", quote(c.bare.first.Text), c.measure.Name))
}

// isSerialDate reports whether a number is how spreadsheets store a date from 1982 to 2064.
func isSerialDate(text string) bool {
	days, err := strconv.ParseFloat(strings.Replace(text, ",", ".", 1), 64)
	return err == nil && days >= 30_000 && days < 60_000
}

// warnOfAssumedCells reports what was assumed about the cells of a column. It refuses a duration
// such as 1:30, which has two meanings.
func (r *cellReview) warnOfAssumedCells(c *column) {
	text := strings.TrimSpace(c.assumed.first.Text)
	assumed := r.cells.assumption(c, text)
	code := c.assumptionCode(text, assumed)
	if assumed.Refuses {
		assumed.Help += "; " + cmp.Or(c.tag.Get("clock_help"), "under a heading with the unit (s), all times count from the start")
	}
	if c.measure.Dimension == quantity.Duration && c.time == "" && quantity.IsShortClock(text) {
		code = warning.Refused
	}
	r.log.warnOf(code, c.assumed, c.name, assumed)
}

// warnOfThousands names the guess that 12.345 is 12345, unless a cell such as 1.234,5 shows that
// the column separates thousands.
func (r *cellReview) warnOfThousands(c *column) {
	if c.thousands.count == 0 {
		return
	}
	for row := range r.body.rows {
		n := cellNumeral(c.in(row).Text)
		if c.proven != 0 && n.ValidMarks() == c.proven && strings.Contains(n.Body, r.cells.thousandsMark(c)) {
			return
		}
	}
	text := c.thousands.first.Text
	n := cellNumeral(text)
	read, _ := n.With(r.cells.decimalMark(c, n))
	r.log.warnOf(warning.AssumedValue,
		c.thousands, c.name, faultf("use one decimal mark in all cells, and none for thousands",
			"%s is read as %s, because other cells use a different decimal mark", quote(text), read))
}

// warnOfPresence refuses the cells that notePresence has counted.
func (r *cellReview) warnOfPresence(c *column) {
	// A recording has gaps by nature, and Table.Missing tells its reader where they are.
	if c.unknown.count > 0 && r.header.purpose != ofRecording && !c.hasGaps {
		r.log.warnOf(warning.Refused, c.unknown, c.name, faultf(
			"fill in the value or, if the column's default is meant, leave the cell empty or "+r.emptyingHelp(c, c.unknown),
			"%s is an unknown value, but is read like an empty cell", quote(c.unknown.first.Text)))
	}
	if c.zeros.count > 0 {
		r.log.warnOf(warning.Refused, c.zeros, c.name, faultf(
			"write a value above 0 or, if that is meant, leave the cell empty or "+r.emptyingHelp(c, c.zeros),
			"%s is read like an empty cell, which means %s", quote(c.zeros.first.Text), c.zeroMeans))
	}
}

// emptyingHelp says how a mapping makes cells like the first of some empty.
func (r *cellReview) emptyingHelp(c *column, cells warnedCells) string {
	return r.header.mapping.addHelp(valuesKey, fmt.Sprintf(`{%s: {%q: ""}}`, c.name, cells.first.Text))
}

const degreesHelp = "project them to metres, or specify them as lat and lon if the model accepts positions on the earth"

func (f *field) isPlaneAxis() bool { return (f.name == "x" || f.name == "y") && f.measure.Name == "m" }

// refuseDegrees refuses and returns the columns x and y if they have no unit, and hold what may
// well be longitudes and latitudes: numbers up to 180, not all of them whole.
func (r *cellReview) refuseDegrees() []*column {
	axes := slices.DeleteFunc(slices.Clone(r.header.columns), func(c *column) bool { return !c.isPlaneAxis() || c.bare.count == 0 })
	if len(axes) != 2 {
		return nil
	}
	fractions := false
	for row := range r.body.rows {
		for _, c := range axes {
			v, _ := r.cells.value(c, c.in(row).Text)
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
	r.log.warn(warning.Refused, r.header.cells[axes[0].at], axes[0].name,
		faultf(fmt.Sprintf(`%s; if they are lengths, write the headings "x (%s)" and "y (%[2]s)", and %s`,
			degreesHelp, units.Blank, axes[0].measure.BlankHelp()),
			"the coordinates have no unit, and look like degrees"))
	return axes
}
