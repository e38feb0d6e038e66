package sim

import "math/bits"

// This file holds the queries of a grid that draw from the entity's random stream.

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

// RandomEmptyNear returns an empty cell drawn uniformly from those of Around, for the entity's own
// cell, or false if there is none.
func (g *Grid[A]) RandomEmptyNear(c *Context, n Neighbourhood) (Cell, bool) {
	const mostTries = 48
	n.mustBeValid()
	at := g.Cell(c)
	left, right := g.span(at.X, n.radius, g.Width)
	bottom, top := g.span(at.Y, n.radius, g.Height)
	width, height := right-left+1, top-bottom+1
	for range min(mostTries, width*height) {
		d := randomCell(c.rng, width, height)
		dx, dy := left+d.X, bottom+d.Y
		cell := Cell{fold(at.X+dx, g.Width), fold(at.Y+dy, g.Height)}
		tile, i := g.locate(cell)
		if (*gridTile[A])(c.shared.tile(tile)).tags[i]&occupied == 0 && dx|dy != 0 && n.has(dx, dy) {
			return cell, true
		}
	}
	return g.drawAmongEmpty(c, at, n)
}

// drawAmongEmpty is RandomEmptyNear for a neighbourhood that is nearly full. It reads every cell.
func (g *Grid[A]) drawAmongEmpty(c *Context, at Cell, n Neighbourhood) (drawn Cell, ok bool) {
	var empty int64
	g.eachBlock(c, at, n, 1, func(t *gridTile[A], i uint16, width, _ int, first Cell) {
		for x, tag := range t.tags[i:][:width] {
			if cell := (Cell{first.X + x, first.Y}); tag&occupied == 0 && cell != at {
				empty++
				if c.rng.IntN(empty) == 0 {
					drawn = cell
				}
			}
		}
	})
	return drawn, empty > 0
}

// RandomNeighbour returns one of the entities that Count counts, drawn uniformly, or false if there
// is none.
func (g *Grid[A]) RandomNeighbour(c *Context, n Neighbourhood, kinds KindSet, v A) (drawn Occupant[A], ok bool) {
	count := g.Count(c, n, kinds, v)
	if count == 0 {
		return drawn, false
	}
	skip := c.rng.IntN(int64(count))
	g.eachShowing(c, g.Cell(c), n, kinds, v, func(o Occupant[A]) {
		if o.ID == c.self {
			return
		}
		if skip == 0 {
			drawn = o
		}
		skip--
	})
	return drawn, true
}
