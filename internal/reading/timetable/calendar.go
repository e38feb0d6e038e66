package timetable

import (
	"cmp"
	"regexp"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/internal/reading/wallclock"
	"github.com/simnode/simnode/sim"
)

// Calendar converts days and times of day to the times of a run. The zero value starts at midnight.
type Calendar struct{ wallclock.Clock }

// NextOn is like Next for some days of the week, or for any day if the set is empty.
func (c Calendar) NextOn(days Days, clock sim.Duration) sim.Time {
	for day := range 8 {
		reading := sim.Duration(day)*sim.Day + clock
		if reading >= c.StartOfDay() && days.Has(c.FirstDay()+day) {
			return c.Reach(0, reading)
		}
	}
	return c.Next(clock)
}

// OnDate returns the time at which the clock first shows a time of day on a date, which may be
// before the start. ok is false unless the date is valid and within a century of the start.
func (c Calendar) OnDate(date string, clock sim.Duration) (at sim.Time, ok bool) {
	const century = 36525 * sim.Day
	written, _, ok := quantity.ParseDate(date)
	year, month, day := written.Date()
	at = c.When(time.Date(year, month, day, 0, 0, 0, 0, time.UTC).Add(time.Duration(clock)))
	return at, ok && at > -sim.Time(century) && at < sim.Time(century)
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
