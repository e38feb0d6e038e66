package sim

import (
	"reflect"
	"slices"
	"unsafe"
)

// detailed is a layer that can say what one of its tiles means, as opposed to how it is stored.
type detailed interface {
	details(t *Tile, state unsafe.Pointer, now Time) []DetailGroup
}

// drawTiles gives the kinds of tiles their details; see DrawDetails.
func (p *Program) drawTiles() {
	details := func(id EntityID, state unsafe.Pointer, now Time) []DetailGroup {
		t := &p.Tiles[id-p.FirstTile]
		return t.layer.(detailed).details(t, state, now)
	}
	for i := range p.Tiles {
		if _, ok := p.Tiles[i].layer.(detailed); ok {
			p.Kinds[p.Tiles[i].Kind].Style.details = details
		}
	}
}

// details has only the cells of the lattice, and their values as handlers read them.
func (f *CellField) details(t *Tile, state unsafe.Pointer, now Time) []DetailGroup {
	var cells struct{ Values []float64 }
	sum := 0.0
	f.eachOfTile(t, state, now, func(_ Cell3, v float64) {
		cells.Values = append(cells.Values, v)
		sum += v
	})
	all := Tally{int64(len(cells.Values)), sum, slices.Min(cells.Values), slices.Max(cells.Values)}
	return []DetailGroup{
		{Fields: fieldsOf(reflect.TypeOf(cells), unsafe.Pointer(&cells))},
		{"cells", all.fields()},
	}
}

// details counts the occupants of each kind.
func (g *Grid[A]) details(t *Tile, state unsafe.Pointer, _ Time) []DetailGroup {
	var counts [maxKinds]int
	var row []Occupant[A]
	width, height := g.extent(t.corner)
	for y := range height {
		first := uint16(y * tileSide)
		row = (*gridTile[A])(state).collectRow(row[:0], first, width, t.cell(first), g.kinds, 0)
		for _, o := range row {
			counts[o.Kind]++
		}
	}
	occupants := DetailGroup{Name: "occupants"}
	for i, k := range g.b.prog.Kinds {
		if g.kinds>>i&1 != 0 {
			occupants.Fields = append(occupants.Fields, NumberField(k.Name, float64(counts[i]), ""))
		}
	}
	return []DetailGroup{occupants}
}

// details has what Read and Previous return.
func (t *Total) details(_ *Tile, state unsafe.Pointer, now Time) []DetailGroup {
	own := *(*totalTile)(state) // a copy, since reading caches the sum
	groups := []DetailGroup{{Fields: t.readAt(&own, now).fields()}}
	if t.perStep {
		groups = append(groups, DetailGroup{"previous", own.readBefore(new(t.prog.placeOf(now))).fields()})
	}
	return groups
}

// details counts the members of each group.
func (g *groups) details(_ *Tile, state unsafe.Pointer, _ Time) []DetailGroup {
	stored := (*groupsTile)(state).groups
	members := DetailGroup{Name: "members"}
	for i, group := range g.list {
		count := 0
		if i < len(stored) {
			count = len(stored[i].ids)
		}
		members.Fields = append(members.Fields, NumberField(group.name, float64(count), ""))
	}
	return []DetailGroup{members}
}

func (t Tally) fields() []Field {
	fields := []Field{NumberField("count", float64(t.Count), ""), NumberField("sum", t.Sum, "")}
	if t.Count == 0 {
		return fields
	}
	return append(fields,
		NumberField("mean", t.Mean(), ""), NumberField("min", t.Min, ""), NumberField("max", t.Max, ""))
}
