package scenario

import (
	"fmt"
	"math/big"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/sim"
)

// findDates marks the duration columns that hold nothing but dates. If the scenario has no start,
// it assumes midnight before the earliest of them.
func (t *tableReader) findDates() {
	var earliest time.Time
	var first *column
	for _, c := range t.columns {
		if c.at < 0 || c.measure.Dimension != quantity.Duration {
			continue
		}
		if !t.findDateOrder(c) {
			return
		}
		if date, ok := t.earliestDate(c); ok {
			c.dated = true
			if first == nil || date.Before(earliest) {
				first, earliest = c, date
			}
		}
	}
	if first == nil || t.calendar.given {
		return
	}
	if !t.calendar.known {
		t.calendar.start, t.calendar.known = midnight(earliest), true
	}
	t.warn(warning.AssumedTime,
		t.header.cells[first.at], first.name, faultf("set start in the scenario to the date at time 0",
			"dates are read as the time since %s", formatDate(t.calendar.start)))
}

// earliestDate returns the earliest date in a column. found is false unless the column has dates,
// and no more other values than dates. Except in a recording, those others must be words, such as
// Total. If the scenario has a start, which date is the earliest does not matter, and any of them
// is returned.
func (t *tableReader) earliestDate(c *column) (earliest time.Time, found bool) {
	lead := 0
	var offsets offsetWatch
	watchesOffsets := t.calendar.watchesOffsets && c.isPointInTime()
	for row := range t.rows {
		text := c.order.YearFirst(strings.TrimSpace(c.in(row).Text))
		if c.isMissing(text) {
			continue
		}
		if watchesOffsets {
			offsets.note(c.in(row), text)
		}
		if found && t.calendar.given && quantity.LooksLikeDate(text) {
			lead++
			continue
		}
		date, ok := t.parseDate(c, text)
		if ok || quantity.LooksLikeDate(text) {
			lead++
		} else if t.recorded || !strings.ContainsAny(text, "0123456789") {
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

// parseDate reads a date or, in a column of time stamps, any time stamp.
func (t *tableReader) parseDate(c *column, text string) (time.Time, bool) {
	dates := t.calendar
	if c.utc {
		dates = &calendar{}
	}
	if date, ok := dates.parseDate(c.order.YearFirst(text)); ok || c.time != timeStamp {
		// Programs write the first or the last of all years where they have no date.
		return date, ok && !(t.recorded && (date.Year() <= 1 || date.Year() == 9999))
	}
	return dates.parseStamp(text, c.unit)
}

// date reads a cell of a column of dates.
func (t *tableReader) date(c *column, text string) (reflect.Value, *fault) {
	date, ok := t.parseDate(c, text)
	if !ok && c.order != "" {
		return reflect.Value{}, faultf(fmt.Sprintf("the dates of this column have the %s", c.order), "%s is not a date", quote(text))
	}
	if !ok {
		return reflect.Value{}, faultf(quantity.DateHelp, "%s is not a date", quote(text))
	}
	if doubt := t.calendar.dateDoubt(c.order.YearFirst(text)); doubt != nil && !c.utc {
		return reflect.Value{}, doubt
	}
	if c.time == timeStamp && c.kind == durationField {
		return reflect.ValueOf(sim.Duration(date.Sub(t.calendar.start))), nil
	}
	d, fault := t.calendar.since(date, text)
	if fault != nil {
		return reflect.Value{}, fault
	}
	if c.kind == durationField && c.measure.Name == "s" && !c.isNearLimit(d) {
		return reflect.ValueOf(d), nil // parse would take longer than the rest of the row.
	}
	return c.parse(d.String(), true)
}

// isLength reports whether the heading makes a point in time such as 8:00:00 count from the start.
// The unit h does not, since people write it above times of day too.
func (c *column) isLength(text string) bool {
	if !c.isPointInTime() || c.clock == alwaysTimeOfDay || (c.clockUnit != "min" && c.unit != "s") {
		return false
	}
	_, half, isClock := quantity.ReadClock(text)
	return isClock && !half
}

// isNearLimit reports whether a duration is out of range, or so near that rounding may decide.
func (f *field) isNearLimit(d sim.Duration) bool {
	return f.excludes(d.Seconds()-1) || f.excludes(d.Seconds()+1)
}

// timeline is an undeclared column that holds the times of the rows, in a table whose rows the
// model takes as consecutive steps; see the tag step.
type timeline struct {
	*column
	calendar *calendar
	// origin is time 0 if the cells are dates.
	origin time.Time
}

// timeOf returns the time in a cell.
func (tl timeline) timeOf(text string) (sim.Duration, bool) {
	if tl.dated {
		date, ok := tl.calendar.parseDate(text)
		return sim.Duration(date.Sub(tl.origin)), ok
	}
	if d, _, ok := quantity.ReadClock(text); ok && tl.calendar.startOfDay() > 0 {
		return tl.calendar.until(d), true
	}
	v, fault := tl.number(cellNumeral(text), quantity.DecimalPoint)
	if fault != nil {
		return 0, false
	}
	return sim.Duration(v.Int()), true
}

// findTimeline returns column i as a timeline if its heading or its first cell says that it is one.
func (t *tableReader) findTimeline(i int) (timeline, bool) {
	f := &field{kind: durationField, typ: reflect.TypeFor[sim.Duration](), measure: quantity.NewMeasure("s")}
	tl := timeline{column: &column{field: f, at: i}, calendar: t.calendar}
	for _, word := range words(t.header.cells[i].Text) {
		if u, ok := quantity.SpelledUnit(word); ok && u.Dimension == quantity.Duration {
			tl.unit = u.Name
		}
	}
	unitTicks, _ := quantity.NewMeasure(tl.unit).Ticks(big.NewRat(1, 1), "")
	for row := range t.rows {
		text := tl.in(row).Text
		date, dated := t.calendar.parseDate(text)
		switch {
		case dated && t.field.step < sim.Day && !t.hasTimeOfDay(tl.column) && t.repeats(tl.column):
			return tl, false // This is a date column beside a separate hour column.
		case dated && t.calendar.known:
			tl.dated, tl.origin = true, t.calendar.start
		case dated:
			tl.dated, tl.origin = true, midnight(date)
		case cellNumeral(text).Rest == "" && unitTicks > t.field.step && t.repeats(tl.column):
			return tl, false // This is a coarser count, such as a day number beside an hour column.
		case cellNumeral(text).Rest == "" && tl.unit == "":
			return tl, false
		}
		_, ok := tl.timeOf(text)
		return tl, ok
	}
	return tl, false
}

// repeats reports whether the first two rows have the same cell in a column.
func (t *tableReader) repeats(c *column) bool {
	var cells []string
	for row := range t.rows {
		if cells = append(cells, c.in(row).Text); len(cells) == 2 {
			return cells[0] == cells[1]
		}
	}
	return false
}

// hasTimeOfDay reports whether any cell of a column of dates has a time: some programs omit
// midnight.
func (t *tableReader) hasTimeOfDay(c *column) bool {
	for row := range t.rows {
		if strings.Contains(c.in(row).Text, ":") {
			return true
		}
	}
	return false
}

// checkTimelines compares the first unused column of times, if any, with the times that the row
// positions imply. It returns the columns that remain unused, and whether there was such a column.
func (t *tableReader) checkTimelines(unused []int) (_ []int, timed bool) {
	if t.field.step == 0 {
		return unused, false
	}
	for k, i := range unused {
		if tl, ok := t.findTimeline(i); ok {
			t.checkTimeline(tl)
			if tl.dated && !t.calendar.known {
				t.calendar.start, t.calendar.known = tl.origin, true
			}
			return slices.Delete(unused, k, k+1), true
		}
	}
	return unused, false
}

// checkTimeline refuses the first row whose position implies a different time than its cell gives.
// Times may start at one step, as when hours are counted from 1, and may restart every day.
func (t *tableReader) checkTimeline(tl timeline) {
	step := t.field.step
	var offset sim.Duration
	n := 0
	for row := range t.dataRows {
		at := tl.in(row)
		got, ok := tl.timeOf(at.Text)
		if n == 0 && got == step {
			offset = step
		}
		taken := step.Mul(int64(n))
		n++
		if off := got - offset - taken; ok && (off == 0 || (!tl.dated && got <= sim.Day && off%sim.Day == 0)) {
			continue
		}
		at.Line = row[0].Line
		t.warn(warning.Refused,
			at, "", faultf(fmt.Sprintf("provide one row for every %v, in order and without gaps; %s", step, t.header.notesHelp(tl.at)),
				"the column %s is not used: this row contains %s, but is used for time %v because it is row %d",
				quote(t.header.cells[tl.at].Text), quote(at.Text), taken, n))
		return
	}
}
