package scenario

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"time"

	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/sim"
)

// ParseTimestamp reads an ISO date or a Unix time, as a table of tracks does. A date without a UTC
// offset is in the zone of start, which may be the zero time.
func ParseTimestamp(text string, start time.Time) (date time.Time, ok bool) {
	c := calendarOrNone(start)
	if date, ok := c.parseDate(text); ok {
		return date, true
	}
	return c.parseStamp(text, "")
}

// calendarOrNone is calendarAt for a start that may be the zero time.
func calendarOrNone(start time.Time) calendar {
	if start.IsZero() {
		return calendar{}
	}
	return calendarAt(start)
}

var (
	// unixTime matches the s, ms, µs or ns since 1970 of a date from 2001 to 2096. With an exponent,
	// fewer than nine digits count as rounded.
	unixTime        = regexp.MustCompile(`^([1-3]\d{9})(?:[.,](\d{1,9})|((?:\d{3}){1,3})(?:[.,]0+)?)?$|^([1-3])[.,](\d{8,})[eE]\+?(?:0?9|1[258])$`)
	roundedUnixTime = regexp.MustCompile(`^[1-3][.,]\d{1,7}[eE]\+?(?:0?9|1[258])$`)
	// utcHeading matches the folded headings of dates in UTC. BaseDateTime is that of AIS.
	utcHeading = regexp.MustCompile(`^utc\D*$|utc$|^basedatetime$`)
	// basicDate matches an ISO date and time without separators, and even without its T.
	basicDate = regexp.MustCompile(`^((?:19|20)\d\d)(\d\d)(\d\d)[T_ ]?(\d\d)(\d\d)(\d\d(?:[.,]\d+)?)?(Z|[-+][\d:]+)?$`)
)

// parseStamp reads a Unix time, or a date without separators. Under a heading with a unit, a long
// number that is no Unix time in that unit is a duration.
func (c *calendar) parseStamp(text, unit string) (time.Time, bool) {
	if g := basicDate.FindStringSubmatch(text); g != nil && unit == "" {
		return c.parseDate(fmt.Sprintf("%s-%s-%sT%s:%s:%02s%s", g[1], g[2], g[3], g[4], g[5], g[6], g[7]))
	}
	g := unixTime.FindStringSubmatch(text)
	if g == nil {
		return time.Time{}, false
	}
	hasOtherUnit := (len(g[3]) == 6 && unit != "us") || (len(g[3]) == 9 && unit != "ns")
	if unit != "" && (g[1] == "" || hasOtherUnit) {
		return time.Time{}, false
	}
	nanoseconds, _ := strconv.ParseInt((g[1] + g[2] + g[3] + g[4] + g[5] + "0000000000")[:19], 10, 64)
	return time.Unix(0, nanoseconds).UTC(), true
}

// ParseInputTime reads a time that is no date as a table of inputs does, in a column whose heading
// gives unit, if that is not empty. start is the scenario's, or the zero time. assumed is the
// warning that the table would give, or empty. If the time has two meanings, it is also the error.
func ParseInputTime(text, unit string, start time.Time) (d sim.Duration, assumed string, err error) {
	cal := calendarOrNone(start)
	c := &column{field: inputField(&sim.InputField{Type: sim.DurationInput}), clockUnit: clockFormatUnit(unit)}
	c.time = pointInTime
	if unit != "" && c.clockUnit == "" {
		u, known := c.headingUnit(unit)
		if !known || u.Dimension != quantity.Duration {
			return 0, "", fmt.Errorf("%s is not a unit of time", quote(unit))
		}
		c.setKnownUnit(u)
	}
	if c.isLength(text) {
		c.clock = alwaysLength
	}
	v, f := c.number(cellNumeral(cal.elapsed(c.field, text)), quantity.DecimalPoint)
	if f != nil {
		return 0, "", errors.New(f.Text)
	}
	switch f := cal.assumption(c.field, text); {
	case f == nil:
	case f.Refuses:
		assumed = f.Text + ": " + f.Help
		return 0, assumed, errors.New(assumed)
	case c.clockUnit == "" || !quantity.IsShortClock(text):
		assumed = f.Text + ": " + f.Help
	}
	return sim.Duration(v.Int()), assumed, nil
}

// startText returns the value of sim.Program.Start.
func (c *calendar) startText() string {
	if !c.known {
		return ""
	}
	return c.start.Format(time.RFC3339Nano)
}
