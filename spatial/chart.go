package spatial

import (
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
)

// chart maps a space to three Cartesian axes, in metres, on which no two points are farther apart
// than in the space. Cells and boxes index the first two axes.
//
// A plane or torus is its own chart. The earth is a sphere seen from above the middle of the
// entities: distances are chords, and neither the poles nor the antimeridian are special cases.
type chart struct {
	earth bool
	// hasZ says that the third axis is used.
	hasZ bool
	// east, north and up are the axes on the earth, each an earth radius long.
	east, north, up vec3
	// middle is the origin of single-precision coordinates. It lies among the entities.
	middle vec3
	// period is infinite for an axis that is a line.
	period [3]float64
	// size is an upper bound on coordinates within the space's bounds.
	size float64
	// periodSum is the sum of the finite periods.
	periodSum float64
	// halfPeriod is half of the shortest period, and at most maxLength.
	halfPeriod float64
	// maxDrift is the largest drift allowed in the cells: at most a quarter of a period, and a
	// distance over which the earth is nearly flat.
	maxDrift float64
	// sag times the square of a distance is how far a straight line of that length departs from
	// the space's surface.
	sag float64
	// maxMagnitude bounds the coordinates and speeds in cells.
	maxMagnitude float64
}

const (
	// float32Error and float64Error bound the rounding error of a coordinate in each precision,
	// relative to the numbers that it is computed from. They are about ten and fifty times one
	// rounding.
	float32Error = 1e-6
	float64Error = 1e-14
	// maxLength and minLength are lengths whose squares single precision can still hold.
	maxLength = 1e18
	minLength = 1e-18
)

func newChart(s *Space) chart {
	inf := math.Inf(1)
	c := chart{earth: s.spec.Kind == sim.Earth, hasZ: s.spec.Dims == 3, period: [3]float64{inf, inf, inf}, size: minLength, maxDrift: inf}
	if c.earth {
		c.size = 4 * EarthRadius
		c.maxDrift = EarthRadius / 64
		c.sag = 0.5 / EarthRadius
		c.orient(vec3{x: 1})
	} else {
		for i, a := range s.axes[:s.spec.Dims] {
			c.size += math.Abs(a.lo) + math.Abs(a.hi)
			if a.periodic {
				c.period[i] = a.period
				c.periodSum += a.period
				c.maxDrift = min(c.maxDrift, a.period/4)
			}
		}
	}
	c.halfPeriod = min(c.period[0]/2, c.period[1]/2, c.period[2]/2, maxLength)
	c.maxMagnitude = min(1e6*c.size, maxLength/10)
	c.maxDrift = min(c.maxDrift, c.maxMagnitude)
	return c
}

// orient rotates the chart of the earth so that direction points up.
func (c *chart) orient(direction vec3) {
	up, east, north := frame(lonLat(direction))
	c.east = east.times(EarthRadius)
	c.north = north.times(EarthRadius)
	c.up = up.times(EarthRadius)
}

// project returns the point of a unit vector, on the earth.
func (c *chart) project(u vec3) vec3 { return vec3{dot(u, c.east), dot(u, c.north), dot(u, c.up)} }

// point returns the point of a canonical position.
func (c *chart) point(p sim.Vec) vec3 {
	switch {
	case c.earth:
		sinLon, cosLon := fp.Sincos(p.X * degree)
		sinLat, cosLat := fp.Sincos(p.Y * degree)
		return c.project(vec3{cosLat * cosLon, cosLat * sinLon, sinLat})
	case c.hasZ:
		return vec3{p.X, p.Y, p.Z}
	}
	return vec3{p.X, p.Y, 0}
}

// squared returns the square of the distance between two points.
func (c *chart) squared(a, b vec3) (sum float64) {
	for i, d := range [3]float64{a.x - b.x, a.y - b.y, a.z - b.z} {
		if d = math.Abs(d); d > c.period[i]/2 {
			d = c.period[i] - d
		}
		sum += d * d
	}
	return sum
}

// metres converts a chart distance to a distance in the space.
func (c *chart) metres(d float64) float64 {
	if c.earth {
		return 2 * EarthRadius * fp.Asin(min(1, d/(2*EarthRadius)))
	}
	return d
}

// point returns where an entity is at time t.
func (sc *Scene) point(h Handle, r *record, t sim.Time) vec3 {
	if sc.chart.earth {
		return sc.chart.project(sc.direction(h, r, elapsed(r.start, r.stop, t)))
	}
	return sc.chart.point(sc.Position(h, t))
}

// chartMotion is an entity's position and velocity on the chart at the time of the scene.
type chartMotion struct {
	point, velocity vec3
	speed           float64
	// magnitude is an upper bound on the magnitudes that point is computed from.
	magnitude float64
}

// chartMotion fills in c for an entity.
func (sc *Scene) chartMotion(h Handle, r *record, c *chartMotion) {
	dt := elapsed(r.start, r.stop, sc.now)
	if sc.chart.earth {
		circle, omega := sc.circles.at(h), r.vy/EarthRadius
		p, d := sc.chart.project(circle.p0), sc.chart.project(circle.d0)
		sin, cos := fp.Sincos(omega * dt)
		c.point = p.times(cos).plus(d.times(sin))
		c.velocity = d.times(omega * cos).plus(p.times(-omega * sin))
		c.speed = math.Abs(r.vy)
	} else {
		p := sc.Position(h, sc.now)
		c.point, c.velocity = vec3{p.X, p.Y, 0}, vec3{r.vx, r.vy, 0}
		if sc.chart.hasZ {
			c.point.z = p.Z
			if r.has&hasHeight != 0 {
				c.velocity.z = sc.heights.at(h).vz
			}
		}
		c.speed = math.Sqrt(dot(c.velocity, c.velocity))
	}
	c.magnitude = sc.chart.size + c.point.l1Norm() + c.speed*dt
	if sc.now >= r.stopTime() {
		c.velocity, c.speed = vec3{}, 0
	}
}

// stopTime returns the time at which an entity stops moving: its stop time, or the end of the
// longest duration.
func (r *record) stopTime() sim.Time { return min(r.stop, min(r.start, 0)+sim.Never) }

// area is a rectangle on the first two axes of a chart. On a circle it may reach beyond the seam.
type area struct{ x, y interval }

type interval struct{ lo, hi float64 }

func (i interval) length() float64 { return i.hi - i.lo }

func (i interval) wider(by float64) interval { return interval{i.lo - by, i.hi + by} }

func (a area) middle() sim.Vec { return sim.Vec{X: (a.x.lo + a.x.hi) / 2, Y: (a.y.lo + a.y.hi) / 2} }

// around returns the square that contains all points within r of p.
func around(p vec3, r float64) area {
	return area{interval{p.x - r, p.x + r}, interval{p.y - r, p.y + r}}
}

// sides returns the extent of a box in the first two coordinates of the space.
func (s *Space) sides(b *sim.Box) area {
	var sides [2]interval
	for i := range sides {
		sides[i] = interval{max(at(b.Min, i), at(s.within.Min, i)), min(at(b.Max, i), at(s.within.Max, i))}
		if ax := &s.axes[i]; ax.periodic {
			sp := s.span(b, i)
			sides[i] = (interval{sp.lo, sp.hi})
			if sp.kind == crossing {
				sides[i].hi += ax.period
			}
		}
	}
	return area{sides[0], sides[1]}
}
