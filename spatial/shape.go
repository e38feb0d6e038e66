package spatial

import (
	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
)

// Shape is a circle or a polygon in a Space. Unlike a box, it includes all of its border. It is
// immutable and safe for concurrent use.
type Shape struct {
	space *Space
	// centre is canonical. For a polygon, it is the origin of the outline.
	centre sim.Vec
	radius float64
	// outline is nil for a circle.
	outline *outline
}

// Circle returns the shape of all positions whose Distance from centre is at most radius metres. On
// a plane or torus with three axes that is a ball; on the earth, altitude does not count. The error
// is an *Error.
func (s *Space) Circle(centre sim.Vec, radius float64) (*Shape, error) {
	if err := s.CheckPosition(centre); err != nil {
		return nil, fault("centre", "%v", err)
	}
	if !finite(radius) || radius < 0 {
		return nil, fault("radius", "%v m: a radius must be a finite number of metres, 0 or more", radius)
	}
	return &Shape{space: s, centre: s.Wrap(centre), radius: radius}, nil
}

// Contains reports whether p is in the shape or on its border.
func (h *Shape) Contains(p sim.Vec) bool { return h.holds(h.centre, h.space.Wrap(p)) }

// Bounds returns a box that holds the X and Y of every position in the shape, in the form of
// Space.Around.
func (h *Shape) Bounds() sim.Box {
	s, o := h.space, h.outline
	box := sim.Box{Min: h.centre, Max: h.centre}
	switch {
	case o == nil:
		return s.Around(box, h.radius)
	case s.spec.Kind == sim.Earth && !o.onMap: // the projection makes no distance shorter
		return s.Around(box, EarthRadius*fp.Norm(o.reach.x, o.reach.y))
	}
	reach := sim.Vec{X: o.reach.x, Y: o.reach.y}
	return s.Around(sim.Box{Min: h.centre.Plus(reach.Times(-1)), Max: h.centre.Plus(reach)}, 0)
}

// holds is Contains for a canonical position, with the shape at the given centre. Only a circle may
// be at another centre than its own.
func (h *Shape) holds(centre, p sim.Vec) bool {
	s, o := h.space, h.outline
	switch {
	case o == nil:
		return s.apart(centre, p) <= h.radius
	case s.spec.Kind == sim.Earth && o.onMap:
		at := h.mapPoint(p.X, p.Y)
		return o.contains(at) || o.contains(at.east(-360)) || o.contains(at.east(360))
	case s.spec.Kind == sim.Earth:
		up, _, _ := frame(p.X, p.Y)
		return dot(up, o.up) > 0 && o.contains(o.project(up))
	}
	return o.contains(point{s.axes[0].displacement(centre.X, p.X), s.axes[1].displacement(centre.Y, p.Y)})
}

// NextEnter returns the first tick at or after from at which m is in the shape, or Never.
//
// The answer agrees with Contains(Position(m, t)): true at the tick returned and, unless that is
// from, false at the tick before. Where the rounding of positions makes a slow motion cross the
// border several times, the answer is one of these crossings, and the others are passed over.
//
// A torus is searched for any number of laps, but only for 65,536 near misses, after which the
// answer is Never or a later crossing. So many take a motion along three axes, a circle wider than
// the torus, or a path that is inside for less than a tick in lap after lap.
func (h *Shape) NextEnter(m sim.Motion, from sim.Time) sim.Time {
	return h.next(m, sim.At(h.centre), from, true)
}

// NextLeave returns the first tick at or after from at which m is outside the shape, or Never. See
// NextEnter.
func (h *Shape) NextLeave(m sim.Motion, from sim.Time) sim.Time {
	return h.next(m, sim.At(h.centre), from, false)
}

// NextWithin returns the first tick at or after from at which the Distance between the positions of
// a and b is at most distance metres, or Never. It is Shape.NextEnter for a circle that moves.
//
// While both move on the earth, a stay less than 0.1 µm deep may be missed, and the search gives
// up after some thousands of laps. That takes tens of milliseconds, so give one motion a Stop.
func (s *Space) NextWithin(a, b sim.Motion, distance float64, from sim.Time) sim.Time {
	return (&Shape{space: s, radius: distance}).next(a, b, from, true)
}

// NextBeyond returns the first tick at or after from at which a and b are more than distance metres
// apart, or Never. See NextWithin.
func (s *Space) NextBeyond(a, b sim.Motion, distance float64, from sim.Time) sim.Time {
	return (&Shape{space: s, radius: distance}).next(a, b, from, false)
}
