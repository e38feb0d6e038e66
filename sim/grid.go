package sim

import (
	"fmt"
	"reflect"
	"sync/atomic"
	"unsafe"

	"github.com/simnode/simnode/internal/base/hugepages"
	"github.com/simnode/simnode/internal/base/prefetch"
	"github.com/simnode/simnode/sim/internal/codec"
)

// Capacity says how many entities a cell of a grid can hold.
type Capacity uint8

// The capacities of a cell.
const (
	ManyPerCell Capacity = iota
	OnePerCell
)

// MaxGridValue is the size in bytes of the largest value that an entity can show on a grid.
const MaxGridValue = 16

// Grid is a lattice whose cells entities occupy. Each shows its neighbours a value of type A.
//
// An entity's own cell changes at once when it moves. Others see the move, and a new value, one
// lookahead later.
type Grid[A comparable] struct {
	tiling
	answering
	b      *Builder
	single bool
	// perSize is the reciprocal of the size of a cell.
	perSize float64
	// kinds are those that occupy the grid.
	kinds KindSet
	// show holds, by kind, the function that gives an entity's value, or nil.
	show [maxKinds]func(state unsafe.Pointer) A
	// padded lists the memory ranges that hold data. It is nil if A has no padding.
	padded *codec.Codec
	// check is the event that fails the run if an entity has not got the cell that it moved to.
	check uint16
	// moveIfWon is the event that answers the claim of MoveIfEmpty.
	moveIfWon uint16
	// unscattered lists in random order the cells that Scatter has not used, or is nil.
	unscattered []Cell
	// absent is the value of SetAbsent, if hasAbsent is set.
	absent    A
	hasAbsent bool
	// masks holds, by outline and radius, those of the neighbourhoods that Count has used.
	masks [outlines][maskedRadii]atomic.Pointer[cellMask]
}

// Occupant is an entity on a grid, as others see it.
type Occupant[A any] struct {
	ID   EntityID
	Cell Cell
	// Kind is the number of its kind; Kind.Number gives that of a Kind.
	Kind  uint16
	Value A
}

// occupancy is a Grid of any type of value.
type occupancy interface {
	// arrive puts a spawned entity on the cell at pos.
	arrive(c *Context, id EntityID, kind uint16, pos Vec, state unsafe.Pointer)
	// expect prefetches the cells around those at places.
	expect(s *shared, places []*Vec)
	tiles() *tiling
	// shows reports whether the values of a kind depend on its states.
	shows(kind uint16) bool
	// snap returns the centre of the cell at pos.
	snap(c *Context, pos Vec) Vec
}

// DefineGrid declares the model's grid; a model has at most one. A is plain data of at most
// MaxGridValue bytes, or None. If there is no space yet, the lattice becomes the space.
func DefineGrid[A comparable](b *Builder, name string, l Lattice, capacity Capacity) *Grid[A] {
	g := &Grid[A]{b: b, single: capacity == OnePerCell}
	if b.hasGrid {
		b.faultf("grid %s: a model has at most one grid", name)
	}
	b.hasGrid = true
	if b.mustBePlain("the value of grid "+name, *new(A)); unsafe.Sizeof(*new(A)) > MaxGridValue {
		b.faultf("the value of grid %s, a %T: at most %d bytes", name, *new(A), MaxGridValue)
	}
	g.padded = codec.Padded[A]()
	var memory hugepages.Arena
	g.tiling = newTiling(b, "grid", name, "a tile of the grid", l, g, func() gridTile[A] { return allocate[gridCells[A]](&memory).tile() })
	g.perSize = 1 / g.Size
	b.prog.Kinds[g.kind].Style.Hidden = true
	g.answering = newAnswering(b, name)
	g.decide = g.decideClaim
	g.check = b.defineEvent(name+"-check", answerClass, reflect.TypeFor[request]())
	g.moveIfWon = b.defineEvent(name+"-move", answerClass, reflect.TypeFor[request]())
	b.later = append(b.later, g.settle)
	return g
}

// Occupy makes every entity of kind k occupy the cell in which it is added or spawned, until it is
// removed. Its position is the centre of its cell, and it cannot publish. Others see show of its
// state, as each of its handlers leaves it; show may be nil.
func Occupy[A comparable, S any](g *Grid[A], k Kind[S], show func(s *S) A) {
	info := g.b.prog.Kinds[k.id]
	if info.grid != nil {
		g.b.faultf("kind %s occupies %s twice", info.Name, g.what)
	}
	info.grid, info.Leave = g, g.leaveAtRemoval
	g.kinds |= k.Set()
	if show != nil {
		g.show[k.id%maxKinds] = *(*func(unsafe.Pointer) A)(unsafe.Pointer(&show))
	}
}

// Scatter adds n entities of kind k in cells drawn from r, and gives the one with index i, from 0,
// the state state(i). With OnePerCell, the entities of all calls get different cells.
func Scatter[A comparable, S any](g *Grid[A], k Kind[S], r *Rand, n int, state func(i int) S) {
	if !g.single {
		for i := range n {
			Add(k, g.Centre(g.Random(r)), state(i))
		}
		return
	}
	if g.unscattered == nil {
		g.unscattered = g.Shuffled(r)
	}
	if n > len(g.unscattered) {
		g.b.errorf("%d entities of kind %s do not fit into the %d empty cells of %s: add fewer, or enlarge the grid",
			n, g.b.prog.Kinds[k.id].Name, len(g.unscattered), g.what)
		return
	}
	for i := range n {
		Add(k, g.Centre(g.unscattered[0]), state(i))
		g.unscattered = g.unscattered[1:]
	}
}

// settle puts the entities of the scenario on the grid, and makes their handlers show new values.
func (g *Grid[A]) settle() {
	b, p := g.b, g.b.prog
	if p.Limits.Speed > 0 {
		b.faultf("%s: entities on a grid may move anywhere, so the model cannot declare Limits.Speed", g.what)
	}
	values := g.leftOutValues()
	for i, kind := range p.EntityKind {
		if g.kinds>>kind&1 == 0 {
			continue
		}
		id, cell := EntityID(i+1), g.CellAt(p.EntityPos[i])
		if !g.inside(cell) {
			b.errorf("entity %d of kind %s at %v: %s", id, p.Kinds[kind].Name, p.EntityPos[i], g.outside(cell, g.what))
			return
		}
		p.EntityPos[i] = g.centre(cell, g.Size)
		var v A
		if p.HasState(id) {
			v = g.value(kind, p.Kinds[kind].initial.At(p.EntityState[i]))
		} else if values != nil {
			v = values[i]
		}
		if g.isAbsent(v) {
			continue
		}
		tile, at := g.locate(cell)
		t := (*gridTile[A])(b.initial(tile))
		if g.single && t.tags[at] != 0 {
			b.errorf("entities %d and %d are both added in cell %v of %s, which holds one entity per cell: "+
				"add them with Scatter, or take their cells from Shuffled", t.links[at].id, id, cell, g.what)
			return
		}
		t.add(at, id, kind, v)
	}
	for kind, k := range p.Kinds {
		if show := g.show[kind]; show != nil {
			for event, h := range k.Handlers {
				k.Handlers[event] = g.showing(h, show)
			}
			k.Start = g.showing(k.Start, show)
		}
	}
	for i, h := range p.Fork.Handlers {
		if show := g.show[h.Kind]; show != nil {
			p.Fork.Handlers[i].Run = g.keepingValue(h.Run, show)
		}
	}
	g.settleAbsence()
	g.settleBatches()
	b.handleInAllKinds(g.check, g.checkEntry)
	b.handleInAllKinds(g.moveIfWon, g.answerMove)
	g.unscattered = nil
}

// leftOutValues returns, by ID - 1, the values of the entities whose states were left out, or nil
// if none of those shows any.
func (g *Grid[A]) leftOutValues() []A {
	p := g.b.prog
	var kinds KindSet
	for kind := range p.Kinds {
		if g.shows(uint16(kind)) {
			kinds |= p.lacking & (1 << kind)
		}
	}
	if kinds == 0 {
		return nil
	}
	values := make([]A, len(p.EntityKind))
	err := p.revisit(kinds, func(id EntityID, kind uint16, state unsafe.Pointer) {
		if int(id) <= len(values) {
			values[id-1] = g.value(kind, state)
		}
	})
	if err != nil {
		g.b.errorf("%s: %w", g.what, err)
	}
	return values
}

func (g *Grid[A]) shows(kind uint16) bool { return g.show[kind%maxKinds] != nil }

func (g *Grid[A]) value(kind uint16, state unsafe.Pointer) (v A) {
	if show := g.show[kind%maxKinds]; show != nil {
		v = show(state)
	}
	return v
}

// showing returns a handler that calls h, and then updates the entity's value if that has changed.
func (g *Grid[A]) showing(h Handler, show func(unsafe.Pointer) A) Handler {
	if h == nil {
		return nil
	}
	return func(c *Context, state unsafe.Pointer, m *Message) {
		shown := (*A)(unsafe.Pointer(&c.shared.shown))
		*shown = show(state)
		h(c, state, m)
		if v := show(state); v != *shown {
			g.update(c, *shown, v)
		}
	}
}

// update changes the entity's value in its own cell.
func (g *Grid[A]) update(c *Context, was, v A) {
	own := g.self(c)
	cell := g.cellOf(own.place)
	if g.isAbsent(was) || g.isAbsent(v) {
		g.relocate(c, cell, cell, was, v)
	} else {
		g.write(c, opShow, cell, c.self, own.kind, v, 0)
	}
}

// keepingValue returns a handler of a fork that calls h, and fails if that changes the entity's
// value: a fork cannot write to the grid.
func (g *Grid[A]) keepingValue(h func(*Context, unsafe.Pointer), show func(unsafe.Pointer) A) func(*Context, unsafe.Pointer) {
	return func(c *Context, state unsafe.Pointer) {
		was := show(state)
		h(c, state)
		if v := show(state); v != was && v == v {
			panic(breach("the entity's value on %s would change from %v to %v", g.what, was, v))
		}
	}
}

// cellOf returns the cell whose centre is at place.
func (g *Grid[A]) cellOf(place *Vec) Cell {
	return Cell{int((place.X - g.Origin.X) * g.perSize), int((place.Y - g.Origin.Y) * g.perSize)}
}

// occupier is an entity on the grid, as Engine.Self or Context.Occupies gave it.
type occupier struct {
	id    EntityID
	kind  uint16
	state unsafe.Pointer
	place *Vec
}

// self returns the entity that handles the event, which must be on the grid.
func (g *Grid[A]) self(c *Context) *occupier {
	if c.shared.own.id != c.self {
		g.findSelf(c)
	}
	return &c.shared.own
}

func (g *Grid[A]) findSelf(c *Context) {
	kind, state, place := c.shared.engine.Self()
	if g.kinds>>(kind%maxKinds)&1 == 0 {
		panic(breach("kind %s is not on %s: declare it with Occupy", c.shared.prog.Kinds[kind].Name, g.what))
	}
	c.Occupies(kind, state, place)
}

// looking is self for an entity that asks where it is, or what is around it.
func (g *Grid[A]) looking(c *Context) *occupier {
	if c.shared.own.id != c.self || c.shared.awaitsMove {
		g.findLooking(c)
	}
	return &c.shared.own
}

func (g *Grid[A]) findLooking(c *Context) {
	g.findSelf(c)
	if c.shared.awaitsMove {
		panic(breach("with the activation %s, MoveIfEmpty moves the entity only after its handler, which would thus act on its "+
			"old cell: Claim the cell instead, and Move and act in the handler of OnAnswer", InBatches))
	}
}

// Cell returns the entity's own cell.
func (g *Grid[A]) Cell(c *Context) Cell { return g.cellOf(g.looking(c).place) }

// Move moves the entity to a cell. With OnePerCell, the run fails if the cell is taken when the
// move becomes visible; where entities may want the same cell, use Claim first.
func (g *Grid[A]) Move(c *Context, to Cell) {
	// The usual case has no value to show, and goes to another cell of the same writable tile.
	s := c.shared
	if own := &s.own; unsafe.Sizeof(*new(A)) == 0 && own.id == c.self && !g.single && g.inside(to) {
		from := g.cellOf(own.place)
		tile, j := g.locate(to)
		if t := (*gridTile[A])(s.writable[tile]); t != nil && uint((from.X^to.X)|(from.Y^to.Y))-1 < tileSide-1 {
			*own.place = g.centre(to, g.Size)
			_, i := g.locate(from)
			alone := t.tags[i]&continued == 0
			if t.add(j, own.id, own.kind, *new(A)); alone {
				t.tags[i] = 0
				t.taken--
			} else {
				t.removePresent(i, own.id)
			}
			return
		}
	}
	own := g.self(c)
	if !g.inside(to) {
		to = g.wrap(to, g.what)
	}
	v, from := g.value(own.kind, own.state), g.cellOf(own.place)
	tile, i := g.locate(from)
	there, j := g.locate(to)
	shown, was := (*A)(unsafe.Pointer(&s.shown)), v
	if g.shows(own.kind) {
		was = *shown
	}
	isOrWasAbsent := g.isAbsent(was) || g.isAbsent(v)
	if tile == there && i == j && !isOrWasAbsent {
		return
	}
	*own.place = g.centre(to, g.Size)
	*shown = v
	if t := (*gridTile[A])(s.writable[tile]); t != nil && tile == there && !g.single && !isOrWasAbsent {
		t.removePresent(i, own.id)
		t.add(j, own.id, own.kind, v)
		return
	}
	g.relocate(c, from, to, was, v)
}

func (g *Grid[A]) leave(c *Context, from Cell) {
	s := c.shared
	s.left = from
	tile, i := g.locate(from)
	if s.displaced == c.self {
		s.displaced = 0
		c.Cancel(s.displacedCheck)
	} else if t := s.writable[tile]; t != nil {
		(*gridTile[A])(t).removePresent(i, c.self)
	} else if g.single {
		g.write(c, opVacate, from, c.self, 0, *new(A), 0)
	} else {
		g.write(c, opLeave, from, c.self, 0, *new(A), 0)
	}
}

func (g *Grid[A]) leaveAtRemoval(c *Context) {
	if own := g.self(c); !g.hasAbsent || g.value(own.kind, own.state) != g.absent {
		g.leave(c, g.cellOf(own.place))
	}
}

func (g *Grid[A]) enter(c *Context, to Cell, id EntityID, kind uint16, v A) {
	s := c.shared
	tile, i := g.locate(to)
	if t := (*gridTile[A])(s.writable[tile]); t != nil && (!g.single || t.tags[i] == 0) {
		t.add(i, id, kind, v)
		return
	}
	switch {
	case !g.single:
		g.write(c, opEnter, to, id, kind, v, 0)
	case s.hasReserved && s.reserved == to:
		s.hasReserved = false
		g.write(c, opEnter, to, id, kind, v, 0)
	case s.lookahead == 0:
		if t := (*gridTile[A])(s.tile(tile)); t.tags[i] != 0 && t.links[i].id == c.self {
			g.displace(c, to)
		}
		if !g.write(c, opTryEnter, to, id, kind, v, 0) {
			g.refuse(c, to)
		}
	default:
		s.tile(tile) // the region must hold it to learn the outcome
		seq := c.post(id, s.lookahead, MakeKey(answerClass, c.self), g.check, request{X: int32(to.X), Y: int32(to.Y)}.body(open))
		g.write(c, opTryEnter, to, id, kind, v, ticket(c.self, seq))
	}
}

// displace makes room for a child in its parent's cell, with lookahead 0. The run fails unless the
// parent then moves or is removed, as it would with any other lookahead.
func (g *Grid[A]) displace(c *Context, cell Cell) {
	g.leave(c, cell)
	check := c.eng.Schedule(0, g.check, answerClass, request{X: int32(cell.X), Y: int32(cell.Y)}.body(lost))
	c.shared.displaced, c.shared.displacedCheck = c.self, check
}

func (g *Grid[A]) checkEntry(c *Context, _ unsafe.Pointer, m *Message) {
	r := (*request)(unsafe.Pointer(&m.Body))
	cell := Cell{int(r.X), int(r.Y)}
	if m.Body.D%(1<<verdictBits) == lost || !g.succeeded(c, cell, answeredTicket(m.Source(), m)) {
		g.refuse(c, cell)
	}
}

func (g *Grid[A]) refuse(c *Context, cell Cell) {
	by := "another entity's claim"
	if list := g.In(c, cell, AnyKind); len(list) > 0 {
		by = fmt.Sprint("entity ", list[0].ID)
	}
	remedy := "use MoveIfEmpty, or Claim the cell and move or spawn there only if Answer.Won is true"
	if g.hasAbsent {
		remedy += "; an absent entity needs such a Claim to come back, and must stay absent until it has won"
	}
	panic(breach("cell %v of %s is taken by %s, and can hold only one entity: %s", cell, g.what, by, remedy))
}

// succeeded reports whether the change with a ticket succeeded just now.
func (t *tiling) succeeded(c *Context, cell Cell, ticket uint64) bool {
	tile, _ := t.locate(cell)
	c.shared.tile(tile) // the entity may have migrated since it made the change
	return !c.shared.isMarked(ticket, c.now)
}

func (g *Grid[A]) snap(c *Context, pos Vec) Vec {
	if own := &c.shared.own; own.id == c.self && pos == *own.place {
		return pos
	}
	return g.centre(g.own(g.CellAt(pos), g.what), g.Size)
}

func (g *Grid[A]) expect(s *shared, places []*Vec) {
	lines := s.lines[:0]
	for _, place := range places {
		tile, i := g.locate(g.cellOf(place))
		t := (*gridTile[A])(s.tiles[tile])
		if t == nil {
			continue
		}
		if g.single && unsafe.Sizeof(*new(A)) > 0 {
			at, row := address(t.values, i), tileSide*unsafe.Sizeof(*new(A))
			lines = append(lines, at-2*row, at-row, at, at+row, at+2*row)
		} else {
			lines = appendRows(lines, t.tags, i)
			if s.lookahead == 0 { // a move takes effect at once
				lines = appendRows(lines, t.links, i)
			}
		}
		if s.besideGrid == 0 {
			continue
		}
		if f := (*fieldTile)(s.tiles[int(tile)+s.besideGrid]); f != nil {
			lines = appendRows(lines, f.Values, i)
			if f.Since != nil {
				lines = appendRows(lines, f.Since, i)
			}
		}
	}
	prefetch.Lines(lines)
	s.lines = lines
}

// appendRows appends the addresses of cell i of a tile and of the cells below and above it. Any
// address may be prefetched, so the edges of the tile need no care.
func appendRows[T any](lines []uintptr, cells []T, i uint16) []uintptr {
	at, row := address(cells, i), tileSide*unsafe.Sizeof(cells[0])
	return append(lines, at-row, at, at+row)
}

func address[T any](cells []T, i uint16) uintptr {
	return uintptr(unsafe.Pointer(unsafe.SliceData(cells))) + uintptr(i)*unsafe.Sizeof(cells[0])
}

func (g *Grid[A]) arrive(c *Context, id EntityID, kind uint16, pos Vec, state unsafe.Pointer) {
	if v := g.value(kind, state); !g.isAbsent(v) {
		g.enter(c, g.cellOf(&pos), id, kind, v)
	}
}

func (g *Grid[A]) write(c *Context, op uint8, cell Cell, id EntityID, kind uint16, v A, ticket uint64) bool {
	ch := &c.shared.change
	ch.Visible = c.now.Add(c.shared.lookahead)
	ch.Source = id
	ch.Ticket = ticket
	ch.Value = [2]uint64{}
	ch.Op = op
	ch.Kind = uint8(kind)
	ch.Tile, ch.Cell = g.locate(cell)
	codec.PutPlain(unsafe.Pointer(&ch.Value), &v, g.padded)
	return c.write(true)
}

// Each calls yield for every entity on the grid at the end of the run, but not for absent ones.
func (g *Grid[A]) Each(f *Final, yield func(o Occupant[A])) {
	var list []Occupant[A]
	eachFinalTile(f, g.kind, func(t *Tile, state unsafe.Pointer) {
		for i := uint16(0); i < tileCells; i += tileSide {
			list = (*gridTile[A])(state).collectRow(list[:0], i, tileSide, t.cell(i), AnyKind, 0)
			for _, o := range list {
				yield(o)
			}
		}
	})
}

func (g *Grid[A]) apply(state unsafe.Pointer, ch *Change) bool {
	t, v := (*gridTile[A])(state), *(*A)(unsafe.Pointer(&ch.Value))
	switch ch.Op {
	case opLeave, opVacate:
		t.remove(ch.Cell, ch.Source)
	case opShow:
		t.show(ch.Cell, ch.Source, v)
	case opReserve:
		return t.reserve(ch.Cell, ch.Visible, ch.Visible.Add(g.b.prog.Limits.Lookahead))
	case opTryEnter:
		if !t.isFree(ch.Cell, ch.Visible) {
			return false
		}
		fallthrough
	case opEnter:
		t.add(ch.Cell, ch.Source, uint16(ch.Kind), v)
	}
	return true
}

func (g *Grid[A]) patch(*shared, unsafe.Pointer, *Patch) {}

func (g *Grid[A]) addresses(state unsafe.Pointer, cell uint16) (uintptr, uintptr) {
	t := (*gridTile[A])(state)
	return address(t.tags, cell), address(t.links, cell)
}

func (g *Grid[A]) shape() string {
	return fmt.Sprintf("%s %+v (one per cell: %t, kinds %b, values %T)", g.what, g.Lattice, g.single, g.kinds, *new(A)) + g.absentText()
}

func (g *Grid[A]) describe(cell Cell, ch *Change) string {
	v := *(*A)(unsafe.Pointer(&ch.Value))
	switch ch.Op {
	case opLeave, opVacate:
		return fmt.Sprintf("leaves cell %v of %s", cell, g.what)
	case opShow:
		return fmt.Sprintf("shows %+v in cell %v of %s", v, cell, g.what)
	case opReserve:
		return fmt.Sprintf("claims cell %v of %s", cell, g.what)
	}
	return fmt.Sprintf("puts entity %d into cell %v of %s, showing %+v", ch.Source, cell, g.what, v)
}
