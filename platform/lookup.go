package platform

import (
	"fmt"
	"math"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/units"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// lookup reads an entry of the section tables.
type lookup struct {
	script.Table
	world *World
	node  scenario.Node
	// daily is set if the table repeats after whole days, so that its times are times of day.
	daily bool
	// placeOf returns the place of a row.
	placeOf func(line int) scenario.Node
}

func (w *World) readLookups() {
	for _, e := range w.entries("tables") {
		l, before := &lookup{Table: script.Table{NameOf: w.handleText}, world: w, node: e.Value}, w.doc.Problems()
		l.read()
		compile := l.Compile
		if w.doc.Problems() > before || l.Rows == nil {
			compile = func(*script.Call) *script.Expr { return script.Failed() }
		}
		w.declareCallable(e.Key, e.Value.Key(), compile)
	}
}

var signaturePattern = regexp.MustCompile(`^([^()]*)(?:\(([^()]*)\))?$`)

// readFunctions reads the section functions, whose keys are written like calls.
func (w *World) readFunctions() {
	for _, e := range w.entries("functions") {
		g := signaturePattern.FindStringSubmatch(e.Key)
		if g == nil || !e.Value.IsText() {
			e.Value.Key().Errorf("write \"eta(to, pace): distance(to) / pace\" on a line of its own, or a script below \"eta(to, pace): |\"",
				"expected a name with its parameters, and an expression or a script")
			continue
		}
		d := &script.Definition{Params: words(g[2]), Body: source(e.Value)}
		for i, name := range d.Params {
			if ValidName(name, e.Value.Key()) && slices.Contains(d.Params[:i], name) {
				e.Value.Key().Errorf("rename one", "two parameters are called %s", name)
			}
		}
		w.bodies[strings.TrimSpace(g[1])] = d.Body.Text
		w.declareCallable(strings.TrimSpace(g[1]), e.Value.Key(), d.Compile)
	}
}

var callPattern = regexp.MustCompile(`([\pL_][\pL\d_]*)\s*\(`)

// scriptsOf returns the text of the rules of a definition, and of the functions that they may call.
func (w *World) scriptsOf(d *definition) string {
	texts, added := d.node.Get("rules").Words(), map[string]bool{}
	for i := 0; i < len(texts) && len(w.bodies) > 0; i++ {
		for _, g := range callPattern.FindAllStringSubmatch(texts[i], -1) {
			if !added[g[1]] {
				texts, added[g[1]] = append(texts, w.bodies[g[1]]), true
			}
		}
	}
	return strings.Join(texts, "\n")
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
	if l.node.Known(keyNames(lookupKeys())...); get("repeat").Written() {
		period := w.fixed(get("repeat"), script.Want{})
		l.daily = period.Type == secondsType() && math.Mod(period.Number(nil), sim.Day.Seconds()) == 0
	}
	switch {
	case w.doc.Problems() > before:
	case get("file").Exists() && len(get("columns").Entries()) == 2 && !get("rows").Written():
		l.readFile(get("columns").Entries())
	case len(get("rows").Entries()) > 0 && !get("file").Written() && !get("columns").Written():
		l.readRows(get("rows").Entries())
	default:
		l.node.Errorf("write \"rows: {0 km: 1, 5 km: 0.5}\", or \"file: NAME.csv\" with \"columns: {range: km, share: number}\"",
			"a table has either rows, or a file and two columns")
	}
	if w.doc.Problems() > before || l.Key.Kind == script.Invalid || l.Value.Kind == script.Invalid {
		l.Rows = nil
		return
	}
	l.readManner()
	if line, help, problem := l.Complete(); problem != "" {
		l.placeOf(line).Errorf(help, "%s", problem)
	}
}

// readManner reads what the table gives between and beyond its keys.
func (l *lookup) readManner() {
	w, get := l.world, l.node.Get
	if node := get("otherwise"); node.IsText() && w.resolved(node).Text() == "fail" {
		l.Otherwise = new(math.NaN())
	} else if node.Written() {
		l.Otherwise = new(w.common.fixedNumber("", node, l.Value))
	}
	l.Linear = get("between").Written() && w.choice(get("between"), []string{"step", "linear"}) == "linear"
	if l.Key.Kind != script.Number && (l.Linear || get("repeat").Written()) {
		l.node.Errorf("remove between and repeat, or correct the keys", "the keys are names, and have nothing between them")
	} else if get("repeat").Written() {
		l.Period = w.common.fixedNumber(`above:"0" max:"1e15 `+reflect.StructTag(l.Key.Dim.Unit())+`"`, get("repeat"), l.Key)
	}
	if l.daily {
		// The last second of the day is never before the start, which would bring a warning.
		untilLast, _ := l.node.With("11:59:59 pm").Time()
		l.Shift = (sim.Day - sim.Second - sim.Duration(untilLast)).Seconds()
	}
}

// readRows reads {KEY: VALUE}. The keys are numbers, unless one is a name.
func (l *lookup) readRows(entries []scenario.Entry) {
	l.placeOf = func(line int) scenario.Node { return entries[line].Value.Key().With(entries[line].Key) }
	named := slices.ContainsFunc(entries, func(e scenario.Entry) bool {
		return !startsNumber.MatchString(e.Key) && !strings.Contains(e.Key, "params.")
	})
	var key, value script.Want
	for i, e := range entries {
		if e.Value.IsText() && strings.Contains(e.Value.Text(), ": ") {
			l.placeOf(i).Errorf("put the key in quotes, as in {\"7:00\": 4/h}", "inside { }, YAML ends a key at its first colon")
			return
		}
		row := script.Row{Line: i, Value: alike(e.Value, l.world.fixed(e.Value, value), &value, &l.Value)}
		if named {
			row.Name, l.Key = e.Key, textType()
		} else {
			row.Key = alike(l.placeOf(i), l.readKey(l.placeOf(i), key), &key, &l.Key)
		}
		l.Rows = append(l.Rows, row)
	}
}

// readKey reads a number, a time of day or a date.
func (l *lookup) readKey(key scenario.Node, want script.Want) *script.Expr {
	text := l.world.resolved(key).Text()
	if d, _, isClock := quantity.ReadClock(text); isClock && l.daily {
		return script.Constant(secondsType(), d.Seconds())
	} else if !strings.Contains(text, ":") && !quantity.LooksLikeDate(text) {
		return l.world.fixed(key, want)
	}
	at, ok := l.world.resolved(key).Time()
	if !ok || l.daily && quantity.LooksLikeDate(text) {
		key.Errorf("write a time of day such as 7:30, or a duration; a date needs a table that does not repeat daily", "%q is no time here", text)
	}
	return script.Constant(secondsType(), at.Seconds())
}

// alike returns a number of a column, whose type it sets. The first unit is wanted from then on.
func alike(node scenario.Node, e *script.Expr, want *script.Want, t *script.Type) float64 {
	if *t = e.Type; !e.OK() {
		return 0
	} else if t.Kind != script.Number || want.Type.Kind != script.Invalid && want.Type != *t || math.IsInf(e.Number(nil), 0) {
		node.Errorf("give all one unit; a function can return other values", "expected a finite number like the others, not %v", *t)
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
	if l.Key.Kind != script.Number && l.Key.Kind != script.Handle || l.Value.Kind != script.Number {
		l.node.Get("columns").Errorf("give each a unit, a dimension, number or, for the key, text", "a table cannot have these columns")
		return
	}
	key, keyFactor := lookupField("Key", columns[0], l.Key)
	value, factor := lookupField("Value", columns[1], l.Value)
	if l.Key.Kind == script.Handle {
		key.Type = reflect.TypeFor[string]()
	} else if l.Key == secondsType() {
		key.Type = reflect.TypeFor[sim.Duration]()
		key.Tag += map[bool]reflect.StructTag{false: ` time:"stamp"`, true: ` time:"of-day"`}[l.daily]
	}
	table, ok := l.world.resolved(l.node.Get("file")).Table(reflect.StructOf([]reflect.StructField{key, value}))
	if ok && table.Rows.Len() == 0 {
		l.node.Get("file").Errorf("add some", "the table has no rows")
	}
	for i := 0; ok && i < table.Rows.Len(); i++ {
		row := script.Row{Line: i, Value: table.Rows.Index(i).Field(1).Float() * factor}
		switch cell := table.Rows.Index(i).Field(0).Interface().(type) {
		case string:
			row.Name = cell
		case sim.Duration:
			row.Key = cell.Seconds()
		case float64:
			row.Key = cell * keyFactor
		}
		l.Rows = append(l.Rows, row)
	}
	l.placeOf = func(line int) scenario.Node { return table.Cell(line, columns[0].Key, "") }
}

// lookupField returns the field for a column of numbers, and the factor to its base unit.
func lookupField(name string, column scenario.Entry, t script.Type) (reflect.StructField, float64) {
	unit, factor := t.Dim.Unit(), 1.0
	if ratio, _, isUnit := units.Parse(column.Value.Text()); isUnit {
		unit = column.Value.Text()
		factor, _ = ratio.Float64()
	}
	tag := reflect.StructTag(fmt.Sprintf("col:%q unit:%q", column.Key, unit))
	return reflect.StructField{Name: name, Type: reflect.TypeFor[float64](), Tag: tag}, factor
}
