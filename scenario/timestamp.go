package scenario

import "time"

// ParseTimestamp reads an ISO date, or the seconds or milliseconds since 1970, as a table does. A
// date without a UTC offset takes that of start, which may be the zero time.
func ParseTimestamp(text string, start time.Time) (date time.Time, ok bool) {
	c := calendar{start: start, given: !start.IsZero()}
	if date, ok := c.parseDate(text); ok {
		return date, true
	}
	return parseUnixTime(text)
}

// startText returns the value of sim.Program.Start.
func (c *calendar) startText() string {
	if !c.known {
		return ""
	}
	return c.start.Format(time.RFC3339Nano)
}
