package script

import (
	"cmp"
	"math"
	"slices"
	"sort"
	"strconv"
	"strings"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/feature"
	"github.com/simnode/simnode/internal/base/rounding"
	"github.com/simnode/simnode/sim"
)

// Table is a number that depends on a key, which is a number or a name. Scripts call it.
type Table struct {
	// Key and Value are the types. A key that is a name has the type of a handle.
	Key, Value Type
	Rows       []Row
	// Linear is set if values are interpolated. Otherwise each value applies until the next key.
	Linear bool
	// Period, unless 0, repeats the rows.
	Period float64
	// Clock turns the argument of a table that repeats after whole days into the reading of a clock.
	Clock Clock
	// Otherwise is the value for a key outside the range of the rows, and for an unknown name. NaN
	// makes such a lookup fail. If Otherwise is nil, a key out of range gets the value of the
	// nearest row, and an unknown name fails.
	Otherwise *float64
	// NameOf returns the name of a handle.
	NameOf func(typeName string, handle uint64) string
	// DaysOf returns the days that a key names, with bit 0 for Monday.
	DaysOf func(name string) uint8
	// LookedUp, unless nil, is given the key of each call that looks up a name.
	LookedUp func(key *Expr)

	names     []string
	low, high float64
	// written is the number of rows without those that Complete has added.
	written int
	// observed is set by Observe.
	observed bool
}

// Row is a value with its key, which is Key or Name. Line is its index as written.
type Row struct {
	Key, Value float64
	Name       string
	Line       int
}

func (r Row) compareName(name string) int { return strings.Compare(r.Name, name) }

// Complete sorts the rows. The table must have at least one row. If a row is invalid, Complete
// returns its line and the problem; otherwise problem is "".
func (t *Table) Complete() (line int, help, problem string) {
	slices.SortStableFunc(t.Rows, func(a, b Row) int {
		return cmp.Or(cmp.Compare(a.Key, b.Key), cmp.Compare(a.Name, b.Name))
	})
	first, last := t.Rows[0], t.Rows[len(t.Rows)-1]
	t.low, t.high = first.Value, first.Value
	t.written = len(t.Rows)
	for i, r := range t.Rows {
		if i > 0 && r.Key == t.Rows[i-1].Key && r.Name == t.Rows[i-1].Name {
			return r.Line, "keep one", "an earlier row has the same key"
		}
		if t.Linear && math.IsInf(r.Value, 0) {
			return r.Line, "remove between, or use a finite value", "inf cannot be interpolated"
		}
		t.low = min(t.low, r.Value)
		t.high = max(t.high, r.Value)
		t.names = append(t.names, r.Name)
	}
	if t.Otherwise != nil && !math.IsNaN(*t.Otherwise) {
		t.low, t.high = min(t.low, *t.Otherwise), max(t.high, *t.Otherwise)
	}
	switch end := first.Key + t.Period; {
	case t.Period == 0 && t.Otherwise != nil:
		t.Rows = append(t.Rows, Row{Key: math.Nextafter(last.Key, math.Inf(1)), Value: *t.Otherwise})
	case t.Period > 0 && last.Key > end:
		return last.Line, "remove it, or make repeat longer",
			"this key is more than one period after the first"
	case t.Period > 0 && last.Key < end:
		t.Rows = append(t.Rows, Row{Key: end, Value: first.Value})
	}
	return 0, "", ""
}

// place maps x into the first period. It returns the mapped value, the number of the period that
// contains x, and the index of the last row whose key is at most the mapped value. A value that
// differs from a key only by rounding is mapped to that key.
func (t *Table) place(x float64) (within, period float64, i int) {
	first, p := t.Rows[0].Key, t.Key.Precision()
	if t.Period > 0 {
		_, _, shift := t.Clock.spanOf(x)
		period = math.Floor((x + shift - first) / t.Period)
		if p == rounding.Time {
			x = x + shift - fp.Unfused(period*t.Period)
		} else {
			x = rounding.Sum(x+shift, -fp.Unfused(period*t.Period))
		}
		x = max(x, first)
		if p.AtMost(first+t.Period, x) {
			return first, period + 1, 0
		}
	}
	i = sort.Search(len(t.Rows), func(i int) bool { return !p.Less(t.Rows[i].Key, x) })
	if i < len(t.Rows) && p.Equal(t.Rows[i].Key, x) {
		return t.Rows[i].Key, period, i
	}
	return x, period, i - 1
}

// at returns the value for a number, or NaN if there is none.
func (t *Table) at(x float64) float64 {
	x, _, i := t.place(x)
	switch {
	case math.IsNaN(x):
		return x
	case i < 0:
		return *cmp.Or(t.Otherwise, &t.Rows[0].Value)
	case !t.Linear || i == len(t.Rows)-1 || x == t.Rows[i].Key:
		return t.Rows[i].Value
	}
	a, b := t.Rows[i], t.Rows[i+1]
	y := a.Value + fp.Unfused((x-a.Key)/(b.Key-a.Key)*(b.Value-a.Value))
	return max(min(a.Value, b.Value), min(y, max(a.Value, b.Value)))
}

// Compile compiles a call of the table.
func (t *Table) Compile(c *Call) *Expr {
	c.unit.uses(feature.Lookup)
	const lacks = "the table %s has no value for %v%s: add a row, or set \"otherwise\" to a value"
	if t.observed {
		return c.Report("draw from it with empirical("+c.Name+"), or give it two columns",
			"%s has observed values, and no keys", c.Name)
	}
	c.Takes("key")
	c.takesUnknown = true
	e := (&Expr{Type: t.Value}).Within(t.low, t.high)
	if t.Key.Kind == Number {
		key := t.numberKey(c)
		isTraced := c.Decides(key)
		e.Number = func(f *Frame) float64 {
			x := key.Number(f)
			if isTraced && f.traces() {
				t.traceRow(f.Trace, x)
			}
			y := t.at(x)
			if math.IsNaN(y) && !math.IsNaN(x) {
				c.Fail(f, lacks, c.Name, x, strings.TrimRight(" "+t.Key.Dim.Unit(), " "))
			}
			return y
		}
		t.follow(e, key)
		return e.From(key)
	}
	key := c.Arg("key", Type{}, t.names...)
	if key.OK() && key.Type.Kind != Handle {
		return c.Report(`look it up by a name; days of the week need "repeat: 1 week"`,
			"the keys of %s are names, such as %q, and this is %v", c.Name, t.names[0], key.Type)
	}
	rows := t.Rows[:t.written]
	if key.isWeekday() {
		rows = t.byWeekday(c, key.Choices.Texts)
	}
	if t.LookedUp != nil {
		t.LookedUp(key)
	}
	e.Number = func(f *Frame) float64 {
		name := t.NameOf(key.Type.Name, key.Handle(f))
		if i, known := slices.BinarySearchFunc(rows, name, Row.compareName); known {
			return rows[i].Value
		} else if t.Otherwise == nil || math.IsNaN(*t.Otherwise) {
			c.Fail(f, lacks, c.Name, strconv.Quote(name), "")
		}
		return *t.Otherwise
	}
	return e.From(key)
}

// follow says how a value of the table changes with its key.
func (t *Table) follow(value, key *Expr) {
	forecast := forecastOfOne(t.bound, key)
	switch {
	case forecast == nil || key.Rate == nil:
		value.Forecast = forecast
		if !t.Linear {
			value.changesInSteps()
		}
	case t.Linear: // one row at a time, since a search would never leave a table that repeats
		value.Forecast = func(f *Frame) (Curve, sim.Time) {
			curve, until := forecast(f)
			return curve, min(until, t.endOfRow(f, key))
		}
	default:
		value.Next = func(f *Frame) sim.Time { return t.endOfRow(f, key) }
		value.RowEnds = append(value.RowEnds, value.Next)
	}
}

// endOfRow returns the time at which a key that is linear in time reaches another row.
func (t *Table) endOfRow(f *Frame, key *Expr) sim.Time {
	speed := key.Rate(f)
	x := key.Number(f)
	at, period, i := t.place(x)
	ahead := i
	if speed > 0 {
		ahead++
	}
	if ahead < 0 || ahead == len(t.Rows) || speed == 0 {
		return sim.Never
	}
	isInRow := func(f *Frame) bool {
		_, laterPeriod, k := t.place(key.Number(f))
		return laterPeriod == period && k == i
	}
	if t.Clock.Changes() {
		return t.endOfRowOnClock(f, key, isInRow, t.Rows[ahead].Key-at)
	}
	return firstChange(f, isInRow, true, f.Now.Add(max(sim.FromSeconds((t.Rows[ahead].Key-at)/speed), 1)))
}
