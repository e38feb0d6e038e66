package platform

import "github.com/simnode/simnode/sim"

type area struct {
	name string
	// shape is nil after a problem.
	shape shape
	// outline holds the corners of its border, which are close enough to be joined by straight
	// legs.
	outline [][]sim.Vec
	// draw returns a uniform position from a region that holds the area.
	draw func(r *sim.Rand) sim.Vec
}

// shape is given positions and motions without their altitude.
type shape interface {
	Contains(p sim.Vec) bool
	NextEnter(m sim.Motion, from sim.Time) sim.Time
	NextLeave(m sim.Motion, from sim.Time) sim.Time
}

type route struct {
	name   string
	points []sim.Vec
}

func level(v sim.Vec) sim.Vec { return sim.Vec{X: v.X, Y: v.Y} }

// area returns an area that can be used, or nil.
func (w *World) area(a Area) *area {
	if a == 0 || w.areas[a-1].shape == nil {
		return nil
	}
	return w.areas[a-1]
}

// Contains reports whether a position is in an area, at any altitude.
func (w *World) Contains(a Area, at sim.Vec) bool {
	return w.area(a) != nil && w.area(a).shape.Contains(level(at))
}

// NextCrossing returns the first tick after from at which a motion enters or leaves an area.
func (w *World) NextCrossing(a Area, m sim.Motion, from sim.Time) sim.Time {
	m.From.Z, m.Vel.Z = 0, 0
	switch {
	case w.area(a) == nil:
		return sim.Never
	case w.Contains(a, w.space.Position(m, from)):
		return w.area(a).shape.NextLeave(m, from)
	}
	return w.area(a).shape.NextEnter(m, from)
}

// Outline returns the corners of each border of an area. They must not be changed. On a torus they
// may run over the edge.
func (w *World) Outline(a Area) [][]sim.Vec {
	if w.area(a) == nil {
		return nil
	}
	return w.area(a).outline
}

// tooThin says why Anywhere has failed.
const tooThin = "no random position was found in the area, which is too narrow or too scattered: use a more compact area"

// Anywhere draws a uniform position in an area, at the altitude 0. It reports false if the area is
// so thin that it finds none.
func (w *World) Anywhere(a Area, r *sim.Rand) (sim.Vec, bool) {
	const tries = 1_000_000
	for i := 0; i < tries && w.area(a) != nil; i++ {
		if at := w.area(a).draw(r); w.Contains(a, at) {
			return at, true
		}
	}
	return sim.Vec{}, false
}

// Points returns the positions of a route. They must not be changed.
func (w *World) Points(r Route) []sim.Vec {
	if r == 0 {
		return nil
	}
	return w.routes[r-1].points
}
