package platform

import (
	"slices"
	"unsafe"

	"github.com/simnode/simnode/sim"
)

// Under the key carries, a platform is only a number in its carrier's state: launching spawns one,
// and coming aboard removes it. Under aboard and room it lives on; see aboard.go.

// cargo is what a template carries of another.
type cargo struct {
	of      Template
	initial int64
	offset  uintptr
	// lives is set unless it is only a number, and room is then the most that fit.
	lives bool
	room  int64
}

func (c cargo) aboard(p *Platform) *int64 {
	return (*int64)(unsafe.Add(unsafe.Pointer(p.core), c.offset))
}

type carrying struct {
	boarded   sim.Event[recovery]
	recovered Signal[recovery]
}

type recovery struct {
	ID       sim.EntityID `param:"id" doc:"the ID of the platform"`
	Template Template     `param:"template" doc:"its template"`
}

func (t *template) cargo(of Template) (cargo, bool) {
	i := slices.IndexFunc(t.carries, func(c cargo) bool { return c.of == of })
	if i < 0 {
		return cargo{}, false
	}
	return t.carries[i], true
}

// Carried reports whether any template carries platforms of a template.
func (w *World) Carried(of Template) bool {
	return slices.ContainsFunc(w.templates, func(t *template) bool {
		_, ok := t.cargo(of)
		return ok
	})
}

// Board asks a carrier to take the platform aboard. If that only counts what it carries, Board
// removes the platform. It reports false if the other does not carry its template.
func (p *Platform) Board(carrier *sim.Seen) bool {
	c, ok := p.world.byKind[carrier.Kind].cargo(p.Template())
	if c.lives {
		p.ask(carrier.ID)
	} else if ok && !p.removed {
		p.world.boarded.Send(p.context, carrier.ID, p.world.lookahead, recovery{p.ID(), p.Template()})
		p.Remove()
	}
	return ok
}
