package scenario

import (
	"time"

	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/sim"
)

// parseDate parses a date with an optional time. A date without a UTC offset takes that of the
// scenario's start, or else UTC, so that the machine's time zone cannot affect results.
func (c *calendar) parseDate(text string) (time.Time, bool) {
	offset := "+0000"
	if c.given && c.start.Location() != time.UTC {
		offset = c.start.Format("-0700")
	}
	date, _, ok := quantity.ParseDate(text, offset)
	return date, ok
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

func (b *binder) readStart() {
	e := b.root.Get("start")
	if e == nil {
		return
	}
	text, ok := b.text(e, "start")
	start, zoned, valid := quantity.ParseDate(text, "+0000")
	if ok && !valid {
		b.add(e.Value.At, "start", faultf(quantity.DateHelp, "%s is not a date", quote(text)))
	}
	b.calendar = calendar{start: start, known: valid, given: valid, zoned: valid && zoned}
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
	}
	return c.since(date, text)
}
