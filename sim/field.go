package sim

import (
	"fmt"
	"hash/crc32"
	"math"
	"slices"
	"strings"
	"unsafe"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/hugepages"
)

// CellField is a number in each cell of a lattice, which starts as 0. Any entity may read and
// change any cell. A change is visible one lookahead later, to its author too. The changes of one
// time take effect in an order that is drawn by lot among their authors.
//
// A field of DefineField has two dimensions, and one of DefineField3 has three.
type CellField struct {
	tiling
	answering
	b *Builder
	// hash is that of the name.
	hash uint32
	// rate and limit are those of Regrow; rate is 0 without it.
	rate, limit float64
	// edge is the value of SetEdge, if hasEdge is set, and otherwise 0.
	edge    float64
	hasEdge bool
	// maySink is set if the values are meant to be negative at times.
	maySink bool
	// stencils lists the phases in which a stencil replaces the values.
	stencils []*PhaseInfo
	// besideGrid is what to add to the number of a tile of the grid for the field's tile with the
	// same cells. It is 0 unless the two have one lattice.
	besideGrid int
	memory     hugepages.Arena
}

// fieldTile holds the values of one tile, by rows and then by levels.
type fieldTile struct {
	Values []float64
	// Since holds the time at which each value was true. It is empty unless the field regrows.
	Since []Time
}

// DefineField declares a field. If there is no space yet, the lattice becomes the space.
func DefineField(b *Builder, name, doc string, l Lattice) *CellField {
	return defineField(b, name, doc, l, 0)
}

// defineField declares a field with depth levels, or a flat one if that is 0.
func defineField(b *Builder, name, doc string, l Lattice, depth int) *CellField {
	f := &CellField{b: b, hash: crc32.ChecksumIEEE([]byte(name))}
	if depth > 0 {
		doc = strings.TrimSpace(fmt.Sprintf("%s (drawn at level %d of %d)", doc, depth/2, depth))
	}
	f.tiling = newDeepTiling(b, "field", name, doc, l, depth, f, func() fieldTile {
		return fieldTile{Values: allocate[[tileCells]float64](&f.memory)[:]}
	})
	f.answering = newAnswering(b, name)
	f.decide = f.hasWon
	if f.isDeep {
		f.rows = f.Height
	}
	for i := range f.count() {
		b.prog.Tiles[f.first+i].PatchWords = tileCells
	}
	b.later = append(b.later, func() {
		for _, k := range b.prog.Kinds {
			if k.grid != nil && !f.isDeep && k.grid.tiles().Lattice == f.Lattice {
				f.besideGrid = f.first - k.grid.tiles().first
			}
		}
	})
	// The live view colours each cell by its value. The attribute of a whole tile is its largest.
	style := &b.prog.Kinds[f.kind].Style
	style.Side, style.Colour = f.Size, "value"
	style.derived = []Attribute{{Name: "value", doc: doc, Read: func(state unsafe.Pointer) float64 { return slices.Max((*fieldTile)(state).Values) }}}
	return f
}

// Fill sets the value of each cell at time 0. It is for setup, and calls value row by row.
func (f *CellField) Fill(value func(cell Cell) float64) {
	f.mustBeInSetup("Fill")
	f.mustBeFlat("Fill")
	f.fill(func(cell Cell3) float64 { return value(cell.flat()) })
}

func (f *CellField) fill(value func(cell Cell3) float64) {
	for z := range f.box.Depth {
		for y := range f.Height {
			for x := 0; x < f.Width; x += f.side() {
				f.fillRow(Cell3{x, y, z}, value)
			}
		}
	}
}

// fillRow fills one row of a tile, given its first cell.
func (f *CellField) fillRow(first Cell3, value func(cell Cell3) float64) {
	at := f.spotOf(first)
	row := (*fieldTile)(f.b.initial(at.tile)).Values[at.i:][:min(f.side(), f.Width-first.X)]
	for i := range row {
		row[i] = value(Cell3{first.X + i, first.Y, first.Z})
		if row[i] < 0 {
			f.maySink = true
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
	f.mustBeFlat("At")
	if !f.inside(cell) {
		cell = f.wrap(cell, f.what)
	}
	tile, i := f.locate(cell)
	c.shared.besideGrid = f.besideGrid
	return f.value((*fieldTile)(c.shared.tile(tile)), i, c.growthTime()) // read, inlined by hand
}

func (f *CellField) read(c *Context, at spot) float64 {
	c.shared.besideGrid = f.besideGrid
	return f.value((*fieldTile)(c.shared.tile(at.tile)), at.i, c.growthTime())
}

// Set sets the value of a cell.
func (f *CellField) Set(c *Context, cell Cell, v float64) {
	f.write(c, c.self, opSet, f.spot2(cell, "Set"), v, 0)
}

// Add adds to the value of a cell. The run fails if that takes it below 0; see AllowNegative.
func (f *CellField) Add(c *Context, cell Cell, v float64) { f.add(c, f.spot2(cell, "Add"), v) }

// Take claims an amount of a cell's value. The claim is won, and the amount subtracted, if that
// much is left when its turn comes. The answer comes after one lookahead; see OnAnswer.
func (f *CellField) Take(c *Context, cell Cell, amount float64) {
	f.take(c, f.spot2(cell, "Take"), amount)
}

func (f *CellField) take(c *Context, at spot, amount float64) {
	r := f.request(at, amount)
	switch d := f.visible(c).Sub(c.now); {
	case d > 0:
		f.write(c, c.self, opTake, at, amount, f.await(c, d, r, open))
	case f.write(c, c.self, opTake, at, amount, 0):
		f.await(c, 0, r, won)
	default:
		f.await(c, 0, r, lost)
	}
}

// request checks and describes a claim.
func (f *CellField) request(at spot, amount float64) request {
	cell := f.cellOf(at)
	if !(amount >= 0) {
		panic(breach("Take of %g from cell %v of %s: the amount must be 0 or more", amount, f.shown(cell), f.what))
	}
	return request{Amount: amount, X: int32(cell.X), Y: int32(cell.Z*f.Height + cell.Y)}
}

// hasWon is answering.decide.
func (f *CellField) hasWon(c *Context, cell Cell, ticket uint64) bool {
	if !f.isDeep {
		return f.succeeded(c, cell, ticket)
	}
	c.shared.tile(f.spotOf(Cell3{cell.X, cell.Y % f.Height, cell.Y / f.Height}).tile) // as in succeeded
	return !c.shared.isMarked(ticket, c.now)
}

// write changes a cell with the lot of source, and reports whether that has succeeded already.
func (f *CellField) write(c *Context, source EntityID, op uint8, at spot, v float64, ticket uint64) bool {
	if math.IsNaN(v) {
		panic(breach("NaN was written to cell %v of %s", f.shown(f.cellOf(at)), f.what))
	}
	s := c.shared
	if t := s.writable[at.tile]; t != nil {
		return f.change((*fieldTile)(t), at.i, op, v, c.growthTime()) || c.isOverdraft(op, at, v)
	}
	if source == c.self {
		s.endList(at.tile)
	}
	ch := &s.change
	ch.Visible = f.visible(c)
	ch.Source = source
	ch.Ticket = ticket
	ch.Value[0] = math.Float64bits(v)
	ch.Value[1] = 0
	ch.Tile = at.tile
	ch.Cell = at.i
	ch.Op = op
	ch.Kind = 0
	return c.write(f.stencils == nil) || (ch.Visible == c.now && c.isOverdraft(op, at, v))
}

// isOverdraft reports whether a change that has failed at once was an addition, and notes it.
func (c *Context) isOverdraft(op uint8, at spot, v float64) bool {
	if op == opAdd {
		c.shared.suspect(at, v)
		c.shared.reportOverdrafts(c.now)
	}
	return op == opAdd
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

// change reports false for a claim that is lost, and for an addition that takes the cell below 0.
func (f *CellField) change(t *fieldTile, i uint16, op uint8, v float64, now Time) bool {
	isSound := true
	switch old := f.value(t, i, now); op {
	case opAdd:
		if old+v < 0 && v < 0 && !f.maySink {
			isSound = isOverdrawn(old, v) || !isOverdrawn(old+v, v)
		}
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
	return isSound
}

func (f *CellField) apply(state unsafe.Pointer, ch *Change) bool {
	return f.change((*fieldTile)(state), ch.Cell, ch.Op, math.Float64frombits(ch.Value[0]), f.madeAt(ch))
}

// madeAt dates a change to when it was made, so that regrowth does not depend on the lookahead.
func (f *CellField) madeAt(ch *Change) Time {
	if f.rate == 0 {
		return 0
	}
	return f.b.prog.Steps.growthTime(ch.Visible - Time(f.b.prog.Limits.Lookahead))
}

func (f *CellField) addresses(state unsafe.Pointer, cell uint16) (uintptr, uintptr) {
	t := (*fieldTile)(state)
	if t.Since == nil {
		return address(t.Values, cell), address(t.Values, cell)
	}
	return address(t.Values, cell), address(t.Since, cell)
}

func (f *CellField) shape() string {
	var lattice any = f.Lattice
	if f.isDeep {
		lattice = f.box
	}
	return fmt.Sprintf("%s %+v (regrowing by %g up to %g)", f.what, lattice, f.rate, f.limit)
}

func (f *CellField) describe(_ Cell, ch *Change) string {
	format := "puts %v into cell %v of %s"
	switch ch.Op {
	case opAdd:
		format = "adds %v to cell %v of %s"
	case opTake:
		format = "claims %v from cell %v of %s"
	}
	return fmt.Sprintf(format, math.Float64frombits(ch.Value[0]), f.shown(f.cellOf(spot{ch.Tile, ch.Cell})), f.what)
}

// Of returns the values at the end of the run.
func (f *CellField) Of(end *Final) *Raster {
	f.mustBeFlat("Of")
	return &Raster{f.Lattice, f.finalValues(end)}
}

// finalValues returns the values at the end of the run, by rows and then by levels.
func (f *CellField) finalValues(end *Final) []float64 {
	values := make([]float64, f.Width*f.Height*f.box.Depth)
	eachFinalTile(end, f.kind, func(t *Tile, state unsafe.Pointer) {
		f.eachOfTile(t, state, end.End, func(cell Cell3, v float64) { values[f.box.index(cell)] = v })
	})
	return values
}

// eachOfTile yields all cells of a tile, with their values at time now.
func (f *CellField) eachOfTile(t *Tile, state unsafe.Pointer, now Time, yield func(cell Cell3, v float64)) {
	now = f.b.prog.Steps.growthTime(now)
	for z := range f.extent3(t.first()).Z {
		f.eachOfLevel(t, t.level+z, 1, func(cell Cell3, i uint16) {
			yield(cell, f.value((*fieldTile)(state), i, now))
		})
	}
}

// eachOfLevel yields the cells that a tile has on level z, with their indexes, if their columns and
// rows are multiples of stride.
func (f *CellField) eachOfLevel(t *Tile, z, stride int, yield func(cell Cell3, i uint16)) {
	extent, side := f.extent3(t.first()), f.side()
	if z < t.level || z >= t.level+extent.Z {
		return
	}
	toNext := func(i int) int { return (stride - i%stride) % stride }
	for y := toNext(t.corner.Y); y < extent.Y; y += stride {
		for x := toNext(t.corner.X); x < extent.X; x += stride {
			yield(Cell3{t.corner.X + x, t.corner.Y + y, z}, uint16(((z-t.level)*side+y)*side+x))
		}
	}
}

// eachDrawn yields the cells of a field's tile with their centres and their values at time now. In
// three dimensions, those are the cells of the field's middle level. It yields nothing for other
// tiles.
func (t *Tile) eachDrawn(state unsafe.Pointer, now Time, stride int, yield func(cell Cell, centre Vec, v float64)) {
	f, ok := t.layer.(*CellField)
	if !ok {
		return
	}
	now = f.b.prog.Steps.growthTime(now)
	f.eachOfLevel(t, f.box.Depth/2, stride, func(cell Cell3, i uint16) {
		yield(cell.flat(), f.position(cell), f.value((*fieldTile)(state), i, now))
	})
}
