package sim

import (
	"cmp"
	"fmt"
	"iter"
	"math"

	"github.com/simnode/simnode/fp"
)

// Cell is a cell of a Lattice: its column and its row, from 0.
type Cell struct{ X, Y int }

// String returns the cell as "(x, y)".
func (c Cell) String() string { return fmt.Sprintf("(%d, %d)", c.X, c.Y) }

// Lattice divides a rectangle of the space into square cells. Columns run along x and rows along y.
type Lattice struct {
	// Width and Height are the numbers of columns and of rows.
	Width, Height int
	// Size is the side of a cell in metres, or in degrees on the earth; 0 means 1.
	Size float64
	// Origin is the corner of cell (0, 0) that has the least x and y.
	Origin Vec
	// Periodic joins the opposite edges.
	Periodic bool
}

// MaxCells is the largest number of cells in a lattice.
const MaxCells = 1 << 28

func (l *Lattice) size() float64 { return cmp.Or(l.Size, 1) }

// Contains reports whether a cell is part of the lattice. A periodic lattice contains every cell.
func (l Lattice) Contains(c Cell) bool { return l.Periodic || l.inside(c) }

func (l *Lattice) inside(c Cell) bool { return uint(c.X) < uint(l.Width) && uint(c.Y) < uint(l.Height) }

// own returns c wrapped into a periodic lattice. It fails the run if c is outside a bounded one,
// which what names.
func (l *Lattice) own(c Cell, what string) Cell {
	if uint(c.X) >= uint(l.Width) || uint(c.Y) >= uint(l.Height) {
		c = l.wrap(c, what)
	}
	return c
}

func (l *Lattice) wrap(c Cell, what string) Cell {
	if !l.Periodic {
		panic(breach("%s: test the cell with Contains first, or make the lattice periodic", l.outside(c, what)))
	}
	if near := (Cell{fold(c.X, l.Width), fold(c.Y, l.Height)}); l.inside(near) { // saves the divisions
		return near
	}
	return Cell{(c.X%l.Width + l.Width) % l.Width, (c.Y%l.Height + l.Height) % l.Height}
}

func (l *Lattice) outside(c Cell, what string) string {
	return fmt.Sprintf("cell %v is outside %s, which has the cells (0, 0) to %v", c, what, Cell{l.Width - 1, l.Height - 1})
}

// Centre returns the position of the centre of a cell.
func (l Lattice) Centre(c Cell) Vec { return l.centre(c, l.size()) }

func (l *Lattice) centre(c Cell, size float64) Vec {
	return Vec{l.Origin.X + fp.Unfused((float64(c.X)+0.5)*size), l.Origin.Y + fp.Unfused((float64(c.Y)+0.5)*size), l.Origin.Z}
}

// CellAt returns the cell that contains a position. It lies outside a bounded lattice if the
// position does.
func (l Lattice) CellAt(p Vec) Cell {
	x, y := math.Floor((p.X-l.Origin.X)/l.size()), math.Floor((p.Y-l.Origin.Y)/l.size())
	if !(max(math.Abs(x), math.Abs(y)) < 1<<53) {
		panic(noCell(p))
	}
	c := Cell{int(x), int(y)}
	if l.Periodic {
		c = l.own(c, "")
	}
	return c
}

func noCell(p Vec) *Breach {
	return breach("position %v has no cell: it is not finite, or too far from the lattice", p)
}

// Random returns a cell drawn uniformly.
func (l Lattice) Random(r *Rand) Cell { return randomCell(r, l.Width, l.Height) }

// randomCell takes both coordinates from one draw. Its bias is below 2^-36.
func randomCell(r *Rand, width, height int) Cell {
	x, rest := mul64(r.pcg().Uint64()^uint64(r.mirror), uint64(width))
	y, _ := mul64(rest, uint64(height))
	return Cell{int(x), int(y)}
}

// Shuffled returns all cells in random order.
func (l Lattice) Shuffled(r *Rand) []Cell {
	l.mustBeValid()
	cells := make([]Cell, 0, l.Width*l.Height)
	for y := range l.Height {
		for x := range l.Width {
			cells = append(cells, Cell{x, y})
		}
	}
	Shuffle(r, cells)
	return cells
}

// span returns the least and the largest offset within radius of a coordinate, on an axis of n
// cells. On a periodic axis, no two offsets name the same cell.
func (l *Lattice) span(at, radius, n int) (least, most int) {
	if l.Periodic {
		return -min(radius, (n-1)>>1), min(radius, n>>1)
	}
	return -min(radius, at), min(radius, n-1-at)
}

// fold wraps a coordinate that is less than n outside an axis of n cells.
func fold(at, n int) int {
	if at < 0 {
		return at + n
	}
	if at >= n {
		return at - n
	}
	return at
}

// Around yields the cells of the neighbourhood of a cell by rows, without the cell itself.
func (l Lattice) Around(c Cell, n Neighbourhood) iter.Seq[Cell] {
	n.mustBeValid()
	c = l.own(c, "the lattice")
	return func(yield func(Cell) bool) {
		for dy, top := l.span(c.Y, n.radius, l.Height); dy <= top; dy++ {
			for dx, right := l.span(c.X, n.reach(dy), l.Width); dx <= right; dx++ {
				if dx|dy != 0 && !yield(Cell{fold(c.X+dx, l.Width), fold(c.Y+dy, l.Height)}) {
					return
				}
			}
		}
	}
}

// isAround reports whether Around yields the cell other for the cell c. Both are inside.
func (l *Lattice) isAround(c, other Cell, n Neighbourhood) bool {
	dx, dy := max(c.X-other.X, other.X-c.X), max(c.Y-other.Y, other.Y-c.Y)
	if l.Periodic {
		dx, dy = min(dx, l.Width-dx), min(dy, l.Height-dy)
	}
	return dx|dy != 0 && max(dx, dy) <= n.radius && n.has(dx, dy)
}

// RandomAround returns one of the cells of Around, drawn uniformly, or c itself if there is none.
func (l Lattice) RandomAround(r *Rand, c Cell, n Neighbourhood) Cell {
	if n == (Neighbourhood{radius: 1}) && c.X > 0 && c.Y > 0 && c.X < l.Width-1 && c.Y < l.Height-1 {
		// The usual case. The digits of the constants are the offsets of the eight cells, plus 1.
		shift := (r.pcg().Uint64() ^ uint64(r.mirror)) >> 61 * 4
		return Cell{c.X + int(0x21020210>>shift&3) - 1, c.Y + int(0x22211000>>shift&3) - 1}
	}
	// A lattice of its own keeps l out of memory in the usual case.
	return (&Lattice{Width: l.Width, Height: l.Height, Periodic: l.Periodic}).randomAround(r, c, n)
}

func (l *Lattice) randomAround(r *Rand, c Cell, n Neighbourhood) Cell {
	n.mustBeValid()
	c = l.own(c, "the lattice")
	left, right := l.span(c.X, n.radius, l.Width)
	bottom, top := l.span(c.Y, n.radius, l.Height)
	for left < right || bottom < top {
		d := randomCell(r, right-left+1, top-bottom+1)
		if dx, dy := left+d.X, bottom+d.Y; dx|dy != 0 && n.has(dx, dy) {
			return Cell{fold(c.X+dx, l.Width), fold(c.Y+dy, l.Height)}
		}
	}
	return c
}

// check returns an error unless the lattice can be used.
func (l *Lattice) check() error {
	switch size := l.size(); {
	case l.Width < 1 || l.Height < 1 || l.Width > MaxCells/l.Height:
		return fmt.Errorf("a lattice of %d x %d cells: it needs from 1 to %d cells", l.Width, l.Height, MaxCells)
	case !(size > 0) || !finite(size*MaxCells) || !finite(1/size):
		return fmt.Errorf("a lattice has cells of size %g: it must be above 0 and finite", l.Size)
	case !(max(math.Abs(l.Origin.X), math.Abs(l.Origin.Y))/size < 1<<40) || !finite(l.Origin.Z):
		return farOrigin(l.Origin, size)
	}
	return nil
}

func farOrigin(origin Vec, size float64) error {
	return fmt.Errorf("a lattice has its origin at %v, where cells of size %g cannot be distinguished: move it closer to 0",
		origin, size)
}

// mustBeValid ends setup, or the run, unless the lattice can be used.
func (l *Lattice) mustBeValid() {
	if err := l.check(); err != nil {
		panic(breach("%v", err))
	}
}

// Bounds returns the rectangle that the lattice covers.
func (l Lattice) Bounds() Box {
	far := Vec{l.Origin.X + fp.Unfused(float64(l.Width)*l.size()), l.Origin.Y + fp.Unfused(float64(l.Height)*l.size()), l.Origin.Z}
	return Box{l.Origin, far}
}

// space returns the space of a model that declares none besides the lattice.
func (l *Lattice) space() Space {
	if l.Periodic {
		return Space{Kind: Torus, Dims: 2, Bounds: l.Bounds(), Periodic: [3]bool{true, true}}
	}
	return Space{Kind: Plane, Dims: 2, Bounds: l.Bounds()}
}

// fits reports whether a space leaves the centres of the cells as they are, rather than wrap them.
func (l *Lattice) fits(s Space) bool {
	first, last := l.Centre(Cell{}), l.Centre(Cell{l.Width - 1, l.Height - 1})
	within := s.Bounds
	switch s.Kind {
	case Plane:
		return true
	case Earth:
		within, s.Periodic = Box{Vec{X: -180, Y: -90}, Vec{X: 180, Y: 90}}, [3]bool{true, true}
	}
	return (!s.Periodic[0] || (first.X >= within.Min.X && last.X < within.Max.X)) &&
		(!s.Periodic[1] || (first.Y >= within.Min.Y && last.Y < within.Max.Y))
}
