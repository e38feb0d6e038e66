package sim

import (
	"math"

	"github.com/simnode/simnode/fp"
)

// EntityID names an entity for the whole run. Entities of the scenario are numbered from 1 in the
// order in which the model added them; the id of a spawned entity derives from its parent's id and
// the parent's own sequence, so that it is the same for any number of regions. 0 is no entity.
type EntityID uint64

// Vec is a point or a displacement.
//
// On a plane or torus: metres along x, y and z. On the earth a point is X = longitude in degrees
// east, Y = latitude in degrees north, Z = altitude in metres above the sphere.
type Vec struct{ X, Y, Z float64 }

// Plus returns v + w.
func (v Vec) Plus(w Vec) Vec { return Vec{v.X + w.X, v.Y + w.Y, v.Z + w.Z} }

// Times returns v scaled by x. The products are rounded, so that no processor fuses them with a
// later sum.
func (v Vec) Times(x float64) Vec {
	return Vec{fp.Unfused(v.X * x), fp.Unfused(v.Y * x), fp.Unfused(v.Z * x)}
}

// Length returns the Euclidean length.
func (v Vec) Length() float64 {
	return math.Sqrt(fp.Unfused(v.X*v.X) + fp.Unfused(v.Y*v.Y) + fp.Unfused(v.Z*v.Z))
}

// Unit returns the vector of length 1 in the direction of v, or v itself if its length is 0.
func (v Vec) Unit() Vec {
	if length := v.Length(); length > 0 {
		return v.Times(1 / length)
	}
	return v
}

// Box is the half-open set Min <= p < Max in every used axis.
//
// On the earth Min.X may be larger than Max.X: such a box crosses the antimeridian.
type Box struct{ Min, Max Vec }

// SpaceKind is the kind of space that a run takes place in.
type SpaceKind uint8

// The kinds of space. NoSpace is for models whose entities have no position: they are partitioned
// into regions by ID.
const (
	NoSpace SpaceKind = iota
	Plane
	Torus
	Earth
)

// Space describes the space of a run; package spatial computes in it.
type Space struct {
	Kind SpaceKind
	// Dims is 2 or 3: how many axes are used. On the earth it is 3 and Z is the altitude, which
	// no region border cuts.
	Dims int
	// Bounds contains every position at the start. On a plane or the earth it only guides the
	// initial partition into regions, and entities may leave it. On a torus it gives the period of
	// each periodic axis.
	Bounds Box
	// Periodic tells which axes of a torus wrap around.
	Periodic [3]bool
}

// withDefaults completes a space on the earth, as a scenario does.
func (s Space) withDefaults() Space {
	if s.Kind == Earth && s.Dims == 0 {
		s.Dims = 3
	}
	if s.Kind == Earth && s.Bounds == (Box{}) {
		s.Bounds = Box{Min: Vec{X: -180, Y: -90}, Max: Vec{X: 180, Y: 90}}
	}
	return s
}

// period returns the length after which each axis wraps around, or infinity.
func (s *Space) period() Vec {
	axis := func(i int, length float64) float64 {
		if s.Kind == Torus && s.Periodic[i] {
			return length
		}
		return math.Inf(1)
	}
	least, most := s.Bounds.Min, s.Bounds.Max
	p := Vec{axis(0, most.X-least.X), axis(1, most.Y-least.Y), axis(2, most.Z-least.Z)}
	if s.Kind == Earth {
		p.X = 360
	}
	return p
}

// Motion is a segment of movement: where something is at any time from Start to Stop, with no
// message needed in between (dead reckoning). Before Start it is taken to be at From, after Stop it
// stays where it was at Stop.
type Motion struct {
	// Start is when the segment begins, at From.
	Start Time
	// Stop is when the movement ends, or Never. Leaving it out of a motion with a velocity fails
	// the run, or at time 0 gets a warning.
	Stop Time
	// From is the position at Start.
	From Vec
	// Vel is the velocity. On a plane or torus: metres per second along each axis. On the earth
	// X is the initial course in degrees clockwise from north, Y the speed over ground in metres
	// per second along the great circle, Z the climb in metres per second.
	Vel Vec
}

// At returns the motion of something that stands still at p.
func At(p Vec) Motion { return Motion{Stop: Never, From: p} }

// Moving reports whether the position changes at all.
func (m Motion) Moving() bool { return m.Vel != Vec{} && m.Stop > m.Start }
