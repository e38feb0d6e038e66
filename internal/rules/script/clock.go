package script

import (
	"math"
	"slices"

	"github.com/simnode/simnode/internal/reading/wallclock"
	"github.com/simnode/simnode/sim"
)

// Clock turns the time since the start of a run into the time of day and the weekday.
type Clock struct{ wallclock.Clock }

// Now compiles the time since the start.
func Now() *Expr {
	return &Expr{Type: NumberOf("s"), Clocked: true, isNow: true,
		Rate:   func(*Frame) float64 { return 1 },
		Number: func(f *Frame) float64 { return secondsOf(sim.Duration(f.Now)) }}
}

// secondsOf returns a time as scripts read it. After 52 days, several ticks share a float. None of
// them may round up to a whole second, or a row for midnight would begin on the day before.
func secondsOf(d sim.Duration) float64 {
	seconds := d.Seconds()
	if seconds > 1<<22 && d%sim.Second > sim.Second/2 && seconds == math.Trunc(seconds) {
		return math.Nextafter(seconds, 0)
	}
	return seconds
}

// read returns how many midnights the clock has passed since the start, and the time of day.
func (c Clock) read(f *Frame) (days int64, sinceMidnight sim.Duration) {
	span := c.SpanAt(f.Now)
	// A week is added since the clocks may go back to the day before the start.
	rest := sim.Duration(f.Now)%sim.Day + c.StartOfDay() + span.Shift + 7*sim.Day
	days = int64(sim.Duration(f.Now)/sim.Day+rest/sim.Day) - 7
	if f.traces() {
		f.Trace.Note(days)
		f.Trace.Note(int64(span.From))
	}
	return days, rest % sim.Day
}

// nextJump returns the next time at which the time of day jumps: at midnight, or when the clocks
// change.
func (c Clock) nextJump(f *Frame) sim.Time {
	_, sinceMidnight := c.read(f)
	return min(f.Now.Add(sim.Day-sinceMidnight), c.SpanAt(f.Now).Until)
}

// spanOf is SpanAt in seconds. shift turns a time of that span into the reading of the clock.
func (c Clock) spanOf(seconds float64) (from, until, shift float64) {
	if !c.Changes() {
		return math.Inf(-1), math.Inf(1), c.StartOfDay().Seconds()
	}
	span := c.SpanAt(sim.Time(sim.FromSeconds(seconds)))
	return span.From.Seconds(), span.Until.Seconds(), (c.StartOfDay() + span.Shift).Seconds()
}

func (c Clock) changesBetween(low, high float64) bool {
	_, until, _ := c.spanOf(low)
	return c.Changes() && high >= until
}

// TimeOfDay compiles the time since midnight. It has no Rate, since it falls at midnight.
func (c Clock) TimeOfDay() *Expr {
	e := &Expr{Type: NumberOf("s"), Clocked: true, isTimeOfDay: true, usesTimeOfDay: true}
	e.Number = func(f *Frame) float64 {
		_, sinceMidnight := c.read(f)
		return sinceMidnight.Seconds()
	}
	e.Cross = func(float64) func(*Frame, float64) sim.Time { return c.crossing }
	e.Forecast = func(f *Frame) (Curve, sim.Time) { return Line(e.Number(f), 1, f.Now), c.nextJump(f) }
	return e.Within(0, sim.Day.Seconds())
}

// crossing implements Expr.Cross for the time of day.
func (c Clock) crossing(f *Frame, level float64) sim.Time {
	_, sinceMidnight := c.read(f)
	if !(sinceMidnight.Seconds() <= level && level < sim.Day.Seconds()) {
		return c.nextJump(f)
	}
	firstAbove := sim.FromSeconds(level)
	if firstAbove.Seconds() <= level {
		firstAbove++
	}
	return min(f.Now.Add(firstAbove-sinceMidnight), c.nextJump(f))
}

// Weekday compiles the name of the day. text returns the handle of a text.
func (c Clock) Weekday(text func(string) uint64) *Expr {
	names := []string{"Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"}
	var handles []uint64
	for _, name := range names {
		handles = append(handles, text(name))
	}
	e := &Expr{Type: HandleOf(Text), Clocked: true, Next: c.nextJump}
	e.Choices = Choices{Texts: names}
	firstDay := int64(c.FirstDay())
	e.Handle = func(f *Frame) uint64 {
		days, _ := c.read(f)
		return handles[(firstDay+days+7)%int64(len(handles))]
	}
	return e
}

func (e *Expr) isWeekday() bool { return e.Clocked && e.Choices.Texts != nil }

// numberKey compiles the argument of a table whose keys are numbers. The times of a table count from
// the start, so a time of day would be off by the time of day of the start.
func (t *Table) numberKey(c *Call) *Expr {
	written := c.Any("key", t.Key)
	if written.isWeekday() {
		return c.Report("look it up with now; or use only days as its keys, and remove repeat",
			"the keys of %s are not names, so it has no value for a weekday", c.Name)
	}
	key := c.As("key", written, t.Key)
	if key.OK() {
		key = c.checked(key, c.unit.start(c.find("key")))
	}
	switch {
	case key.isTimeOfDay && t.Period == sim.Day.Seconds():
		return Now()
	case key.isTimeOfDay:
		return c.Report(`add "repeat: 1 d" to the table, or look it up with now`,
			"%s is looked up by the time of day, but does not repeat every day", c.Name)
	case key.usesTimeOfDay && (t.Clock.StartOfDay() != 0 || t.Clock.Changes()):
		return c.Report("use now instead of time_of_day",
			"%s would treat this value as a time since the start, which is not the time of day in this run", c.Name)
	}
	return key
}

// endOfRowOnClock is endOfRow for a clock that changes. left is the way to the end of the row if it
// does not. A linear table jumps when the clocks change, so that its row ends there too.
func (t *Table) endOfRowOnClock(f *Frame, key *Expr, isInRow func(*Frame) bool, left float64) sim.Time {
	x := key.Number(f)
	from, until, _ := t.Clock.spanOf(x)
	left = max(from-x, min(left, until-x))
	end := firstChange(f, func(f *Frame) bool {
		laterFrom, _, _ := t.Clock.spanOf(key.Number(f))
		return laterFrom == from && isInRow(f)
	}, true, f.Now.Add(max(sim.FromSeconds(left/key.Rate(f)), 1)))
	if t.Linear || end == sim.Never {
		return end
	}
	now := f.Now
	defer func() { f.Now = now }()
	f.Now = end
	if isInRow(f) {
		return t.endOfRow(f, key)
	}
	return end
}

// byWeekday returns the rows of a table that is looked up by the weekday, with one for each day of a
// key such as Mon-Fri. It reports other keys, since the value otherwise would hide that mistake.
func (t *Table) byWeekday(c *Call, days []string) (rows []Row) {
	var covered uint8
	for _, row := range t.Rows[:t.written] {
		named := t.DaysOf(row.Name)
		if named == 0 {
			c.Report(`write days such as Mon, Mon-Fri or weekend; hours need "repeat: 1 week"`,
				"%s is looked up by the weekday, but has the key %q", c.Name, row.Name)
			return nil
		}
		if named&covered != 0 {
			c.Report("give each day one value", "%q and another key of %s share a day", row.Name, c.Name)
			return nil
		}
		covered |= named
		for i, day := range days {
			if named>>i&1 != 0 {
				rows = append(rows, Row{Name: day, Value: row.Value})
			}
		}
	}
	slices.SortFunc(rows, func(a, b Row) int { return a.compareName(b.Name) })
	return rows
}
