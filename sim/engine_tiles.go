package sim

import (
	"fmt"
	"math"
	"slices"
	"sync"
	"unsafe"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/internal/base/hugepages"
	"github.com/simnode/simnode/internal/base/idmap"
	"github.com/simnode/simnode/internal/base/lots"
	"github.com/simnode/simnode/internal/base/prefetch"
)

// Grids, fields, totals and groups are layers: data that entities share. A layer is stored in tiles,
// and each tile is the state of an entity that setup adds after the model's own. So tiles are
// partitioned, migrated, saved and digested like any state. Regions near a tile hold a copy of it.
//
// A handler reads its region's copy, and writes by a Change or a Patch, which all holders apply one
// lookahead later and in the same order. The effect of a change depends only on its own tile, so
// the copies stay equal, and every holder knows who won a claim without asking.

const (
	tileShift = 6
	tileSide  = 1 << tileShift
	tileCells = tileSide * tileSide
	// A tile in three dimensions is a cube of as many cells.
	cubeShift = 4
	cubeSide  = 1 << cubeShift
	// maxTiles bounds the memory of a layer whose lattice is so thin that it fills no tile.
	maxTiles = 2 * MaxCells / tileCells
)

// Tile describes one tile of a layer.
type Tile struct {
	// Kind is the kind of the tile's entity.
	Kind uint16
	// Centre is the position of that entity.
	Centre Vec
	// Side is the side of a whole tile, in the units of positions. It is 0 for a tile that every
	// region must hold.
	Side float64
	// PatchWords is the length of Patch.Words for this tile.
	PatchWords int

	layer layer
	// corner is the tile's first cell, and level the level of that cell.
	corner Cell
	level  int
	// state is the index of the tile's state in the initial store of its kind.
	state  uint32
	weight float32
}

// surroundings returns the box from which an agent is expected to use the cells of a tile with a
// place. An agent may move before it does, so the box has a margin of a quarter of the tile's side,
// and of Limits.Range.
func (p *Program) surroundings(t *Tile) declared.Box {
	across := p.Space.Bounds.Max.Plus(p.Space.Bounds.Min.Times(-1)).Length()
	c, half := t.Centre, fp.Unfused(0.75*t.Side)+min(p.Limits.Range, across)
	bottom, top := p.Space.Bounds.Min.Z, p.Space.Bounds.Max.Z // a flat layer serves all heights
	if f, isField := t.layer.(*CellField); isField && f.isDeep {
		bottom, top = c.Z-half, c.Z+half
	}
	return declared.Box{Low: [3]float64{c.X - half, c.Y - half, bottom}, High: [3]float64{c.X + half, c.Y + half, top}}
}

// layer is what a grid, a field or a total does with its tiles.
type layer interface {
	// apply applies a change to the state of its tile, and reports whether it succeeded.
	apply(state unsafe.Pointer, ch *Change) bool
	patch(s *shared, state unsafe.Pointer, p *Patch)
	// addresses returns the memory that a change of a cell uses, for prefetching; 0 is none.
	addresses(state unsafe.Pointer, cell uint16) (uintptr, uintptr)
	// describe says what a change of a cell does, as a phrase for a trace.
	describe(cell Cell, ch *Change) string
	// shape describes what gives the states of the tiles their meaning.
	shape() string
	// declaration describes the layer in checkpoints, so its texts must never change.
	declaration() declared.Layer
}

// Change is a write to one cell of a tile.
type Change struct {
	// Visible is the time from which handlers see it.
	Visible Time
	// Source is the entity whose lot orders the change among those of the same time.
	Source EntityID
	// Ticket identifies a claim, and is 0 in other changes.
	Ticket uint64
	Value  [2]uint64
	Tile   uint32
	// Cell is the index of the cell within the tile.
	Cell uint16
	Op   uint8
	// Kind is the kind of an occupant of a grid.
	Kind uint8
}

// The values of Change.Op.
const (
	opSet uint8 = iota
	opAdd
	opTake
	opEnter
	opTryEnter
	opReserve
	opLeave
	// opVacate is opLeave on a grid with one entity per cell. It precedes the other changes of its
	// time, so that an entity can follow another.
	opVacate
	opShow
	// opAddList stands for the additions in an addList.
	opAddList
)

// Patch is a write to a whole tile. It precedes the changes of the same time, and the order among
// patches does not matter.
type Patch struct {
	// Visible is the time from which handlers see it.
	Visible Time
	Tile    uint32
	// Words may still change until Context.Seal.
	Words []uint64
	// Shared is set by the engine if it keeps Words anywhere else. Otherwise the tile may take them
	// over. A field's tile then leaves in Words the memory that it no longer needs, or nil.
	Shared bool
}

// shared is the part of a Context that concerns steps, layers and claims.
type shared struct {
	prog *Program
	// engine is Context.eng without the wrappers of an audit or a restriction.
	engine Engine
	// tiles holds the state of each tile, or nil if the region has no copy.
	tiles []unsafe.Pointer
	// writable holds the states that a handler may change in place, without telling the engine.
	writable  []unsafe.Pointer
	lookahead Duration
	// period is that of each axis of the space, or infinite.
	period Vec

	// marked holds tickets of time markedAt: those of the changes that failed, which are usually
	// the fewer, and those of the claims on entities that were granted.
	marked   idmap.Map
	markedAt Time
	// reserved is the cell that the claim being answered has won, while hasReserved is set.
	reserved    Cell
	hasReserved bool
	// displaced is the entity whose child has taken its cell, until it leaves that. displacedCheck
	// fails the run if it does not.
	displaced      EntityID
	displacedCheck Ref
	// grownUntil caches Steps.growthTime of the time grownAt.
	grownAt, grownUntil Time
	place               knownPlace
	// grid is the grid if any kind occupies it, or nil.
	grid occupancy
	// besideGrid is CellField.besideGrid of the field that was read last.
	besideGrid int
	// own caches the entity on the grid that last handled an event.
	own occupier
	// shown is the value with which the current entity last appeared on the grid.
	shown [2]uint64
	// awaitsMove is set if the handler of an occupant has called MoveIfEmpty, with InBatches.
	awaitsMove bool
	// left is the cell that an entity has left last. It only saves a search.
	left Cell
	// removed is the entity that last called Remove, in a model with groups.
	removed EntityID
	// partials holds, by total, what was added since the last Seal.
	partials []partial
	// adding holds, by tile, the additions of the last handler that has acted for agents.
	adding []adding
	// listsMade counts the lists of additions, and lists holds those that are about to be applied.
	listsMade uint64
	lists     map[uint64]*addList
	// overdrafts holds the additions being applied that have taken a cell below 0.
	overdrafts []overdraft
	// warn tells the engine of each new firstOverdraft. It may be nil.
	warn           func(declared.Overdraft)
	firstOverdraft declared.Overdraft

	// The rest is memory for reuse.
	change     Change
	large      Body
	encoded    []byte
	conditions [4]Condition
	lines      []uintptr
	found      unsafe.Pointer
	ordering   ordering
	window     *Window
	window3    *Window3
	// spare holds memory for the values of tiles, and made counts how much has been allocated.
	spare  [][]float64
	made   int
	memory hugepages.Arena
}

// Bind prepares the context for a program, and returns the table of tiles by number. The engine
// keeps in it the state of each tile that the region holds.
func (c *Context) Bind(p *Program) (tiles []unsafe.Pointer) {
	*c.shared = shared{
		prog: p, engine: c.eng, lookahead: p.Limits.Lookahead, period: p.Space.period(), partials: make([]partial, p.totals),
		tiles: make([]unsafe.Pointer, len(p.Tiles)), writable: make([]unsafe.Pointer, len(p.Tiles)),
	}
	for _, k := range p.Kinds {
		if k.grid != nil {
			c.shared.grid = k.grid
		}
	}
	return c.shared.tiles
}

// Protect makes the next immediate write to each tile call Engine.TouchTile.
func (c *Context) Protect() { clear(c.shared.writable) }

// Seal makes the context let go of what the engine has been given or has given it: the words of
// patches, and the results of Engine.Self. The engine calls it before each time slice.
func (c *Context) Seal() {
	clear(c.shared.partials)
	c.shared.own.id = 0
}

// Occupies gives the context what Engine.Self would return, to save it the call. The entity
// that handles the event must be on the grid.
func (c *Context) Occupies(kind uint16, state unsafe.Pointer, place *Vec) {
	own := &c.shared.own
	own.id = c.self
	own.kind = kind
	own.state = state
	own.place = place
}

// Expect prefetches the cells that entities on the grid are likely to use soon, given their places.
func (c *Context) Expect(places []*Vec) { c.shared.grid.expect(c.shared, places) }

// ExpectAnew makes Expect forget which field the entities have read, when others take their turns.
func (c *Context) ExpectAnew() { c.shared.besideGrid = 0 }

// tile returns the state of a tile for reading.
func (s *shared) tile(i uint32) unsafe.Pointer {
	p := s.tiles[i]
	if p == nil {
		s.engine.MissTile(i)
	}
	return p
}

// touch returns the state of a tile for an immediate write.
func (s *shared) touch(i uint32) unsafe.Pointer {
	s.engine.TouchTile(i)
	return s.tiles[i]
}

// write makes the change in s.change, and reports whether it has succeeded already. direct lets
// later handlers write to the tile in place.
func (c *Context) write(direct bool) bool {
	s := c.shared
	ch := &s.change
	if s.prog.audit != nil {
		c.auditChange(ch)
		direct = false
	}
	if ch.Visible > c.now {
		s.engine.Change(ch)
		return false
	}
	state := s.touch(ch.Tile)
	if direct {
		s.writable[ch.Tile] = state
	}
	return s.prog.Tiles[ch.Tile].layer.apply(state, ch)
}

// Apply applies writes that become visible at time t to the tiles, which the region must hold. The
// changes of that time to one tile must come in one call, and not before its patches. Those of one
// source must be in the order in which they were made.
func (c *Context) Apply(t Time, patches []Patch, changes []Change) {
	s := c.shared
	tiles := s.prog.Tiles
	for i := range patches {
		p := &patches[i]
		tiles[p.Tile].layer.patch(s, s.tiles[p.Tile], p)
	}
	if len(changes) == 0 {
		return
	}
	memory := &s.ordering
	if len(changes) > fewChanges {
		memory = s.prog.orderings.Get().(*ordering)
		defer s.prog.orderings.Put(memory)
	}
	entries := s.order(t, changes, memory)
	for i := range changes {
		if ch := &changes[i]; ch.Op == opVacate {
			// It is applied again in its turn, in case the entity has entered the cell by then.
			tiles[ch.Tile].layer.apply(s.tiles[ch.Tile], ch)
		}
	}
	for _, e := range entries {
		ch := &changes[e.Value]
		switch {
		case ch.Op == opAddList:
			s.applyList(ch)
		case tiles[ch.Tile].layer.apply(s.tiles[ch.Tile], ch):
		case ch.Ticket != 0:
			s.mark(ch.Ticket, t)
		case ch.Op == opAdd:
			s.suspect(spot{ch.Tile, ch.Cell}, math.Float64frombits(ch.Value[0]))
		}
	}
	s.reportOverdrafts(t)
}

// ordering is the memory with which Apply puts changes in order.
type ordering struct {
	entries []lots.Entry
	lines   []uintptr
	sorter  *lots.Sorter
}

// fewChanges is the most changes that a region orders in memory of its own. For more it borrows
// memory, since there may be far more regions than workers.
const fewChanges = 128

// order returns the indexes of changes of time t in the order of their lots, and prefetches their
// cells.
func (s *shared) order(t Time, changes []Change, memory *ordering) []lots.Entry {
	tiles, seed := s.prog.Tiles, s.prog.LotSeed(t)
	list := slices.Grow(memory.entries[:0], len(changes))[:len(changes)]
	lines := slices.Grow(memory.lines[:0], 2*len(changes))[:2*len(changes)]
	for i := range changes {
		ch := &changes[i]
		list[i] = lots.Entry{Lot: lots.Draw(seed, uint64(ch.Source)), Value: uint64(i)}
		lines[2*i], lines[2*i+1] = tiles[ch.Tile].layer.addresses(s.tiles[ch.Tile], ch.Cell)
	}
	prefetch.Lines(lines)
	if memory.sorter == nil {
		memory.sorter = new(lots.Sorter)
	}
	memory.entries, memory.lines = memory.sorter.Sort(list), lines
	return memory.entries
}

// Valid reports whether a decoded change can be applied to the program's tiles.
func (ch *Change) Valid(p *Program) bool {
	return int(ch.Tile) < len(p.Tiles) && ch.Cell < tileCells && ch.Op <= opAddList && int(ch.Kind) < len(p.Kinds)
}

// settleTiles adds the entities of the tiles.
func (b *Builder) settleTiles() {
	p := b.prog
	p.FirstTile = EntityID(len(p.EntityKind) + 1)
	if len(p.Tiles) > 0 {
		p.orderings = &sync.Pool{New: func() any { return new(ordering) }}
	}
	for i := range p.Tiles {
		t := &p.Tiles[i]
		if t.Side == 0 {
			t.Centre = p.Space.Bounds.Min
		}
		p.EntityKind, p.EntityState = append(p.EntityKind, t.Kind), append(p.EntityState, t.state)
		if p.Space.Kind != NoSpace {
			p.EntityPos = append(p.EntityPos, t.Centre)
		}
		b.SetWeight(p.FirstTile+EntityID(i), float64(t.weight))
	}
}

// eachFinalTile yields the tiles of one kind at the end of a run.
func eachFinalTile(f *Final, kind uint16, yield func(t *Tile, state unsafe.Pointer)) {
	p := f.Program
	f.sent()(func(id EntityID, k uint16, state unsafe.Pointer) bool {
		if k == kind {
			yield(&p.Tiles[id-p.FirstTile], state)
		}
		return true
	})
}

// auditChange adds a change to the account of the handler, if that is audited.
func (c *Context) auditChange(ch *Change) {
	if a, ok := c.eng.(*auditor); ok {
		t := &a.prog.Tiles[ch.Tile]
		a.put(entryShared, 0, fmt.Append(a.words(), t.layer.describe(t.cell(ch.Cell), ch)))
	}
}

// DefersWrites reports whether the model may call Engine.Change or Engine.Patch.
func (p *Program) DefersWrites() bool {
	return len(p.Tiles) > 0 && (p.Limits.Lookahead > 0 || p.hasStencils)
}

// Layers describes the steps and each layer of the program, one line each. A checkpoint fits only a
// program with the same lines.
func (p *Program) Layers() (lines []string) {
	if s := &p.Steps; s.Every > 0 {
		lines = append(lines, fmt.Sprintf("steps of %v, %s", s.Every, s.Activation))
	}
	for i, t := range p.Tiles {
		if i == 0 || t.layer != p.Tiles[i-1].layer {
			lines = append(lines, t.layer.shape())
		}
	}
	return lines
}
