package scenario

import (
	"errors"
	"fmt"
	"time"

	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/sim"
)

// ParseTimestamp reads an ISO date, or the seconds or milliseconds since 1970, as a table does. A
// date without a UTC offset takes that of start, which may be the zero time.
func ParseTimestamp(text string, start time.Time) (date time.Time, ok bool) {
	c := calendar{start: start, given: !start.IsZero()}
	if date, ok := c.parseDate(text); ok {
		return date, true
	}
	return parseUnixTime(text)
}

// ParseInputTime reads a time that is no date as a table of inputs does, in a column whose heading
// gives unit, if that is not empty. start is the scenario's, or the zero time. assumed is the
// warning that the table would give, or empty.
func ParseInputTime(text, unit string, start time.Time) (d sim.Duration, assumed string, err error) {
	cal := calendar{start: start, given: !start.IsZero()}
	c := &column{field: inputField(&sim.InputField{Type: sim.DurationInput}), clockUnit: clockFormatUnit(unit)}
	if c.time = pointInTime; unit != "" && c.clockUnit == "" {
		u, known := c.headingUnit(unit)
		if !known || u.Dimension != quantity.Duration {
			return 0, "", fmt.Errorf("%s is no unit of time", quote(unit))
		}
		c.setKnownUnit(u)
	}
	v, f := c.number(cellNumeral(cal.elapsed(c.field, text)), quantity.DecimalPoint)
	if f != nil {
		return 0, "", errors.New(f.Text)
	}
	if f := cal.assumption(c.field, text); f != nil && (c.clockUnit == "" || !quantity.IsShortClock(text)) {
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
