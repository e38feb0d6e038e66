package sim

import (
	"slices"
	"unsafe"
)

// DrawField makes the live view show a field's values as named categories instead of as a quantity.
// A cell whose value is 0 is empty, and is not drawn.
func DrawField(f *CellField, categories ...Category) {
	f.mustBeInSetup("DrawField")
	f.b.checkCategories(f.what, categories)
	for _, c := range categories {
		if c.Value == 0 {
			f.b.faultf("style of %s: category %q has the value 0, which is not drawn", f.what, c.Name)
		}
	}
	f.b.prog.Kinds[f.kind].Style.categories = slices.Clone(categories)
}

// DrawnField is what the live view needs to know of a field. It is for engines.
type DrawnField struct {
	Lattice
	// Kind is the kind of its tiles.
	Kind       uint16
	Categories []Category
}

// DrawnFields returns the fields in the order in which they were declared.
func (p *Program) DrawnFields() (list []DrawnField) {
	for i := range p.Tiles {
		if f, ok := p.Tiles[i].layer.(*CellField); ok && f.first == i {
			list = append(list, DrawnField{f.Lattice, f.kind, p.Kinds[f.kind].Style.categories})
		}
	}
	return list
}

// EachSample yields the values of a field that is seen from afar, in blocks of stride x stride
// cells: the centre of each block that starts in the tile, and the value of its first cell.
func (t *Tile) EachSample(state unsafe.Pointer, now Time, stride int, yield func(centre Vec, v float64)) {
	f, ok := t.layer.(*CellField)
	if !ok {
		return
	}
	shift := f.Size * float64(stride-1) / 2
	t.eachDrawn(state, now, stride, func(_ Cell, at Vec, v float64) {
		at.X, at.Y = at.X+float64(shift), at.Y+float64(shift)
		yield(at, v)
	})
}
