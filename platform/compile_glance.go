package platform

import (
	"math"
	"reflect"
	"slices"
	"sync"
	"unsafe"

	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// This file compiles what scripts ask about another platform without a sensor. Such a glance needs
// a range that covers the whole space, unless a condition compares a distance with a bound.

func contactType() reflect.Type { return reflect.TypeFor[Contact]() }

func (s *scope) glance(of *script.Expr) *derived {
	s.template.looksUp(of)
	s.compiler.noteInput(settingInput{name: "another platform", drifts: true})
	g := &derived{math.Inf(1), s.at.Path()}
	s.template.glances = append(s.template.glances, g)
	return g
}

// watcherOf returns a watcher of a platform within a radius, which has yet to be added.
func (s *scope) watcherOf(of *script.Expr, radius float64) *watcher {
	v := &watcher{template: s.template, at: s.at, radius: radius, period: sim.Forever}
	v.told = func(*Platform, sim.EntityID) {} // conditions are tested after each event
	if of.Const || of.IsVariable {
		v.only = of
	}
	if of.Const {
		if n := s.compiler.world.named[sim.EntityID(of.Handle(nil))]; n != nil && n.template != nil {
			v.whom.selection = &selection{templates: []string{n.template.name}}
		}
	}
	return v
}

// follow lets e drift with a platform, which tells of its changes if anything waits for e. It returns
// the time until which no other change comes, or nil if that is not known.
func (s *scope) follow(e, of *script.Expr) func(*script.Frame) sim.Time {
	v := s.watcherOf(of, math.Inf(1))
	v.follows = true
	e.OnAwait = slices.Concat(e.OnAwait, of.OnAwait, []func(){sync.OnceFunc(func() { addWatcher(v) })})
	if of.Drifts() && of.Next == nil {
		return nil
	}
	return earlier(func(f *script.Frame) sim.Time { return v.nextReview(f.Now, platformOf(f).core.Shown) }, of.Next)
}

// contact compiles the Contact of a platform that must exist.
func (s *scope) contact(of *script.Expr, at script.Place) *script.Expr {
	s.glance(of)
	memory := s.compiler.scripts.Reserve(int(contactType().Size() / 8))
	e := &script.Expr{Type: script.Type{Kind: script.Record, Layout: s.compiler.common.layoutOf(contactType())}}
	e.Record = func(f *script.Frame) unsafe.Pointer {
		p, id := platformOf(f), of.Handle(f)
		seen, ok := p.seeAny(sim.EntityID(id))
		if !ok {
			at.Fail(f, "platform %s cannot be seen: it was removed, is hidden, or is less than one lookahead old; "+
				"test it with exists(...) first",
				p.world.handleText(platformName, id))
		}
		if f.Now != p.context.Now() { // a search looks ahead
			seen.Position = p.world.space.Position(*seen.Motion, f.Now)
			seen.Distance = p.world.space.Distance(p.Position(), seen.Position)
		}
		*(*Contact)(memory(f)) = p.Contact(&seen)
		return memory(f)
	}
	e.Keeps = s.follow(e, of)
	return e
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
	position, _ := contact.Type.Layout.Field("position")
	return contact.Field(position)
}

func (s *scope) exists(c *script.Call) *script.Expr {
	c.Takes("platform")
	arg := c.Arg("platform", platformType())
	s.glance(arg)
	of := arg.Handle
	e := &script.Expr{Type: boolType(), Bool: func(f *script.Frame) bool {
		_, ok := platformOf(f).seeAny(sim.EntityID(of(f)))
		return ok
	}}
	e.Next = s.follow(e, arg)
	return e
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
	}, s.glance(e)}
}

func (s *scope) distance(call *script.Call) *script.Expr {
	call.Takes("to", "other")
	s.usesPositionUnless(call, "other")
	c := s.compiler
	w := c.world
	arg := func(name string) end {
		e := s.asPlatformIfNamed(call.Any(name, positionType()), call.Place)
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
		return w.distanceBetween(a.expr, b.expr)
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
	if !a.expr.OK() || !b.expr.OK() {
		return script.Failed()
	}
	// Only a comparison with a level can do without news from the other at any distance.
	isKnown := !b.expr.Drifts() || (b.expr.Next != nil && b.expr.OnAwait == nil)
	missesNews := b.glance != nil && s.template.hides // since those nearby would not find it
	if c.ownPositions[a.expr] && isKnown && !missesNews {
		e.Cross = func(highest float64) func(*script.Frame, float64) sim.Time {
			return s.crossing(b, highest)
		}
	}
	if a.glance == nil && b.glance == nil {
		e.From(a.expr, b.expr)
	}
	e.Forecast = w.forecastOfPair(e, s.pathOf(a, e), s.pathOf(b, e), groundDistance)
	return e
}

func groundDistance(_ *script.Frame, p pair) script.Curve { return p.groundDistance() }

// pathOf returns the path of an end of a distance, or nil.
func (s *scope) pathOf(one end, distance *script.Expr) script.Path {
	if one.glance == nil {
		distance.OnAwait = slices.Concat(distance.OnAwait, one.expr.OnAwait)
		distance.MayBeUnknown = distance.MayBeUnknown || one.expr.MayBeUnknown
		return script.PathOf(one.expr)
	}
	until := s.follow(distance, one.expr)
	if until == nil {
		return nil
	}
	return func(f *script.Frame) (sim.Motion, sim.Time) {
		if m, ok := one.motion(f); ok {
			return m, until(f)
		}
		return sim.At(unknownPosition()), until(f)
	}
}

// distanceBetween compiles the distance between two positions. It needs no platform and no time, so
// that it can be computed before the run if both are constant.
func (g *geometry) distanceBetween(from, to *script.Expr) *script.Expr {
	e := &script.Expr{Type: metresType(), Number: func(f *script.Frame) float64 {
		return g.space.Distance(g.space.Wrap(from.Vec(f)), g.space.Wrap(to.Vec(f)))
	}}
	if from.Path != nil || to.Path != nil {
		e.Forecast = g.forecastOfPair(e, script.PathOf(from), script.PathOf(to), groundDistance)
	}
	return e.Within(0, math.Inf(1)).From(from, to)
}

// crossing compiles the search for the time at which the distance to an end passes a level.
func (s *scope) crossing(to end, highest float64) func(*script.Frame, float64) sim.Time {
	var v *watcher
	if to.glance != nil {
		to.glance.value = max(highest, 0)
		v = addWatcher(s.watcherOf(to.expr, max(highest, 0)))
	}
	return func(f *script.Frame, level float64) sim.Time {
		p, next := platformOf(f), sim.Never
		if m, ok := to.motion(f); ok && !isUnknown(m.From) && level >= 0 && !math.IsInf(level, 1) {
			_, next = p.within(m, level)
		}
		if v != nil {
			next = min(next, v.nextReview(f.Now, p.core.Shown))
		}
		if to.expr.Drifts() {
			next = min(next, to.expr.Next(f))
		}
		return next
	}
}
