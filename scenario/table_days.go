package scenario

import (
	"regexp"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/sim"
)

// This file reads points in time whose days are in one column and whose times of day are in
// another. It refuses a table that seems to have such a pair, if the two cannot be joined.

// anyDate matches a date in any order of its parts, and without a time of day other than midnight.
var anyDate = regexp.MustCompile(`^(\d{4}[-/.]\d\d?[-/.]\d\d?|\d\d?[-/. ]+(\d\d?|\pL{3,})[-/. ]+(\d\d|\d{4})|\pL{3,}\.? \d\d?,? \d{4})([T ]00:00(:00)?)?$`)

// joinedTimes names the two halves of a point in time, by their indexes in a row.
type joinedTimes struct {
	isSet      bool
	day, clock int
	// to is the one of the two that the model's column reads.
	to int
	// failure says why two columns that belong together are not joined, or is nil.
	failure *fault
}

// adds reports whether cell i of each row is added to column c.
func (j *joinedTimes) adds(i int, c *column) bool {
	return j.isSet && c.at == j.to && (i == j.day || i == j.clock)
}

// apply puts the whole point in time into the cell that is read.
func (j *joinedTimes) apply(row []cell) {
	if max(j.day, j.clock) >= len(row) {
		return
	}
	day, clock := row[j.day].Text, row[j.clock].Text
	if day == "" || clock == "" {
		row[j.to].Text = "" // Half of a point in time is none.
		return
	}
	if strings.Contains(day, ":") { // Spreadsheets and pandas add midnight to a date.
		if g := anyDate.FindStringSubmatch(day); g != nil {
			day = g[1]
		}
	}
	row[j.to].Text = day + " " + clock
}

// joinTimes joins the table's only column of points in time with its other half, if it has one.
func (t *tableTimes) joinTimes() {
	isOther := func(c *column) bool { return c.at < 0 || !c.isPointInTime() }
	points := slices.DeleteFunc(slices.Clone(t.header.columns), isOther)
	if len(points) != 1 {
		return // The day of a start need not be that of its end.
	}
	c := points[0]
	pairs := t.halvesOf(c)
	if len(pairs) != 1 {
		return
	}
	j := pairs[0]
	headings := renamed(t.header.cells, t.header.renamings)
	isUTC := utcHeading.MatchString(fold(headings[j.day].Text)) || utcHeading.MatchString(fold(headings[j.clock].Text))
	if t.header.joined.failure = t.tryJoin(c, j, isUTC); t.header.joined.failure == nil {
		t.header.joined = j
		c.utc = c.utc || isUTC
	}
}

// halvesOf returns a pair for each unread column whose heading and cells make it the other half of
// c.
func (t *tableTimes) halvesOf(c *column) (pairs []joinedTimes) {
	for i, h := range renamed(t.header.cells, t.header.renamings) {
		if t.header.columnAt(i) != nil || !namesHalfOf(h.Text, t.header.cells[c.at].Text) {
			continue
		}
		other := &column{field: c.field, at: i}
		switch {
		case isTimeOfDay(t.body.firstText(c)) && anyDate.MatchString(t.body.firstText(other)) && t.namesOtherDays(other):
			pairs = append(pairs, joinedTimes{isSet: true, day: i, clock: c.at, to: c.at})
		case isTimeOfDay(t.body.firstText(other)) && t.body.hasOnlyDays(c):
			pairs = append(pairs, joinedTimes{isSet: true, day: c.at, clock: i, to: c.at})
		}
	}
	return pairs
}

// namesHalfOf reports whether a heading names just a date or a time, or the date or time of what
// another heading names. So "Arrival date" belongs to "Arrival time", and "Date of birth" does not.
func namesHalfOf(heading, other string) bool {
	halves := []string{"date", "day", "time", "clock", "hour"}
	isFiller := func(word string) bool {
		return slices.Contains(halves, word) || slices.Contains([]string{"of", "utc", "gmt", "local"}, word)
	}
	name, _ := cutBrackets(heading)
	otherName, _ := cutBrackets(other)
	subject := slices.DeleteFunc(words(name), isFiller)
	isSame := len(subject) == 0 || slices.Equal(subject, slices.DeleteFunc(words(otherName), isFiller))
	return isSame && hasWord(name, halves...) && !strings.HasPrefix(heading, notesPrefix)
}

func isTimeOfDay(text string) bool {
	_, _, ok := quantity.ParseDate("2000-01-01 " + text)
	return ok && text != ""
}

// tryJoin returns the first fault that the joined cells of column c would have, or nil. A run that
// an earlier release has stored must open even then, so the fault cannot be left to the reading.
func (t *tableTimes) tryJoin(c *column, j joinedTimes, isUTC bool) *fault {
	trial := tableTimes{header: t.header.withoutFindings(), log: t.log.aside()}
	trial.header.joined = j
	trial.body = t.body.under(trial.header)
	trial.cells = t.cells.copyFor(trial.body)
	trial.cells.calendar = new(*t.cells.calendar)
	times := trial.header.columnAt(c.at)
	times.utc = times.utc || isUTC
	if !trial.findDates() {
		first := trial.log.problems.list[0]
		return faultf(first.Help, "%s", first.Text)
	}
	if t.header.purpose == ofRecording && times.dated {
		return nil // A recording leaves out the rows that cannot be read.
	}
	times.dated = true
	for row := range t.body.rows {
		isGiven := c.in(row).Text != "" || !c.optional
		j.apply(row)
		f := faultf("give each row a date and a time of day", "one of the two is missing")
		if text := times.in(row).Text; text != "" {
			_, f = trial.cells.value(times, text)
		}
		if f != nil && isGiven {
			return faultf(f.Help, "in %s %d, %s", t.body.lineWord(), row[0].Line, f.Text)
		}
	}
	return nil
}

// refuseSplitTimes refuses the first unused column that seems to hold the other half of a column of
// points in time. It returns the remaining unused columns.
func (t *tableTimes) refuseSplitTimes(unused []int) []int {
	if k := slices.IndexFunc(unused, t.refuseSplitTime); k >= 0 {
		return slices.Delete(unused, k, k+1)
	}
	return unused
}

// refuseSplitTime refuses cell i of the header, and returns true, if its column is such a half.
func (t *tableTimes) refuseSplitTime(i int) bool {
	for _, c := range t.header.columns {
		if c.at < 0 || !c.isPointInTime() {
			continue
		}
		outcome := t.outcomeWithout(&column{at: i}, c)
		if outcome == "" {
			continue
		}
		f := faultf(`put the dates under the heading "date" and times such as 08:05 under "time", `+
			`or join both as in "2026-03-02 08:05"; `+t.header.notesHelp(i),
			"the column %s is not used, and %s %s", quote(t.header.cells[i].Text), quote(t.header.cells[c.at].Text), outcome)
		if failure := t.header.joined.failure; failure != nil {
			f = faultf(failure.Help, "the columns %s and %s cannot be joined: %s",
				quote(t.header.cells[i].Text), quote(t.header.cells[c.at].Text), failure.Text)
		}
		t.log.warn(warning.Refused, t.header.cells[i], c.name, f)
		return true
	}
	return false
}

// outcomeWithout is for a column other that is not read. If other holds the missing days or times
// of day of the column times, it says how those times are then misread. Otherwise it returns "".
func (t *tableTimes) outcomeWithout(other, times *column) string {
	heading := t.header.cells[other.at].Text
	first := t.body.firstText(other)
	_, _, isClock := quantity.ReadClock(first)
	hasClocks := isClock || fold(heading) == "hour"
	switch {
	case times.dated && hasClocks && t.body.hasOnlyDays(times):
		return "has only dates, so each row is taken to be at midnight"
	case !times.dated && (anyDate.MatchString(first) || hasWord(heading, "date", "day", "weekday")) &&
		t.isWithinOneDay(times) && t.namesOtherDays(other):
		return "has no dates, so all rows are taken to be on the first day"
	}
	return ""
}

func (t *tableTimes) isWithinOneDay(c *column) bool {
	for row := range t.body.rows {
		v, fault := t.cells.value(c, c.in(row).Text)
		if fault == nil && v.IsValid() && c.kind == durationField && sim.Duration(v.Int()) > sim.Day {
			return false
		}
	}
	return true
}

// namesOtherDays reports whether a column has several days, or one that does not begin with the
// run.
func (t *tableTimes) namesOtherDays(c *column) bool {
	first := t.body.firstText(c)
	date, ok := t.cells.calendar.parseDate(first)
	isStart := ok && date.Equal(t.cells.calendar.start)
	if t.cells.calendar.given && anyDate.MatchString(first) && !isStart {
		return true
	}
	for row := range t.body.rows {
		if text := c.in(row).Text; text != "" && text != first {
			return true
		}
	}
	return false
}
