package platform

import (
	"math"
	"reflect"
	"slices"
	"unsafe"

	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// This file compiles what scripts ask about another platform without a sensor. Such a glance needs
// a range that covers the whole space, unless a condition compares a distance with a bound.

func contactType() reflect.Type { return reflect.TypeFor[Contact]() }

func (s *scope) glance() *derived {
	s.compiler.noteInput(settingInput{name: "another platform", drifts: true})
	g := &derived{math.Inf(1), s.at.Path()}
	s.template.glances = append(s.template.glances, g)
	return g
}

// contact compiles the Contact of a platform that must exist.
func (s *scope) contact(of *script.Expr, at script.Place) script.Memory {
	s.glance()
	memory := s.compiler.scripts.Reserve(int(contactType().Size() / 8))
	return func(f *script.Frame) unsafe.Pointer {
		p, id := platformOf(f), of.Handle(f)
		seen, ok := p.seeAny(sim.EntityID(id))
		if !ok {
			at.Fail(f, "platform %s cannot be seen: it was removed, is hidden, or is less than one lookahead old; "+
				"test it with exists(...) first",
				p.world.handleText(platformName, id))
		}
		*(*Contact)(memory(f)) = p.Contact(&seen)
		return memory(f)
	}
}

// fixture returns the place of a named platform that has no mover, or nil.
func (s *scope) fixture(of *script.Expr) *script.Expr {
	s.usesPositionOf(of)
	if !of.Const {
		return nil
	}
	n := s.compiler.world.named[sim.EntityID(of.Handle(nil))]
	if n == nil || n.template.canMove() {
		return nil
	}
	return script.ConstantPosition(n.motion.From)
}

func (t *template) canMove() bool {
	return t.moves || slices.ContainsFunc(t.slots, func(s *Slot) bool { return s.part.Role == MoverRole })
}

func (s *scope) positionOf(of *script.Expr, at script.Place) *script.Expr {
	if place := s.fixture(of); place != nil {
		return place
	}
	contact := s.contact(of, at)
	return &script.Expr{Type: positionType(), Drifts: true, Vec: func(f *script.Frame) sim.Vec {
		return (*Contact)(contact(f)).Position
	}}
}

func (s *scope) exists(c *script.Call) *script.Expr {
	c.Takes("platform")
	s.glance()
	arg := c.Arg("platform", platformType())
	of := arg.Handle
	return &script.Expr{Type: boolType(), Drifts: true, Bool: func(f *script.Frame) bool {
		_, ok := platformOf(f).seeAny(sim.EntityID(of(f)))
		return ok
	}}
}

// end is one end of a distance.
type end struct {
	expr *script.Expr
	// motion gives how it moves, and false if it is a platform that cannot be seen.
	motion func(*script.Frame) (sim.Motion, bool)
	// glance is set for another platform.
	glance *derived
}

func (s *scope) end(e *script.Expr) end {
	switch {
	case s.compiler.ownPositions[e]:
		return end{expr: e, motion: func(f *script.Frame) (sim.Motion, bool) {
			return platformOf(f).core.Motion, true
		}}
	case e.Type != platformType():
		return end{expr: e, motion: func(f *script.Frame) (sim.Motion, bool) {
			return sim.At(e.Vec(f)), true
		}}
	case s.fixture(e) != nil:
		return s.end(s.fixture(e))
	}
	return end{e, func(f *script.Frame) (sim.Motion, bool) {
		seen, ok := platformOf(f).seeAny(sim.EntityID(e.Handle(f)))
		if !ok {
			return sim.Motion{}, false
		}
		return *seen.Motion, true
	}, s.glance()}
}

func (s *scope) distance(call *script.Call) *script.Expr {
	call.Takes("to", "other")
	s.usesPositionUnless(call, "other")
	c := s.compiler
	w := c.world
	arg := func(name string) end {
		e := call.Any(name, positionType())
		if e.Type != platformType() {
			e = call.As(name, e, positionType())
		}
		return s.end(e)
	}
	a, b := s.end(c.ownPosition()), arg("to")
	if call.Has("other") {
		a = arg("other")
	}
	if c.ownPositions[b.expr] {
		a, b = b, a
	}
	if !s.compiler.ownPositions[a.expr] && a.glance == nil && b.glance == nil {
		return distanceBetween(w.space, a.expr, b.expr)
	}
	e := &script.Expr{Type: metresType(), Number: func(f *script.Frame) float64 {
		from, ok := a.motion(f)
		to, also := b.motion(f)
		if !ok || !also {
			return math.Inf(1)
		}
		return w.space.Distance(w.space.Position(from, f.Now), w.space.Position(to, f.Now))
	}}
	e.Within(0, math.Inf(1))
	if c.ownPositions[a.expr] && !b.expr.Drifts {
		e.Cross = func(highest float64) func(*script.Frame, float64) sim.Time {
			return s.crossing(b, highest)
		}
	}
	e.Drifts = a.glance != nil || b.glance != nil
	if e.Drifts && a.expr.OK() && b.expr.OK() {
		return e
	}
	return e.From(a.expr, b.expr)
}

// distanceBetween compiles the distance between two positions. It needs no platform and no time, so
// that it can be computed before the run if both are constant.
func distanceBetween(space *spatial.Space, from, to *script.Expr) *script.Expr {
	e := &script.Expr{Type: metresType(), Number: func(f *script.Frame) float64 {
		return space.Distance(space.Wrap(from.Vec(f)), space.Wrap(to.Vec(f)))
	}}
	return e.Within(0, math.Inf(1)).From(from, to)
}

// crossing compiles the search for the time at which the distance to an end passes a level.
func (s *scope) crossing(to end, highest float64) func(*script.Frame, float64) sim.Time {
	w := s.compiler.world
	var v *watcher
	if to.glance != nil {
		to.glance.value = max(highest, 0)
		v = addWatcher(&watcher{
			template: s.template,
			at:       s.at,
			radius:   max(highest, 0),
			told:     func(*Platform, sim.EntityID) {},
		})
		if to.expr.Const && w.named[sim.EntityID(to.expr.Handle(nil))] != nil {
			v.whom.selection = &selection{
				templates: []string{w.named[sim.EntityID(to.expr.Handle(nil))].template.name},
			}
		}
	}
	return func(f *script.Frame, level float64) sim.Time {
		p, next := platformOf(f), sim.Never
		if m, ok := to.motion(f); ok && level >= 0 && !math.IsInf(level, 1) {
			_, next = p.within(m, level)
		}
		if v != nil {
			next = min(next, v.nextReview(f.Now, p.core.Shown))
		}
		return next
	}
}
