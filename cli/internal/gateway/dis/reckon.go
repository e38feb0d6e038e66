package dis

import (
	"math"

	"github.com/simnode/simnode/sim"
)

// The algorithms of dead reckoning: with a Fixed or Rotating body, a constant rate of Position or
// Velocity, in the coordinates of the World or the Body.
const (
	static = iota + 1
	fpw
	rpw
	rvw
	fvw
	fpb
	rpb
	rvb
	fvb
)

// reckon returns the earth-centred position and velocity t seconds after the PDU. An algorithm
// that the standard does not define counts as fpw.
func (s *entityState) reckon(t float64) (at, velocity sim.Vec) {
	if s.Algorithm == static || s.Appearance&frozen != 0 {
		return s.Location, sim.Vec{}
	}
	v := s.Velocity.wide()
	a := s.Acceleration.wide()
	spin := s.Spin.wide()
	var way sim.Vec
	switch s.Algorithm {
	case rvw, fvw:
		way, velocity = straight(v, a, t)
	case fpb, rpb:
		way, velocity = turning(v, sim.Vec{}, spin, t)
	case rvb, fvb: // the turn itself accounts for a part of the acceleration
		way, velocity = turning(v, minus(a, cross(spin, v)), spin, t)
	default:
		way, velocity = straight(v, sim.Vec{}, t)
	}
	if s.Algorithm >= fpb && s.Algorithm <= fvb {
		b := body(s.Orientation.wide())
		way, velocity = b.toWorld(way), b.toWorld(velocity)
	}
	return s.Location.Plus(way), velocity
}

// stands reports whether the entity moves less than a metre in a minute.
func (s *entityState) stands() bool {
	at, _ := s.reckon(1)
	return minus(at, s.Location).Length() < 1.0/60
}

func straight(v, a sim.Vec, t float64) (way, velocity sim.Vec) {
	return v.Times(t).Plus(a.Times(t * t / 2)), v.Plus(a.Times(t))
}

// turning is straight for a velocity and an acceleration that turn with the body.
func turning(v, a, spin sim.Vec, t float64) (way, velocity sim.Vec) {
	w, axis := spin.Length(), spin.Unit()
	if math.Abs(w*t) < 1e-5 {
		return straight(v, a, t)
	}
	// mix weighs the part of x along the axis, the rest, and the rest after a quarter turn.
	mix := func(x sim.Vec, along, across, turned float64) sim.Vec {
		return axis.Times(dot(axis, x) * (along - across)).Plus(x.Times(across)).Plus(cross(axis, x).Times(turned))
	}
	sin, cos := math.Sincos(w * t)
	way = mix(v, t, sin/w, (1-cos)/w).Plus(mix(a, t*t/2, (cos+w*t*sin-1)/(w*w), (sin-w*t*cos)/(w*w)))
	return way, mix(v.Plus(a.Times(t)), 1, cos, sin)
}
