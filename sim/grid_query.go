package sim

import (
	"unsafe"

	"github.com/simnode/simnode/internal/base/prefetch"
)

// This file holds the queries that list the occupants of a grid.

// Empty reports whether no entity is visible in a cell.
func (g *Grid[A]) Empty(c *Context, cell Cell) bool {
	if !g.inside(cell) {
		cell = g.wrap(cell, g.what)
	}
	tile, i := g.locate(cell)
	return (*gridTile[A])(c.shared.tile(tile)).tags[i]&occupied == 0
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
	at = g.own(at, g.what)
	if n.radius > 1 && n.radius < maskedRadii && g.count() > cachedTiles {
		g.expectRows(c.shared, at, n.radius)
	}
	g.eachBlock(c, at, n, 1, func(t *gridTile[A], i uint16, width, _ int, first Cell) {
		list = t.collectRow(list, i, width, first, kinds, c.self)
	})
	return found.extend(list)
}

// cachedTiles is the number of tiles that a processor's cache is likely to hold.
const cachedTiles = 8

// expectRows prefetches the square around a cell, as far as that lies in the cell's tile.
func (g *Grid[A]) expectRows(s *shared, at Cell, radius int) {
	tile, i := g.locate(at)
	t := (*gridTile[A])(s.tiles[tile])
	if t == nil {
		return
	}
	const linksInLine = 4
	x, y := int(i%tileSide), int(i/tileSide)
	left, right := max(x-radius, 0), min(x+radius, tileSide-1)
	lines := s.lines[:0]
	for row := max(y-radius, 0); row <= min(y+radius, tileSide-1); row++ {
		first := uint16(row * tileSide)
		lines = append(lines, address(t.tags, first), address(t.values, first+uint16(x)))
		for column := left &^ (linksInLine - 1); column <= right; column += linksInLine {
			lines = append(lines, address(t.links, first+uint16(column)))
		}
	}
	prefetch.Lines(lines)
	s.lines = lines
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
	if n.mustBeValid(); n.outline != square {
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

// eachShowing yields the entities that countAround counts, by rows.
func (g *Grid[A]) eachShowing(c *Context, at Cell, n Neighbourhood, kinds KindSet, v A, yield func(Occupant[A])) {
	found := g.found(c)
	g.eachBlock(c, at, n, 1, func(t *gridTile[A], i uint16, width, _ int, first Cell) {
		tags := t.tags[i:][:width]
		for x, value := range t.values[i:][:width] {
			isCandidate := tags[x] > reserved || (value == v && tags[x]&occupied != 0)
			if cell := (Cell{first.X + x, first.Y}); isCandidate && cell != at {
				list := t.collect(found.list, i+uint16(x), cell, kinds, 0)
				for _, o := range list[len(found.list):] {
					if o.Value == v {
						yield(o)
					}
				}
				found.list = list[:len(found.list)] // keeps the memory
			}
		}
	})
}
