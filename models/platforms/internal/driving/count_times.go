package driving

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/base/feature"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/reading/evidence"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/internal/reading/timetable"
	"github.com/simnode/simnode/models/platforms/internal/roads"
	"github.com/simnode/simnode/sim"
)

// leastSimulated is the share of a count's period that must be simulated. It lets a count of a whole
// day stand beside a demand that has no trips at night.
const leastSimulated = 0.75

// periods returns the window of each row, or nil if it has reported an error.
func (s *survey) periods(rows []countRow) []roads.Window {
	windows := make([]roads.Window, len(rows))
	var starts []sim.Time
	var times evidence.Column
	for i := range rows {
		times.Add(rows[i].Time)
	}
	s.readNumberedHours(rows, times.Values())
	// A count whose time cannot be used covers all trips. That can be right only for one time.
	wholeCode := warning.DoubtfulCounts
	if len(times.Values()) > 1 {
		wholeCode = warning.Refused
	}
	for i := range rows {
		s.warnOfHalfPeriod(i, &rows[i])
		windows[i] = s.periodOf(i, &rows[i], wholeCode)
		if !windows[i].IsWhole() {
			starts = append(starts, windows[i].From)
		}
	}
	slices.Sort(starts)
	starts = slices.Compact(starts)
	step := s.stepOf(starts)
	for i := range windows {
		w := &windows[i]
		hasNoEnd := w.Until == w.From && rows[i].End == 0
		switch {
		case hasNoEnd && step > 0:
			w.Until = w.From.Add(step)
			if step != s.per && step > sim.Hour/4 {
				s.warnOnce(i, "add the column end, or write ranges such as 07:00-07:15 under time",
					"the counts have no end, and are taken to last %v each", step)
			}
		case hasNoEnd && rows[i].Time != "":
			s.reportOnce(wholeCode, i, "write a range such as 07:00-07:15",
				"the time %q has no end, so such counts cover all trips", rows[i].Time)
			*w = roads.Window{Until: sim.Never}
		case *w == roads.Window{}:
			w.Until = sim.Never
		case w.Until <= w.From:
			s.cell(i).Errorf("specify both start and end", "the count's end is not after its start")
			return nil
		case rows[i].Time != "" && step >= 5*sim.Minute && w.Until == w.From.Add(step-sim.Minute):
			w.Until = w.From.Add(step) // 07:00-07:14 includes its last minute.
		}
	}
	return s.onTheirDays(rows, windows)
}

// readNumberedHours moves hours that are counted from 1 to 24, given the different times.
func (s *survey) readNumberedHours(rows []countRow, times []string) {
	first, isClear := evidence.FirstHour(times)
	if !isClear {
		s.reportOnce(warning.Refused, 0, "write ranges such as 07:00-08:00",
			"the hours include 24 but not 0, so 7 may start or end at 07:00")
	}
	if first == 1 || slices.ContainsFunc(times, func(text string) bool { return strings.Contains(text, "_") }) {
		s.slot.Builder().Uses(feature.CountPeriods)
	}
	for i := 0; i < len(rows) && first == 1; i++ {
		if hour, err := strconv.ParseFloat(rows[i].Time, 64); err == nil {
			rows[i].Time = fmt.Sprintf("%02g:00-%02g:00", hour-1, hour)
		}
	}
}

// warnOfHalfPeriod names a count that lacks its start or its end, while other counts have it.
func (s *survey) warnOfHalfPeriod(i int, r *countRow) {
	lacks := func(column string) bool { return s.table.Has(column) && s.table.Missing(i, column) }
	if (lacks("start") && !lacks("end")) || (lacks("end") && r.Start > 0) {
		s.warnOnce(i, "fill in both", "the count's start or end is empty, and is read as time 0")
	}
}

// stepOf returns the length of counts without an end: the least time between the ascending starts
// of all counts, if that is an hour or less, or else the time in their unit.
func (s *survey) stepOf(starts []sim.Time) sim.Duration {
	step := sim.Forever
	for i := 1; i < len(starts); i++ {
		step = min(step, starts[i].Sub(starts[i-1]))
	}
	if step > cmp.Or(s.per, sim.Hour) {
		return s.per
	}
	return step
}

// periodOf returns the window of a row, which is empty if the row has only a start. It moves a day
// that is written before the time to r.Day.
func (s *survey) periodOf(i int, r *countRow, wholeCode string) roads.Window {
	w := roads.Window{From: sim.Time(r.Start), Until: sim.Time(r.End)}
	switch {
	case s.table.Has("start") && !s.table.Has("end"):
		w.Until = w.From
		return w
	case r.Start < sim.Day && r.Start-r.End >= sim.Day/2: // The clock has passed the start.
		w.Until = w.Until.Add(sim.Day)
		return w
	case w != roads.Window{}:
		return w
	case r.Time == "":
		return roads.Window{Until: sim.Never}
	}
	text := r.Time
	if k := strings.IndexAny(text, "T \u00a0"); k > 0 && quantity.LooksLikeDate(text) {
		r.Day = text[:k]
		text = strings.TrimPrefix(text[k:], "T")
	}
	e, problem := timetable.Parse(text)
	if problem != nil || !e.HasTime {
		s.reportOnce(wholeCode, i,
			"write a range of times of day, such as 07:00-08:00, or give it one under values in the table's mapping",
			"the time %q is unclear, so such counts cover all trips", r.Time)
		return roads.Window{Until: sim.Never}
	}
	if e.Days != 0 {
		r.Day = text
	}
	return roads.Window{From: s.Next(e.From), Until: s.Next(e.From).Add(e.Length)}
}

// onTheirDays moves the windows to the days of their rows. If none then lies in the first day of the
// run, the survey is from another day, and stands for the simulated one.
func (s *survey) onTheirDays(rows []countRow, windows []roads.Window) []roads.Window {
	first := slices.IndexFunc(rows, func(r countRow) bool { return r.Day != "" })
	if first < 0 {
		return windows
	}
	isInFirstDay := func(w roads.Window) bool {
		return !w.IsWhole() && w.From >= 0 && w.From < sim.Time(sim.Day)
	}
	moved := slices.Clone(windows)
	for i, w := range windows {
		if rows[i].Day == "" || !s.hasStart || !isInFirstDay(w) {
			continue
		}
		clock := s.Read(w.From) % sim.Day
		from, isDate := s.OnDate(rows[i].Day, clock)
		if e, _ := timetable.Parse(rows[i].Day); e.Days != 0 {
			from = s.NextOn(e.Days, clock)
		} else if !isDate {
			s.warnOnce(i, "write them as in 2025-01-31, Tue or Mon-Fri",
				"the days of the counts are not used, because %q is unclear", rows[i].Day)
			return windows
		}
		moved[i] = roads.Window{From: from, Until: from + w.Until - w.From}
	}
	if !s.hasStart || !slices.ContainsFunc(moved, isInFirstDay) {
		s.warnOnce(first, "set the scenario's start to a day of the survey, or remove the days",
			"the days of the counts are not used, because no count has a time on the day of the start")
		return windows
	}
	return moved
}

// fitInterval returns the interval of the service. Unless the scenario sets it, it is shortened to
// whole minutes that divide the times of all counts.
func (s *survey) fitInterval(interval sim.Duration) sim.Duration {
	if s.slot.Setting("interval").Exists() {
		return interval
	}
	divisor := interval
	for _, count := range s.counts {
		for _, bound := range []sim.Time{count.From, count.Until} {
			for rest := sim.Duration(bound); rest > 0 && bound != sim.Never; {
				divisor, rest = rest, divisor%rest
			}
		}
	}
	if divisor == interval || divisor%sim.Minute != 0 {
		return interval
	}
	s.slot.Note("the interval is %v, to match the counts", divisor)
	return divisor
}

// simulated returns the counts of the hours that have a demand, and warns of the others.
func (s *survey) simulated(demand *roads.Demand, interval sim.Duration) (counts []roads.Count) {
	if s.counts == nil {
		return nil
	}
	hours := demand.SimulatedHours()
	whole := sim.Hour.Mul(int64(demand.BusyHours()))
	var outside []roads.Count
	for _, count := range s.counts {
		length := whole
		if !count.IsWhole() {
			length = count.Until.Sub(count.From)
			covered := overlap(hours, count.From, min(count.Until, s.slot.Builder().End()))
			if covered.Seconds() < leastSimulated*length.Seconds() {
				outside = append(outside, count)
				continue
			} else if covered < length {
				s.warnOnce(count.Row-1, "extend the demand, or use counts of shorter periods",
					"this count, and perhaps others, lasts %v, of which only %v are simulated", length, covered)
			}
		}
		if !s.table.Has("end") && unevenBound(count.Window, interval) != sim.Never {
			s.warnOnce(count.Row-1, "shorten the service's interval, so that it divides their times",
				"counts such as this one are ignored, because they do not fill intervals of %v", interval)
			continue
		}
		if !checkIntervals(s.cell(count.Row-1), count.Window, interval) {
			return nil
		}
		count.Hours = length.Seconds() / 3600
		if s.per > 0 {
			count.Vehicles = count.Vehicles * length.Seconds() / s.per.Seconds()
		}
		if count.IsWhole() && s.per > whole {
			s.warnOnce(count.Row-1, "use counts of the simulated hours",
				"counts per %v are scaled down to %v, as if the traffic had no peaks", s.per, whole)
		}
		counts = append(counts, count)
	}
	if len(outside) > 0 {
		s.cell(outside[0].Row-1).Warn(warning.DoubtfulCounts,
			"remove them, extend the demand, or check the scenario's start",
			"%d of %d counts, including this one at %v from the start, lie outside the simulated hours "+
				"and are ignored", len(outside), len(s.counts), outside[0].From)
	}
	return counts
}

// overlap returns how much of a span of time lies in some windows.
func overlap(windows []roads.Window, from, until sim.Time) (sum sim.Duration) {
	for _, w := range windows {
		if first, last := max(w.From, from), min(w.Until, until); first < last {
			sum += last.Sub(first)
		}
	}
	return sum
}
