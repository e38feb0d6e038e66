package driving

import (
	"reflect"

	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/internal/reading/timetable"
	"github.com/simnode/simnode/internal/reading/wallclock"
	"github.com/simnode/simnode/models/platforms/internal/roads"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// roadClock reads the times of a service's trips, changes, flows and counts.
type roadClock struct {
	timetable.Calendar
	slot     *platform.Slot
	hasStart bool
	// onClock is set if 7:00 is a time of day, even if that is earlier than the start.
	onClock bool
	// isElapsed is set if 7:00 is seven hours after the start.
	isElapsed bool
}

func clockOf(slot *platform.Slot, set *demandSettings) roadClock {
	c := roadClock{slot: slot, onClock: set.Times == "clock", isElapsed: set.Times == "elapsed"}
	if start, given := slot.World().StartDate(); given {
		c.Clock = wallclock.At(start)
		c.hasStart = true
	}
	return c
}

// readTimedTable is like readTable, but reads points in time by a clock.
func readTimedTable[R any](c roadClock, node scenario.Node) (scenario.Table, []R) {
	var tag reflect.StructTag
	switch {
	case c.onClock:
		tag = ` clock:"yes"`
	case c.isElapsed:
		tag = ` clock:"no"`
	case c.StartOfDay() > 0:
		tag = ` clock_help:"or give the service the setting times: clock, or times: elapsed"`
	default:
		return readTable[R](node)
	}
	fields := reflect.VisibleFields(reflect.TypeFor[R]())
	for i := range fields {
		if fields[i].Tag.Get("time") != "" {
			fields[i].Tag += tag
		}
	}
	table, ok := node.Table(reflect.StructOf(fields))
	if !ok {
		return table, nil
	}
	rows := make([]R, table.Rows.Len())
	for i := range rows {
		rows[i] = table.Rows.Index(i).Convert(reflect.TypeFor[R]()).Interface().(R)
	}
	return table, rows
}

// windowSettings holds the keys that limit a change or a flow to a time of each iteration.
type windowSettings struct {
	From   scenario.Node `optional:"yes"`
	Until  scenario.Node `optional:"yes"`
	For    sim.Duration  `optional:"yes" min:"0 s"`
	During scenario.Node `optional:"yes"`
}

// windows returns the one or two windows of a mapping. After an error, it returns an empty window.
func (c roadClock) windows(s *windowSettings, mapping scenario.Node) []roads.Window {
	length := mapping.Get("for")
	from, fromIsClock := c.timeOfDay(s.From)
	until, untilIsClock := c.timeOfDay(s.Until)
	switch {
	case s.During.Exists() && (s.From.Exists() || s.Until.Exists() || length.Exists()):
		s.During.Errorf(`remove "from", "until" and "for"`, `"during" already sets the start and the end`)
	case s.During.Exists():
		return c.during(s.During)
	case s.Until.Exists() && length.Exists():
		length.Errorf("remove one of the two", `"until" already sets the end`)
	case fromIsClock && untilIsClock && until < from:
		return c.daily(from, until+sim.Day-from)
	case fromIsClock && untilIsClock:
		return c.daily(from, until-from)
	case fromIsClock && length.Exists() && c.onClock && s.For <= sim.Day:
		return c.daily(from, s.For)
	case length.Exists():
		start := c.point(s.From)
		return []roads.Window{{From: start, Until: start.Add(s.For)}}
	case !s.Until.Exists():
		return []roads.Window{{From: c.point(s.From), Until: sim.Never}}
	default:
		w := roads.Window{From: c.point(s.From), Until: c.point(s.Until)}
		if w.From <= w.Until {
			return []roads.Window{w}
		}
		s.Until.Errorf(`use a later time, or set the duration with "for"`,
			`this is earlier than "from" (%v)`, w.From)
	}
	return []roads.Window{{}}
}

func (c roadClock) during(node scenario.Node) []roads.Window {
	const help = `write, for example, "07:00-09:00"; for another day, give "from" a date`
	switch e, problem := timetable.Parse(node.Text()); {
	case problem != nil && timetable.IsRange(node.Text()):
		node.Errorf(problem.Help, "%s", problem.Text)
	case e.Length == 0 || e.Days != 0:
		node.Errorf(help, "expected a range of times of day")
	default:
		return c.daily(e.From, e.Length)
	}
	return []roads.Window{{}}
}

// daily returns the next window from a time of day on. If those hours are under way at the start,
// their rest comes first.
func (c roadClock) daily(from, length sim.Duration) []roads.Window {
	next := roads.Window{From: c.Next(from), Until: c.Next(from).Add(length)}
	if rest := next.Until - sim.Time(sim.Day); rest > 0 {
		return []roads.Window{{Until: rest}, next}
	}
	return []roads.Window{next}
}

// timeOfDay returns the time since midnight, if a setting is a time of day.
func (c roadClock) timeOfDay(node scenario.Node) (sim.Duration, bool) {
	d, half, isClock := quantity.ReadClock(node.Text())
	return d, isClock && (half || c.onClock) && d <= sim.Day
}

// point returns a setting as a time of the run, or 0 if the setting is missing or wrong.
func (c roadClock) point(node scenario.Node) sim.Time {
	d, half, isClock := quantity.ReadClock(node.Text())
	switch {
	case !node.IsText():
		return 0
	case isClock && c.onClock:
		return c.Next(d)
	case isClock && !half && c.isElapsed:
		return sim.Time(d)
	}
	if at, ok := node.Time(); ok {
		return at
	}
	seconds, fixed := c.slot.Number(node, "s").Fixed()
	if !fixed || !(seconds >= 0) {
		node.Errorf("write a time such as 90 min or 7:30 am",
			"the time must be known before the run, and must be at least 0 s")
		return 0
	}
	return sim.Time(sim.FromSeconds(seconds))
}
