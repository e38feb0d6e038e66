package scenario

import (
	"regexp"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/internal/warning"
	"github.com/simnode/simnode/sim"
)

// A point in time is read from one column. This file warns of a table that has its days in one
// column and its times of day in another.

// anyDate matches a date in any order of its parts, and without a time of day other than midnight.
var anyDate = regexp.MustCompile(`^(\d{4}[-/.]\d\d?[-/.]\d\d?|\d\d?[-/. ]+(\d\d?|\pL{3,})[-/. ]+(\d\d|\d{4}))([T ]00:00(:00)?)?$`)

const joinHelp = `join both in one column, as in "2026-03-02 08:05:30" (in a spreadsheet, add the two cells); ` +
	"if the column means something else, begin its heading with " + notesPrefix

// warnOfSplitTimes warns of an unused column that holds the other half of a column of points in
// time. It returns the remaining unused columns.
func (t *tableReader) warnOfSplitTimes(unused []int) []int {
	for _, c := range t.columns {
		if c.at < 0 || !c.isPointInTime() {
			continue
		}
		for k, i := range unused {
			if outcome := t.outcomeWithout(&column{at: i}, c); outcome != "" {
				t.warn(warning.SplitTime, t.header[i], c.name, faultf(joinHelp,
					"the column %s is not used, and %s %s", quote(t.header[i].Text), quote(t.header[c.at].Text), outcome))
				return slices.Delete(unused, k, k+1)
			}
		}
	}
	return unused
}

// outcomeWithout is for a column other that is not read. If other holds the missing days or times
// of day of the column times, it says how those times are then misread. Otherwise it returns "".
func (t *tableReader) outcomeWithout(other, times *column) string {
	heading := t.header[other.at].Text
	first := t.firstText(other)
	_, _, isClock := quantity.ReadClock(first)
	isTimeOfDay := (isClock && hasWord(heading, "time", "hour", "clock")) || fold(heading) == "hour"
	switch {
	case times.dated && isTimeOfDay && t.hasOnlyDays(times):
		return "has only dates, so each row is taken to be at midnight"
	case !times.dated && (anyDate.MatchString(first) || hasWord(heading, "date", "day", "weekday")) &&
		t.isWithinOneDay(times) && t.namesOtherDays(other):
		return "has no dates, so all rows are taken to be on the first day"
	}
	return ""
}

// firstText returns the cell of a column in the first row of data.
func (t *tableReader) firstText(c *column) string {
	for row := range t.dataRows {
		return c.in(row).Text
	}
	return ""
}

func (t *tableReader) hasOnlyDays(c *column) bool {
	for row := range t.dataRows {
		if text := c.in(row).Text; !c.isMissing(text) && !anyDate.MatchString(text) {
			return false
		}
	}
	return true
}

func (t *tableReader) isWithinOneDay(c *column) bool {
	for row := range t.dataRows {
		v, fault := t.value(c, c.in(row).Text)
		if fault == nil && v.IsValid() && c.kind == durationField && sim.Duration(v.Int()) > sim.Day {
			return false
		}
	}
	return true
}

// namesOtherDays reports whether a column has several days, or one that is not that of the start.
func (t *tableReader) namesOtherDays(c *column) bool {
	first := strings.Clone(t.firstText(c))
	if date, ok := t.calendar.parseDate(first); ok && t.calendar.given && !date.Equal(midnight(t.calendar.start)) {
		return true
	}
	for row := range t.dataRows {
		if text := c.in(row).Text; text != "" && text != first {
			return true
		}
	}
	return false
}
