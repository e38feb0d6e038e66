package dis

import (
	"math"

	"github.com/simnode/simnode/cli/internal/gateway/exchange"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// The arithmetic of this package needs no package fp: what it gives a run is in the journal.

// The ellipsoid of WGS 84.
const (
	semiMajor     = 6378137.0
	flattening    = 1 / 298.257223563
	eccentricity2 = flattening * (2 - flattening)
)

const degree = math.Pi / 180

func dot(a, b sim.Vec) float64   { return a.X*b.X + a.Y*b.Y + a.Z*b.Z }
func minus(a, b sim.Vec) sim.Vec { return a.Plus(b.Times(-1)) }
func cross(a, b sim.Vec) sim.Vec {
	return sim.Vec{X: a.Y*b.Z - a.Z*b.Y, Y: a.Z*b.X - a.X*b.Z, Z: a.X*b.Y - a.Y*b.X}
}

// axes holds three earth-centred vectors at right angles.
type axes [3]sim.Vec

func (a axes) toWorld(v sim.Vec) sim.Vec {
	return a[0].Times(v.X).Plus(a[1].Times(v.Y)).Plus(a[2].Times(v.Z))
}

func (a axes) fromWorld(v sim.Vec) sim.Vec {
	along := func(axis sim.Vec) float64 { return dot(v, axis) / dot(axis, axis) }
	return sim.Vec{X: along(a[0]), Y: along(a[1]), Z: along(a[2])}
}

// horizon returns east, north and up at a longitude and latitude.
func horizon(at sim.Vec) axes {
	sinLon, cosLon := math.Sincos(at.X * degree)
	sin, cos := math.Sincos(at.Y * degree)
	return axes{{X: -sinLon, Y: cosLon}, {X: -sin * cosLon, Y: -sin * sinLon, Z: cos}, {X: cos * cosLon, Y: cos * sinLon, Z: sin}}
}

// radii returns the ellipsoid's radii of curvature where the latitude has a sine.
func radii(sin float64) (east, north float64) {
	w := 1 - eccentricity2*sin*sin
	east = semiMajor / math.Sqrt(w)
	return east, east * (1 - eccentricity2) / w
}

// centred returns the earth-centred form of a longitude, latitude and height.
func centred(at sim.Vec) sim.Vec {
	up := horizon(at)[2]
	n, _ := radii(up.Z)
	return up.Times(n + at.Z).Plus(sim.Vec{Z: -eccentricity2 * n * up.Z})
}

// geodetic is the inverse of centred.
func geodetic(p sim.Vec) sim.Vec {
	r := math.Hypot(p.X, p.Y)
	z := p.Z
	n := 0.0
	for range 7 { // each turn gains two digits
		sin := z / math.Hypot(r, z)
		n, _ = radii(sin)
		z = p.Z + eccentricity2*n*sin
	}
	return sim.Vec{X: math.Atan2(p.Y, p.X) / degree, Y: math.Atan2(z, r) / degree, Z: math.Hypot(r, z) - n}
}

// frame lays the space of a run on the earth.
type frame struct {
	// origin is where a flat space touches the earth, with its height above the ellipsoid. It is nil
	// for a run on the earth.
	origin *sim.Vec
	// geoid is the height of the sea above the ellipsoid, in metres.
	geoid float64
}

// axesAt returns what a metre of the run is along each axis. The run's earth is a sphere, so a
// velocity must be stretched to agree with how positions on the ellipsoid change.
func (f frame) axesAt(at sim.Vec) axes {
	if f.origin != nil {
		return horizon(*f.origin)
	}
	a := horizon(at)
	east, north := radii(a[2].Z)
	at.Z += f.geoid
	return axes{a[0].Times((east + at.Z) / spatial.EarthRadius), a[1].Times((north + at.Z) / spatial.EarthRadius), a[2]}
}

func (f frame) toWorld(at sim.Vec) sim.Vec {
	if f.origin != nil {
		return centred(*f.origin).Plus(horizon(*f.origin).toWorld(at))
	}
	return centred(at.Plus(sim.Vec{Z: f.geoid}))
}

func (f frame) fromWorld(p sim.Vec) sim.Vec {
	if f.origin != nil {
		return horizon(*f.origin).fromWorld(minus(p, centred(*f.origin)))
	}
	return minus(geodetic(p), sim.Vec{Z: f.geoid})
}

// ahead returns the earth-centred position that an entity will have in the run after d.
func (f frame) ahead(s exchange.State, d sim.Duration) sim.Vec {
	return f.toWorld(s.After(d, f.origin == nil))
}

// covers reports false more than about 1,100 km from the origin of a flat space, in which the far
// side of the earth would appear near.
func (f frame) covers(p sim.Vec) bool { return f.origin == nil || f.fromWorld(p).Z > -100e3 }

// orientation returns the angles of a body with level wings whose nose points along a unit vector.
func orientation(nose, up sim.Vec) vec32 {
	psi, theta := math.Atan2(nose.Y, nose.X), math.Atan2(-nose.Z, math.Hypot(nose.X, nose.Y))
	right, unrolled := cross(nose, up), body(sim.Vec{X: psi, Y: theta})
	return narrow(sim.Vec{X: psi, Y: theta, Z: math.Atan2(dot(right, unrolled[2]), dot(right, unrolled[1]))})
}

// body returns forward, right and down for the angles of an orientation.
func body(angles sim.Vec) axes {
	sinPsi, cosPsi := math.Sincos(angles.X)
	sinTheta, cosTheta := math.Sincos(angles.Y)
	sinPhi, cosPhi := math.Sincos(angles.Z)
	nose := sim.Vec{X: cosTheta * cosPsi, Y: cosTheta * sinPsi, Z: -sinTheta}
	right := sim.Vec{X: -sinPsi, Y: cosPsi}
	right = right.Times(cosPhi).Plus(cross(nose, right).Times(sinPhi))
	return axes{nose, right, cross(nose, right)}
}
