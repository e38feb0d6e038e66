package agents

import (
	"reflect"
	"slices"
	"unsafe"
)

// Selection chooses agents. Its zero value chooses all.
type Selection struct {
	// Kinds, unless 0, has the bit 1<<kind for each kind that is chosen.
	Kinds uint64 `json:",omitempty"`
	// ID, unless 0, chooses only that agent.
	ID     uint64 `json:",omitempty"`
	Sample Sample `json:",omitempty"`
}

// Batch holds the chosen agents of one entity, in the order in which it holds them, which is the
// same in every layout. It is valid until the state changes, and reuses its memory for each Select.
type Batch struct {
	// Table describes the columns.
	Table *Table
	IDs   []uint64
	Kinds []uint8

	first unsafe.Pointer
	// rows holds the index of each chosen agent in the entity.
	rows []uint32
}

// Select replaces the batch with the chosen agents in the state of an entity.
func (b *Batch) Select(t *Table, state unsafe.Pointer, s Selection) {
	first, n := t.rows.Of(state)
	b.Table, b.first = t, first
	b.IDs = slices.Grow(b.IDs[:0], n)[:n]
	b.Kinds = slices.Grow(b.Kinds[:0], n)[:n]
	b.rows = slices.Grow(b.rows[:0], n)[:n]
	t.rows.Identify(first, b.IDs, b.Kinds)
	for i := range b.rows {
		b.rows[i] = uint32(i)
	}
	if s == (Selection{}) {
		return
	}
	b.Keep(func(i int) bool {
		id := b.IDs[i]
		return (s.Kinds == 0 || s.Kinds>>b.Kinds[i]&1 != 0) && (s.ID == 0 || s.ID == id) && s.Sample.Has(id)
	})
}

// Keep drops the agents for whose index, as it was before the call, keep returns false.
func (b *Batch) Keep(keep func(i int) bool) {
	n := 0
	for i := range b.rows {
		if keep(i) {
			b.IDs[n] = b.IDs[i]
			b.Kinds[n] = b.Kinds[i]
			b.rows[n] = b.rows[i]
			n++
		}
	}
	b.IDs, b.Kinds = b.IDs[:n], b.Kinds[:n]
	b.rows = b.rows[:n]
}

// Len returns the number of chosen agents.
func (b *Batch) Len() int { return len(b.rows) }

// Count adds the chosen agents to counts, which has an entry for each kind.
func (b *Batch) Count(counts []int) {
	for _, kind := range b.Kinds {
		counts[kind]++
	}
}

// Number is a type into which Append converts values.
type Number interface {
	int8 | int16 | int32 | int64 | uint8 | uint16 | uint32 | uint64 | float32 | float64
}

// Append appends a column of a batch to list. Values are converted as Go does, and true is 1. So
// float64 suits any column for drawing, and a type that is at least as wide keeps values exact.
func Append[N Number](list []N, b *Batch, column int) []N {
	before := len(list)
	list = slices.Grow(list, b.Len())[:before+b.Len()]
	c, to := &b.Table.Columns()[column], list[before:]
	switch {
	case column == ID:
		convert(to, b.IDs)
	case column == Kind:
		convert(to, b.Kinds)
	case c.compute != nil:
		for i, row := range b.rows {
			to[i] = N(c.compute(b.origin(row, c)))
		}
	default:
		gatherer[N](c.Type)(to, b, c)
	}
	return list
}

func convert[To, From Number](to []To, from []From) {
	for i, v := range from {
		to[i] = To(v)
	}
}

func gatherer[N Number](from reflect.Kind) func(to []N, b *Batch, c *Column) {
	switch from {
	case reflect.Bool, reflect.Uint8:
		return gather[N, uint8]
	case reflect.Uint16:
		return gather[N, uint16]
	case reflect.Uint32:
		return gather[N, uint32]
	case reflect.Uint64:
		return gather[N, uint64]
	case reflect.Int8:
		return gather[N, int8]
	case reflect.Int16:
		return gather[N, int16]
	case reflect.Int32:
		return gather[N, int32]
	case reflect.Int64:
		return gather[N, int64]
	case reflect.Float32:
		return gather[N, float32]
	}
	return gather[N, float64]
}

func gather[To, From Number](to []To, b *Batch, c *Column) {
	for i, row := range b.rows {
		to[i] = To(*(*From)(unsafe.Add(b.origin(row, c), c.offset)))
	}
}

// origin returns the memory from which a column is read for one of the entity's agents.
func (b *Batch) origin(row uint32, c *Column) unsafe.Pointer {
	agent := unsafe.Add(b.first, uintptr(row)*b.Table.rows.Size)
	if c.isInState {
		return (*CellRow)(agent).State
	}
	return agent
}
