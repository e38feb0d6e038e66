package driving

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/reading/evidence"
	"github.com/simnode/simnode/internal/reading/timetable"
	"github.com/simnode/simnode/internal/reading/wallclock"
	"github.com/simnode/simnode/models/platforms/internal/roads"
	"github.com/simnode/simnode/sim"
)

// span is a period as a matrix writes it. The start may be a range, and either text may be empty.
type span struct{ start, end string }

// latestDeparture is as in a table of trips.
const latestDeparture = sim.Time(100 * sim.Day)

// periodReader turns the spans of one matrix into periods.
type periodReader struct {
	*pairTable
	clock roadClock
	// spans holds the different spans, in the order of the rows.
	spans []span
	// starts and ends hold the moment of each text.
	starts, ends map[string]timetable.Moment
}

// readPeriods sets the periods, unless the matrix has none or it has refused them.
func (p *pairTable) readPeriods() {
	r := &periodReader{pairTable: p, clock: clockOf(p.slot, p.demandSettings), spans: p.spans()}
	if len(r.spans) == 0 || !r.readMoments() {
		return
	}
	r.assumeStart()
	if p.periods = r.windows(); p.periods == nil {
		return
	}
	first, last := sim.Never, sim.Time(0)
	for _, w := range p.periods {
		first, last = min(first, w.From), max(last, w.Until)
	}
	p.slot.Note("the trips of the matrix depart in its periods, from %v to %v after the start", first, last)
	if hasRandomTrips := p.Trips.Exists() && !namesTable(p.Trips); p.Profile.Exists() && !hasRandomTrips {
		p.Profile.Key().Warn(warning.Refused, "remove the profile"+r.ignoreHelp(),
			"the matrix has its own periods, so the profile would not be used")
	}
}

// spans returns the different spans of the rows that count, or of the headings.
func (p *pairTable) spans() (spans []span) {
	if p.isWide() {
		for _, column := range p.trips {
			spans = append(spans, span{start: column.period})
		}
		return spans
	}
	seen := map[span]bool{}
	for i := 0; i < p.table.Rows.Len() && p.start.heading+p.end.heading != ""; i++ {
		if s := p.row(i).span; !seen[s] && p.isUsed(i) && !evidence.NamesTotal(s.start) {
			seen[s] = true
			spans = append(spans, s)
		}
	}
	return spans
}

// column returns the column that gives the periods.
func (r *periodReader) column() timeColumn {
	if r.isWide() {
		return timeColumn{TimeHeading: evidence.TimeHeading{Column: "hour", Unit: "h"}}
	}
	return cmp.Or(r.start, r.end)
}

// texts returns the different starts, and the different ends that are not empty.
func (r *periodReader) texts() (starts, ends []string) {
	seen := map[span]bool{{}: r.start.heading == ""}
	for _, s := range r.spans {
		if !seen[span{start: s.start}] {
			starts = append(starts, s.start)
		}
		if (s.end != "" || r.column() == r.end) && !seen[span{"end", s.end}] {
			ends = append(ends, s.end)
		}
		seen[span{start: s.start}], seen[span{"end", s.end}] = true, true
	}
	return starts, ends
}

// readMoments reports whether all spans are times, and refuses those that need the user's word.
func (r *periodReader) readMoments() bool {
	starts, ends := r.texts()
	var badStarts, badEnds []string
	c := r.column()
	unit, endUnit := c.Unit, r.end.Unit
	if (unit == "" || unit == "h") && evidence.AreClockDigits(slices.Concat(starts, ends), unit == "h") {
		unit, endUnit = timetable.ClockDigits, timetable.ClockDigits
	}
	r.starts, badStarts = momentsOf(starts, unit)
	r.ends, badEnds = momentsOf(ends, endUnit)
	switch {
	case c.Column == "time" && !c.isMapped && len(ends) == 0 && !r.isSureTime(starts):
	case len(r.spans) == 1 && len(badStarts) == 1 && len(ends) == 0: // One name agrees with any profile.
	case len(badStarts) > 0:
		r.refuseTexts(c, badStarts)
	case len(badEnds) > 0:
		r.refuseTexts(r.end, badEnds)
	case c.Column == "hour" && len(ends) == 0:
		return r.countHours(starts)
	default:
		return true
	}
	return false
}

// isSureTime tests the heading time, which may also be the time that a trip takes. That would have
// one value for each pair. It refuses the column if it may be either.
func (r *periodReader) isSureTime(texts []string) bool {
	isMoment := func(text string) bool {
		m := r.starts[text]
		return m.Length > 0 || m.HasHalf || !m.Date.IsZero()
	}
	if slices.ContainsFunc(texts, isMoment) {
		return true
	}
	times := map[pairRow]string{}
	for i := range r.table.Rows.Len() {
		row := r.row(i)
		pair := pairRow{from: row.from, to: row.to}
		if other, isSeen := times[pair]; isSeen && other != row.start {
			return true
		}
		times[pair] = row.start
	}
	if strings.Contains(texts[0], ":") {
		r.refuse(r.readingHelp(r.start.heading, "start", nil),
			"the column %q may say when the trips depart, or how long they take", r.start.heading)
	} else {
		r.Matrix.Warn(warning.UnusedInput, "if it says when the trips depart, map it to start, with its unit",
			"the column %q is not used", r.start.heading)
	}
	return false
}

func momentsOf(texts []string, unit string) (moments map[string]timetable.Moment, unread []string) {
	moments = map[string]timetable.Moment{}
	for _, text := range texts {
		if m, ok := timetable.ReadMoment(text, unit); ok {
			moments[text] = m
		} else {
			unread = append(unread, text)
		}
	}
	return moments, unread
}

// countHours moves hours that are counted from 1 to 24, and refuses those that may be.
func (r *periodReader) countHours(texts []string) bool {
	first, isClear := evidence.FirstHour(texts)
	if !isClear {
		help := "write the headings as ranges, such as 07:00-08:00"
		if !r.isWide() {
			help = "replace <start or end>: " + r.readingHelp(r.start.heading, "<start or end> (h)", nil)
		}
		r.refuse(help, "the hours include 24 but not 0, so 7 may start or end at 07:00")
	}
	if first == 1 {
		r.slot.Note("the hours of the matrix are counted from 1 to 24, so hour 1 starts at midnight")
		for text, m := range r.starts {
			m.At -= sim.Hour
			r.starts[text] = m
		}
	}
	return isClear
}

// assumeStart counts dates from the midnight before the earliest, if the scenario has no start.
func (r *periodReader) assumeStart() {
	var dates []time.Time
	for _, s := range r.spans {
		if date := cmp.Or(r.starts[s.start].Date, r.ends[s.end].Date); !date.IsZero() {
			dates = append(dates, date)
		}
	}
	if dates != nil && !r.clock.hasStart {
		earliest := slices.MinFunc(dates, time.Time.Compare)
		year, month, day := earliest.Date()
		r.clock.Clock = wallclock.At(time.Date(year, month, day, 0, 0, 0, 0, earliest.Location()))
		r.Matrix.Warn(warning.AssumedTime, "set start in the scenario to the date at time 0",
			"dates are read as the time since %s", earliest.Format(time.DateOnly))
	}
}

// timeOf returns the time of a moment. It is negative for a time of day that is earlier than the
// start, unless the service or the moment says that this means the next day.
func (r *periodReader) timeOf(m timetable.Moment) sim.Time {
	switch c := r.clock; {
	case m.IsZoned:
		return sim.Time(m.Date.Sub(c.Start()))
	case !m.Date.IsZero():
		return c.When(m.Date)
	case !m.IsClock || (c.isElapsed && !m.HasHalf):
		return sim.Time(m.At)
	case m.At >= c.StartOfDay() || c.onClock || m.HasHalf:
		return c.Next(m.At)
	default:
		return sim.Time(m.At - c.StartOfDay())
	}
}

// windows returns the period of each span, or nil if it has refused one.
func (r *periodReader) windows() map[span]roads.Window {
	var times []sim.Time
	for _, s := range r.spans {
		times = append(times, r.timeOf(cmp.Or(r.starts[s.start], r.ends[s.end])))
	}
	step, isClear := evidence.PeriodLength(times, r.column().Column == "hour" || r.column().Unit == "h")
	windows := map[span]roads.Window{}
	for _, s := range r.spans {
		start, hasStart := r.starts[s.start]
		end, hasEnd := r.ends[s.end]
		length := cmp.Or(start.Length, end.Length)
		switch {
		case hasStart && hasEnd:
			length = r.between(start, end)
		case length > 0:
		case isClear:
			length = step
		default:
			r.refuseOpenEnds()
			return nil
		}
		if !hasStart {
			start = end.Earlier(length)
		}
		w := roads.Window{From: r.timeOf(start)}
		w.Until = w.From.Add(length)
		if !r.accepts(s, start, w) {
			return nil
		}
		windows[s] = w
	}
	return windows
}

// between returns the length of a period, which may run over midnight.
func (r *periodReader) between(start, end timetable.Moment) sim.Duration {
	if !start.IsClock || !end.IsClock {
		return r.timeOf(end).Sub(r.timeOf(start))
	}
	length := end.At - start.At
	if length < 0 {
		length += sim.Day
	}
	return timetable.WithLastMinute(length)
}

// accepts reports whether a period can be simulated, and else refuses it.
func (r *periodReader) accepts(s span, start timetable.Moment, w roads.Window) bool {
	name := strings.Trim(s.start+" to "+s.end, " ")
	name = strings.TrimPrefix(strings.TrimSuffix(name, " to"), "to ")
	switch {
	case w.From < 0 && start.IsClock && r.clock.StartOfDay() > 0:
		r.refuse("move the start, or give the service the setting times: clock for the next day, "+
			"or times: elapsed to count from the start", "the period %q begins earlier in the day than the start", name)
	case w.From < 0:
		r.refuse("move the start, or remove its rows", "the period %q begins before the start", name)
	case w.Until <= w.From:
		r.refuse("correct it", "the period %q does not end after it begins", name)
	case w.Until > latestDeparture:
		r.refuse("check its unit and the start", "the period %q ends more than 100 days after the start", name)
	default:
		return true
	}
	return false
}

// refuse refuses the periods. Stored work goes on as if the matrix had none.
func (r *periodReader) refuse(help, format string, args ...any) {
	if ignore := r.ignoreHelp(); ignore != "" {
		help = strings.TrimPrefix(ignore, "; ") + "; otherwise " + help // A line to paste stands last.
	}
	r.hasRefusedPeriods = true
	r.Matrix.Warn(warning.Refused, help, format, args...)
}

func (r *periodReader) ignoreHelp() string {
	if r.isWide() {
		return ""
	}
	return fmt.Sprintf("; if all trips are to follow the profile, list %q under ignore in the table's mapping", r.column().heading)
}

// refuseTexts asks for the unit of numbers, or for the hours of names such as AM.
func (r *periodReader) refuseTexts(c timeColumn, texts []string) {
	switch isBound := c.Column == "start" || c.Column == "end"; {
	case r.isWide():
		r.refuse("write it as 07:00-08:00", "the heading %q is no period", texts[0])
	case isBound && !slices.ContainsFunc(texts, isNoNumber):
		r.refuse(unitHelp+": "+r.readingHelp(c.heading, c.Column+" (<unit>)", nil),
			"the times under %q, such as %s, have no unit", c.heading, texts[0])
	default:
		r.refuse(r.periodsHelp(c.heading, c.Column, texts),
			"the column %q has periods such as %q, whose hours are not known", c.heading, texts[0])
	}
}

func (r *periodReader) refuseOpenEnds() {
	help := "add the column end, or write ranges such as 07:00-09:00"
	if r.start.heading != "" {
		starts, _ := r.texts()
		help = r.periodsHelp(r.start.heading, r.start.Column, starts)
	}
	r.refuse(help, "the periods are more than an hour apart, and have no length")
}

func isNoNumber(text string) bool { return !timetable.IsPlainNumber(text) }

const unitHelp = "replace <unit> by s, min, h, hhmm or a step such as 15 min"

// periodsHelp returns a mapping that gives each text of a column its hours, or many numbers a unit.
func (p *pairTable) periodsHelp(heading, column string, texts []string) string {
	const mostNames = 8
	if len(texts) > mostNames && !slices.ContainsFunc(texts, isNoNumber) {
		return unitHelp + ", and start by end if the steps are counted from 1: " +
			p.readingHelp(heading, "start (<unit>)", nil)
	}
	return `replace each "?" by its hours, such as "07:00-09:00": ` + p.readingHelp(heading, column, blanksFor(texts))
}
