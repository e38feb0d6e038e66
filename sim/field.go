package sim

import (
	"fmt"
	"hash/crc32"
	"math"
	"slices"
	"unsafe"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/hugepages"
)

// CellField is a number in each cell of a lattice, which starts as 0. Any entity may read and
// change any cell. A change is visible one lookahead later, to its author too. The changes of one
// time take effect in an order that is drawn by lot among their authors.
type CellField struct {
	tiling
	answering
	b *Builder
	// hash is that of the name.
	hash uint32
	// rate and limit are those of Regrow; rate is 0 without it.
	rate, limit float64
	// stencils lists the phases in which a stencil replaces the values.
	stencils []*PhaseInfo
	// besideGrid is what to add to the number of a tile of the grid for the field's tile with the
	// same cells. It is 0 unless the two have one lattice.
	besideGrid int
	memory     hugepages.Arena
}

// fieldTile holds the values of one tile, by rows of tileSide cells.
type fieldTile struct {
	Values []float64
	// Since holds the time at which each value was true. It is empty unless the field regrows.
	Since []Time
}

// DefineField declares a field. If there is no space yet, the lattice becomes the space.
func DefineField(b *Builder, name, doc string, l Lattice) *CellField {
	f := &CellField{b: b, hash: crc32.ChecksumIEEE([]byte(name))}
	f.tiling = newTiling(b, "field", name, doc, l, f, func() fieldTile { return fieldTile{Values: allocate[[tileCells]float64](&f.memory)[:]} })
	f.answering = newAnswering(b, name)
	f.decide = f.succeeded
	for i := range f.count() {
		b.prog.Tiles[f.first+i].PatchWords = tileCells
	}
	b.later = append(b.later, func() {
		for _, k := range b.prog.Kinds {
			if k.grid != nil && k.grid.tiles().Lattice == f.Lattice {
				f.besideGrid = f.first - k.grid.tiles().first
			}
		}
	})
	// The live view colours each cell by its value. The attribute of a whole tile is its largest.
	style := &b.prog.Kinds[f.kind].Style
	style.Side, style.Colour = f.Size, "value"
	style.derived = []Attribute{{Name: "value", Read: func(state unsafe.Pointer) float64 { return slices.Max((*fieldTile)(state).Values) }}}
	return f
}

// Fill sets the value of each cell at time 0. It is for setup, and calls value row by row.
func (f *CellField) Fill(value func(cell Cell) float64) {
	f.mustBeInSetup("Fill")
	for y := range f.Height {
		for x := range f.Width {
			tile, i := f.locate(Cell{x, y})
			(*fieldTile)(f.b.initial(tile)).Values[i] = value(Cell{x, y})
		}
	}
}

// Regrow makes every value below limit rise by rate in each second, until it reaches limit. It is
// for setup. A cell costs no time while it regrows.
func (f *CellField) Regrow(rate, limit float64) {
	if f.mustBeInSetup("Regrow"); !(rate > 0 && finite(rate)) || math.IsNaN(limit) {
		f.b.errorf("%s regrows by %g per second up to %g: the rate must be above 0 and finite, and the limit must be a number",
			f.what, rate, limit)
	}
	f.rate, f.limit = rate, limit
	for i := range f.count() {
		(*fieldTile)(f.b.initial(uint32(f.first + i))).Since = allocate[[tileCells]Time](&f.memory)[:]
	}
}

func (f *CellField) mustBeInSetup(method string) { f.b.mustBeInSetup(f.what + ": " + method) }

// growthTime is Steps.growthTime of the current time.
func (c *Context) growthTime() Time {
	if c.shared.grownAt != c.now {
		c.shared.grow(c.now)
	}
	return c.shared.grownUntil
}

//go:noinline
func (s *shared) grow(now Time) { s.grownAt, s.grownUntil = now, s.prog.Steps.growthTime(now) }

// value returns the value of a cell. Here and in change, now is a result of Steps.growthTime.
func (f *CellField) value(t *fieldTile, i uint16, now Time) float64 {
	v := t.Values[i]
	if f.rate == 0 {
		return v
	}
	// This has no branch on the value, which cannot be predicted.
	return max(v, min(v+fp.Unfused(f.rate*Duration(now-t.Since[i]).Seconds()), f.limit))
}

// At returns the value of a cell.
func (f *CellField) At(c *Context, cell Cell) float64 {
	if !f.inside(cell) {
		cell = f.wrap(cell, f.what)
	}
	tile, i := f.locate(cell)
	c.shared.besideGrid = f.besideGrid
	return f.value((*fieldTile)(c.shared.tile(tile)), i, c.growthTime())
}

// AtPosition returns the value of the cell that contains a position.
func (f *CellField) AtPosition(c *Context, p Vec) float64 { return f.At(c, f.CellAt(p)) }

// Set sets the value of a cell.
func (f *CellField) Set(c *Context, cell Cell, v float64) {
	f.write(c, c.self, opSet, f.own(cell, f.what), v, 0)
}

// Add adds to the value of a cell.
func (f *CellField) Add(c *Context, cell Cell, v float64) {
	f.write(c, c.self, opAdd, f.own(cell, f.what), v, 0)
}

// Take claims an amount of a cell's value. The claim is won, and the amount subtracted, if that
// much is left when its turn comes. The answer comes after one lookahead; see OnAnswer.
func (f *CellField) Take(c *Context, cell Cell, amount float64) {
	f.checkAmount(cell, amount)
	cell = f.own(cell, f.what)
	r := request{Amount: amount, X: int32(cell.X), Y: int32(cell.Y)}
	switch d := f.visible(c).Sub(c.now); {
	case d > 0:
		f.write(c, c.self, opTake, cell, amount, f.await(c, d, r, open))
	case f.write(c, c.self, opTake, cell, amount, 0):
		f.await(c, 0, r, won)
	default:
		f.await(c, 0, r, lost)
	}
}

func (f *CellField) checkAmount(cell Cell, amount float64) {
	if !(amount >= 0) {
		panic(breach("Take of %g from cell %v of %s: the amount must be 0 or more", amount, cell, f.what))
	}
}

// write changes a cell with the lot of source, and reports whether that has succeeded already.
func (f *CellField) write(c *Context, source EntityID, op uint8, cell Cell, v float64, ticket uint64) bool {
	if math.IsNaN(v) {
		panic(breach("NaN was written to cell %v of %s", cell, f.what))
	}
	s := c.shared
	tile, i := f.locate(cell)
	if t := s.writable[tile]; t != nil {
		return f.change((*fieldTile)(t), i, op, v, c.growthTime())
	}
	ch := &s.change
	ch.Visible = f.visible(c)
	ch.Source = source
	ch.Ticket = ticket
	ch.Value[0] = math.Float64bits(v)
	ch.Value[1] = 0
	ch.Tile = tile
	ch.Cell = i
	ch.Op = op
	ch.Kind = 0
	return c.write(f.stencils == nil)
}

// visible returns the time at which a change that is made now takes effect. One that a stencil has
// not seen waits for the stencil's result, which would otherwise overwrite it.
func (f *CellField) visible(c *Context) Time {
	lookahead := c.shared.lookahead
	for _, phase := range f.stencils {
		wait := phase.Offset - Duration(c.now)%c.shared.prog.Steps.Every
		if delay := max(lookahead, 1); wait >= 0 && wait < delay {
			return c.now.Add(wait + delay)
		}
	}
	return c.now.Add(lookahead)
}

func (f *CellField) change(t *fieldTile, i uint16, op uint8, v float64, now Time) bool {
	switch old := f.value(t, i, now); op {
	case opAdd:
		v += old
	case opTake:
		if !(old >= v) {
			return false
		}
		v = old - v
	}
	t.Values[i] = v
	if f.rate > 0 {
		t.Since[i] = now
	}
	return true
}

// apply dates a change to when it was made, so that regrowth does not depend on the lookahead.
func (f *CellField) apply(state unsafe.Pointer, ch *Change) bool {
	made := ch.Visible - Time(f.b.prog.Limits.Lookahead)
	if f.rate > 0 {
		made = f.b.prog.Steps.growthTime(made)
	}
	return f.change((*fieldTile)(state), ch.Cell, ch.Op, math.Float64frombits(ch.Value[0]), made)
}

func (f *CellField) addresses(state unsafe.Pointer, cell uint16) (uintptr, uintptr) {
	t := (*fieldTile)(state)
	if t.Since == nil {
		return address(t.Values, cell), address(t.Values, cell)
	}
	return address(t.Values, cell), address(t.Since, cell)
}

func (f *CellField) shape() string {
	return fmt.Sprintf("%s %+v (regrowing by %g up to %g)", f.what, f.Lattice, f.rate, f.limit)
}

func (f *CellField) describe(cell Cell, ch *Change) string {
	format := "puts %v into cell %v of %s"
	switch ch.Op {
	case opAdd:
		format = "adds %v to cell %v of %s"
	case opTake:
		format = "claims %v from cell %v of %s"
	}
	return fmt.Sprintf(format, math.Float64frombits(ch.Value[0]), cell, f.what)
}

// Of returns the values at the end of the run.
func (f *CellField) Of(end *Final) *Raster {
	r := &Raster{f.Lattice, make([]float64, f.Width*f.Height)}
	eachFinalTile(end, f.kind, func(t *Tile, state unsafe.Pointer) {
		t.EachValue(state, end.End, func(cell Cell, _ Vec, v float64) { r.Values[cell.Y*f.Width+cell.X] = v })
	})
	return r
}

// EachValue yields the cells of a field's tile with their centres and their values at time now. It
// yields nothing for other tiles.
func (t *Tile) EachValue(state unsafe.Pointer, now Time, yield func(cell Cell, centre Vec, v float64)) {
	f, ok := t.layer.(*CellField)
	if !ok {
		return
	}
	now = f.b.prog.Steps.growthTime(now)
	width, height := f.extent(t.corner)
	for y := range uint16(height) {
		for i := y * tileSide; i < y*tileSide+uint16(width); i++ {
			yield(t.cell(i), f.centre(t.cell(i), f.Size), f.value((*fieldTile)(state), i, now))
		}
	}
}
