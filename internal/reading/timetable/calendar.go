package timetable

import (
	"cmp"
	"regexp"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/sim"
)

// Calendar converts days and times of day to the times of a run. The zero value starts at midnight.
type Calendar struct{ Start time.Time }

func (c Calendar) midnight() time.Time {
	year, month, day := c.Start.Date()
	return time.Date(year, month, day, 0, 0, 0, 0, c.Start.Location())
}

// StartOfDay returns the time of day of the start.
func (c Calendar) StartOfDay() sim.Duration { return sim.Duration(c.Start.Sub(c.midnight())) }

// Next returns the first time from the start on at which the clock shows a time of day.
func (c Calendar) Next(clock sim.Duration) sim.Time {
	if clock < c.StartOfDay() {
		clock += sim.Day
	}
	return sim.Time(clock - c.StartOfDay())
}

// NextOn is like Next for some days of the week, or for any day if the set is empty.
func (c Calendar) NextOn(days Days, clock sim.Duration) sim.Time {
	firstDay := int(c.Start.Weekday() + 7 - time.Monday)
	for day := range 8 {
		at := sim.Duration(day)*sim.Day + clock - c.StartOfDay()
		if at >= 0 && days.Has(firstDay+day) {
			return sim.Time(at)
		}
	}
	return c.Next(clock)
}

// OnDate returns the time at which the clock shows a time of day on a date, which may be before the
// start. ok is false unless the date is valid and within a century of the start.
func (c Calendar) OnDate(date string, clock sim.Duration) (at sim.Time, ok bool) {
	const century = 36525 * 24 * time.Hour
	day, _, ok := quantity.ParseDate(date, c.Start.Format("-0700"))
	since := Calendar{day}.midnight().Sub(c.Start)
	return sim.Time(sim.Duration(since) + clock), ok && since.Abs() < century
}

// Groups: the number and the unit of the time.
var countUnit = regexp.MustCompile(
	`^(?:vehicles?|vehs?|cars?|pc[ue]s?|v|1\b)? ?(?:(?:/|per|p)? ?(\d*)[ -]?([a-z]+))??$`)

// ReadCountUnit returns the time in a unit of counted vehicles, such as veh/h, vph or "vehicles per
// 15 min". The time is 0 for a unit such as veh.
func ReadCountUnit(unit string) (per sim.Duration, ok bool) {
	g := countUnit.FindStringSubmatch(normalize(strings.ReplaceAll(unit, "_", " ")))
	if g == nil || g[2] == "" {
		return 0, g != nil
	}
	u, known := quantity.SpelledUnit(g[2])
	per, problem := quantity.ParseDuration(cmp.Or(g[1], "1") + " " + u.Name)
	return per, known && problem == nil && per > 0
}
