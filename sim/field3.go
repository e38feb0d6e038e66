package sim

// This file holds the calls that name the cells of a field in three dimensions, and those that
// name a position in either kind of field.

// DefineField3 declares a field in three dimensions, in a plane or torus that has them. If there is
// no space yet, the lattice becomes the space.
//
// Its cells are named by position, or by the methods whose names end in 3. The field's own Lattice
// is only the lower face of l.
func DefineField3(b *Builder, name, doc string, l Lattice3) *CellField {
	l.mustBeValid()
	return defineField(b, name, doc, *l.flat(), l.Depth)
}

// Fill3 is Fill in three dimensions. It calls value level by level.
func (f *CellField) Fill3(value func(cell Cell3) float64) {
	f.mustBeInSetup("Fill3")
	f.mustBeDeep("Fill")
	f.fill(value)
}

// At3 is At in three dimensions.
func (f *CellField) At3(c *Context, cell Cell3) float64 { return f.read(c, f.spot3(cell, "At")) }

// Set3 is Set in three dimensions.
func (f *CellField) Set3(c *Context, cell Cell3, v float64) {
	f.write(c, c.self, opSet, f.spot3(cell, "Set"), v, 0)
}

// Add3 is Add in three dimensions.
func (f *CellField) Add3(c *Context, cell Cell3, v float64) { f.add(c, f.spot3(cell, "Add"), v) }

// Take3 is Take in three dimensions.
func (f *CellField) Take3(c *Context, cell Cell3, amount float64) {
	f.take(c, f.spot3(cell, "Take"), amount)
}

// Of3 is Of in three dimensions.
func (f *CellField) Of3(end *Final) *Raster3 {
	f.mustBeDeep("Of")
	return &Raster3{f.box, f.finalValues(end)}
}

// Covers reports whether a position lies in a cell of the field, as any does if that is periodic.
func (f *CellField) Covers(p Vec) bool { return f.box.Contains(f.cellAt(p)) }

// AtPosition returns the value of the cell that contains a position.
func (f *CellField) AtPosition(c *Context, p Vec) float64 { return f.read(c, f.spotAt(p)) }

// SetAtPosition is Set for the cell that contains a position.
func (f *CellField) SetAtPosition(c *Context, p Vec, v float64) {
	f.write(c, c.self, opSet, f.spotAt(p), v, 0)
}

// AddAtPosition is Add for the cell that contains a position.
func (f *CellField) AddAtPosition(c *Context, p Vec, v float64) { f.add(c, f.spotAt(p), v) }

// TakeAtPosition is Take for the cell that contains a position.
func (f *CellField) TakeAtPosition(c *Context, p Vec, amount float64) { f.take(c, f.spotAt(p), amount) }

// Gradient returns the direction in which the values rise at a position, with their rise per metre
// as its length. Along each axis, it compares the two cells beside the one that contains p. At an
// edge without SetEdge, the cell itself stands in for the missing one, at its own distance.
func (f *CellField) Gradient(c *Context, p Vec) Vec {
	cell := f.cellOf(f.spotAt(p))
	beside := func(dx, dy, dz int) (v, cells float64) {
		switch other := (Cell3{cell.X + dx, cell.Y + dy, cell.Z + dz}); {
		case f.box.Contains(other):
			return f.read(c, f.spotOf(f.box.own(other, f.what))), 1
		case f.hasEdge:
			return f.edge, 1
		}
		return f.read(c, f.spotOf(cell)), 0
	}
	slope := func(dx, dy, dz int) float64 {
		before, back := beside(-dx, -dy, -dz)
		after, ahead := beside(dx, dy, dz)
		return (after - before) / (max(back+ahead, 1) * f.Size)
	}
	gradient := Vec{X: slope(1, 0, 0), Y: slope(0, 1, 0)}
	if f.isDeep {
		gradient.Z = slope(0, 0, 1)
	}
	return gradient
}

// spot is where a cell is stored.
type spot struct {
	tile uint32
	i    uint16
}

// spotOf is locate for a lattice of either kind. The cell must be inside.
func (t *tiling) spotOf(c Cell3) spot {
	shift := t.shift & 7
	mask := 1<<shift - 1
	tile := t.first + (c.Z>>shift*t.down+c.Y>>shift)*t.across + c.X>>shift
	return spot{uint32(tile), uint16((c.Z&mask<<shift|c.Y&mask)<<shift | c.X&mask)}
}

// cellOf is the inverse of spotOf.
func (f *CellField) cellOf(at spot) Cell3 {
	t := &f.b.prog.Tiles[at.tile]
	i, mask := int(at.i), f.side()-1
	return Cell3{t.corner.X + i&mask, t.corner.Y + i>>f.shift&mask, t.level + i>>(2*f.shift)}
}

// spot2 returns the spot of a cell that a method has been given.
func (f *CellField) spot2(cell Cell, method string) spot {
	f.mustBeFlat(method)
	tile, i := f.locate(f.own(cell, f.what))
	return spot{tile, i}
}

// spot3 is spot2 in three dimensions. method is the name without the 3.
func (f *CellField) spot3(cell Cell3, method string) spot {
	f.mustBeDeep(method)
	return f.spotOf(f.box.own(cell, f.what))
}

// spotAt returns the spot of the cell that contains a position.
func (f *CellField) spotAt(p Vec) spot {
	l := &f.box
	at := Vec{X: (p.X - l.Origin.X) / l.Size, Y: (p.Y - l.Origin.Y) / l.Size}
	if f.isDeep {
		at.Z = (p.Z - l.Origin.Z) / l.Size
	}
	if at.X >= 0 && at.X < float64(l.Width) && at.Y >= 0 && at.Y < float64(l.Height) &&
		at.Z >= 0 && at.Z < float64(l.Depth) {
		return f.spotOf(Cell3{int(at.X), int(at.Y), int(at.Z)})
	}
	cell := f.cellAt(p)
	if !l.Periodic {
		panic(breach("cell %v is outside %s, which covers %v to %v: test the position %v with Covers "+
			"first, or make the lattice periodic", f.shown(cell), f.what, f.bounds().Min, f.bounds().Max, p))
	}
	return f.spotOf(cell)
}

func (f *CellField) cellAt(p Vec) Cell3 {
	if f.isDeep {
		return f.box.CellAt(p)
	}
	cell := f.CellAt(p)
	return Cell3{cell.X, cell.Y, 0}
}

func (f *CellField) mustBeFlat(method string) {
	if f.isDeep {
		panic(f.otherDimensions(method))
	}
}

func (f *CellField) mustBeDeep(method string) {
	if !f.isDeep {
		panic(f.otherDimensions(method))
	}
}

//go:noinline
func (f *CellField) otherDimensions(method string) *Breach {
	if f.isDeep {
		return breach("%s has three dimensions: call %s3 instead of %[2]s", f.what, method)
	}
	return breach("%s has two dimensions: call %s instead of %[2]s3", f.what, method)
}
