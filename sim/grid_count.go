package sim

import (
	"math/bits"
	"unsafe"

	"github.com/simnode/simnode/sim/internal/strip"
)

// Count returns how many entities of the given kinds show the value v in the cells of Around, for
// the entity's own cell, itself left out. It is several times as fast as a loop over Neighbours,
// and fastest for values of one byte.
func (g *Grid[A]) Count(c *Context, n Neighbourhood, kinds KindSet, v A) int {
	s, at := c.shared, g.cellOf(g.looking(c).place) // Cell is not inlined
	if s.lookahead > 0 {
		if _, isSettled := g.shownIn(c, at); !isSettled {
			return g.countAround(c, at, n, kinds, v) - g.countSelf(c, at, n, kinds, v)
		}
	}
	// The usual case is a small square within one tile. Cells beyond a bounded edge are empty.
	if r := n.radius; uint(r) < 4 && n.outline == square && g.single && g.hasBytes() && g.kinds&^kinds == 0 && v != *new(A) {
		tile, i := g.locate(Cell{at.X - r, at.Y - r})
		if uint((at.X-r)^(at.X+r)|((at.Y-r)^(at.Y+r))) < tileSide && (!g.Periodic || g.inside(Cell{at.X + r, at.Y + r})) {
			if t := (*gridTile[A])(s.tiles[tile]); t != nil {
				corner := unsafe.Pointer(&t.values[i])
				itself := 0
				if *(*byte)(unsafe.Add(corner, r*(tileSide+1))) == byteOf(v) {
					itself = 1
				}
				return strip.CountEqual(corner, 2*r+1, 2*r+1, byteOf(v)) - itself
			}
		}
	}
	return g.countAround(c, at, n, kinds, v)
}

// hasBytes reports whether two values are equal exactly if their one byte is.
func (g *Grid[A]) hasBytes() bool { return unsafe.Sizeof(*new(A)) == 1 && g.padded == nil }

// byteOf returns the memory of a value of one byte.
func byteOf[A any](v A) byte { return *(*byte)(unsafe.Pointer(&v)) }

// shownIn returns the entity's value if the entity is visible in a cell, and so in no other. It
// returns false if the region has no copy of the cell.
func (g *Grid[A]) shownIn(c *Context, cell Cell) (v A, ok bool) {
	tile, i := g.locate(cell)
	t := (*gridTile[A])(c.shared.tiles[tile])
	if t == nil || t.tags[i]&occupied == 0 {
		return v, false
	}
	l := &t.links[i]
	for v = t.values[i]; l.id != c.self && l.next != 0; {
		e := &t.more[l.next-1]
		l, v = &e.link, e.value
	}
	return v, l.id == c.self
}

// countSelf returns 1 if countAround has counted the entity in a cell that it has left.
func (g *Grid[A]) countSelf(c *Context, at Cell, n Neighbourhood, kinds KindSet, v A) (count int) {
	s := c.shared
	if shown, ok := g.shownIn(c, s.left); ok {
		if shown == v && kinds>>s.own.kind&1 != 0 && g.isAround(at, s.left, n) {
			return 1
		}
		return 0
	}
	g.eachShowing(c, at, n, kinds, v, func(o Occupant[A]) {
		if o.ID == c.self {
			count = 1
		}
	})
	return count
}

// countAround counts the entities of the given kinds that show v in the cells of Around.
func (g *Grid[A]) countAround(c *Context, at Cell, n Neighbourhood, kinds KindSet, v A) (count int) {
	if g.hasBytes() && uint(n.radius) < maskedRadii {
		if g.kinds&^kinds == 0 {
			return g.countMasked(c, at, n, AnyKind, v)
		}
		for rest := g.kinds & kinds; rest != 0; rest &= rest - 1 {
			count += g.countMasked(c, at, n, rest&-rest, v)
		}
		return count
	}
	g.eachBlock(c, at, n, tileSide, func(t *gridTile[A], i uint16, width, height int, _ Cell) {
		count += t.count(int(i), width, height, kinds, v)
	})
	tile, i := g.locate(at)
	return count - (*gridTile[A])(c.shared.tile(tile)).count(int(i), 1, 1, kinds, v)
}

// maskedRadii is the number of radii whose neighbourhoods fit into a cellMask.
const maskedRadii = tileSide / 2

// cellMask holds 1 for each cell of Around, in rows as long as those of a tile. The centre is the
// cell (radius, radius).
type cellMask [tileCells]byte

// makeMask makes the mask of a neighbourhood, and keeps it. Regions that do so at the same time
// make equal masks.
func (g *Grid[A]) makeMask(n Neighbourhood) *cellMask {
	m := new(cellMask)
	for cell := range (Lattice{Width: tileSide, Height: tileSide}).Around(Cell{n.radius, n.radius}, n) {
		m[cell.Y*tileSide+cell.X] = 1
	}
	g.masks[n.outline][n.radius].Store(m)
	return m
}

// countMasked is countAround for values of one byte, and for one kind or all. It divides the
// neighbourhood's square into strips that lie in one tile.
func (g *Grid[A]) countMasked(c *Context, at Cell, n Neighbourhood, kinds KindSet, v A) (count int) {
	wanted := strip.Want(byteOf(v), byte(occupied), byte(occupied))
	if kinds != AnyKind {
		ofKind := occupied | tag(bits.TrailingZeros64(uint64(kinds)))
		wanted = strip.Want(byteOf(v), byte(ofKind), byte(^continued))
	}
	mask := g.masks[n.outline][n.radius].Load()
	if mask == nil {
		mask = g.makeMask(n)
	}
	centre := unsafe.Pointer(&mask[n.radius*(tileSide+1)])
	left, right := g.span(at.X, n.radius, g.Width)
	for dy, top := g.span(at.Y, n.radius, g.Height); dy <= top; {
		y := fold(at.Y+dy, g.Height)
		height := min(top-dy+1, tileSide-y&(tileSide-1), g.Height-y)
		for dx := left; dx <= right; {
			x := fold(at.X+dx, g.Width)
			width := min(right-dx+1, tileSide-x&(tileSide-1), g.Width-x, strip.Width)
			tile, i := g.locate(Cell{x, y})
			t := (*gridTile[A])(c.shared.tile(tile))
			chosen := unsafe.Add(centre, dy*tileSide+dx)
			dx += width
			if t.further > 0 {
				count += t.countFurther(int(i), chosen, width, height, kinds, v)
			}
			count += strip.Count(unsafe.Pointer(&t.values[i]), unsafe.Pointer(&t.tags[i]), chosen, width, height, wanted)
		}
		dy += height
	}
	return count
}

// countFurther is gridTile.count for the entries in more, in the chosen cells of a strip.
func (t *gridTile[A]) countFurther(first int, chosen unsafe.Pointer, width, height int, kinds KindSet, v A) (n int) {
	for y := 0; y < height; y += 8 {
		for x := 0; x < width; x += 8 {
			corner := y*tileSide + x
			hints := unsafe.Pointer(&t.hints[first+corner])
			set := strip.Marked(hints, unsafe.Add(chosen, corner), min(width-x, 8), min(height-y, 8), hintBit(v))
			for ; set != 0; set = set.Rest() {
				n += t.countMore(first+corner+set.First(), kinds, v)
			}
		}
	}
	return n
}

// count counts the occupants of the given kinds that show v, in a rectangle that starts at index i.
func (t *gridTile[A]) count(i, width, height int, kinds KindSet, v A) (n int) {
	for ; height > 0; i, height = i+tileSide, height-1 {
		values, flags := t.values[i:][:width], tag(0)
		for x, tag := range t.tags[i:][:width] {
			// Whether a cell matches cannot be predicted, so there is no branch on it.
			same := 0
			if values[x] == v {
				same = 1
			}
			n, flags = n+same&tag.in(kinds), flags|tag
		}
		if flags&continued == 0 {
			continue
		}
		for x, tag := range t.tags[i:][:width] {
			if tag > reserved {
				n += t.countMore(i+x, kinds, v)
			}
		}
	}
	return n
}

// countMore is count for the entries in more of one occupied cell.
func (t *gridTile[A]) countMore(i int, kinds KindSet, v A) (n int) {
	for at := t.links[i].next; at != 0; {
		e := &t.more[at-1]
		same := 0
		if e.value == v {
			same = 1
		}
		n += same & e.tag.in(kinds)
		at = e.next
	}
	return n
}
