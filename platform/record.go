package platform

import (
	"cmp"
	"encoding/binary"
	"math"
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

// table is a table that rules write with record.
type table struct {
	name string
	at   scenario.Node
	// row is the layout of its columns as scripts compute them.
	row script.Layout
	// columns are those of the file, where a position takes three and a text its characters.
	columns []sim.Column
	size    int
	writer  sim.ColumnTable
}

const maxColumns = 50

var tableNamePattern = regexp.MustCompile(`^[a-z][a-z0-9_]{0,59}$`)

func (w *World) table(name string) *table {
	return firstWith(w.tables, func(t *table) bool { return t.name == name })
}

// compileRecord compiles the keys record, columns and tolerance of a rule. It returns nil if there
// are none.
func (t *template) compileRecord(rule scenario.Node, in *scope) func(*script.Frame) {
	w, node := t.world, rule.Get("record")
	if !node.Written() {
		for _, key := range []string{"columns", "tolerance"} {
			if rule.Get(key).Written() {
				rule.Get(key).Key().Errorf("name a table with record", "the rule records nothing")
			}
		}
		return nil
	}
	row, values := w.readColumns(rule.Get("columns"), in)
	to := w.tableFor(node, row)
	memory := w.compiler.Reserve(int(row.Size / 8))
	var stores []func(*script.Frame)
	for i, f := range row.Fields {
		stores = append(stores, f.Store(memory, values[i]))
	}
	changed := t.thinning(rule.Get("tolerance"), to.name, row)
	return func(f *script.Frame) {
		for _, store := range stores {
			store(f)
		}
		p, words := platformOf(f), unsafe.Slice((*uint64)(memory(f)), row.Size/8)
		if changed == nil || changed(p, words) {
			to.write(p, words)
		}
	}
}

func (w *World) readColumns(node scenario.Node, in *scope) (row script.Layout, values []*script.Expr) {
	entries := node.Entries()
	if len(entries) == 0 && (node.IsMapping() || !node.Exists()) || len(entries) > maxColumns {
		node.Errorf("write, for example, \"columns: {fuel: tank.level}\"", "a table has 1 to %d columns", maxColumns)
		return row, nil
	}
	for _, e := range entries {
		if ValidName(e.Key, e.Value.Key()) && slices.Contains([]string{"time", "time_s", "time_ns", "entity"}, e.Key) {
			e.Value.Key().Errorf("choose another name", "every table has the time and the entity")
		}
		value := w.expression(e.Value, in, script.Want{})
		if value.OK() && (value.Type.Words() == 0 || value.Type.Kind == script.Record) {
			e.Value.Errorf("give each of its fields a column", "a column cannot hold %v", value.Type)
		} else if value.OK() {
			row.Add(e.Key, value.Type)
			values = append(values, value)
		}
	}
	return row, values
}

// tableFor returns the table that a node names, and checks that it has the columns of a row.
func (w *World) tableFor(node scenario.Node, row script.Layout) *table {
	name := node.Text()
	t := w.table(name)
	switch {
	case t != nil && !slices.Equal(t.row.Fields, row.Fields) && !w.doc.Failed():
		node.Errorf("give it the same columns, in the same order and units", "table %s has other columns at %s", name, t.at.Where())
	case t != nil:
	case !tableNamePattern.MatchString(name) || w.isResult(name) || slices.Contains([]string{"series", "timeline", "events", "tracks", "summary", "report"}, name):
		node.Errorf("use a-z, digits and _, and no name of a series or of another output file", "%q cannot name a table", name)
	}
	if t == nil {
		t = &table{name: name, at: node, row: row}
		w.tables = append(w.tables, t)
	}
	return t
}

// DefineTable declares a table, and returns the function that writes a row. R is a record of
// float64, sim.Vec and handles only. All tables then have the names of their platforms.
func DefineTable[R any](s *Slot, name string) func(p *Platform, row R) {
	w := s.world
	t := w.tableFor(s.at.Key().With(name), *s.layoutOf(reflect.TypeFor[R]()))
	w.builder.NameEntities(w.entityName)
	return func(p *Platform, row R) { t.write(p, unsafe.Slice((*uint64)(unsafe.Pointer(&row)), t.row.Size/8)) }
}

// maxCell is the most bytes of a text that a table keeps.
const maxCell = 250

// defineTables declares the tables, once all texts are known.
func (w *World) defineTables() {
	longest := len("friendly")
	for _, text := range w.texts {
		longest = max(longest, len(text))
	}
	for _, name := range w.globalNames {
		longest = max(longest, len(name))
	}
	for _, t := range w.tables {
		for _, f := range t.row.Fields {
			column := sim.Column{Name: f.Name, Unit: f.Type.Dim.Unit(), Type: goType(f.Type)}
			switch {
			case f.Type.Kind == script.Position:
				for axis, name := range w.axisNames() {
					t.columns = append(t.columns, sim.Column{Name: f.Name + "." + name, Unit: w.axisType(axis).Dim.Unit(), Type: reflect.TypeFor[float64]()})
				}
				continue
			case isText(f.Type):
				column.Type = reflect.ArrayOf(min(longest, maxCell), reflect.TypeFor[byte]())
			}
			t.columns = append(t.columns, column)
		}
		for i, c := range t.columns {
			t.size += int(c.Type.Size())
			if name := strings.ReplaceAll(c.Name, ".", "_"); !slices.ContainsFunc(t.columns, func(o sim.Column) bool { return o.Name == name }) {
				t.columns[i].Name = name
			}
		}
		t.writer = sim.DefineColumnTable(w.builder, t.name, "", t.columns)
	}
}

// isText reports whether a table shows a value by its name.
func isText(t script.Type) bool { return t.Kind == script.Handle && t != platformType() }

// write adds a row. Each of its words is one column of the file.
func (t *table) write(p *Platform, words []uint64) {
	used := len(p.words)
	row := unsafe.Slice((*byte)(p.reserve(uintptr(t.size))), t.size)
	clear(row)
	for _, f := range t.row.Fields {
		for i := int(f.Offset / 8); i < int(f.Offset/8)+f.Type.Words(); i++ {
			cell := row[t.columns[i].Offset:][:t.columns[i].Type.Size()]
			switch {
			case f.Type.Kind == script.Bool:
				cell[0] = byte(words[i])
			case isText(f.Type):
				text := p.world.handleText(f.Type.Name, words[i])
				if len(text) > len(cell) {
					text = strings.ToValidUTF8(text[:len(cell)], "")
				}
				copy(cell, text)
			default:
				binary.LittleEndian.PutUint64(cell, words[i])
			}
		}
	}
	t.writer.Write(p.context, row)
	p.words = p.words[:used]
}

// written is the last row that a platform has written about another, or about none.
type written struct {
	About uint64
	Words []uint64
}

// thinning compiles the test whether a row differs enough from the last one written, or returns nil
// if there is no tolerance. Rows are compared with the last about the same platform, which is that
// in the first such column. A number or position without a tolerance is ignored.
func (t *template) thinning(node scenario.Node, name string, row script.Layout) func(p *Platform, words []uint64) bool {
	if !node.Written() {
		return nil
	}
	w := t.world
	tolerances, names := map[string]float64{}, []string{}
	for _, f := range row.Fields {
		if f.Type.Kind == script.Number || f.Type.Kind == script.Position {
			names = append(names, f.Name)
		}
	}
	for _, e := range node.Entries() {
		if f, _ := row.Field(e.Key); slices.Contains(names, e.Key) {
			tolerances[e.Key] = w.common.fixedNumber(`min:"0"`, e.Value, cmp.Or(map[script.Kind]script.Type{script.Position: metresType()}[f.Type.Kind], f.Type))
		} else if !w.doc.Failed() {
			e.Value.Key().Errorf(spelling.Help(e.Key, "such columns", names), "there is no column of numbers or positions called %q", e.Key)
		}
	}
	var tests []func(old, now []uint64) bool
	about := -1
	for _, f := range row.Fields {
		if f.Type == platformType() && about < 0 {
			about = int(f.Offset / 8)
		}
		if tolerance, ok := tolerances[f.Name]; ok || !slices.Contains(names, f.Name) {
			tests = append(tests, w.differs(f, tolerance))
		}
	}
	state := State[[]written]{t, t.addField(name+"_written", reflect.TypeFor[[]written]())}
	return func(p *Platform, words []uint64) bool {
		list, key := state.Of(p), uint64(0)
		if about >= 0 {
			key = words[about]
		}
		i, known := slices.BinarySearchFunc(*list, key, func(o written, key uint64) int { return cmp.Compare(o.About, key) })
		if !known {
			*list = slices.Insert(*list, i, written{key, slices.Clone(words)})
			return true
		}
		last := (*list)[i].Words
		if !slices.ContainsFunc(tests, func(differs func(old, now []uint64) bool) bool { return differs(last, words) }) {
			return false
		}
		copy(last, words)
		return true
	}
}

func (w *World) differs(f script.Field, tolerance float64) func(old, now []uint64) bool {
	i := f.Offset / 8
	switch f.Type.Kind {
	case script.Number:
		return func(old, now []uint64) bool {
			a, b := math.Float64frombits(old[i]), math.Float64frombits(now[i])
			return math.Abs(a-b) > tolerance || math.IsNaN(a) != math.IsNaN(b)
		}
	case script.Position:
		return func(old, now []uint64) bool {
			a, b := *(*sim.Vec)(unsafe.Pointer(&old[i])), *(*sim.Vec)(unsafe.Pointer(&now[i]))
			return w.space.Distance(a, b) > tolerance || math.Abs(a.Z-b.Z) > tolerance || math.IsNaN(a.X) != math.IsNaN(b.X)
		}
	}
	return func(old, now []uint64) bool { return old[i] != now[i] }
}
