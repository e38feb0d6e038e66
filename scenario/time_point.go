package scenario

import (
	"fmt"
	"reflect"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/sim"
)

// This file handles points in time, as opposed to durations: the time tag, times of day and their
// warnings.

// The values of the time tag. A field without the tag is probably a duration.
const (
	// pointInTime is counted from the start of the run.
	pointInTime = "point"
	// timeOfDay is counted from midnight, whatever the start.
	timeOfDay = "of-day"
	// timeStamp is a pointInTime in recorded data, which may lie before the start or after the end.
	timeStamp = "stamp"
)

func (f *field) isPointInTime() bool { return f.time == pointInTime || f.time == timeStamp }

// clockTag is the value of the tag clock, which says what 7:00 means in a column of points in time.
// Without the tag, it is a time of day, and is refused if that is earlier in the day than the start.
type clockTag string

const (
	alwaysTimeOfDay clockTag = "yes"
	alwaysLength    clockTag = "no"
)

// startOfDay returns the time of day of the given start.
func (c *calendar) startOfDay() sim.Duration { return c.clock.StartOfDay() }

// until returns the time from the start to the next time that the clock shows d.
func (c *calendar) until(d sim.Duration) sim.Duration { return sim.Duration(c.clock.Next(d)) }

// elapsed rewrites a time of day as the time since the start. Other text is unchanged.
func (c *calendar) elapsed(f *field, text string) string {
	if f.measure.Dimension != quantity.Duration || f.time == timeOfDay {
		return text
	}
	d, half, ok := quantity.ReadClock(text)
	isOnFirstDay := c.takesTimesOfDay(f) && d >= c.startOfDay()
	if ok && (half || f.clock == alwaysTimeOfDay || isOnFirstDay) {
		return c.until(d).String()
	}
	return text
}

// takesTimesOfDay reports whether 7:00 in f is a time of day, although it has no am or pm.
func (c *calendar) takesTimesOfDay(f *field) bool {
	return c.given && !c.keepsLengths && f.isPointInTime() && f.clock != alwaysLength
}

// assumption returns a warning if reading a valid value of f required an assumption, or else nil.
// One with Refuses is for a text that has two meanings.
func (c *calendar) assumption(f *field, text string) *fault {
	if f.measure.Dimension != quantity.Duration {
		return f.measure.Assumption(text)
	}
	text = strings.TrimSpace(text)
	date, dated := c.parseDate(text)
	var d sim.Duration
	var half, clock bool
	if !dated {
		d, half, clock = quantity.ReadClock(text)
	}
	half = half || f.clock == alwaysTimeOfDay
	switch start := c.startOfDay(); {
	case clock && f.time == timeOfDay:
		return nil
	case (dated || (clock && half)) && !f.isPointInTime():
		return faultf(`if you mean a duration, write it as one, such as "1 h"`,
			"%s is a point in time, but the model does not declare one here; it is read as the time since the start",
			quote(text))
	case dated && offsetOf(date) != 0 && c.given && !c.zoned:
		return faultf("add the offset to start", "%s has an offset, but start has none and is read as UTC", quote(text))
	case clock && half && d < start:
		return faultf("specify the date, or an earlier start",
			"%s is earlier in the day than the start, and is read as that time on the next day", quote(text))
	case clock && !half && c.takesTimesOfDay(f) && d < start:
		asClock := time.Time{}.Add(time.Duration(d)).Format("3:04:05 pm")
		return faultf(fmt.Sprintf("write %q for the first, or %q for the second",
			strings.Replace(asClock, ":00 ", " ", 1), d.String()),
			"%s is earlier in the day than the start, so it may be a time of day on the next day, "+
				"or the time since the start", quote(text)).Refusing()
	case clock && (half || c.takesTimesOfDay(f) || f.clock == alwaysLength):
		return nil
	case clock && start > 0 && f.isPointInTime():
		return faultf("for a time of day, add am or pm", "%s means %v after the start, as it did when this run began", quote(text), d)
	case clock && start > 0 && d >= start:
		return faultf(fmt.Sprintf("for a duration, write %q", d.String()),
			"%s is a time of day only where the model takes a point in time, and elsewhere a duration", quote(text))
	}
	return f.measure.Assumption(text)
}

// ignoredStart refuses a start beside a time of day that the model takes from a default instead.
func (b *binder) ignoredStart() (warnings []placedWarning) {
	for _, f := range b.fields {
		if b.calendar.given && f.time == timeOfDay && b.whyUnused(f) == "" && b.givenParam(f.name) == nil {
			warnings = append(warnings, newWarning(warning.Refused, b.place("start"), "start",
				faultf("set "+join("params", f.name)+" too", "not used for the model's time of day")))
		}
	}
	return warnings
}

// latePoints returns warnings for the points in time that are at or after end.
func (b *binder) latePoints(end sim.Time) (warnings []placedWarning) {
	late := func(f *field, v reflect.Value) bool {
		return f.time == pointInTime && f.kind == durationField && sim.Time(v.Int()) >= end
	}
	warn := func(at place, path string, v reflect.Value, count int) {
		f := faultf("use an earlier time, or extend the run", "%v is not before the end of the run, %v", v, end)
		f.Text += wording.MoreLikeIt(count - 1)
		warnings = append(warnings, newWarning(warning.AfterEnd, at, path, f))
	}
	for _, f := range b.fields {
		path, v := join("params", f.name), b.valueOf(f)
		if b.whyUnused(f) != "" {
			continue
		}
		f.eachValue(path, v, func(element string, v reflect.Value) {
			if late(f.innermost(), v) {
				warn(b.place(path), element, v, 1)
			}
		})
		for _, c := range f.columns {
			if s := streamOf(v); c.time != pointInTime || (s != nil && sim.Time(s.latest) < end) {
				continue
			}
			var first, count int
			var value sim.Duration
			for i, row := range rowsIn(v) {
				if cell := row.FieldByIndex(c.path); late(c, cell) {
					if count++; count == 1 {
						first, value = i, sim.Duration(cell.Int())
					}
				}
			}
			if count > 0 {
				at := b.rowPlace(&sim.ParamError{Path: path, Row: first + 1}, b.place(path))
				warn(at, join(path, c.name), reflect.ValueOf(value), count)
			}
		}
	}
	return warnings
}
