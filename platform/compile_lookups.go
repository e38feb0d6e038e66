package platform

import (
	"fmt"
	"math"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/units"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/internal/reading/timetable"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

const week = timetable.Week

// lookup reads an entry of the section tables.
type lookup struct {
	script.Table
	compiler *compiler
	node     scenario.Node
	// daily is set if the table repeats after whole days, so that its times are times of day.
	// weekly is set if it repeats after seven.
	daily, weekly bool
	// placeOf returns the place of a row.
	placeOf func(line int) scenario.Node
}

func (c *compiler) readLookups() {
	scenario.ShareFiles(c.doc, func() {
		for _, e := range c.source.entries("tables") {
			c.readLookup(e)
		}
	})
}

func (c *compiler) readLookup(e scenario.Entry) {
	l := &lookup{compiler: c, node: e.Value}
	l.Table = script.Table{NameOf: c.world.handleText, DaysOf: wholeDays}
	before := c.doc.Problems()
	l.read()
	c.refs.table(l)
	table := &l.Table
	if c.doc.Problems() > before || l.Rows == nil {
		table = nil
	}
	isEndless := func(row script.Row) bool { return math.IsInf(row.Value, 1) }
	if slices.ContainsFunc(l.Rows, isEndless) {
		c.names.endlessTables = append(c.names.endlessTables, e.Key)
	}
	c.names.declareTable(e.Key, e.Value.Key(), table)
}

var signaturePattern = regexp.MustCompile(`^([^()]*)(?:\(([^()]*)\))?$`)

// readFunctions reads the section functions, whose keys are written like calls.
func (c *compiler) readFunctions() {
	for _, e := range c.source.entries("functions") {
		g := signaturePattern.FindStringSubmatch(e.Key)
		if g == nil || !e.Value.IsText() {
			e.Value.Key().Errorf("write \"eta(to, pace): distance(to) / pace\" on a line of its own, or a script below \"eta(to, pace): |\"",
				"expected a name with its parameters, and an expression or a script")
			name, _, _ := strings.Cut(e.Key, "(")
			c.names.declareFailed(strings.TrimSpace(name), e.Value.Key())
			continue
		}
		d := &script.Definition{Params: words(g[2]), Body: source(e.Value)}
		for i, name := range d.Params {
			if ValidName(name, e.Value.Key()) && slices.Contains(d.Params[:i], name) {
				e.Value.Key().Errorf("rename one", "two parameters are called %s", name)
			}
		}
		c.names.bodies[strings.TrimSpace(g[1])] = d.Body.Text
		c.names.declareCallable(strings.TrimSpace(g[1]), e.Value.Key(), d.Compile)
	}
}

func (l *lookup) read() {
	c := l.compiler
	get, before := l.node.Get, l.compiler.doc.Problems()
	l.node.Known(lookupKeyNames()...)
	if l.hasObserved() {
		l.readObserved()
		return
	}
	if get("repeat").Written() {
		period := c.values.fixed(get("repeat"), script.Want{})
		l.daily = period.Type == secondsType() && math.Mod(period.Number(nil), sim.Day.Seconds()) == 0
		l.weekly = l.daily && period.Number(nil) == week.Seconds()
	}
	switch {
	case c.doc.Problems() > before:
	case get("file").Exists() && !get("rows").Written() && l.hasTypedTimes(get("columns").Entries()):
		l.readTypedFile(get("columns").Entries())
	case get("file").Exists() && len(get("columns").Entries()) == 2 && !get("rows").Written():
		l.readFile(get("columns").Entries())
	case len(get("rows").Entries()) > 0 && !get("file").Written() && !get("columns").Written():
		l.readRows(get("rows").Entries())
	default:
		l.node.Errorf("write \"rows: {0 km: 1, 5 km: 0.5}\", or \"file: NAME.csv\" with \"columns: {range: km, share: number}\"",
			"a table has either rows, or a file and two columns, or observed values")
	}
	if c.doc.Problems() > before || l.Key.Kind == script.Invalid || l.Value.Kind == script.Invalid {
		l.Rows = nil
		return
	}
	if l.daily {
		l.Clock = c.clock()
	}
	if l.daily && l.Key == textType() {
		l.readRota()
	} else {
		l.readManner()
		l.checkTimes()
		if get("overlap").Written() {
			get("overlap").Warn(warning.UnusedInput,
				"remove it", "not used, because the keys are not ranges that repeat")
		}
	}
	if c.doc.Problems() > before {
		return
	}
	if line, help, problem := l.Complete(); problem != "" {
		l.placeOf(line).Errorf(help, "%s", problem)
	}
}

// checkTimes refuses keys that were meant as hours, or for every day.
func (l *lookup) checkTimes() {
	columns := l.node.Get("columns").Entries()
	last := 0.0
	clocks := l.Key == secondsType()
	for i, row := range l.Rows {
		var isClock bool
		if len(columns) > 0 { // the text of a cell is not kept
			isClock = columns[0].Value.Text() == "time" && row.Key >= 0 && row.Key <= sim.Day.Seconds()
		} else {
			_, _, isClock = quantity.ReadClock(l.placeOf(i).Text())
		}
		last = max(last, row.Key)
		clocks = clocks && isClock
	}
	spansDays := clocks && last >= sim.Hour.Seconds() && l.compiler.builder.PeekEnd() > sim.Time(sim.Day)
	switch {
	case len(columns) > 0 && l.daily && last > 0 && last*3600 <= l.Period:
		columns[0].Value.Errorf(
			fmt.Sprintf(`write "%s: %s", and %s`, columns[0].Key, units.Blank, quantity.NewMeasure("s").BlankHelp()),
			"the keys are read as seconds, and end at %g s after midnight", last)
	case spansDays && l.Period == 0 && l.Otherwise == nil:
		l.node.Key().Warn(warning.Refused, `add "repeat: 1 d", or give the keys a unit such as h`,
			"the keys look like times of day, but the last value stays in effect after the first day")
	case spansDays && l.weekly && last < sim.Day.Seconds():
		l.node.Key().Warn(warning.Refused,
			`write "repeat: 1 d", or add days to the keys, as in "Mon 8:00"`,
			"the keys look like times of day, but the last value stays in effect for the rest of the week")
	}
}

// readManner reads the settings that say which values the table has between and beyond its keys.
func (l *lookup) readManner() {
	c := l.compiler
	get := l.node.Get
	if node := get("otherwise"); node.IsText() && c.source.resolved(node).Text() == "fail" {
		l.Otherwise = new(math.NaN())
	} else if node.Written() {
		l.Otherwise = new(c.values.number("", node, l.Value))
	}
	l.readBetween()
	if l.Key.Kind != script.Number && (l.Linear || get("repeat").Written()) {
		l.node.Errorf(`remove between and repeat, or correct the keys; days of the week need "repeat: 1 week"`,
			"the keys are names, so they cannot be interpolated or repeated")
	} else if get("repeat").Written() {
		l.Period = c.values.number(`above:"0" max:"1e15 `+reflect.StructTag(l.Key.Dim.Unit())+`"`,
			get("repeat"), l.Key)
	}
}

func (l *lookup) readBetween() {
	node := l.node.Get("between")
	l.Linear = node.Written() && l.compiler.source.choice(node, []string{"step", "linear"}) == "linear"
}

// readRows reads {KEY: VALUE}. The keys are numbers, unless one is a name.
func (l *lookup) readRows(entries []scenario.Entry) {
	l.placeOf = func(line int) scenario.Node { return entries[line].KeyNode() }
	named := slices.ContainsFunc(entries, func(e scenario.Entry) bool {
		isName := !startsNumber.MatchString(e.Key) && !strings.Contains(e.Key, "params.")
		return isName || (l.daily && timetable.IsRange(e.Key))
	})
	var key, value script.Want
	for i, e := range entries {
		if e.Value.IsText() && strings.Contains(e.Value.Text(), ": ") {
			l.placeOf(i).Errorf("put the key in quotes, as in {\"7:00\": 4/h}",
				"inside { }, YAML ends a key at its first colon")
			return
		}
		if l.weekly && named && !e.Value.Exists() {
			l.placeOf(i).Errorf(`put a list of days in quotes, as in {"Sat,Sun": 2}`, "%s has no value", e.Key)
			return
		}
		row := script.Row{Line: i, Value: l.readValue(e.Value, &value)}
		if named {
			row.Name, l.Key = e.Key, textType()
		} else {
			row.Key = alike(l.placeOf(i), l.readKey(l.placeOf(i), key), &key, &l.Key)
		}
		l.Rows = append(l.Rows, row)
	}
}

// readValue reads the value of a row, which may be inf.
func (l *lookup) readValue(node scenario.Node, want *script.Want) float64 {
	e := l.compiler.values.fixed(node, *want)
	if e.Type.Kind != script.Number || !math.IsInf(e.Number(nil), 0) {
		return alike(node, e, want, &l.Value)
	}
	alike(node, script.Constant(e.Type, 0), want, &l.Value)
	return e.Number(nil)
}

// readKey reads a number, a time of day or a date.
func (l *lookup) readKey(key scenario.Node, want script.Want) *script.Expr {
	text := l.compiler.source.resolved(key).Text()
	if d, _, isClock := quantity.ReadClock(text); isClock && l.daily {
		return script.Constant(secondsType(), d.Seconds())
	} else if !isClock && !strings.Contains(text, ":") && !quantity.LooksLikeDate(text) {
		return l.compiler.values.fixed(key, want)
	}
	at, ok := l.compiler.source.resolved(key).Time()
	if l.daily && quantity.LooksLikeDate(text) {
		key.Errorf(`write a time of day such as 7:30 or, with "repeat: 1 week", a day such as Mon`,
			"a table that repeats after whole days cannot have dates")
	} else if !ok && timetable.IsRange(text) {
		key.Errorf(rangeHelp, "%q is a range of times, but the table does not repeat", text)
	} else if !ok {
		key.Errorf("write a time of day such as 7:30, a date or a duration", "%q is not a valid time", text)
	}
	return script.Constant(secondsType(), at.Seconds())
}

// alike returns the value of e, a number in a column, and stores its type in t. The first unit in
// the column is stored in want, and later numbers must match that unit.
func alike(node scenario.Node, e *script.Expr, want *script.Want, t *script.Type) float64 {
	*t = e.Type
	if !e.OK() {
		return 0
	} else if t.Kind != script.Number || (want.Type.Kind != script.Invalid && want.Type != *t) ||
		math.IsInf(e.Number(nil), 0) {
		node.Errorf("use the same unit for all; for other values, use a function",
			"expected a finite number like the others, not %v", *t)
		return 0
	}
	if !script.FitsAnyUnit(e) {
		want.Type = *t
	}
	return e.Number(nil)
}

// readFile reads the rows of a file, given the columns of the key and the value.
func (l *lookup) readFile(columns []scenario.Entry) {
	l.Key, l.Value = fieldType(columns[0].Value), fieldType(columns[1].Value)
	if (l.Key.Kind != script.Number && l.Key.Kind != script.Handle) || l.Value.Kind != script.Number {
		l.node.Get("columns").Errorf("give each a unit, a dimension, number or, for the key, text",
			"a table cannot have these columns")
		return
	}
	key, keyFactor := lookupField("Key", columns[0], l.Key)
	value, factor := lookupField(valueField, columns[1], l.Value)
	if l.Key.Kind == script.Handle {
		key.Type = reflect.TypeFor[string]()
	} else if l.Key == secondsType() {
		key.Type = reflect.TypeFor[sim.Duration]()
		key.Tag += map[bool]reflect.StructTag{false: ` time:"stamp"`, true: ` time:"of-day"`}[l.daily]
	}
	table, ok := l.compiler.source.resolved(l.node.Get("file")).Table(reflect.StructOf([]reflect.StructField{key,
		value}))
	if ok && table.Rows.Len() == 0 {
		l.node.Get("file").Errorf("add some", "the table has no rows")
	}
	if ok {
		l.Rows = slices.Grow(l.Rows, table.Rows.Len())
	}
	for i := 0; ok && i < table.Rows.Len(); i++ {
		cells := table.Rows.Index(i)
		row := script.Row{Line: i, Value: cells.Field(1).Float() * factor}
		switch cell := cells.Field(0); {
		case cell.CanInt():
			row.Key = sim.Duration(cell.Int()).Seconds()
		case cell.CanFloat():
			row.Key = cell.Float() * keyFactor
		default:
			row.Name = cell.String()
		}
		l.Rows = append(l.Rows, row)
	}
	l.placeOf = func(line int) scenario.Node { return table.Cell(line, columns[0].Key, "") }
}

// valueField names the field for a table's values, which unlike its keys may be infinite.
const valueField = "Value"

// lookupField returns the field for a column of numbers, and the factor to its base unit.
func lookupField(name string, column scenario.Entry, t script.Type) (reflect.StructField, float64) {
	unit, factor := t.Dim.Unit(), 1.0
	ratio, _, isUnit := units.Read(column.Value.Text())
	if isUnit {
		unit = units.Symbol(column.Value.Text())
		factor, _ = ratio.Float64()
	}
	tag := reflect.StructTag(fmt.Sprintf("col:%q unit:%q", column.Key, unit))
	if isUnit {
		tag += ` declared:"yes"`
	}
	if name == valueField {
		tag += ` infinite:"yes"`
	}
	return reflect.StructField{Name: name, Type: reflect.TypeFor[float64](), Tag: tag}, factor
}
