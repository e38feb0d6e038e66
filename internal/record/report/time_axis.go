package report

import (
	"math"
	"time"

	"github.com/simnode/simnode/sim"
)

// mostDates is the most steps between the ticks of an axis with dates or times of day.
const mostDates = 8

// timeScale returns the horizontal axis of a plot over time. It runs from 0, whatever its labels.
func (d period) timeScale() scale {
	unit := timeUnitOf(d.end)
	length := max(d.end.Seconds()/unit.seconds, math.SmallestNonzeroFloat32)
	if d.showsClock() {
		return d.clockScale(length)
	}
	s := scale{title: "simulated time (" + unit.name + ")", high: length, ticks: unit.ticks(length)}
	if d.isIteration {
		s.title = "time in the iteration (" + unit.name + ")"
	}
	if d.from != 0 && len(s.ticks) > 1 {
		from := d.from.Seconds() / unit.seconds
		s.ticks = ticks(from, from+length, s.ticks[1].Value)
		for i := range s.ticks {
			s.ticks[i].Value -= from
		}
	}
	return s
}

// showsClock reports whether dates and times of day are easier to read than the elapsed time.
func (d period) showsClock() bool {
	if d.iterations.Count > 0 || d.end < sim.Time(5*sim.Minute) {
		return false
	}
	return d.clock.HasDate() || (d.isIteration && d.from+d.end <= sim.Time(30*sim.Hour))
}

func (d period) clockScale(length float64) scale {
	const day = 24 * time.Hour
	first, last := d.clock.At(d.from), d.clock.At(d.from+d.end)
	s := scale{title: "time of day", high: length}
	if !d.clock.HasDate() && d.from <= 0 { // traffic that begins at 0 hardly begins at midnight
		s.title = "time in the iteration (h:min)"
	}
	add := func(t time.Time, layout string) {
		if at, ok := d.clock.When(t); ok && at >= d.from {
			share := float64(at.Sub(d.from)) / float64(d.end)
			s.ticks = append(s.ticks, tick{Value: share * length, Label: t.Format(layout)})
		}
	}
	step := clockStep(time.Duration(d.end))
	if step == 0 {
		s.title = "date"
		months, layout := monthStep(time.Duration(d.end))
		t := time.Date(first.Year()-first.Year()%max(months/12, 1), 1, 1, 0, 0, 0, 0, time.UTC)
		for ; !t.After(last); t = t.AddDate(0, months, 0) {
			add(t, layout)
		}
		return s
	}
	// Truncate counts from a Monday.
	for t := first.Truncate(step); !t.After(last); t = t.Add(step) {
		if d.clock.HasDate() && t.Equal(t.Truncate(day)) {
			add(t, "2 Jan")
		} else {
			add(t, "15:04")
		}
	}
	shown := d.clock.At(max(d.from, 0))
	if step >= day {
		s.title = shown.Format("date, from Mon 2 Jan 2006")
	} else if d.clock.HasDate() {
		s.title += shown.Format(", Mon 2 Jan 2006")
	}
	return s
}

// clockStep returns the time between the ticks of an axis, or 0 if that takes months.
func clockStep(length time.Duration) time.Duration {
	const hour, day = 60, 24 * 60
	for _, minutes := range []time.Duration{
		1, 2, 5, 10, 15, 30, hour, 2 * hour, 3 * hour, 6 * hour, 12 * hour,
		day, 2 * day, 7 * day, 14 * day,
	} {
		if step := minutes * time.Minute; length/step <= mostDates {
			return step
		}
	}
	return 0
}

// monthStep returns the months between the ticks of an axis, and the layout of their labels.
func monthStep(length time.Duration) (months int, layout string) {
	all := length.Hours() / 24 / 30
	for _, months := range []int{1, 2, 3, 6} {
		if all/float64(months) <= mostDates {
			return months, "Jan 2006"
		}
	}
	return 12 * int(max(niceStep(all/12/mostDates), 1)), "2006"
}
