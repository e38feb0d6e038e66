package scenario

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/sim"
)

// A start with a fixed offset does not follow summer time. If the dates of a table show that the
// clocks change during the run, then the scenario's times of day are wrong from that day on.

// changeOfClocks is the code of such a finding until reviewClockChanges has decided about it.
const changeOfClocks = "change-of-clocks"

// offsetWatch keeps the first and the last date of each day and offset in a column.
type offsetWatch struct {
	days map[dayAndOffset]*dateRange
	// last is the key of the previous date, which most dates share, and current is its entry.
	last    dayAndOffset
	current *dateRange
}

type dayAndOffset struct{ day, offset string }

type dateRange struct {
	first, last []byte
	// at is the cell that was read first. It has no text.
	at cell
}

// note takes a date that begins with its year. It parses nothing, since tables can be large.
func (w *offsetWatch) note(at cell, date string) {
	endOfDay := strings.IndexAny(date, " Tt")
	startOfOffset := strings.LastIndexAny(date, "+-Z")
	if endOfDay < 0 || startOfOffset < endOfDay {
		return
	}
	if key := (dayAndOffset{date[:endOfDay], date[startOfOffset:]}); key != w.last {
		w.last = dayAndOffset{strings.Clone(key.day), strings.Clone(key.offset)}
		if w.days == nil {
			w.days = map[dayAndOffset]*dateRange{}
		}
		if w.days[w.last] == nil {
			at.Text = ""
			w.days[w.last] = &dateRange{first: []byte(date), last: []byte(date), at: at}
		}
		w.current = w.days[w.last]
	}
	if r := w.current; date > string(r.last) {
		r.last = append(r.last[:0], date...)
	} else if date < string(r.first) {
		r.first = append(r.first[:0], date...)
	}
}

// clockChange has the dates before and after a change of the offset.
type clockChange struct {
	before, after time.Time
	at            cell
}

// changes returns the changes of the clocks in their order. It returns none if the offsets differ
// in another way, as in a table with dates from several places.
func (w *offsetWatch) changes() (changes []clockChange) {
	const (
		leastApart  = 20 * 24 * time.Hour
		largestStep = 3600 // s
		endOfNight  = 4    // o'clock
	)
	var dates []clockChange
	for r := range maps.Values(w.days) {
		for _, text := range [][]byte{r.first, r.last} {
			if date, _, ok := quantity.ParseDate(string(text)); ok {
				dates = append(dates, clockChange{after: date, at: r.at})
			}
		}
	}
	slices.SortFunc(dates, func(a, b clockChange) int {
		return cmp.Or(a.after.Compare(b.after), a.at.Line-b.at.Line)
	})
	for i := 1; i < len(dates); i++ {
		c := dates[i]
		c.before = dates[i-1].after
		step := offsetOf(c.after) - offsetOf(c.before)
		if step == 0 {
			continue
		}
		isByDay := c.before.Hour() >= endOfNight && c.after.Sub(c.before) < 24*time.Hour &&
			c.after.Day() == c.before.Day() && c.after.Hour() < 23
		isTooSoon := changes != nil && c.after.Sub(changes[len(changes)-1].before) < leastApart
		if max(step, -step) > largestStep || isByDay || isTooSoon {
			return nil
		}
		changes = append(changes, c)
	}
	return changes
}

// noteClockChange notes the first change of the clocks after the start, if those are the clocks
// that the start was read from.
func (t *tableTimes) noteClockChange(c *column, w *offsetWatch) {
	start := t.cells.calendar.start
	changes := w.changes()
	i := slices.IndexFunc(changes, func(change clockChange) bool { return change.after.After(start) })
	if i < 0 || (t.cells.calendar.zoned && offsetOf(changes[i].before) != offsetOf(start)) {
		return
	}
	change := changes[i]
	t.log.warn(changeOfClocks, change.at, c.name, faultf(
		`give start the name of its time zone, as in "start: `+start.Format("2006-01-02 15:04")+
			` Europe/Berlin"; a zone such as Etc/UTC keeps one offset`,
		"the offset of the dates changes from %s to %s on or before %s, as with summer time, "+
			"but the scenario's times of day keep the offset of start",
		change.before.Format("-07:00"), change.after.Format("-07:00"), change.after.Format(time.DateOnly)))
	t.log.lastWarning().From = sim.Time(change.after.Sub(start))
}

// reviewClockChanges refuses the changes of the clocks that matter to a program, and forgets the
// others. p may be nil.
func (l *loader) reviewClockChanges(p *sim.Program) {
	if !slices.ContainsFunc(l.warnings, func(w placedWarning) bool { return w.Code == changeOfClocks }) {
		return
	}
	var kept []placedWarning // The points of a sweep share the list.
	for _, w := range l.warnings {
		if w.Code == changeOfClocks && p != nil && w.From < p.End && l.document.usesTimeOfDay {
			w.Code = warning.Refused
		}
		if w.Code != changeOfClocks {
			kept = append(kept, w)
		}
	}
	l.warnings = kept
}
