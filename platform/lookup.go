package platform

import (
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/units"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// maxLookupRows limits the rows of a table.
const maxLookupRows = 1_000_000

// lookup reads an entry of the section tables.
type lookup struct {
	script.Table
	world *World
	node  scenario.Node
	// daily is set if the table repeats after whole days, so that its times are times of day.
	daily bool
	rows  []script.Row
	// placeOf returns the place of a row.
	placeOf func(line int) scenario.Node
}

func (w *World) readLookups() {
	for _, e := range w.entries("tables") {
		l, before := &lookup{world: w, node: e.Value}, w.doc.Problems()
		l.read()
		compile := l.Compile
		if w.doc.Problems() > before || l.rows == nil {
			compile = func(*script.Call) *script.Expr { return script.Failed() }
		}
		w.declareCallable(e.Key, e.Value.Key(), compile)
	}
}

// declareCallable declares a table or a function, and warns later if no script calls it.
func (w *World) declareCallable(name string, at scenario.Node, compile func(*script.Call) *script.Expr) {
	if ValidName(name, at) && slices.ContainsFunc(functions(), func(f function) bool { return f.name == name }) {
		at.Errorf("choose another name", "every platform has the function %s already", name)
	}
	if !at.Included() {
		w.uncalled[name] = at
	}
	w.declare(name, at, script.NewFunction(func(c *script.Call) *script.Expr {
		delete(w.uncalled, name)
		return compile(c)
	}))
}

func (l *lookup) read() {
	w, get, before := l.world, l.node.Get, l.world.doc.Problems()
	if l.node.Known(keyNames(lookupKeys())...); w.doc.Problems() > before {
		return
	}
	if repeat := get("repeat"); repeat.Written() {
		period := w.fixed(repeat, script.Want{})
		l.daily = period.Type == secondsType() && math.Mod(period.Number(nil), sim.Day.Seconds()) == 0
	}
	switch {
	case get("file").Exists() && get("columns").IsMapping() && !get("rows").Written():
		l.readFile()
	case get("rows").IsMapping() && !get("file").Written() && !get("columns").Written():
		l.readRows()
	default:
		l.node.Errorf("write \"rows: {0 km: 1, 5 km: 0.5}\", or \"file: NAME.csv\" with \"columns: {range: km, share: number}\"",
			"a table has either rows, or a file and its columns")
	}
	if w.doc.Problems() == before && (len(l.rows) == 0 || len(l.rows) > maxLookupRows) {
		l.node.Errorf("", "a table has 1 to %d rows", maxLookupRows)
	}
	if w.doc.Problems() > before || l.Value.Kind == script.Invalid {
		l.rows = nil
		return
	}
	l.readManner()
	if line, help, problem := l.Fill(l.rows); problem != "" {
		l.placeOf(line).Errorf(help, "%s", problem)
	}
}

// readManner reads what the table gives between and beyond its keys.
func (l *lookup) readManner() {
	w, get, axis := l.world, l.node.Get, l.Axis()
	l.NameOf = w.handleText
	if node := get("otherwise"); node.IsText() && w.resolved(node).Text() == "fail" {
		l.Otherwise = new(math.NaN())
	} else if node.Written() {
		l.Otherwise = new(w.common.fixedNumber("", node, l.Value))
	}
	if node := get("between"); node.Written() {
		l.Linear = w.choice(node, []string{"step", "linear"}) == "linear"
	}
	if axis < 0 && (l.Linear || get("repeat").Written()) {
		l.node.Errorf("remove between and repeat, or correct the keys", "the keys are names, and have nothing between them")
	} else if get("repeat").Written() {
		l.Period = w.common.fixedNumber(`above:"0" max:"1e15 `+reflect.StructTag(l.Keys[axis].Dim.Unit())+`"`, get("repeat"), l.Keys[axis])
	}
	if l.daily {
		// The last second of the day is never before the start, which would bring a warning.
		untilLast, _ := l.node.With("11:59:59 pm").Time()
		l.Shift = (sim.Day - sim.Second - sim.Duration(untilLast)).Seconds()
	}
}

// readRows reads {KEY: VALUE}, in which a value may hold the next key.
func (l *lookup) readRows() {
	values := []scenario.Node{l.node.Get("rows")}
	l.rows = []script.Row{{}}
	for depth := 0; len(values) > 0 && values[0].IsMapping() && depth < script.MaxKeys; depth++ {
		var keys, inner []scenario.Node
		var rows []script.Row
		for i, value := range values {
			for _, e := range value.Entries() {
				keys, inner = append(keys, e.Value.Key().With(e.Key)), append(inner, e.Value)
				rows = append(rows, script.Row{Keys: l.rows[i].Keys, Line: len(rows)})
			}
		}
		t, numbers := l.readKeys(keys)
		for i, x := range numbers {
			rows[i].Keys[depth] = x
		}
		l.Keys, l.rows, values = append(l.Keys, t), rows, inner
	}
	var numbers []float64
	l.Value, numbers = l.world.alikeNumbers(values, func(scenario.Node) *script.Expr { return nil })
	for i, x := range numbers {
		l.rows[i].Value = x
	}
	l.placeOf = func(line int) scenario.Node { return values[line].Key() }
}

// readKeys reads keys as numbers, unless one is a name.
func (l *lookup) readKeys(keys []scenario.Node) (t script.Type, numbers []float64) {
	if slices.ContainsFunc(keys, func(n scenario.Node) bool {
		return !startsNumber.MatchString(n.Text()) && !strings.Contains(n.Text(), "params.")
	}) {
		for _, key := range keys {
			numbers = append(numbers, l.Name(key.Text()))
		}
		return textType(), numbers
	}
	return l.world.alikeNumbers(keys, func(key scenario.Node) *script.Expr {
		text := l.world.resolved(key).Text()
		if d, _, isClock := quantity.ReadClock(text); isClock && l.daily {
			return script.Constant(secondsType(), d.Seconds())
		} else if !strings.Contains(text, ":") && !quantity.LooksLikeDate(text) {
			return nil
		}
		at, ok := l.world.resolved(key).Time()
		if !ok || l.daily && quantity.LooksLikeDate(text) {
			key.Errorf("write a time of day such as 7:30, or a duration; a date needs a table that does not repeat daily", "%q is no time here", text)
		}
		return script.Constant(secondsType(), at.Seconds())
	})
}

// alikeNumbers computes finite numbers of one unit. special returns the value of a node, or nil.
func (w *World) alikeNumbers(nodes []scenario.Node, special func(scenario.Node) *script.Expr) (t script.Type, numbers []float64) {
	t, numbers = plainType(), make([]float64, len(nodes))
	known := false
	for i, node := range nodes {
		e := special(node)
		if e == nil && known {
			e = w.fixed(node, script.Want{Type: t})
		} else if e == nil {
			e = w.fixed(node, script.Want{})
		}
		switch {
		case !e.OK():
			return e.Type, nil
		case e.Type.Kind != script.Number || known && e.Type != t || math.IsInf(e.Number(nil), 0):
			node.Errorf("give all one unit; a function can return other values", "expected a finite number like the others, not %v", e.Type)
			return script.Type{}, nil
		}
		t, known, numbers[i] = e.Type, known || !script.FitsAnyUnit(e), e.Number(nil)
	}
	return t, numbers
}

// readFile reads the rows of a file. The last of the columns holds the values.
func (l *lookup) readFile() {
	w, columns := l.world, l.node.Get("columns").Entries()
	if len(columns) < 2 || len(columns) > script.MaxKeys+1 {
		l.node.Get("columns").Errorf("write, for example, {hour: h, calls: 1/h}", "expected 1 to %d keys, and then the value", script.MaxKeys)
		return
	}
	fields, factors := make([]reflect.StructField, len(columns)), make([]float64, len(columns))
	for i, e := range columns {
		t, isKey := fieldType(e.Value), i < len(columns)-1
		if t.Kind != script.Number && (t.Kind != script.Handle || !isKey) {
			e.Value.Errorf("write a unit, a dimension, number or, for a key, text", "a table cannot have this column")
			return
		}
		if l.Value = t; isKey {
			l.Keys = append(l.Keys, t)
		}
		fields[i], factors[i] = l.field(i, e, isKey)
	}
	table, ok := w.resolved(l.node.Get("file")).Table(reflect.StructOf(fields))
	for line := 0; ok && line < table.Rows.Len(); line++ {
		var cells [script.MaxKeys + 1]float64
		for i := range columns {
			switch cell := table.Rows.Index(line).Field(i); cell.Kind() {
			case reflect.String:
				cells[i] = l.Name(cell.String())
			case reflect.Int64:
				cells[i] = sim.Duration(cell.Int()).Seconds()
			default:
				cells[i] = cell.Float() * factors[i]
			}
		}
		row := script.Row{Value: cells[len(l.Keys)], Line: line}
		copy(row.Keys[:], cells[:len(l.Keys)])
		l.rows = append(l.rows, row)
	}
	l.placeOf = func(line int) scenario.Node { return table.Cell(line, columns[0].Key, "") }
}

// field returns the field of a column of the type l.Value, and the factor to its base unit.
func (l *lookup) field(i int, column scenario.Entry, isKey bool) (reflect.StructField, float64) {
	field, unit, factor, times := reflect.StructField{Name: fmt.Sprint("Column", i)}, l.Value.Dim.Unit(), 1.0, "stamp"
	if ratio, _, isUnit := units.Parse(column.Value.Text()); isUnit {
		unit = column.Value.Text()
		factor, _ = ratio.Float64()
	}
	switch {
	case l.Value.Kind == script.Handle:
		field.Type = reflect.TypeFor[string]()
	case l.Value == secondsType() && isKey:
		field.Type = reflect.TypeFor[sim.Duration]()
	default:
		field.Type = reflect.TypeFor[float64]()
	}
	if l.daily {
		times = "of-day"
	}
	field.Tag = reflect.StructTag(fmt.Sprintf("col:%q unit:%q time:%q", column.Key, unit, times))
	return field, factor
}
