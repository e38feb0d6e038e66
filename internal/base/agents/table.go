// Package agents gives the agents that entities hold, such as those of a swarm, as columns.
//
// sim.HoldAgents makes a Table for a kind of entities, and declared.Program.Agents passes it on. A
// Batch selects agents in the state of one entity, and reads the columns that it is asked for.
//
// An export also has tables for the occupants of the grid and for fields; see Cells.
package agents

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"
	"unsafe"
)

// MaxKinds is the most kinds of agents in a table.
const MaxKinds = 64

// Table describes the agents that the entities of one kind hold. Any goroutine may use it.
type Table struct {
	// Name is that of the entities' kind, and so of the swarm.
	Name string
	// Kinds names the kinds of agents.
	Kinds []string
	// Initial holds the number of agents of each kind at the start.
	Initial []int
	// Dims is the number of coordinates, 2 or 3.
	Dims int
	Form Form

	rows    Rows
	columns func() []Column
}

// Rows says how agents lie in the state of an entity.
type Rows struct {
	// Of returns the first agent and the number of agents, which follow one another.
	Of func(state unsafe.Pointer) (first unsafe.Pointer, n int)
	// Size is that of an agent, in bytes.
	Size uintptr
	// Identify fills ids and kinds for as many agents as they have room for.
	Identify func(first unsafe.Pointer, ids []uint64, kinds []uint8)
	// Position is the offset of three float64, or of CellRow.Cell.
	Position uintptr
	// State is the field of an agent that holds its state.
	State      reflect.StructField
	Attributes map[string]func(agent unsafe.Pointer) float64
	// Times lists the types that count nanoseconds, and EntityID is that of references to entities.
	Times    []reflect.Type
	EntityID reflect.Type
	// IsOpaque, unless nil, reports the types that have no columns.
	IsOpaque func(reflect.Type) bool
}

// NewTable completes a table. Its columns are listed on first use, which most runs never make.
func NewTable(t Table, rows Rows) *Table {
	t.rows = rows
	t.columns = sync.OnceValue(t.listColumns)
	return &t
}

// The indexes of the first columns. Z is a coordinate only if Table.Dims is 3.
const (
	ID = iota
	Kind
	X
	Y
	Z
)

// Column is one value of each agent.
type Column struct {
	Name, Unit string
	// Doc is that of the field's tag.
	Doc string
	// Type is Bool, Float32, Float64, or an integer with a size, such as Int32 but never Int. Times
	// and durations are Float64, in seconds.
	Type reflect.Kind
	// IsEntity is set if the values are the IDs of entities.
	IsEntity bool
	// IsAttribute is set if a function of the model computes the values. It may panic.
	IsAttribute bool

	// isInState is set if offset and compute refer to the state that a CellRow points to.
	isInState bool
	offset    uintptr
	// declared is the type of the value at the offset.
	declared reflect.Type
	// compute is nil if the value lies at the offset.
	compute func(agent unsafe.Pointer) float64
}

// Size returns the bytes of one value.
func (c *Column) Size() int {
	switch c.Type {
	case reflect.Bool, reflect.Int8, reflect.Uint8:
		return 1
	case reflect.Int16, reflect.Uint16:
		return 2
	case reflect.Int32, reflect.Uint32, reflect.Float32:
		return 4
	}
	return 8
}

// Columns lists id, kind, the coordinates, the fields of the state, and the attributes by name. The
// caller must not change the list.
//
// Nested fields have names such as "Home.X" and "Genes[2]", and a state that is no struct is called
// "value". No two names are equal, ignoring case: an attribute whose name is taken gets the prefix
// "attribute.", and a field whose name is taken, also by an attribute, gets "state.".
func (t *Table) Columns() []Column { return t.columns() }

// Find returns the index of the column with a name, ignoring case, or -1.
func (t *Table) Find(name string) int {
	return slices.IndexFunc(t.Columns(), func(c Column) bool { return strings.EqualFold(c.Name, name) })
}

// Has reports whether Find would succeed. It finds the common names without listing the columns.
func (t *Table) Has(name string) bool {
	return name == "kind" || t.rows.Attributes[name] != nil || t.Find(name) >= 0
}

// ColumnOf returns the name of the column that holds an attribute, or name if there is none.
func (t *Table) ColumnOf(name string) string {
	if t.rows.Attributes[name] == nil {
		return name
	}
	names := slices.Sorted(maps.Keys(t.rows.Attributes))
	columns := t.Columns()
	return columns[len(columns)-len(names)+slices.Index(names, name)].Name
}

// Len returns the number of agents that an entity holds.
func (t *Table) Len(state unsafe.Pointer) int {
	_, n := t.rows.Of(state)
	return n
}

func (t *Table) listColumns() []Column {
	list := []Column{{Name: "id", Type: reflect.Uint64}, {Name: "kind", Type: reflect.Uint8}}
	for axis, name := range []string{"x", "y", "z"}[:t.Dims] {
		list = append(list, t.coordinate(name, axis))
	}
	taken := map[string]bool{}
	unique := func(name, prefix string) string {
		for taken[strings.ToLower(name)] {
			name = prefix + name
		}
		taken[strings.ToLower(name)] = true
		return name
	}
	for _, c := range list {
		taken[c.Name] = true
	}
	var attributes []Column
	for _, name := range slices.Sorted(maps.Keys(t.rows.Attributes)) {
		attributes = append(attributes, Column{Name: unique(name, "attribute."),
			Type: reflect.Float64, IsAttribute: true, compute: t.rows.Attributes[name]})
	}
	state, whole := t.rows.State.Type, Column{offset: t.rows.State.Offset}
	if state.Kind() != reflect.Struct {
		whole.Name = "value"
	}
	for _, c := range t.rows.appendFields(nil, state, whole) {
		c.Name = unique(c.Name, "state.")
		list = append(list, c)
	}
	list = append(list, attributes...)
	for i := X + t.Dims; i < len(list); i++ {
		list[i].isInState = t.Form == Occupants
	}
	return list
}

// coordinate returns the column of an axis: of a position in metres, or of a cell.
func (t *Table) coordinate(name string, axis int) Column {
	c := Column{Name: name, Unit: "m", declared: reflect.TypeFor[float64]()}
	if t.Form != Held {
		c = Column{Name: name, declared: reflect.TypeFor[int32]()}
	}
	c.Type = c.declared.Kind()
	c.offset = t.rows.Position + uintptr(axis)*c.declared.Size()
	return c
}

// appendFields appends the columns of a value of type t, whose name, unit and offset c holds.
func (r *Rows) appendFields(list []Column, t reflect.Type, c Column) []Column {
	if r.IsOpaque != nil && r.IsOpaque(t) {
		return list
	}
	part := func(suffix string, offset uintptr) Column {
		return Column{Name: strings.TrimPrefix(c.Name+suffix, "."), Unit: c.Unit, Doc: c.Doc, offset: c.offset + offset}
	}
	switch c.Type = t.Kind(); c.Type {
	case reflect.Struct:
		for f := range t.Fields() {
			field := part("."+f.Name, f.Offset)
			if unit := f.Tag.Get("unit"); unit != "" {
				field.Unit = unit
			}
			if doc := f.Tag.Get("doc"); doc != "" {
				field.Doc = doc
			}
			if f.Name != "_" {
				list = r.appendFields(list, f.Type, field)
			}
		}
		return list
	case reflect.Array:
		for i := range t.Len() {
			list = r.appendFields(list, t.Elem(), part(fmt.Sprintf("[%d]", i), uintptr(i)*t.Elem().Size()))
		}
		return list
	case reflect.Complex64, reflect.Complex128:
		half := reflect.TypeFor[float64]()
		if c.Type == reflect.Complex64 {
			half = reflect.TypeFor[float32]()
		}
		list = r.appendFields(list, half, part(".real", 0))
		return r.appendFields(list, half, part(".imag", half.Size()))
	case reflect.Int:
		c.Type = reflect.Int64
	case reflect.Uint, reflect.Uintptr:
		c.Type = reflect.Uint64
	}
	if c.Type > reflect.Float64 {
		return list // no number
	}
	if slices.Contains(r.Times, t) {
		offset := c.offset
		c.Type, c.Unit = reflect.Float64, "s"
		c.compute = func(agent unsafe.Pointer) float64 {
			return float64(*(*int64)(unsafe.Add(agent, offset))) / 1e9
		}
	}
	c.declared, c.IsEntity = t, t == r.EntityID
	return append(list, c)
}

// State returns the type of an agent's state.
func (t *Table) State() reflect.Type { return t.rows.State.Type }
