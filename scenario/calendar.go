package scenario

import (
	"fmt"
	"time"

	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/internal/reading/wallclock"
	"github.com/simnode/simnode/sim"
)

// parseDate parses a date with an optional time. A date without a UTC offset is in the zone of the
// scenario's start, or else in UTC, so that the machine's time zone cannot affect results.
func (c *calendar) parseDate(text string) (time.Time, bool) {
	date, _, ok := wallclock.ParseDate(text, c.clock.Start().Location())
	return date, ok
}

// dateDoubt returns a fault if text is a date that the clocks skip or repeat after the start.
func (c *calendar) dateDoubt(text string) *fault {
	if !c.clock.Changes() {
		return nil
	}
	date, doubt, _ := wallclock.ParseDate(text, c.start.Location())
	if c.start.Sub(date) > 2*time.Hour {
		return nil
	}
	return doubt
}

func formatDate(t time.Time) string {
	if _, offset := t.Zone(); offset != 0 {
		return t.Format("2006-01-02 15:04:05Z07:00")
	}
	return t.Format(time.DateTime)
}

func midnight(t time.Time) time.Time {
	return time.Date(t.Year(), t.Month(), t.Day(), 0, 0, 0, 0, t.Location())
}

// calendar converts dates to simulated time.
type calendar struct {
	// start is the date at time 0.
	start time.Time
	// known is set if start is valid: it was given, or else assumed from the first table with
	// dates.
	known bool
	// given is set if the scenario has the key start.
	given bool
	// zoned is set if the given start names its time zone.
	zoned bool
	// clock is that of the given start, or else the zero value.
	clock wallclock.Clock
	// zoneHash is the hash of the offsets of a zone that the start gives by name, or "".
	zoneHash string
	// keepsLengths is set for a stored run in which 14:00 has meant 14 h after the start.
	keepsLengths bool
	// watchesOffsets is set if tables are searched for changes of the clocks.
	watchesOffsets bool
}

// calendarAt returns the calendar of a given start.
func calendarAt(start time.Time) calendar {
	return calendar{start: start, known: true, given: true, clock: wallclock.At(start)}
}

func (c *calendar) isUTC() bool { return offsetOf(c.start) == 0 && !c.clock.Changes() }

// key covers all that affects how a table is read.
func (c *calendar) key() string {
	if !c.known {
		return ""
	}
	return fmt.Sprintln(c.startText(), c.given, c.zoned, c.zoneHash, c.keepsLengths, c.watchesOffsets)
}

// forgetAssumed discards a start that was assumed from a table. It is called before the tables are
// read again.
func (c *calendar) forgetAssumed() { c.known = c.given }

// since converts a date, which was written as text, to the time since the start.
func (c *calendar) since(date time.Time, text string) (sim.Duration, *fault) {
	d := sim.Duration(date.Sub(c.start)) // Sub saturates at sim.Forever.
	switch {
	case d < 0:
		return 0, faultf("set start in the scenario to an earlier date",
			"%s is before the start of the run, %s", quote(text), formatDate(c.start))
	case d == sim.Forever:
		return 0, faultf("", "%s is beyond the largest simulated time (292 years)", quote(text))
	}
	return d, nil
}

// parseEnd reads the end as a duration, a time of day or a date.
func (c *calendar) parseEnd(text string) (sim.Duration, *fault) {
	date, ok := c.parseDate(text)
	switch {
	case !ok:
		return quantity.ParseDuration(c.elapsed(endField(), text))
	case !c.given:
		return 0, faultf("add start with the date at time 0, or specify a duration such as \"1 d\"",
			"%s is a date, but the scenario has no start", quote(text))
	case c.dateDoubt(text) != nil:
		return 0, c.dateDoubt(text)
	}
	return c.since(date, text)
}
