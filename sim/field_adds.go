package sim

import (
	"cmp"
	"math"
	"unsafe"

	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/internal/base/warning"
)

// The agents of one container make thousands of additions to a few tiles in one handler. All have
// the container's lot, and so take effect in a row. They therefore travel in lists: a Patch brings
// a list to the holders of the tile, and one Change takes its place in the order. The result is the
// same as with a Change for each, which is five times as large and has to be sorted.

const (
	// listedAdds is the most additions in a list.
	listedAdds = 100
	// singleAdds is how many additions a handler makes to a tile before a list is worth its memory.
	singleAdds = 12
)

// addList is the memory of Patch.Words for a list of additions.
type addList struct {
	// id is Change.Value[0] of the change that applies the list.
	id, n  uint64
	cells  [listedAdds]uint16
	values [listedAdds]float64
}

// The engine knows the sizes of a list and of a tile, so these must compile.
var (
	_ [declared.AddListWords * 8]byte = [unsafe.Sizeof(addList{})]byte{}
	_ [declared.FieldTileWords]byte   = [tileCells]byte{}
)

// adding is what a handler has added to a tile.
type adding struct {
	// handler identifies the call of the handler, for which Restricted has made it.
	handler *restrictedEngine
	singles int
	// list is nil unless it holds the entity's last write to the tile.
	list *addList
}

func (f *CellField) add(c *Context, at spot, v float64) {
	if handler, ok := c.eng.(*restrictedEngine); ok && !math.IsNaN(v) {
		if list := f.listFor(c, handler, at.tile); list != nil {
			list.cells[list.n], list.values[list.n] = at.i, v
			list.n++
			return
		}
	}
	f.write(c, c.self, opAdd, at, v, 0)
}

// listFor returns a list with room for an addition to a tile, or nil if that is to go by itself.
func (f *CellField) listFor(c *Context, handler *restrictedEngine, tile uint32) *addList {
	s := c.shared
	if s.adding == nil {
		s.adding = make([]adding, len(s.tiles))
	}
	a := &s.adding[tile]
	if a.handler != handler {
		*a = adding{handler: handler}
	}
	if a.list != nil && a.list.n < listedAdds {
		return a.list
	}
	if a.singles < singleAdds {
		a.singles++
		return nil
	}
	visible := f.visible(c)
	if visible == c.now {
		return nil
	}
	s.listsMade++
	a.list = &addList{id: ticket(c.self, mix64(uint64(c.now))+s.listsMade)}
	s.engine.Patch(Patch{Visible: visible, Tile: tile, Words: sliceAs[uint64](unsafe.Slice(a.list, 1))})
	s.change = Change{Visible: visible, Source: c.self, Value: [2]uint64{a.list.id}, Tile: tile, Op: opAddList}
	s.engine.Change(&s.change)
	return a.list
}

// endList keeps later additions to a tile from overtaking another write of the same entity.
func (s *shared) endList(tile uint32) {
	if s.adding != nil && s.adding[tile].list != nil {
		s.adding[tile] = adding{}
	}
}

// keepList holds the list in a patch until its change comes.
func (s *shared) keepList(p *Patch) {
	if s.lists == nil {
		s.lists = map[uint64]*addList{}
	}
	list := &sliceAs[addList](p.Words)[0]
	s.lists[list.id] = list
}

// applyList applies the list that a change stands for. Its data may come from a damaged file.
func (s *shared) applyList(ch *Change) {
	f, isField := s.prog.Tiles[ch.Tile].layer.(*CellField)
	list := s.lists[ch.Value[0]]
	if !isField || list == nil {
		return
	}
	delete(s.lists, list.id)
	t, made := (*fieldTile)(s.tiles[ch.Tile]), f.madeAt(ch)
	for k := range min(list.n, listedAdds) {
		i, v := list.cells[k]%tileCells, list.values[k]
		if !f.change(t, i, opAdd, v, made) {
			s.suspect(spot{ch.Tile, i}, v)
		}
	}
}

// AllowNegative says that additions may take the values below 0, as with a temperature or a wave.
// Otherwise that fails the run, unless Fill or SetEdge has been given a negative value. It is
// for setup, and changes no result.
func (f *CellField) AllowNegative() {
	f.mustBeInSetup("AllowNegative")
	f.maySink = true
}

// isOverdrawn reports whether a value is further below 0 than the rounding of additions of v can
// explain. v is negative.
func isOverdrawn(value, v float64) bool { return value < 1e-9*v }

// overdraft is an addition of v that has taken a cell below 0.
type overdraft struct {
	at spot
	v  float64
}

// suspect notes an overdraft, which a later change of the same time may yet make up for.
func (s *shared) suspect(at spot, v float64) { s.overdrafts = append(s.overdrafts, overdraft{at, v}) }

// reportOverdrafts tells the engine of the first cell that the changes of time t have left below 0.
// Cells are ordered by the field's hash and their index, which is the same in any layout.
func (s *shared) reportOverdrafts(t Time) {
	for _, o := range s.overdrafts {
		f, isField := s.prog.Tiles[o.at.tile].layer.(*CellField)
		first := &s.firstOverdraft
		if !isField || s.warn == nil || (first.Text != "" && first.Time < int64(t)) {
			continue
		}
		cell, value := f.cellOf(o.at), (*fieldTile)(s.tiles[o.at.tile]).Values[o.at.i]
		rank := uint64(f.hash)<<32 | uint64(f.box.index(cell))
		isLater := first.Text != "" && cmp.Or(cmp.Compare(int64(t), first.Time), cmp.Compare(rank, first.Rank)) >= 0
		if isLater || !isOverdrawn(value, o.v) {
			continue
		}
		*first = declared.Overdraft{Time: int64(t), Rank: rank, Text: warning.Markf(
			warning.Refused, f.what,
			"the model takes more from %s than it holds: Add leaves %g in cell %v at %v; "+
				"claim the amount with Take, which succeeds only while enough is left, "+
				"or call the field's AllowNegative in setup if its values may be negative",
			f.what, value, f.shown(cell), t)}
		s.warn(*first)
	}
	s.overdrafts = s.overdrafts[:0]
}
