package sim

import (
	"reflect"
	"unsafe"

	"github.com/simnode/simnode/internal/base/agents"
)

// This file gives the occupants of the grid and the cells of fields as rows, for files of agents.

// cells returns declared.Program.Cells.
func (p *Program) cells() []*agents.Cells {
	byKind := make([]*agents.Cells, len(p.Kinds))
	for kind, k := range p.Kinds {
		if k.grid != nil && k.agents == nil {
			byKind[kind] = k.occupantCells()
		}
	}
	for _, t := range p.Tiles {
		if f, isField := t.layer.(*CellField); isField && byKind[t.Kind] == nil {
			byKind[t.Kind] = p.fieldCells(f)
		}
	}
	return byKind
}

// occupantCells takes an entity's cell from its position, since the tiles learn of a move later.
func (k *KindInfo) occupantCells() *agents.Cells {
	rows := stateRows(reflect.StructField{Type: k.codec.Type})
	for _, a := range k.Style.derived {
		rows.Attributes[a.Name] = a.Read
	}
	// Such a type may keep fields that it does not encode, and which a resume would thus change.
	rows.IsOpaque = func(t reflect.Type) bool { return reflect.PointerTo(t).Implements(reflect.TypeFor[StateCodec]()) }
	lattice := k.grid.tiles().Lattice
	appendRow := func(list []agents.CellRow, e agents.Entity, _ int64) []agents.CellRow {
		cell := lattice.CellAt(Vec{X: e.Position[0], Y: e.Position[1]})
		return append(list, agents.CellRow{State: e.State, ID: e.ID, Cell: [3]int32{int32(cell.X), int32(cell.Y)}})
	}
	return &agents.Cells{Table: agents.NewOccupantTable(k.Name, rows), Append: appendRow}
}

func (p *Program) fieldCells(f *CellField) *agents.Cells {
	dims := 2
	if f.isDeep {
		dims = 3
	}
	appendTile := func(list []agents.CellRow, e agents.Entity, at int64) []agents.CellRow {
		tile := &p.Tiles[EntityID(e.ID)-p.FirstTile]
		f.eachOfTile(tile, e.State, Time(at), func(c Cell3, v float64) {
			list = append(list, agents.CellRow{Value: v, Cell: [3]int32{int32(c.X), int32(c.Y), int32(c.Z)}})
		})
		return list
	}
	return &agents.Cells{Table: agents.NewFieldTable(p.Kinds[f.kind].Name, dims), Append: appendTile}
}

// stateRows returns rows that know only how to turn a state into columns.
func stateRows(state reflect.StructField) agents.Rows {
	return agents.Rows{
		State:      state,
		Attributes: map[string]func(unsafe.Pointer) float64{},
		Times:      []reflect.Type{reflect.TypeFor[Time](), reflect.TypeFor[Duration]()},
		EntityID:   reflect.TypeFor[EntityID](),
	}
}
