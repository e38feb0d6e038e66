package script

import (
	"slices"

	"github.com/simnode/simnode/sim"
)

// Clock turns the time since the start of a run into the time of day and the weekday.
type Clock struct {
	// StartOfDay is the time of day at the start.
	StartOfDay sim.Duration
	// FirstDay is the weekday of the start, from 0 for Monday.
	FirstDay int
}

// Now compiles the time since the start.
func Now() *Expr {
	return &Expr{Type: NumberOf("s"), Drifts: true, Clocked: true,
		Rate:   func(*Frame) float64 { return 1 },
		Number: func(f *Frame) float64 { return f.Now.Seconds() }}
}

// read returns how many midnights have passed since the start, and the time since the last one.
func (c Clock) read(now sim.Time) (days int64, sinceMidnight sim.Duration) {
	rest := sim.Duration(now)%sim.Day + c.StartOfDay
	return int64(sim.Duration(now)/sim.Day + rest/sim.Day), rest % sim.Day
}

func (c Clock) nextMidnight(f *Frame) sim.Time {
	_, sinceMidnight := c.read(f.Now)
	return f.Now.Add(sim.Day - sinceMidnight)
}

// TimeOfDay compiles the time since midnight. It has no Rate, since it falls at midnight.
func (c Clock) TimeOfDay() *Expr {
	e := &Expr{Type: NumberOf("s"), Drifts: true, Clocked: true, isTimeOfDay: true, usesTimeOfDay: true}
	e.Number = func(f *Frame) float64 {
		days, sinceMidnight := c.read(f.Now)
		if f.traces() {
			f.Trace.Note(days)
		}
		return sinceMidnight.Seconds()
	}
	e.Cross = func(float64) func(*Frame, float64) sim.Time { return c.crossing }
	return e.Within(0, sim.Day.Seconds())
}

// crossing implements Expr.Cross for the time of day.
func (c Clock) crossing(f *Frame, level float64) sim.Time {
	_, sinceMidnight := c.read(f.Now)
	if !(sinceMidnight.Seconds() <= level && level < sim.Day.Seconds()) {
		return c.nextMidnight(f)
	}
	firstAbove := sim.FromSeconds(level)
	if firstAbove.Seconds() <= level {
		firstAbove++
	}
	return f.Now.Add(firstAbove - sinceMidnight)
}

// Weekday compiles the name of the day. text returns the handle of a text.
func (c Clock) Weekday(text func(string) uint64) *Expr {
	names := []string{"Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"}
	var handles []uint64
	for _, name := range names {
		handles = append(handles, text(name))
	}
	e := &Expr{Type: HandleOf(Text), Drifts: true, Clocked: true, Next: c.nextMidnight}
	e.Choices = Choices{Texts: names}
	e.Handle = func(f *Frame) uint64 {
		days, _ := c.read(f.Now)
		if f.traces() {
			f.Trace.Note(days)
		}
		return handles[(int64(c.FirstDay)+days)%int64(len(handles))]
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
		key = Checked(key, c.unit.start(c.find("key")))
	}
	switch {
	case key.isTimeOfDay && t.Period == sim.Day.Seconds():
		return Now()
	case key.isTimeOfDay:
		return c.Report(`add "repeat: 1 d" to the table, or look it up with now`,
			"%s is looked up by the time of day, but does not repeat every day", c.Name)
	case key.usesTimeOfDay && t.Shift != 0:
		return c.Report("use now instead of time_of_day",
			"%s would treat this value as a time since the start, but the run does not start at midnight", c.Name)
	}
	return key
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
