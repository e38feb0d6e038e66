package sim

import (
	"math/bits"
	"unsafe"
)

// This file holds the queries of a grid.

// Empty reports whether no entity is visible in a cell.
func (g *Grid[A]) Empty(c *Context, cell Cell) bool {
	if !g.inside(cell) {
		cell = g.wrap(cell, g.what)
	}
	tile, i := g.locate(cell)
	return (*gridTile[A])(c.shared.tile(tile)).tags[i]&occupied == 0
}

// RandomEmpty returns an empty cell drawn uniformly from the whole grid, or false if there is none.
func (g *Grid[A]) RandomEmpty(c *Context) (Cell, bool) {
	// After the first try, several cells are tested at once, so that their cache misses overlap.
	const batches, batch = 16, 4
	if cell := randomCell(c.rng, g.Width, g.Height); g.Empty(c, cell) {
		return cell, true
	}
	for range batches {
		var cells [batch]Cell
		var taken uint8
		for k := range cells {
			cells[k] = randomCell(c.rng, g.Width, g.Height)
		}
		for k, cell := range &cells {
			tile, i := g.locate(cell)
			taken |= uint8((*gridTile[A])(c.shared.tile(tile)).tags[i]/occupied&1) << k
		}
		if k := bits.TrailingZeros8(^taken); k < batch {
			return cells[k], true
		}
	}
	// The grid is nearly full, so count.
	tiles, empty := c.shared.prog.Tiles[g.first:][:g.count()], 0
	emptyIn := func(i int) int {
		width, height := g.extent(tiles[i].corner)
		return width*height - (*gridTile[A])(c.shared.tile(uint32(g.first+i))).taken
	}
	for i := range tiles {
		empty += emptyIn(i)
	}
	if empty == 0 {
		return Cell{}, false
	}
	skip, i := int(c.rng.IntN(int64(empty))), 0
	for ; skip >= emptyIn(i); i++ {
		skip -= emptyIn(i)
	}
	for at := uint16(0); ; at++ {
		if cell := tiles[i].cell(at); g.inside(cell) && g.Empty(c, cell) {
			if skip--; skip < 0 {
				return cell, true
			}
		}
	}
}

// Neighbours returns the entities of the given kinds in the neighbourhood of the entity's cell and
// in that cell, itself left out. They are ordered by rows. The slice is valid until the handler
// returns.
func (g *Grid[A]) Neighbours(c *Context, n Neighbourhood, kinds KindSet) []Occupant[A] {
	return g.Near(c, g.Cell(c), n, kinds)
}

// In is Neighbours for one cell.
func (g *Grid[A]) In(c *Context, cell Cell, kinds KindSet) []Occupant[A] {
	if !g.inside(cell) {
		cell = g.wrap(cell, g.what)
	}
	tile, i := g.locate(cell)
	t := (*gridTile[A])(c.shared.tile(tile))
	if tag := t.tags[i]; tag <= reserved && tag.in(kinds) == 0 {
		return nil
	}
	found := g.found(c)
	return found.extend(t.collect(found.list, i, cell, kinds, c.self))
}

// Near is Neighbours around any cell. An entity need not be on the grid to call it.
func (g *Grid[A]) Near(c *Context, at Cell, n Neighbourhood, kinds KindSet) []Occupant[A] {
	found := g.found(c)
	list := found.list
	g.eachBlock(c, g.own(at, g.what), n, 1, func(t *gridTile[A], i uint16, width, _ int, first Cell) {
		list = t.collectRow(list, i, width, first, kinds, c.self)
	})
	return found.extend(list)
}

// gridResults holds, one after another, the results of one entity's queries at one time.
type gridResults[A comparable] struct {
	self EntityID
	now  Time
	list []Occupant[A]
}

// extend takes the list with one more result, and returns that result.
func (r *gridResults[A]) extend(list []Occupant[A]) []Occupant[A] {
	start := len(r.list)
	r.list = list
	return list[start:len(list):len(list)]
}

// found returns the memory for the result of a query.
func (g *Grid[A]) found(c *Context) *gridResults[A] {
	const longest = 1 << 12
	if c.shared.found == nil {
		c.shared.found = unsafe.Pointer(new(gridResults[A]))
	}
	r := (*gridResults[A])(c.shared.found)
	if r.self != c.self || r.now != c.now {
		r.self = c.self
		r.now = c.now
		r.list = r.list[:0]
	} else if len(r.list) > longest { // the garbage collector frees what the handler has dropped
		r.list = make([]Occupant[A], 0, longest+longest/4)
	}
	return r
}

// eachBlock divides a neighbourhood into rectangles that lie in one tile and have at most the given
// number of rows.
func (g *Grid[A]) eachBlock(c *Context, at Cell, n Neighbourhood, rows int, yield func(t *gridTile[A], i uint16, width, height int, first Cell)) {
	if n.mustBeValid(); n.diamond {
		rows = 1
	}
	for dy, top := g.span(at.Y, n.radius, g.Height); dy <= top; {
		y := fold(at.Y+dy, g.Height)
		height := min(rows, top-dy+1, tileSide-y&(tileSide-1), g.Height-y)
		for dx, right := g.span(at.X, n.reach(dy), g.Width); dx <= right; {
			first := Cell{fold(at.X+dx, g.Width), y}
			width := min(right-dx+1, tileSide-first.X&(tileSide-1), g.Width-first.X)
			tile, i := g.locate(first)
			yield((*gridTile[A])(c.shared.tile(tile)), i, width, height, first)
			dx += width
		}
		dy += height
	}
}

// Count returns how many entities of the given kinds show the value v in the cells of Around, for
// the entity's own cell, itself left out. It is several times as fast as a loop over Neighbours.
func (g *Grid[A]) Count(c *Context, n Neighbourhood, kinds KindSet, v A) int {
	if c.shared.lookahead > 0 && !g.isSettled(c) {
		return g.countBlocks(c, n, kinds, v) - g.countSelf(c, n, kinds, v)
	}
	// The usual case is a small square within one tile. Cells beyond a bounded edge are empty.
	if s, r := c.shared, n.radius; s.own.id == c.self && uint(r) < 4 && !n.diamond && g.countsBytes(kinds) && v != *new(A) {
		at := g.cellOf(s.own.place)
		tile, i := g.locate(Cell{at.X - r, at.Y - r})
		if uint((at.X-r)^(at.X+r)|((at.Y-r)^(at.Y+r))) < tileSide && (!g.Periodic || g.inside(Cell{at.X + r, at.Y + r})) {
			if t := (*gridTile[A])(s.tiles[tile]); t != nil {
				corner := unsafe.Pointer(&t.values[i])
				want := *(*byte)(unsafe.Pointer(&v))
				itself := 0
				if *(*byte)(unsafe.Add(corner, r*(tileSide+1))) == want {
					itself = 1
				}
				return countStrip(corner, 2*r+1, 2*r+1, want, 0xff) - itself
			}
		}
	}
	return g.countBlocks(c, n, kinds, v)
}

// isSettled reports whether the entity is visible in its own cell, and so in no other.
func (g *Grid[A]) isSettled(c *Context) bool {
	tile, i := g.locate(g.Cell(c))
	t := (*gridTile[A])(c.shared.tile(tile))
	if t.tags[i]&occupied == 0 {
		return false
	}
	l := &t.links[i]
	for l.id != c.self && l.next != 0 {
		l = &t.more[l.next-1].link
	}
	return l.id == c.self
}

// countSelf returns 1 if countBlocks has counted the entity in a cell that it has left.
func (g *Grid[A]) countSelf(c *Context, n Neighbourhood, kinds KindSet, v A) (count int) {
	var row []Occupant[A]
	g.eachBlock(c, g.Cell(c), n, 1, func(t *gridTile[A], i uint16, width, _ int, first Cell) {
		row = t.collectRow(row[:0], i, width, first, kinds, 0)
		for _, o := range row {
			if o.ID == c.self && o.Value == v {
				count = 1
			}
		}
	})
	return count
}

// countsBytes reports whether gridTile.countBytes applies.
func (g *Grid[A]) countsBytes(kinds KindSet) bool {
	return unsafe.Sizeof(*new(A)) == 1 && g.single && g.padded == nil && g.kinds&^kinds == 0
}

// countBlocks is Count for any neighbourhood.
func (g *Grid[A]) countBlocks(c *Context, n Neighbourhood, kinds KindSet, v A) (count int) {
	at, asBytes := g.Cell(c), g.countsBytes(kinds)
	g.eachBlock(c, at, n, tileSide, func(t *gridTile[A], i uint16, width, height int, _ Cell) {
		if asBytes {
			count += t.countBytes(int(i), width, height, *(*byte)(unsafe.Pointer(&v)))
		} else {
			count += t.count(int(i), width, height, kinds, v)
		}
	})
	tile, i := g.locate(at)
	return count - (*gridTile[A])(c.shared.tile(tile)).count(int(i), 1, 1, kinds, v)
}
