package simtest

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"testing"

	"github.com/simnode/simnode/sim"
)

// Scenario is a scenario that a test writes in Go. It is checked like a file, with the same units,
// limits and defaults.
type Scenario struct {
	// End is a time such as "30 d". Without it, the model sets the end.
	End string
	// Seed is 1 if it is left out.
	Seed   uint64
	Params Params
	// Keys holds further top-level keys, such as "warm_up" or "record".
	Keys Params
}

// Params holds values by name: numbers, booleans, texts such as "80 m", sim.Duration, lists, and
// Params for a group. A table is a slice of its rows or a Path, and a sim.File is a Path.
type Params = map[string]any

// Path names a file, relative to the working directory.
type Path string

// File returns the name of a temporary file with the scenario, for Same.
func (s Scenario) File(t testing.TB, m sim.Model) string {
	t.Helper()
	keys := Params{"model": m.Name, "seed": cmp.Or(s.Seed, 1), "params": s.Params}
	if s.End != "" {
		keys["end"] = s.End
	}
	maps.Copy(keys, s.Keys)
	w := writer{t, t.TempDir()}
	text, err := json.MarshalIndent(w.value("scenario", keys), "", "  ") // JSON is YAML
	w.check(err)
	return w.file("scenario.yaml", text)
}

// writer writes a scenario and its tables to a directory.
type writer struct {
	t   testing.TB
	dir string
}

func (w writer) check(err error) {
	if err != nil {
		w.t.Fatalf("writing the scenario: %v", err)
	}
}

func (w writer) file(name string, data []byte) string {
	path := filepath.Join(w.dir, name)
	w.check(os.WriteFile(path, data, 0o600))
	return path
}

// value returns a value in the form that a scenario has. The key leads to it, and names its file.
func (w writer) value(key string, value any) any {
	switch value := value.(type) {
	case Params:
		group := Params{}
		for name, member := range value {
			group[name] = w.value(key+"."+name, member)
		}
		return group
	case Path:
		path, err := filepath.Abs(string(value))
		w.check(err)
		return path
	case sim.Duration:
		return fmt.Sprintf("%d ns", int64(value))
	}
	v := reflect.ValueOf(value)
	switch {
	case v.Kind() == reflect.Struct:
		w.check(fmt.Errorf("%s is a %T: pass simtest.Params for a group, a slice for a table, or a "+
			"simtest.Path for a file", key, value))
	case v.Kind() != reflect.Slice && v.Kind() != reflect.Array:
		return value
	case v.Type().Elem().Kind() == reflect.Struct:
		return w.table(key, v)
	}
	list := make([]any, v.Len())
	for i := range list {
		list[i] = w.value(fmt.Sprint(key, ".", i), v.Index(i).Interface())
	}
	return list
}

// table writes a slice of rows as CSV, and returns the name of the file.
func (w writer) table(key string, rows reflect.Value) string {
	isNoColumn := func(f reflect.StructField) bool { return !f.IsExported() || f.Tag.Get("col") == "" }
	columns := slices.DeleteFunc(reflect.VisibleFields(rows.Type().Elem()), isNoColumn)
	var text bytes.Buffer
	out := csv.NewWriter(&text)
	cells := make([]string, len(columns))
	for i, c := range columns {
		cells[i] = cmp.Or(c.Tag.Get("heading"), c.Tag.Get("col"))
	}
	w.check(out.Write(cells))
	for _, row := range rows.Seq2() {
		for i, c := range columns {
			cells[i] = cell(row.FieldByIndex(c.Index), c.Tag.Get("unit"))
			if text, isMissing := missingCell(row, c); isMissing {
				cells[i] = text
			}
		}
		w.check(out.Write(cells))
	}
	out.Flush()
	return w.file(key+".csv", text.Bytes())
}

// missingCell returns the text for a zero that stands for no value in its row.
func missingCell(row reflect.Value, column reflect.StructField) (text string, isMissing bool) {
	if !row.FieldByIndex(column.Index).IsZero() {
		return "", false
	}
	for f, v := range row.Fields() {
		if f.Type != reflect.TypeFor[sim.Presence]() || f.Tag.Get("of") != column.Tag.Get("col") {
			continue
		}
		if sim.Presence(v.Uint()) == sim.CellUnknown {
			return "n/a", true
		}
		return "", sim.Presence(v.Uint()) == sim.CellEmpty
	}
	return "", column.Tag.Get("zero") != ""
}

func cell(v reflect.Value, unit string) string {
	if v.Type() == reflect.TypeFor[sim.Duration]() {
		unit = "ns"
	}
	suffix := ""
	if unit != "" && unit != "1" {
		suffix = " " + unit
	}
	switch {
	case v.CanFloat():
		return fmt.Sprint(v.Float(), suffix)
	case v.CanInt():
		return fmt.Sprint(v.Int(), suffix)
	case v.CanUint():
		return fmt.Sprint(v.Uint(), suffix)
	case v.Kind() == reflect.Bool:
		return fmt.Sprint(v.Bool())
	}
	return v.String()
}
