package sim

import "github.com/simnode/simnode/fp"

// maxStencilRadius3 keeps a stencil within the tiles around its own.
const maxStencilRadius3 = cubeSide / 2

// Window3 is Window in three dimensions.
type Window3 struct {
	// Cell is the cell whose new value the stencil computes.
	Cell Cell3

	// index is that of the cell in values.
	index  int
	radius int
	// beyond is an offset that exceeded the radius, which fails the run, or else (0, 0, 0).
	beyond Cell3
	// values holds a tile and the cells around it, as a cube with that side.
	values []float64
	side   int
}

// At returns the value of the cell that is dx columns, dy rows and dz levels from w.Cell. None may
// exceed the stencil's radius. Beyond a bounded lattice, the value is 0 or that of SetEdge.
func (w *Window3) At(dx, dy, dz int) float64 {
	if max(dx, -dx, dy, -dy, dz, -dz) > w.radius {
		w.beyond = Cell3{dx, dy, dz}
		return 0
	}
	return w.values[w.index+(dz*w.side+dy)*w.side+dx]
}

// Stencil3 is Stencil in three dimensions, where the radius is at most 8 and a tile has 16 x 16 x
// 16 cells.
func (f *CellField) Stencil3(p Phase, radius int, next func(c *Context, w *Window3) float64) {
	f.mustBeDeep("Stencil")
	f.checkRadius(radius, maxStencilRadius3)
	f.addStencil3(p, radius, false, func(c *Context, w *Window3, row []float64) {
		for x := range row {
			row[x] = next(c, w)
			w.Cell.X++
			w.index++
		}
	})
}

// diffuse3 declares the stencil of a diffusion among six neighbours.
func (f *CellField) diffuse3(p Phase, d *diffusion) {
	f.addStencil3(p, 1, true, func(c *Context, w *Window3, row []float64) {
		kept, part := d.weights(c)
		from := func(offset int) []float64 { return w.values[w.index+offset:][:len(row)] }
		here := from(0)
		left, right := from(-1), from(1)
		front, back := from(-w.side), from(w.side)
		below, above := from(-w.side*w.side), from(w.side*w.side)
		for x := range row {
			around := (left[x] + right[x]) + (front[x] + back[x]) + (below[x] + above[x])
			row[x] = fp.Unfused(kept*here[x]) + fp.Unfused(part*around)
		}
	})
}

// addStencil3 is addStencil in three dimensions. compute fills the row that starts at w.Cell.
func (f *CellField) addStencil3(p Phase, radius int, clamp bool, compute func(c *Context, w *Window3, row []float64)) {
	f.onPhase(p, func(c *Context, t *fieldTile) {
		s := c.shared
		tile := uint32(c.self - s.prog.FirstTile)
		corner := f.cellOf(spot{tile: tile})
		extent := f.extent3(corner)
		w := f.gatherCube(c, corner, radius, clamp)
		values := s.spareValues(extent.X*extent.Y*extent.Z < tileCells)
		for z := range extent.Z {
			for y := range extent.Y {
				w.Cell = Cell3{corner.X, corner.Y + y, corner.Z + z}
				w.index = ((z+radius)*w.side+y+radius)*w.side + radius
				compute(c, w, values[(z*cubeSide+y)*cubeSide:][:extent.X])
			}
		}
		if w.beyond != (Cell3{}) {
			panic(breach("Window3.At%v reaches beyond the radius of the stencil: declare a larger one", w.beyond))
		}
		f.replace(c, t, tile, values)
	})
}

// gatherCube returns the window of the tile that starts at corner.
func (f *CellField) gatherCube(c *Context, corner Cell3, radius int, clamp bool) *Window3 {
	s := c.shared
	if s.window3 == nil {
		const most = cubeSide + 2*maxStencilRadius3
		s.window3 = &Window3{values: make([]float64, most*most*most)}
	}
	w := s.window3
	*w = Window3{radius: radius, values: w.values, side: cubeSide + 2*radius}
	extent := f.extent3(corner)
	for z := range extent.Z + 2*radius {
		for y := range extent.Y + 2*radius {
			from := Cell3{corner.X - radius, corner.Y - radius + y, corner.Z - radius + z}
			f.gather(c, w.values[(z*w.side+y)*w.side:][:extent.X+2*radius], from, clamp)
		}
	}
	return w
}
