package scenario

import (
	"fmt"
	"math/big"
	"reflect"
	"slices"
	"time"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/sim"
)

// stepReview checks a table whose rows the model takes as consecutive steps; see the tag step.
type stepReview struct {
	header   *tableHeader
	body     *tableBody
	calendar *calendar
	log      *tableLog
	// step is 0 for any other table.
	step sim.Duration
}

// timeline is an undeclared column that holds the times of the rows.
type timeline struct {
	*column
	calendar *calendar
	// origin is time 0 if the cells are dates.
	origin time.Time
}

// timeOf returns the time in a cell.
func (tl timeline) timeOf(text string) (sim.Duration, bool) {
	if tl.dated {
		date, ok := tl.calendar.parseDate(text)
		return sim.Duration(date.Sub(tl.origin)), ok
	}
	if d, _, ok := quantity.ReadClock(text); ok && tl.calendar.startOfDay() > 0 {
		return tl.calendar.until(d), true
	}
	v, fault := tl.number(cellNumeral(text), quantity.DecimalPoint)
	if fault != nil {
		return 0, false
	}
	return sim.Duration(v.Int()), true
}

// findTimeline returns column i as a timeline if its heading or its first cell says that it is one.
func (r *stepReview) findTimeline(i int) (timeline, bool) {
	f := &field{kind: durationField, typ: reflect.TypeFor[sim.Duration](), measure: quantity.NewMeasure("s")}
	tl := timeline{column: &column{field: f, at: i}, calendar: r.calendar}
	for _, word := range words(r.header.cells[i].Text) {
		if u, ok := quantity.SpelledUnit(word); ok && u.Dimension == quantity.Duration {
			tl.unit = u.Name
		}
	}
	unitTicks, _ := quantity.NewMeasure(tl.unit).Ticks(big.NewRat(1, 1), "")
	for row := range r.body.rows {
		text := tl.in(row).Text
		date, dated := r.calendar.parseDate(text)
		switch {
		case dated && r.step < sim.Day && !r.body.hasTimeOfDay(tl.column) && r.body.repeats(tl.column):
			return tl, false // This is a date column beside a separate hour column.
		case dated && r.calendar.known:
			tl.dated, tl.origin = true, r.calendar.start
		case dated:
			tl.dated, tl.origin = true, midnight(date)
		case cellNumeral(text).Rest == "" && unitTicks > r.step && r.body.repeats(tl.column):
			return tl, false // This is a coarser count, such as a day number beside an hour column.
		case cellNumeral(text).Rest == "" && tl.unit == "":
			return tl, false
		}
		_, ok := tl.timeOf(text)
		return tl, ok
	}
	return tl, false
}

// checkTimelines compares the first unused column of times, if any, with the times that the row
// positions imply. It returns the columns that remain unused, and whether there was such a column.
func (r *stepReview) checkTimelines(unused []int, data *rowLines) (_ []int, timed bool) {
	if r.step == 0 {
		return unused, false
	}
	for k, i := range unused {
		if tl, ok := r.findTimeline(i); ok {
			r.checkTimeline(tl, data)
			if tl.dated && !r.calendar.known {
				r.calendar.start, r.calendar.known = tl.origin, true
			}
			return slices.Delete(unused, k, k+1), true
		}
	}
	return unused, false
}

// checkTimeline refuses the first row whose position implies a different time than its cell gives.
// Times may start at one step, as when hours are counted from 1, and may restart every day.
func (r *stepReview) checkTimeline(tl timeline, data *rowLines) {
	step := r.step
	var offset sim.Duration
	n := 0
	for row := range r.body.dataRows(data) {
		at := tl.in(row)
		got, ok := tl.timeOf(at.Text)
		if n == 0 && got == step {
			offset = step
		}
		taken := step.Mul(int64(n))
		n++
		if off := got - offset - taken; ok && (off == 0 || (!tl.dated && got <= sim.Day && off%sim.Day == 0)) {
			continue
		}
		at.Line = row[0].Line
		r.log.warn(warning.Refused,
			at, "", faultf(fmt.Sprintf("provide one row for every %v, in order and without gaps; %s", step, r.header.notesHelp(tl.at)),
				"the column %s is not used: this row contains %s, but is used for time %v because it is row %d",
				quote(r.header.cells[tl.at].Text), quote(at.Text), taken, n))
		return
	}
}
