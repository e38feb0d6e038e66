package movement

import (
	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/models/platforms/internal/kinematics"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// patternChart lays a pattern on the space: Y points along a course at a centre, and X to the right
// of it. On the earth it is the gnomonic projection, in which legs are straight lines and no
// distance appears shorter than it is.
type patternChart struct {
	*kinematics.Geometry
	centre   sim.Vec
	sin, cos float64
	// hand is -1 if X points to the left.
	hand float64
}

func (m *mover) chartOf(t *moverTask) patternChart {
	c := patternChart{Geometry: &m.Geometry, centre: sim.Vec{X: t.Centre[0], Y: t.Centre[1]}, hand: 1}
	c.sin, c.cos = fp.Sincos(t.Course * kinematics.RadiansPerDegree)
	if t.Reverse {
		c.hand = -1
	}
	return c
}

// flat returns the point of a position on the chart whose Y points north. On a torus the position
// is not wrapped.
func (c *patternChart) flat(at sim.Vec) sim.Vec {
	if !c.Earth {
		return at.Plus(c.centre.Times(-1))
	}
	v := c.Offset(c.centre, at)
	sin, cos := fp.Sincos(v.Length() / spatial.EarthRadius)
	return v.Unit().Times(spatial.EarthRadius * sin / cos)
}

// turned returns the point on this chart for a result of flat.
func (c *patternChart) turned(v sim.Vec) sim.Vec {
	return sim.Vec{X: c.turnedX(v.X, v.Y), Y: fp.Unfused(v.X*c.sin) + fp.Unfused(v.Y*c.cos)}
}

func (c *patternChart) turnedX(x, y float64) float64 {
	return fp.Unfused(c.hand * (fp.Unfused(x*c.cos) - fp.Unfused(y*c.sin)))
}

// position is the inverse of flat and turned.
func (c *patternChart) position(x, y float64) sim.Vec {
	x *= c.hand
	v := sim.Vec{X: fp.Unfused(x*c.cos) + fp.Unfused(y*c.sin), Y: fp.Unfused(y*c.cos) - fp.Unfused(x*c.sin)}
	if c.Earth {
		return c.World.Ahead(c.centre, kinematics.VectorCourse(v), spatial.EarthRadius*fp.Atan2(v.Length(), spatial.EarthRadius))
	}
	return c.centre.Plus(v)
}

// across returns the X of the line at a distance from the centre.
func (c *patternChart) across(distance float64) float64 {
	if !c.Earth {
		return distance
	}
	sin, cos := fp.Sincos(max(-1.5, min(distance/spatial.EarthRadius, 1.5)))
	return spatial.EarthRadius * sin / cos
}

// distance is the inverse of across.
func (c *patternChart) distance(x float64) float64 {
	if !c.Earth {
		return x
	}
	return fp.Unfused(spatial.EarthRadius * fp.Atan2(x, spatial.EarthRadius))
}
