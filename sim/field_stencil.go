package sim

import (
	"bytes"
	"unsafe"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/internal/base/prefetch"
)

// MaxStencilRadius is the largest radius of a stencil, in cells.
const MaxStencilRadius = 32

const (
	// windowStride is the length of a row of Window.values. It is not a power of two, so that rows
	// do not compete for the same cache lines.
	windowStride = tileSide + 2*MaxStencilRadius + 8
	// windowOrigin is the index of the tile's first cell in Window.values.
	windowOrigin = MaxStencilRadius*windowStride + MaxStencilRadius
	// stencilWeight is the work of a stencil for one tile, in events.
	stencilWeight = 100
)

// Window is what a stencil sees of its field: the values around one cell, from before the phase.
type Window struct {
	// Cell is the cell whose new value the stencil computes.
	Cell Cell

	// index is that of the cell in values. A pointer would cost a write barrier for each cell.
	index  int
	radius int
	// beyond is an offset that exceeded the radius, which fails the run, or else (0, 0).
	beyond Cell
	// values holds a tile and the cells around it.
	values [(tileSide + 2*MaxStencilRadius) * windowStride]float64
}

// At returns the value of the cell that is dx columns and dy rows from w.Cell. Neither may exceed
// the stencil's radius. Beyond the edge of a bounded lattice, the value is 0 or that of SetEdge.
func (w *Window) At(dx, dy int) float64 {
	if max(dx, -dx, dy, -dy) > w.radius {
		w.beyond = Cell{dx, dy} // a panic here would cost every stencil a stack frame
		return 0
	}
	return *(*float64)(unsafe.Add(unsafe.Pointer(&w.values), 8*(w.index+dy*windowStride+dx)))
}

func (w *Window) advance() { w.Cell.X, w.index = w.Cell.X+1, w.index+1 }

// Stencil replaces all values in phase p of every step: next returns the new value of w.Cell. The
// new values are visible from the next phase on, with either kind of activation.
//
// The Context is that of the tile of 64 x 64 cells that is being computed. next may use it to draw
// random numbers, to read other fields and to add to totals. After skipped steps it runs once, and
// can read Context.SinceLastStep.
func (f *CellField) Stencil(p Phase, radius int, next func(c *Context, w *Window) float64) {
	f.mustBeFlat("Stencil")
	f.checkRadius(radius, MaxStencilRadius)
	f.addStencil(p, radius, false, func(c *Context, w *Window, first int, row []float64) {
		// Two cells in each round halve the cost of reloading the variables after a call.
		w.index = first
		x := 1
		for ; x < len(row); x += 2 {
			v := next(c, w)
			w.advance()
			row[x-1], row[x] = v, next(c, w)
			w.advance()
		}
		if x == len(row) {
			row[x-1] = next(c, w)
		}
	})
}

func (f *CellField) checkRadius(radius, most int) {
	if radius < 0 || radius > most {
		f.b.errorf("the stencil of %s has the radius %d: it must be from 0 to %d", f.what, radius, most)
	}
}

// SetEdge holds everything beyond the edges of a bounded lattice at a value, for diffusion,
// stencils and gradients. The surroundings are then an endless source or sink. It is for setup.
func (f *CellField) SetEdge(value float64) {
	switch f.mustBeInSetup("SetEdge"); {
	case f.Periodic:
		f.b.errorf("%s is periodic, and so has no edge: omit SetEdge, or make its lattice bounded", f.what)
	case !finite(value):
		f.b.errorf("%s has the value %g at its edge: it must be finite", f.what, value)
	}
	f.edge, f.hasEdge = value, true
	f.maySink = f.maySink || value < 0
}

// Diffuse spreads the values in phase p of every step: each cell passes a share of its value, from
// 0 to 1, in equal parts to its four neighbours, or six in three dimensions. What would leave a
// bounded lattice stays, unless the field has SetEdge.
//
// After skipped steps, a cell passes on their shares too. So the share times the argument of
// AllowSkippedSteps must not exceed 1.
func (f *CellField) Diffuse(p Phase, share float64) { f.DiffuseAndDecay(p, share, 0) }

// DiffuseAndDecay is Diffuse, after which each cell loses the fraction decay of its value, and
// that again for each step that was skipped.
func (f *CellField) DiffuseAndDecay(p Phase, share, decay float64) {
	if !(share >= 0 && share <= 1) {
		f.b.errorf("%s diffuses a fraction of %g: it must be from 0 to 1", f.what, share)
	}
	if !(decay >= 0 && decay <= 1) {
		f.b.errorf("%s decays by a fraction of %g: it must be from 0 to 1", f.what, decay)
	}
	if f.isDeep {
		f.diffuse3(p, f.newDiffusion(share, decay, 6))
		return
	}
	d := f.newDiffusion(share, decay, 4)
	f.addStencil(p, 1, true, func(c *Context, w *Window, first int, row []float64) {
		kept, part := d.weights(c)
		n := len(row)
		below, above := w.values[first-windowStride:][:n], w.values[first+windowStride:][:n]
		left := w.values[first-1:][:n]
		here := w.values[first:][:n]
		right := w.values[first+1:][:n]
		for x := range row {
			row[x] = fp.Unfused(kept*here[x]) + fp.Unfused(part*((left[x]+right[x])+(below[x]+above[x])))
		}
	})
}

// diffusion holds the weights of a cell and of each of its neighbours, by the number of steps that
// were just skipped.
type diffusion struct{ kept, part []float64 }

// newDiffusion returns a diffusion that is filled at the end of setup.
func (f *CellField) newDiffusion(share, decay, neighbours float64) *diffusion {
	b, d := f.b, new(diffusion)
	b.later = append(b.later, func() {
		most := max(b.prog.Steps.most, 1)
		if share*float64(most) > 1 {
			b.errorf("%s diffuses a fraction of %g in each step, and so more than all of a cell in %d steps at once: "+
				"allow a stretch of the steps of at most %d, or divide the fraction among several phases",
				f.what, share, most, int(1/share))
		}
		left := 1.0
		for steps := 1; steps <= most; steps++ {
			passed := fp.Unfused(share * float64(steps))
			left *= 1 - decay
			d.kept = append(d.kept, (1-passed)*left)
			d.part = append(d.part, passed/neighbours*left)
		}
	})
	return d
}

func (d *diffusion) weights(c *Context) (kept, part float64) {
	skipped := 0
	if len(d.kept) > 1 {
		skipped = c.place().covered - 1
	}
	return d.kept[skipped], d.part[skipped]
}

// stencilRow computes one row of a tile. It starts at w.Cell, which is w.values[first].
type stencilRow func(c *Context, w *Window, first int, row []float64)

// addStencil declares a stencil. With clamp, and without SetEdge, a cell beyond the edge has the
// value of the nearest.
func (f *CellField) addStencil(p Phase, radius int, clamp bool, compute stencilRow) {
	f.onPhase(p, func(c *Context, t *fieldTile) { f.compute(c, t, radius, clamp, compute) })
}

// onPhase gives the tiles the handler of a stencil.
func (f *CellField) onPhase(p Phase, h func(c *Context, t *fieldTile)) {
	f.mustBeInSetup("Stencil")
	b := f.b
	if handlers := b.prog.Kinds[f.kind].Handlers; int(p.event) < len(handlers) && handlers[p.event] != nil {
		b.faultf("%s has two stencils in phase %s: use a separate phase for each", f.what, b.prog.Events[p.event].Name)
		return
	}
	b.prog.hasStencils = true
	b.onPhase(f.kind, p, func(c *Context, state unsafe.Pointer, _ *Message) { h(c, (*fieldTile)(state)) })
	for i := range f.count() {
		b.prog.Tiles[f.first+i].weight += stencilWeight
	}
	b.later = append(b.later, func() {
		for i := range b.prog.Steps.Phases {
			if phase := &b.prog.Steps.Phases[i]; phase.Event == p.event && phase.Kinds>>f.kind&1 != 0 {
				f.stencils = append(f.stencils, phase)
			}
		}
	})
}

// compute runs a stencil over the tile that handles the event, and makes a patch of the result.
func (f *CellField) compute(c *Context, t *fieldTile, radius int, clamp bool, compute stencilRow) {
	s := c.shared
	tile := uint32(c.self - s.prog.FirstTile)
	corner := s.prog.Tiles[tile].corner
	width, height := f.extent(corner)
	if s.window == nil {
		s.window = new(Window)
	}
	w := s.window
	w.radius, w.beyond = radius, Cell{}
	next := s.expectNext(tile)
	if f.rate == 0 && radius > 0 && corner.X > 0 && corner.X+tileSide+radius <= f.Width {
		f.gatherRows(c, w, tile, height)
	} else {
		for y := range height {
			f.gatherRow(c, w, corner, y, clamp)
		}
	}
	for y := 1; y <= radius; y++ {
		f.gatherRow(c, w, corner, -y, clamp)
		f.gatherRow(c, w, corner, height-1+y, clamp)
	}
	values := s.spareValues(width*height < tileCells)
	for y := range height {
		// The next tile and the memory of the result are loaded while the processor computes.
		if next != nil {
			prefetch.Slice(next[y*tileSide:][:tileSide])
		}
		prefetch.Slice(values[min(y+2, tileSide-1)*tileSide:][:tileSide])
		w.Cell = Cell{corner.X, corner.Y + y}
		compute(c, w, windowOrigin+y*windowStride, values[y*tileSide:][:width])
		if w.beyond != (Cell{}) {
			panic(breach("Window.At(%d, %d) reaches beyond the radius of the stencil: declare a larger one", w.beyond.X, w.beyond.Y))
		}
	}
	f.replace(c, t, tile, values)
}

// replace makes a patch of the new values of a tile.
func (f *CellField) replace(c *Context, t *fieldTile, tile uint32, values []float64) {
	s := c.shared
	// A tile that stays as it is need not be sent or saved.
	if f.rate == 0 && bytes.Equal(sliceAs[byte](values), sliceAs[byte](t.Values)) {
		s.spare = append(s.spare, values)
		return
	}
	s.engine.Patch(Patch{Visible: c.now.Add(max(s.lookahead, 1)), Tile: tile, Words: sliceAs[uint64](values)})
}

// expectNext returns the values of the next tile, which is most often the one to the right, or nil.
// It prefetches their nearest column, each of whose cells would be a cache miss of its own.
func (s *shared) expectNext(tile uint32) []float64 {
	if int(tile+1) == len(s.tiles) || s.prog.Tiles[tile+1].layer != s.prog.Tiles[tile].layer || s.tiles[tile+1] == nil {
		return nil
	}
	var lines [tileSide]uintptr
	values := (*fieldTile)(s.tiles[tile+1]).Values
	for y := range lines {
		lines[y] = uintptr(unsafe.Pointer(&values[y*tileSide]))
	}
	prefetch.Lines(lines[:])
	return values
}

// spareValues returns memory for the values of a tile. It is all 0 if cleared is set.
func (s *shared) spareValues(cleared bool) []float64 {
	n := len(s.spare)
	if n == 0 {
		s.made = min(s.made+1, len(s.tiles))
		return allocate[[tileCells]float64](&s.memory)[:]
	}
	values := s.spare[n-1]
	s.spare = s.spare[:n-1]
	if cleared {
		clear(values)
	}
	return values
}

// gatherRows copies the first rows of a tile into a window, with the cells beside them. Those must
// lie inside the lattice, and the field must not regrow.
func (f *CellField) gatherRows(c *Context, w *Window, tile uint32, height int) {
	values := func(tile uint32) []float64 { return (*fieldTile)(c.shared.tile(tile)).Values }
	left := values(tile - 1)
	middle := values(tile)
	right := values(tile + 1)
	for y := range height {
		at, first := windowOrigin+y*windowStride, y*tileSide
		copy(w.values[at:][:tileSide], middle[first:])
		for x := range w.radius {
			w.values[at-1-x], w.values[at+tileSide+x] = left[first+tileSide-1-x], right[first+x]
		}
	}
}

// gatherRow fills row y of the window of the tile that starts at corner.
func (f *CellField) gatherRow(c *Context, w *Window, corner Cell, y int, clamp bool) {
	width, _ := f.extent(corner)
	f.gather(c, w.values[windowOrigin+y*windowStride-w.radius:][:width+2*w.radius], Cell3{corner.X - w.radius, corner.Y + y, 0}, clamp)
}

// gather fills dst with the values of a row from a cell on, which may lie outside the lattice.
func (f *CellField) gather(c *Context, dst []float64, from Cell3, clamp bool) {
	l, side := &f.box, f.side()
	for len(dst) > 0 {
		cell, n := from, 1
		switch {
		case l.inside(cell):
		case l.Periodic:
			cell = l.own(cell, f.what)
		case clamp && !f.hasEdge:
			cell = Cell3{min(max(cell.X, 0), l.Width-1), min(max(cell.Y, 0), l.Height-1), min(max(cell.Z, 0), l.Depth-1)}
		default:
			dst[0] = f.edge
			dst, from.X = dst[1:], from.X+1
			continue
		}
		if l.Periodic || cell.X == from.X {
			n = min(len(dst), side-cell.X&(side-1), l.Width-cell.X)
		}
		at := f.spotOf(cell)
		t := (*fieldTile)(c.shared.tile(at.tile))
		switch {
		case f.rate > 0:
			for k := range n {
				dst[k] = f.value(t, at.i+uint16(k), c.growthTime())
			}
		case n == 1:
			dst[0] = t.Values[at.i]
		default:
			copy(dst[:n], t.Values[at.i:])
		}
		dst, from.X = dst[n:], from.X+n
	}
}

func (f *CellField) patch(s *shared, state unsafe.Pointer, p *Patch) {
	if len(p.Words) == declared.AddListWords {
		s.keepList(p)
		return
	}
	t, values := (*fieldTile)(state), sliceAs[float64](p.Words)
	if p.Shared {
		copy(t.Values, values)
	} else {
		// A region keeps no more memory than its own stencils have asked for.
		p.Words = sliceAs[uint64](t.Values)
		if len(s.spare) < s.made {
			s.spare = append(s.spare, t.Values)
			p.Words = nil
		}
		t.Values = values
	}
	made := s.prog.Steps.growthTime(p.Visible - Time(max(s.lookahead, 1)))
	for i := range t.Since {
		t.Since[i] = made
	}
}

// sliceAs returns the memory of a slice as elements of another type, which holds no pointers.
func sliceAs[To, From any](list []From) []To {
	n := uintptr(len(list)) * unsafe.Sizeof(*new(From)) / unsafe.Sizeof(*new(To))
	return unsafe.Slice((*To)(unsafe.Pointer(unsafe.SliceData(list))), n)
}
