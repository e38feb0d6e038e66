package sim

import (
	"fmt"
	"unsafe"
)

// Whether an entity is absent follows from its state, so nothing else records it.

// SetAbsent keeps an entity off the grid while it shows v, as for a term in jail. An absent entity
// takes no room, and neither queries nor the live view's map show it. It keeps its position and
// its turns, and may look around and move.
//
// With OnePerCell, the run fails if the entity comes back to a cell that is taken. So let it Claim
// a cell, and change its state and Move there in the handler of the answer.
func (g *Grid[A]) SetAbsent(v A) {
	g.b.mustBeInSetup("SetAbsent")
	switch {
	case g.hasAbsent:
		g.b.faultf("%s: setup calls SetAbsent twice: let one value stand for all absent entities", g.what)
	case unsafe.Sizeof(v) == 0 || v != v:
		g.b.faultf("%s: SetAbsent cannot tell %v from other values: let entities show a bool or an int8", g.what, v)
	}
	g.absent = v
	g.hasAbsent = true
}

func (g *Grid[A]) isAbsent(v A) bool { return g.hasAbsent && v == g.absent }

// settleAbsence tells the engine which entities are absent.
func (g *Grid[A]) settleAbsence() {
	for kind, k := range g.b.prog.Kinds {
		switch show := g.show[kind]; {
		case !g.hasAbsent || k.grid == nil:
		case show != nil:
			k.offGrid = func(state unsafe.Pointer) bool { return show(state) == g.absent }
		case g.isAbsent(*new(A)):
			g.b.faultf("kind %s shows no value on %s, so SetAbsent(%v) would keep it off the grid: "+
				"give Occupy a function for its value", k.Name, g.what, g.absent)
		}
	}
}

// absentText describes the value of SetAbsent, for the shape of the grid. It is empty without one.
func (g *Grid[A]) absentText() string {
	if !g.hasAbsent {
		return ""
	}
	return fmt.Sprintf(", absent at %#v", g.absent)
}

// relocate takes the entity from one cell and value to another. Either value may be absent.
func (g *Grid[A]) relocate(c *Context, from, to Cell, was, v A) {
	if !g.isAbsent(was) {
		g.leave(c, from)
	}
	if !g.isAbsent(v) {
		g.enter(c, to, c.self, c.shared.own.kind, v)
	}
}
