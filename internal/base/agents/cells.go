package agents

import (
	"reflect"
	"unsafe"
)

// Form is what the rows of a table stand for.
type Form uint8

const (
	// Held rows are agents that lie in the state of an entity, as in a swarm.
	Held Form = iota
	// Occupants are the entities of a kind that occupies the grid.
	Occupants
	// FieldCells are the cells of a field. They have no ID and no kind.
	FieldCells
)

// CellRow is an occupant of the grid, or a cell of a field.
type CellRow struct {
	// State is that of an occupant.
	State unsafe.Pointer
	// ID is that of an occupant.
	ID uint64
	// Value is that of a field's cell.
	Value float64
	// Cell holds the column, the row and the level.
	Cell [3]int32
}

// Entity is what the engine knows of an occupant, or of a tile of a field.
type Entity struct {
	ID       uint64
	State    unsafe.Pointer
	Position [3]float64
}

// Cells turns the entities of one kind into rows, for an export. Any goroutine may use it.
type Cells struct {
	Table *Table
	// Append appends the rows of an entity at a time in nanoseconds: one for an occupant, and one for
	// each cell of a tile.
	Append func(rows []CellRow, e Entity, at int64) []CellRow
}

// NewOccupantTable returns the table of a kind that occupies the grid. rows describes the states of
// the kind: it needs no more than the type of State, and its attributes take a state.
func NewOccupantTable(kind string, rows Rows) *Table {
	return newCellTable(Table{Name: kind, Kinds: []string{kind}, Dims: 2, Form: Occupants}, rows)
}

// NewFieldTable returns the table of a field with 2 or 3 dimensions.
func NewFieldTable(field string, dims int) *Table {
	value := reflect.StructField{Type: reflect.TypeFor[float64](), Offset: unsafe.Offsetof(CellRow{}.Value)}
	return newCellTable(Table{Name: field, Dims: dims, Form: FieldCells}, Rows{State: value})
}

func newCellTable(t Table, rows Rows) *Table {
	rows.Size = unsafe.Sizeof(CellRow{})
	rows.Position = unsafe.Offsetof(CellRow{}.Cell)
	rows.Of = func(list unsafe.Pointer) (unsafe.Pointer, int) {
		cells := *(*[]CellRow)(list)
		return unsafe.Pointer(unsafe.SliceData(cells)), len(cells)
	}
	rows.Identify = func(first unsafe.Pointer, ids []uint64, kinds []uint8) {
		for i, row := range unsafe.Slice((*CellRow)(first), len(ids)) {
			ids[i] = row.ID
		}
		clear(kinds)
	}
	return NewTable(t, rows)
}

// SelectCells replaces the batch with those of the rows that are in a sample. The cells of a field
// are in every sample.
func (b *Batch) SelectCells(t *Table, rows []CellRow, sample Sample) {
	if t.Form == FieldCells {
		sample = 0
	}
	b.Select(t, unsafe.Pointer(&rows), Selection{Sample: sample})
}
