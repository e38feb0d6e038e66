// Package wallclock tells what the clock on the wall shows during a run, in a time zone whose
// clocks may be put forward and back.
//
// A reading is what the clock shows, counted from the midnight before the start: 26 h is two
// o'clock on the second day. A change of the clocks skips some readings, or repeats them.
package wallclock

import (
	"math"
	"time"

	"github.com/simnode/simnode/sim"
)

// largestShift is more than the difference between any two offsets from UTC.
const largestShift = 2 * sim.Day

// Clock is the clock of a run. The zero value starts at midnight on a Monday, and never changes.
type Clock struct {
	start time.Time
	// offset is that of the start, in seconds east of UTC.
	offset     int
	startOfDay sim.Duration
	changes    bool
}

// At returns the clock of a run that starts at a date, in the location of that date.
func At(start time.Time) Clock {
	_, offset := start.Zone()
	_, nextChange := start.ZoneBounds()
	hour, minute, second := start.Clock()
	startOfDay := sim.Second.Mul(int64(hour*3600+minute*60+second)) + sim.Duration(start.Nanosecond())
	return Clock{start: start, offset: offset, startOfDay: startOfDay, changes: !nextChange.IsZero()}
}

// Start returns the date at time 0.
func (c Clock) Start() time.Time { return c.start }

// StartOfDay returns the time of day of the start.
func (c Clock) StartOfDay() sim.Duration { return c.startOfDay }

// FirstDay returns the weekday of the start, from 0 for Monday.
func (c Clock) FirstDay() int { return int(c.start.Weekday()+7-time.Monday) % 7 }

// Changes reports whether the clocks change at any time after the start.
func (c Clock) Changes() bool { return c.changes }

// Span is a time during which the clocks do not change. It includes From, but not Until.
type Span struct {
	From, Until sim.Time
	// Shift is how far the clocks have been put forward since the start.
	Shift sim.Duration
}

// SpanAt returns the span that contains t.
func (c Clock) SpanAt(t sim.Time) Span {
	span := Span{From: math.MinInt64, Until: sim.Never}
	if !c.changes {
		return span
	}
	date := c.start.Add(time.Duration(t))
	_, offset := date.Zone()
	span.Shift = sim.Duration(offset-c.offset) * sim.Second
	from, until := date.ZoneBounds()
	if !from.IsZero() {
		span.From = sim.Time(from.Sub(c.start))
	}
	if !until.IsZero() {
		span.Until = sim.Time(until.Sub(c.start)) // Sub saturates at sim.Never.
	}
	return span
}

// Read returns the reading at a time.
func (c Clock) Read(t sim.Time) sim.Duration {
	return sim.Duration(t.Add(c.startOfDay + c.SpanAt(t).Shift))
}

// Reach returns the first time, not before from, at which the clock shows at least a reading. So a
// skipped reading is reached at the change of the clocks.
func (c Clock) Reach(from sim.Time, reading sim.Duration) sim.Time {
	unshifted := sim.Time(reading).Add(-c.startOfDay)
	t := max(from, unshifted.Add(-largestShift))
	for t != sim.Never {
		span := c.SpanAt(t)
		if at := max(t, unshifted.Add(-span.Shift)); at < span.Until {
			return at
		}
		t = span.Until
	}
	return sim.Never
}

// NextReading returns the first reading from the start on that is a time of day.
func (c Clock) NextReading(timeOfDay sim.Duration) sim.Duration {
	if timeOfDay < c.startOfDay {
		return timeOfDay + sim.Day
	}
	return timeOfDay
}

// Next returns the first time from the start on at which the clock reaches a time of day.
func (c Clock) Next(timeOfDay sim.Duration) sim.Time { return c.Reach(0, c.NextReading(timeOfDay)) }

// Shown returns the date and the time that the clock shows at t, as if they were in UTC.
func (c Clock) Shown(t sim.Time) time.Time { return asShown(c.start.Add(time.Duration(t))) }

// When is the inverse of Shown. It treats skipped and repeated times as Place does.
func (c Clock) When(shown time.Time) sim.Time {
	first, _ := Place(shown, c.start.Location())
	return sim.Time(first.Sub(c.start))
}

func asShown(date time.Time) time.Time {
	_, offset := date.Zone()
	return date.UTC().Add(time.Duration(offset) * time.Second)
}

// Place returns the instants at which the clocks of a zone show a date and a time, which are given
// as if they were in UTC. The two differ only if the clocks repeat that time. If they skip it, both
// are the instant of the change.
func Place(shown time.Time, zone *time.Location) (first, last time.Time) {
	const day = 24 * time.Hour
	withOffsetAt := func(probe time.Time) time.Time {
		_, offset := probe.In(zone).Zone()
		return shown.Add(-time.Duration(offset) * time.Second).In(zone)
	}
	first = withOffsetAt(shown.Add(-day))
	last = withOffsetAt(shown.Add(day))
	switch firstFits, lastFits := Shows(first, shown), Shows(last, shown); {
	case firstFits && lastFits:
		return first, last
	case firstFits:
		return first, first
	case lastFits:
		return last, last
	}
	change, _ := first.ZoneBounds()
	return change, change
}

// Shows reports whether the clocks of a date's location then show what Place was given.
func Shows(date, shown time.Time) bool { return asShown(date).Equal(shown) }
