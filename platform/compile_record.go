package platform

import (
	"cmp"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"unsafe"

	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

const maxColumns = 50

var tableNamePattern = regexp.MustCompile(`^[a-z][a-z0-9_]{0,59}$`)

func (out *outputs) table(name string) *table {
	return firstWith(out.tables, func(t *table) bool { return t.name == name })
}

// compileRecord compiles the keys record, columns and tolerance of a rule. It returns nil if there
// are none.
func (t *template) compileRecord(rule scenario.Node, in *scope) func(*script.Frame) {
	c := t.compiler
	node := rule.Get("record")
	if !node.Written() {
		for _, key := range []string{"columns", "tolerance"} {
			if rule.Get(key).Written() {
				rule.Get(key).Key().Errorf("specify a table with record", "the rule records nothing")
			}
		}
		return nil
	}
	row, values := c.outputs.readColumns(rule.Get("columns"), in)
	to := c.outputs.tableFor(node, row)
	c.refs.recorded(rule, to.name)
	memory := c.scripts.Reserve(int(row.Size / 8))
	var stores []func(*script.Frame)
	for i, f := range row.Fields {
		stores = append(stores, f.Store(memory, values[i]))
	}
	changed := t.thinning(rule.Get("tolerance"), to.name, row)
	return func(f *script.Frame) {
		for _, store := range stores {
			store(f)
		}
		p := platformOf(f)
		words := unsafe.Slice((*uint64)(memory(f)), row.Size/8)
		if changed == nil || changed(p, words) {
			to.write(p, words)
		}
	}
}

func (out *outputs) readColumns(node scenario.Node, in *scope) (row script.Layout, values []*script.Expr) {
	entries := node.Entries()
	if (len(entries) == 0 && (node.IsMapping() || !node.Exists())) || len(entries) > maxColumns {
		node.Errorf("write, for example, \"columns: {fuel: tank.level}\"",
			"a table has 1 to %d columns", maxColumns)
		return row, nil
	}
	for _, e := range entries {
		if ValidName(e.Key, e.Value.Key()) &&
			slices.Contains([]string{"time", "time_s", "time_ns", "entity"}, e.Key) {
			e.Value.Key().Errorf("choose another name", "every table already has columns for the time and the entity")
		}
		value := out.values.expression(e.Value, in, script.Want{})
		if value.OK() && (value.Type.Words() == 0 || value.Type.Kind == script.Record) {
			e.Value.Errorf("give each of its fields a column", "a column cannot contain %v", value.Type)
		} else if value.OK() {
			row.Add(e.Key, value.Type)
			values = append(values, value)
		}
	}
	return row, values
}

// tableFor returns the table that a node names, and checks that it has the columns of a row.
func (out *outputs) tableFor(node scenario.Node, row script.Layout) *table {
	name := node.Text()
	t := out.table(name)
	switch {
	case t != nil && !slices.Equal(t.row.Fields, row.Fields) && !out.doc.Failed():
		node.Errorf("give it the same columns, in the same order and units",
			"table %s has different columns at %s", name, t.at.Where())
	case t != nil:
	case !tableNamePattern.MatchString(name) || out.isResult(name) ||
		slices.Contains([]string{"series", "timeline", "events", "tracks", "summary", "report"}, name):
		node.Errorf("use a-z, digits and _, and avoid the names of series and other output files",
			"%q is not a valid table name", name)
	}
	if t == nil {
		t = &table{name: name, at: node, row: row}
		out.tables = append(out.tables, t)
	}
	return t
}

// DefineTable declares a table, and returns the function that writes a row. R is a record of
// float64, sim.Vec and handles only. All tables then have the names of their platforms.
func DefineTable[R any](s *Slot, name string) func(p *Platform, row R) {
	c := s.compiler
	w := c.world
	t := c.outputs.tableFor(s.at.Key().With(name), *s.layoutOf(reflect.TypeFor[R]()))
	c.builder.NameEntities(w.entityName)
	return func(p *Platform, row R) {
		t.write(p, unsafe.Slice((*uint64)(unsafe.Pointer(&row)), t.row.Size/8))
	}
}

// maxCell is the most bytes of a text that a table keeps.
const maxCell = 250

// defineTables declares the tables, once all texts are known.
func (out *outputs) defineTables() {
	longest := len("friendly")
	for _, text := range out.world.texts {
		longest = max(longest, len(text))
	}
	for _, name := range out.names.declared {
		longest = max(longest, len(name))
	}
	for _, t := range out.tables {
		for _, f := range t.row.Fields {
			column := sim.Column{Name: f.Name, Unit: f.Type.Dim.Unit(), Type: goType(f.Type)}
			switch {
			case f.Type.Kind == script.Position:
				for axis, name := range out.world.axisNames() {
					t.columns = append(t.columns, sim.Column{
						Name: f.Name + "." + name,
						Unit: out.world.axisType(axis).Dim.Unit(),
						Type: reflect.TypeFor[float64](),
					})
				}
				continue
			case isText(f.Type):
				column.Type = reflect.ArrayOf(min(longest, maxCell), reflect.TypeFor[byte]())
			}
			t.columns = append(t.columns, column)
		}
		for i, c := range t.columns {
			t.size += int(c.Type.Size())
			if name := strings.ReplaceAll(c.Name, ".", "_"); !slices.ContainsFunc(t.columns,
				func(o sim.Column) bool { return o.Name == name }) {
				t.columns[i].Name = name
			}
		}
		t.writer = sim.DefineColumnTable(out.builder, t.name, "", t.columns)
	}
}

// thinning compiles the test of whether a row differs enough from the last row written. It returns
// nil if there is no tolerance. A row is compared with the last row about the same platform, as
// given by the first column that holds a platform. A number or position without a tolerance is
// ignored.
func (t *template) thinning(
	node scenario.Node, name string, row script.Layout,
) func(p *Platform, words []uint64) bool {
	if !node.Written() {
		return nil
	}
	c := t.compiler
	w := c.world
	tolerances := map[string]float64{}
	names := []string{}
	for _, f := range row.Fields {
		if f.Type.Kind == script.Number || f.Type.Kind == script.Position {
			names = append(names, f.Name)
		}
	}
	for _, e := range node.Entries() {
		if slices.Contains(names, e.Key) {
			f, _ := row.Field(e.Key)
			tolerances[e.Key] = c.values.number(`min:"0"`, e.Value,
				cmp.Or(map[script.Kind]script.Type{script.Position: metresType()}[f.Type.Kind], f.Type))
		} else if !c.doc.Failed() {
			e.Value.Key().Errorf(spelling.Help(e.Key, "such columns", names),
				"there is no column of numbers or positions called %q", e.Key)
		}
	}
	var tests []func(old, now []uint64) bool
	about := -1
	for _, f := range row.Fields {
		if f.Type == platformType() && about < 0 {
			about = int(f.Offset / 8)
		}
		if tolerance, ok := tolerances[f.Name]; ok || !slices.Contains(names, f.Name) {
			tests = append(tests, differs(w, f, tolerance))
		}
	}
	state := State[[]written]{t, t.addField(name+"_written", reflect.TypeFor[[]written]())}
	return func(p *Platform, words []uint64) bool {
		list, key := state.Of(p), uint64(0)
		if about >= 0 {
			key = words[about]
		}
		i, known := slices.BinarySearchFunc(*list, key, func(o written, key uint64) int {
			return cmp.Compare(o.About, key)
		})
		if !known {
			*list = slices.Insert(*list, i, written{key, slices.Clone(words)})
			return true
		}
		last := (*list)[i].Words
		if !slices.ContainsFunc(tests,
			func(differs func(old, now []uint64) bool) bool { return differs(last, words) }) {
			return false
		}
		copy(last, words)
		return true
	}
}
