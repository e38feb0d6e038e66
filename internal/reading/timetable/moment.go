package timetable

import (
	"regexp"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/sim"
)

// ClockDigits is the unit of numbers such as 730 for 07:30.
const ClockDigits = "hhmm"

// Moment is the start or the end of a period, or the whole period, as a cell of a table gives it.
type Moment struct {
	// At is the time since midnight if IsClock is set, and else since the start.
	At sim.Duration
	// Length is 0 unless the cell says how long the period is.
	Length  sim.Duration
	IsClock bool
	// HasHalf is set for a time with am or pm.
	HasHalf bool
	// Date, unless zero, takes the place of At. It is as if in UTC, unless IsZoned is set.
	Date    time.Time
	IsZoned bool
}

var plainNumber = regexp.MustCompile(`^\d+(?:[.,]\d+)?$`)

// IsPlainNumber reports whether a cell needs a unit to be a moment.
func IsPlainNumber(text string) bool { return plainNumber.MatchString(text) }

// ReadMoment reads a time of day, a range of such times, a duration, or a date with a time. unit is
// that of a plain number: a unit of time, a step such as "15 min", or ClockDigits. A number of
// hours is a time of day.
func ReadMoment(text, unit string) (m Moment, ok bool) {
	if len(text) > maxText {
		return m, false
	}
	if date, isZoned, isDate := quantity.ParseDate(text); isDate {
		return Moment{Date: date, IsZoned: isZoned}, strings.Contains(text, ":")
	}
	size, isStep := readStep(unit)
	switch {
	case IsPlainNumber(text) && unit == ClockDigits:
		m.At, ok = readClock(strings.Repeat("0", max(4-len(text), 0)) + text)
		m.IsClock = true
		return m, ok
	case IsPlainNumber(text):
		seconds, problem := quantity.ParseDuration(strings.Replace(text, ",", ".", 1) + " s")
		at := seconds.Seconds() * size.Seconds()
		if problem != nil || size == 0 || at > 1e9 {
			return m, false
		}
		m = Moment{At: sim.FromSeconds(at), IsClock: size == sim.Hour || isStep}
		if isStep {
			m.Length = size
		}
		return m, true
	case IsRange(text):
		e, problem := Parse(text)
		isInOtherUnit := size != 0 && size != sim.Hour && !strings.Contains(text, ":")
		m = Moment{At: e.From, Length: WithLastMinute(e.Length), IsClock: true}
		return m, problem == nil && e.Days == 0 && !isInOtherUnit
	}
	if m.At, m.HasHalf, m.IsClock = quantity.ReadClock(text); m.IsClock {
		return m, true
	}
	at, problem := quantity.ParseDuration(text)
	return Moment{At: at, IsClock: strings.Trim(text, "0123456789:") == ""}, problem == nil && at >= 0
}

// readStep returns the time in a unit such as "minutes" or "15 min", or 0.
func readStep(unit string) (size sim.Duration, hasNumber bool) {
	if size, ok := ReadCountUnit("/" + unit); ok {
		return size, quantity.Digits(unit) > 0
	}
	return 0, false
}

// WithLastMinute rounds up the length of a period that is written as 07:00-07:59.
func WithLastMinute(length sim.Duration) sim.Duration {
	for _, last := range []sim.Duration{sim.Minute, sim.Second} {
		if length > 0 && (length+last)%(5*sim.Minute) == 0 {
			return length + last
		}
	}
	return length
}

// Earlier returns the moment that lies some time before m.
func (m Moment) Earlier(by sim.Duration) Moment {
	m.At -= by
	if !m.Date.IsZero() {
		m.Date = m.Date.Add(-time.Duration(by))
	}
	return m
}
