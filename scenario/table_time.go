package scenario

import (
	"strings"
	"time"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/reading/quantity"
)

// tableTimes settles how the dates and times of a table are read. It has no state: it leaves its
// findings in the columns, in the header and in the calendar of the cells.
type tableTimes struct {
	header *tableHeader
	body   *tableBody
	cells  *cellParser
	log    *tableLog
}

// findDates marks the duration columns that hold nothing but dates. If the scenario has no start,
// it assumes midnight before the earliest of them. It returns false if it has refused a column.
func (t *tableTimes) findDates() bool {
	var earliest time.Time
	var first *column
	for _, c := range t.header.columns {
		if c.at < 0 || c.measure.Dimension != quantity.Duration {
			continue
		}
		if !t.findDateOrder(c) {
			return false
		}
		if date, ok := t.earliestDate(c); ok {
			c.dated = true
			if first == nil || date.Before(earliest) {
				first, earliest = c, date
			}
		}
	}
	if first == nil || t.cells.calendar.given {
		return true
	}
	if !t.cells.calendar.known {
		t.cells.calendar.start, t.cells.calendar.known = midnight(earliest), true
	}
	t.log.warn(warning.AssumedTime,
		t.header.cells[first.at], first.name, faultf("set start in the scenario to the date at time 0",
			"dates are read as the time since %s", formatDate(t.cells.calendar.start)))
	return true
}

// earliestDate returns the earliest date in a column. found is false unless the column has dates,
// and no more other values than dates. Except in a recording, those others must be words, such as
// Total. If the scenario has a start, which date is the earliest does not matter, and any of them
// is returned.
func (t *tableTimes) earliestDate(c *column) (earliest time.Time, found bool) {
	lead := 0
	var offsets offsetWatch
	watchesOffsets := t.cells.calendar.watchesOffsets && c.isPointInTime()
	for row := range t.body.rows {
		text := c.order.YearFirst(strings.TrimSpace(c.in(row).Text))
		if c.isMissing(text) {
			continue
		}
		if watchesOffsets {
			offsets.note(c.in(row), text)
		}
		if found && t.cells.calendar.given && quantity.LooksLikeDate(text) {
			lead++
			continue
		}
		date, ok := t.cells.parseDate(c, text)
		if ok || quantity.LooksLikeDate(text) {
			lead++
		} else if t.header.purpose == ofRecording || !strings.ContainsAny(text, "0123456789") {
			lead--
		} else {
			return earliest, false
		}
		if ok && (!found || date.Before(earliest)) {
			earliest, found = date, true
		}
	}
	t.noteClockChange(c, &offsets)
	return earliest, found && lead >= 0
}
