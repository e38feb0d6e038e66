package sim

import (
	"fmt"
	"math"

	"github.com/simnode/simnode/fp"
)

// Cell3 is a cell of a Lattice3: its column, its row and its level, from 0.
type Cell3 struct{ X, Y, Z int }

// String returns the cell as "(x, y, z)".
func (c Cell3) String() string { return fmt.Sprintf("(%d, %d, %d)", c.X, c.Y, c.Z) }

func (c Cell3) flat() Cell { return Cell{c.X, c.Y} }

// Lattice3 divides a box of the space into cubic cells. Columns run along x, rows along y, and
// levels along z.
type Lattice3 struct {
	// Width, Height and Depth are the numbers of columns, of rows and of levels.
	Width, Height, Depth int
	// Size is the side of a cell in metres; 0 means 1.
	Size float64
	// Origin is the corner of cell (0, 0, 0) that has the least x, y and z.
	Origin Vec
	// Periodic joins the opposite faces.
	Periodic bool
}

// flat returns the lattice of the lower face.
func (l *Lattice3) flat() *Lattice { return &Lattice{l.Width, l.Height, l.Size, l.Origin, l.Periodic} }

// Contains reports whether a cell is part of the lattice. A periodic lattice contains every cell.
func (l Lattice3) Contains(c Cell3) bool { return l.Periodic || l.inside(c) }

func (l *Lattice3) inside(c Cell3) bool {
	return uint(c.X) < uint(l.Width) && uint(c.Y) < uint(l.Height) && uint(c.Z) < uint(l.Depth)
}

// own is Lattice.own in three dimensions.
func (l *Lattice3) own(c Cell3, what string) Cell3 {
	switch {
	case l.inside(c):
		return c
	case !l.Periodic:
		panic(breach("cell %v is outside %s, which has the cells (0, 0, 0) to %v: "+
			"test the cell with Contains first, or make the lattice periodic",
			c, what, Cell3{l.Width - 1, l.Height - 1, l.Depth - 1}))
	}
	wrap := func(at, n int) int { return (at%n + n) % n }
	return Cell3{wrap(c.X, l.Width), wrap(c.Y, l.Height), wrap(c.Z, l.Depth)}
}

// Centre returns the position of the centre of a cell.
func (l Lattice3) Centre(c Cell3) Vec {
	at := l.flat().Centre(c.flat())
	at.Z += fp.Unfused((float64(c.Z) + 0.5) * l.flat().size())
	return at
}

// CellAt returns the cell that contains a position. It lies outside a bounded lattice if the
// position does.
func (l Lattice3) CellAt(p Vec) Cell3 {
	z := math.Floor((p.Z - l.Origin.Z) / l.flat().size())
	if !(math.Abs(z) < 1<<53) {
		panic(noCell(p))
	}
	below := l.flat().CellAt(p)
	c := Cell3{below.X, below.Y, int(z)}
	if l.Periodic {
		c = l.own(c, "")
	}
	return c
}

// Bounds returns the box that the lattice covers.
func (l Lattice3) Bounds() Box {
	box := l.flat().Bounds()
	box.Max.Z += fp.Unfused(float64(l.Depth) * l.flat().size())
	return box
}

// mustBeValid ends setup unless the lattice can be used.
func (l *Lattice3) mustBeValid() {
	if min(l.Width, l.Height, l.Depth) < 1 || l.Width > MaxCells/l.Height/l.Depth {
		panic(breach("a lattice of %d x %d x %d cells: it needs from 1 to %d cells",
			l.Width, l.Height, l.Depth, MaxCells))
	}
	l.flat().mustBeValid()
	if size := l.flat().size(); !(math.Abs(l.Origin.Z)/size < 1<<40) {
		panic(breach("%v", farOrigin(l.Origin, size)))
	}
}

// space returns the space of a model that declares none besides the lattice.
func (l *Lattice3) space() Space {
	s := l.flat().space()
	s.Dims, s.Bounds = 3, l.Bounds()
	s.Periodic[2] = l.Periodic
	return s
}

// fits is Lattice.fits in three dimensions.
func (l *Lattice3) fits(s Space) bool {
	first, last := l.Centre(Cell3{}), l.Centre(Cell3{Z: l.Depth - 1})
	wraps := s.Kind == Torus && s.Periodic[2]
	return l.flat().fits(s) && (!wraps || (first.Z >= s.Bounds.Min.Z && last.Z < s.Bounds.Max.Z))
}

// Raster3 is a value for each cell of a Lattice3, outside any run: a field at the end.
type Raster3 struct {
	Lattice3
	// Values holds the levels one after another, each by rows.
	Values []float64
}

func (l *Lattice3) index(c Cell3) int { return (c.Z*l.Height+c.Y)*l.Width + c.X }

// At returns the value of a cell.
func (r *Raster3) At(c Cell3) float64 { return r.Values[r.index(r.own(c, "the raster"))] }

// AtPosition returns the value of the cell that contains a position.
func (r *Raster3) AtPosition(p Vec) float64 { return r.At(r.CellAt(p)) }
