package sim

import "unsafe"

// Claim claims an empty cell of a grid with OnePerCell. The answer comes after one lookahead; see
// OnAnswer. If it is won, the handler of the answer may move to the cell or spawn an entity there.
func (g *Grid[A]) Claim(c *Context, cell Cell) { g.claim(c, g.claimable(cell), g.event) }

// MoveIfEmpty claims a cell like Claim, and moves the entity there if the claim is won. It needs no
// handler for the answer. With OneAfterAnother, it takes effect at once, and otherwise after the
// handler. So with InBatches, the run fails if the handler then asks for its cell or its neighbours.
func (g *Grid[A]) MoveIfEmpty(c *Context, cell Cell) {
	g.self(c)
	cell = g.claimable(cell)
	if c.shared.lookahead > 0 {
		g.claim(c, cell, g.moveIfWon)
		c.shared.awaitsMove = c.shared.prog.Steps.Activation == InBatches
	} else if g.Empty(c, cell) {
		g.Move(c, cell)
	}
}

// settleBatches makes each handler of an occupant begin without shared.awaitsMove.
func (g *Grid[A]) settleBatches() {
	p := g.b.prog
	if !g.single || p.Steps.Activation != InBatches {
		return
	}
	anew := func(h Handler) Handler {
		if h == nil {
			return nil
		}
		return func(c *Context, state unsafe.Pointer, m *Message) {
			c.shared.awaitsMove = false
			h(c, state, m)
		}
	}
	for _, k := range p.Kinds {
		if k.grid == nil {
			continue
		}
		for event, h := range k.Handlers {
			k.Handlers[event] = anew(h)
		}
		k.Start = anew(k.Start)
	}
}

func (g *Grid[A]) claimable(cell Cell) Cell {
	if !g.single {
		panic(breach("a cell of %s can hold many entities, so no claim is needed: move there directly", g.what))
	}
	return g.own(cell, g.what)
}

func (g *Grid[A]) claim(c *Context, cell Cell, answer uint16) {
	d := c.shared.lookahead
	seq := c.post(c.self, d, MakeKey(answerClass, c.self), answer, request{X: int32(cell.X), Y: int32(cell.Y)}.body(open|c.waited(d)))
	if d > 0 {
		g.write(c, opReserve, cell, c.self, 0, *new(A), ticket(c.self, seq))
	}
}

func (g *Grid[A]) answerMove(c *Context, _ unsafe.Pointer, m *Message) {
	r := (*request)(unsafe.Pointer(&m.Body))
	if cell := (Cell{int(r.X), int(r.Y)}); g.decideClaim(c, cell, answeredTicket(c.self, m)) {
		own := g.self(c)
		*(*A)(unsafe.Pointer(&c.shared.shown)) = g.value(own.kind, own.state) // as showing does
		g.Move(c, cell)
	}
	c.shared.hasReserved = false
}

// decideClaim needs no reservation with lookahead 0: the handler runs before anything else.
func (g *Grid[A]) decideClaim(c *Context, cell Cell, ticket uint64) bool {
	s := c.shared
	if s.lookahead == 0 {
		return g.Empty(c, cell)
	}
	s.reserved, s.hasReserved = cell, g.succeeded(c, cell, ticket)
	return s.hasReserved
}
