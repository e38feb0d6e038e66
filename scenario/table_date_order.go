package scenario

import (
	"fmt"
	"strings"

	"github.com/simnode/simnode/internal/reading/quantity"
)

// This file settles whether the dates of a column have the day or the month first.

func dateOrders() []string { return []string{string(quantity.DayFirst), string(quantity.MonthFirst)} }

// dateOrder returns the order that the mapping declares, if any.
func (m tableMapping) dateOrder() quantity.DateOrder {
	if n := m.written.Present(datesKey); n != nil {
		return quantity.DateOrder(n.Text)
	}
	return ""
}

// orderEvidence holds the first cell of each sort in a column of dates that end with the year. A
// cell's text is empty if the column has none of that sort.
type orderEvidence struct {
	// dayFirst and monthFirst are dates in that order only.
	dayFirst, monthFirst cell
	// either is another date in each order.
	either cell
	// same is the same date in both orders.
	same cell
	// shortYear has a year of two digits, which may as well be its day.
	shortYear cell
}

// findDateOrder sets the order of a column's dates, unless it has one: that of the mapping, or else
// the only one that fits all cells. If there is none, it refuses the table and returns false.
func (t *tableTimes) findDateOrder(c *column) bool {
	if c.order == "" {
		c.order = t.header.mapping.dateOrder()
	}
	if c.order != "" {
		return true
	}
	e := t.surveyOrder(c)
	switch {
	case e.dayFirst.Text != "" && e.monthFirst.Text != "":
		t.log.problem(e.monthFirst.Line, e.monthFirst.Column, c.name, faultf("write all dates in one order",
			"%s has the month first, but %s in %s %d has the day first",
			quote(e.monthFirst.Text), quote(e.dayFirst.Text), t.body.lineWord(), e.dayFirst.Line))
	case e.shortYear.Text != "":
		t.askForDateOrder(c, e, e.shortYear, "has a year of two digits, so the order of its parts is unknown")
	case e.monthFirst.Text != "":
		c.order = quantity.MonthFirst
		return true
	case e.dayFirst.Text == "" && e.either.Text != "":
		t.askForDateOrder(c, e, e.either, "may have the day or the month first, and no other row settles that")
	case e.dayFirst.Text != "" || e.same.Text != "":
		c.order = quantity.DayFirst
		return true
	default:
		return true
	}
	return false
}

func (t *tableTimes) surveyOrder(c *column) (e orderEvidence) {
	// Only a recording can begin with damaged rows, and a large one is not scanned for nothing.
	const maxLeadingOthers = 100
	lead := 0
	for row := range t.body.rows {
		at := c.in(row)
		at.Text = strings.TrimSpace(at.Text)
		if c.isMissing(at.Text) {
			continue
		}
		if quantity.LooksLikeDate(at.Text) {
			// A spreadsheet mixes both forms when it has taken the days up to 12 for months.
			return orderEvidence{}
		}
		if e.add(at) {
			lead++
		} else if lead--; lead < -maxLeadingOthers {
			return orderEvidence{}
		}
	}
	return e
}

// add notes a cell, and reports whether it is a date in some order.
func (e *orderEvidence) add(at cell) bool {
	ends, hasCentury := quantity.EndsWithYear(at.Text)
	if !ends {
		return false
	}
	keep := func(first *cell) {
		if first.Text == "" {
			*first = at
			first.Text = strings.Clone(at.Text)
		}
	}
	byDay, _, fitsDay := quantity.ParseDate(quantity.DayFirst.YearFirst(at.Text))
	byMonth, _, fitsMonth := quantity.ParseDate(quantity.MonthFirst.YearFirst(at.Text))
	switch {
	case !fitsDay && !fitsMonth:
		return false
	case !fitsMonth:
		keep(&e.dayFirst)
	case !fitsDay:
		keep(&e.monthFirst)
	case byDay.Equal(byMonth):
		keep(&e.same)
	default:
		keep(&e.either)
	}
	if !hasCentury {
		keep(&e.shortYear)
	}
	return true
}

// askForDateOrder refuses a cell, and prints the table's mapping with the key that declares the
// order.
func (t *tableTimes) askForDateOrder(c *column, e orderEvidence, at cell, doubt string) {
	order, other := quantity.DayFirst, quantity.MonthFirst
	if e.monthFirst.Text != "" {
		order, other = other, order
	}
	help := quantity.DateHelp
	if t.header.mapping.key != "" {
		entry := t.header.mapping.copyOfEntry()
		putText(entry, string(order), datesKey)
		help = fmt.Sprintf("declare %q or %q by putting a line like this %s", order, other, t.header.mapping.pasteable(entry))
	}
	t.log.problem(at.Line, at.Column, c.name, faultf(help, "%s %s", quote(at.Text), doubt))
}
