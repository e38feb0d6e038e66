package scenario

import (
	"cmp"
	"fmt"
	"reflect"
	"strings"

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

// startOfDay returns the time of day of the given start.
func (c *calendar) startOfDay() sim.Duration {
	if !c.given {
		return 0
	}
	return sim.Duration(c.start.Sub(midnight(c.start)))
}

// until returns the time from the start to the next time that the clock shows d.
func (c *calendar) until(d sim.Duration) sim.Duration {
	if d -= c.startOfDay(); d < 0 {
		d += sim.Day
	}
	return d
}

// elapsed rewrites a time with am or pm as the time since the start. Other text is unchanged.
func (c *calendar) elapsed(f *field, text string) string {
	if f.measure.Dimension != quantity.Duration || f.time == timeOfDay {
		return text
	}
	if d, half, ok := quantity.ReadClock(text); ok && (half || f.onClock) {
		return c.until(d).String()
	}
	return text
}

// assumption returns a warning if reading a valid value of f required an assumption, or else nil.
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
	half = half || f.onClock
	_, offset := date.Zone()
	switch start := c.startOfDay(); {
	case clock && f.time == timeOfDay:
		return nil
	case (dated || (clock && half)) && !f.isPointInTime():
		return faultf(`if you mean a duration, write it as one, such as "1 h"`,
			"%s is a point in time, but the model does not declare one here; it is read as the time since the start",
			quote(text))
	case dated && offset != 0 && c.given && !c.zoned:
		return faultf("add the offset to start", "%s has an offset, but start has none and is read as UTC", quote(text))
	case clock && half && d < start:
		return faultf("specify the date, or an earlier start",
			"%s is earlier in the day than the start, and is read as that time on the next day", quote(text))
	case clock && half:
		return nil
	case clock && start > 0 && (f.mayMeanClock() || d >= start):
		remedy := cmp.Or(f.tag.Get("clock_help"), "add am or pm, or the date")
		return faultf(fmt.Sprintf("for a time of day %s; otherwise write %q", remedy, d.String()),
			"%s is read as %v after the start, not as a time of day", quote(text), d)
	}
	return f.measure.Assumption(text)
}

// mayMeanClock reports whether a user who writes 7:00 may well mean a time of day.
func (f *field) mayMeanClock() bool { return f.time == pointInTime || f.tag.Get("clock_help") != "" }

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
