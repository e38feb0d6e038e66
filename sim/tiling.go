package sim

import (
	"fmt"
	"unsafe"

	"github.com/simnode/simnode/internal/base/hugepages"
)

// tiling is a lattice that is stored in tiles.
type tiling struct {
	Lattice
	// box is the same lattice with its levels, of which there is one unless isDeep is set.
	box    Lattice3
	isDeep bool
	// what names the layer in messages, such as "field grass".
	what string
	// first is the number of the first tile.
	first int
	// across, down and up are the numbers of tiles along x, y and z.
	across, down, up int
	// shift is the logarithm of the side of a tile.
	shift uint
	kind  uint16
}

// newTiling declares the kind, of state T, and the tiles of a layer. If the model has no space yet,
// it gets that of the lattice.
func newTiling[T any](b *Builder, sort, name, doc string, l Lattice, of layer, empty func() T) tiling {
	return newDeepTiling(b, sort, name, doc, l, 0, of, empty)
}

// newDeepTiling is newTiling for a lattice with depth levels, or a flat one if that is 0.
func newDeepTiling[T any](b *Builder, sort, name, doc string, l Lattice, depth int, of layer, empty func() T) tiling {
	t := divide(l, depth, sort+" "+name)
	p, side := b.prog, t.side()
	t.first = len(p.Tiles)
	t.placeIn(b)
	t.kind = DefineKind[T](b, name, doc).id
	p.Kinds[t.kind].Style.label = func(id EntityID, _ unsafe.Pointer) string {
		corner := p.Tiles[id-p.FirstTile].first()
		n := t.extent3(corner)
		last := Cell3{corner.X + n.X - 1, corner.Y + n.Y - 1, corner.Z + n.Z - 1}
		return fmt.Sprintf("%v to %v", t.shown(corner), t.shown(last))
	}
	for i := range t.count() {
		corner := Cell3{i % t.across * side, i / t.across % t.down * side, i / t.across / t.down * side}
		n := t.extent3(corner)
		centre := t.position(Cell3{corner.X + n.X/2, corner.Y + n.Y/2, corner.Z + n.Z/2})
		tile := Tile{Kind: t.kind, Centre: centre, Side: float64(side) * t.Size, layer: of, corner: corner.flat(), level: corner.Z}
		*(*T)(b.addTile(tile)) = empty()
	}
	return t
}

// divide checks a lattice with depth levels, or none, and divides it into tiles.
func divide(l Lattice, depth int, what string) tiling {
	l.mustBeValid()
	l.Size = l.size()
	t := tiling{Lattice: l, isDeep: depth > 0, what: what, shift: tileShift}
	t.box = Lattice3{l.Width, l.Height, max(depth, 1), l.Size, l.Origin, l.Periodic}
	if t.isDeep {
		t.shift = cubeShift
	}
	side := t.side()
	t.across = (l.Width + side - 1) / side
	t.down = (l.Height + side - 1) / side
	t.up = (t.box.Depth + side - 1) / side
	if t.count() > maxTiles {
		panic(breach("%s of %s cells needs %d tiles of %s: at most %d are allowed",
			what, t.measures(l.Width, l.Height, depth), t.count(), t.measures(side, side, side), maxTiles))
	}
	return t
}

// placeIn makes the lattice the model's space, or checks that it fits the one that there is.
func (t *tiling) placeIn(b *Builder) {
	p := b.prog
	own, fits := t.space(), t.fits(p.Space)
	if t.isDeep {
		own, fits = t.box.space(), t.box.fits(p.Space)
	}
	switch {
	case p.Space.Kind == NoSpace && len(p.EntityKind) > 0:
		panic(breach("%s is defined after %d entities were added: define it first, since it becomes the space", t.what, len(p.EntityKind)))
	case p.Space.Kind == NoSpace:
		b.SetSpace(own)
	case t.isDeep && (p.Space.Kind == Earth || p.Space.Dims != 3):
		b.errorf("%s has three dimensions, and so needs a plane or a torus that has three: "+
			"declare such a space, which defaults to that of the first grid or field", t.what)
	case !fits:
		b.errorf("%s covers %v to %v, which extends beyond the space: "+
			"enlarge the space, which defaults to that of the first grid or field", t.what, t.bounds().Min, t.bounds().Max)
	}
}

// side returns the number of cells along the edge of a whole tile.
func (t *tiling) side() int { return 1 << t.shift }

// measures formats as many lengths as the lattice has dimensions.
func (t *tiling) measures(x, y, z int) string {
	if t.isDeep {
		return fmt.Sprintf("%d x %d x %d", x, y, z)
	}
	return fmt.Sprintf("%d x %d", x, y)
}

// shown returns a cell with as many coordinates as the lattice has dimensions.
func (t *tiling) shown(c Cell3) fmt.Stringer {
	if t.isDeep {
		return c
	}
	return c.flat()
}

// position returns the centre of a cell.
func (t *tiling) position(c Cell3) Vec {
	if t.isDeep {
		return t.box.Centre(c)
	}
	return t.centre(c.flat(), t.Size)
}

func (t *tiling) bounds() Box {
	if t.isDeep {
		return t.box.Bounds()
	}
	return t.Bounds()
}

// allocate returns zeroed memory for the cells of a tile.
func allocate[T any](memory *hugepages.Arena) *T {
	block := func(n int) unsafe.Pointer { return unsafe.Pointer(unsafe.SliceData(make([]T, n))) }
	return (*T)(memory.Next(unsafe.Sizeof(*new(T)), block))
}

// addTile adds a tile and returns its state.
func (b *Builder) addTile(t Tile) unsafe.Pointer {
	k := b.prog.Kinds[t.Kind]
	k.Tiles, t.state = true, k.initial.Add()
	b.prog.Tiles = append(b.prog.Tiles, t)
	return k.initial.At(t.state)
}

// initial returns the state of a tile during setup.
func (b *Builder) initial(tile uint32) unsafe.Pointer {
	t := &b.prog.Tiles[tile]
	return b.prog.Kinds[t.Kind].initial.At(t.state)
}

// locate returns the tile of a cell, which must be inside a flat lattice, and its index there.
func (t *tiling) locate(c Cell) (tile uint32, i uint16) {
	return uint32(t.first + c.Y>>tileShift*t.across + c.X>>tileShift), uint16(c.Y&(tileSide-1)<<tileShift | c.X&(tileSide-1))
}

func (t *tiling) tiles() *tiling { return t }

// count returns the number of tiles.
func (t *tiling) count() int { return t.across * t.down * t.up }

// extent returns the numbers of columns and rows of the tile that starts at corner.
func (t *tiling) extent(corner Cell) (width, height int) {
	return min(tileSide, t.Width-corner.X), min(tileSide, t.Height-corner.Y)
}

// extent3 is extent with the number of levels, for a lattice of either kind.
func (t *tiling) extent3(corner Cell3) Cell3 {
	side := t.side()
	return Cell3{min(side, t.Width-corner.X), min(side, t.Height-corner.Y), min(side, t.box.Depth-corner.Z)}
}

// first returns the tile's first cell.
func (t *Tile) first() Cell3 { return Cell3{t.corner.X, t.corner.Y, t.level} }

func (t *Tile) cell(i uint16) Cell {
	return Cell{t.corner.X + int(i%tileSide), t.corner.Y + int(i/tileSide)}
}
