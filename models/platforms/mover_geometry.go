package platforms

import (
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

const radiansPerDegree = math.Pi / 180

// geometry is what movers compute in the space of a scenario. Its vectors point east, north and up.
type geometry struct {
	world *platform.World
	space *spatial.Space
	// flat is set if the space has no third axis.
	earth, flat bool
	// period is the shortest of a torus along x and y, and otherwise infinite.
	period float64
}

func geometryOf(w *platform.World) geometry {
	spec := w.Space().Spec()
	g := geometry{world: w, space: w.Space(), earth: spec.Kind == sim.Earth, period: math.Inf(1)}
	g.flat = !g.earth && spec.Dims == 2
	for axis, size := range []float64{spec.Bounds.Max.X - spec.Bounds.Min.X, spec.Bounds.Max.Y - spec.Bounds.Min.Y} {
		if spec.Kind == sim.Torus && spec.Periodic[axis] {
			g.period = min(g.period, size)
		}
	}
	return g
}

func courseVector(course, length float64) sim.Vec {
	sin, cos := fp.Sincos(course * radiansPerDegree)
	return sim.Vec{X: sin, Y: cos}.Times(length)
}

func vectorCourse(v sim.Vec) float64 { return fp.Atan2(v.X, v.Y) / radiansPerDegree }

func scalarProduct(a, b sim.Vec) float64 {
	return fp.Unfused(a.X*b.X) + fp.Unfused(a.Y*b.Y) + fp.Unfused(a.Z*b.Z)
}

// ticksFor returns a number of seconds, rounded up to at least a tick.
func ticksFor(seconds float64) sim.Duration {
	d := sim.FromSeconds(seconds)
	if d.Seconds() < seconds && d != sim.Forever {
		d++
	}
	return max(d, 1)
}

// offset returns the shortest way from one position to another. On the earth it is level.
func (g *geometry) offset(from, to sim.Vec) sim.Vec {
	if g.earth {
		return courseVector(g.world.Bearing(from, to), g.space.Distance(from, to))
	}
	return g.space.Toward(from, to, g.space.Distance(from, to), 0).Vel
}

// rise returns the way up from a position to an altitude.
func (g *geometry) rise(from sim.Vec, altitude float64) float64 {
	if g.earth || altitude == from.Z {
		return altitude - from.Z
	}
	return g.offset(from, sim.Vec{X: from.X, Y: from.Y, Z: altitude}).Z
}

// withVelocity returns a motion that never stops.
func (g *geometry) withVelocity(from, velocity sim.Vec, now sim.Time) sim.Motion {
	if !g.earth {
		return sim.Motion{Start: now, Stop: sim.Never, From: from, Vel: velocity}
	}
	motion := g.world.Heading(from, vectorCourse(velocity), fp.Norm(velocity.X, velocity.Y), now)
	motion.Vel.Z = velocity.Z
	return motion
}

// courseLeg is how far a great circle stands for a constant course, in metres.
const courseLeg = 10_000

// keepCourse returns a level motion along a course, and when it must be renewed.
func (g *geometry) keepCourse(from sim.Vec, course, speed float64, now sim.Time) (sim.Motion, sim.Time) {
	motion := g.world.Heading(from, course, speed, now)
	if !g.earth {
		return motion, sim.Never
	}
	return renewedAt(motion, now.Add(ticksFor(courseLeg/speed)), g.world.Lookahead())
}

// renewedAt gives a stop to a motion that will be replaced, to bound the search for crossings.
// Others see the next motion a lookahead late, and until then must not see the platform stand.
func renewedAt(motion sim.Motion, until sim.Time, lookahead sim.Duration) (sim.Motion, sim.Time) {
	motion.Stop = until.Add(lookahead)
	return motion, until
}

// patternChart lays a pattern on the space: Y points along a course at a centre, and X to the right
// of it. On the earth it is the gnomonic projection, in which legs are straight lines and no
// distance appears shorter than it is.
type patternChart struct {
	*geometry
	centre   sim.Vec
	sin, cos float64
	// hand is -1 if X points to the left.
	hand float64
}

func (g *geometry) chartOf(t *moverTask) patternChart {
	c := patternChart{geometry: g, centre: sim.Vec{X: t.Centre[0], Y: t.Centre[1]}, hand: 1}
	c.sin, c.cos = fp.Sincos(t.Course * radiansPerDegree)
	if t.Reverse {
		c.hand = -1
	}
	return c
}

// point returns the point of a position, which on a torus is not wrapped.
func (c *patternChart) point(at sim.Vec) sim.Vec {
	v := at.Plus(c.centre.Times(-1))
	if c.earth {
		v = c.offset(c.centre, at)
		sin, cos := fp.Sincos(v.Length() / spatial.EarthRadius)
		v = v.Unit().Times(spatial.EarthRadius * sin / cos)
	}
	return sim.Vec{X: c.hand * (fp.Unfused(v.X*c.cos) - fp.Unfused(v.Y*c.sin)), Y: fp.Unfused(v.X*c.sin) + fp.Unfused(v.Y*c.cos)}
}

// position is the inverse of point.
func (c *patternChart) position(x, y float64) sim.Vec {
	x *= c.hand
	v := sim.Vec{X: fp.Unfused(x*c.cos) + fp.Unfused(y*c.sin), Y: fp.Unfused(y*c.cos) - fp.Unfused(x*c.sin)}
	if c.earth {
		return c.world.Ahead(c.centre, vectorCourse(v), spatial.EarthRadius*fp.Atan2(v.Length(), spatial.EarthRadius))
	}
	return c.centre.Plus(v)
}

// across returns the X of the line at a distance from the centre.
func (c *patternChart) across(distance float64) float64 {
	if !c.earth {
		return distance
	}
	sin, cos := fp.Sincos(max(-1.5, min(distance/spatial.EarthRadius, 1.5)))
	return spatial.EarthRadius * sin / cos
}

// distance is the inverse of across.
func (c *patternChart) distance(x float64) float64 {
	if !c.earth {
		return x
	}
	return fp.Unfused(spatial.EarthRadius * fp.Atan2(x, spatial.EarthRadius))
}

// odometer is the length of a platform's path before its present motion, in metres.
type odometer float64

func (o *odometer) read(p *platform.Platform) float64 {
	m := p.OwnMotion()
	if !m.Moving() {
		return float64(*o)
	}
	return float64(*o) + fp.Unfused(p.World().Space().Speed(m)*min(p.Now(), m.Stop).Sub(m.Start).Seconds())
}

// move sets the platform's motion. One that comes to stand keeps its course.
func (o *odometer) move(p *platform.Platform, next sim.Motion) {
	switch m := p.OwnMotion(); {
	case next.Moving():
		*o = odometer(o.read(p))
		p.Move(next)
	case !m.Moving() || m.Stop <= p.Now():
	case m.Start == p.Now():
		p.Move(next)
	default:
		m.Stop = p.Now()
		p.Move(m)
	}
}

func declareTravelled(slot *platform.Slot, of func(*platform.Platform) *odometer) {
	platform.Attribute(slot, "travelled", "m",
		"the distance travelled so far", func(p *platform.Platform) float64 { return of(p).read(p) }).
		Linear(func(p *platform.Platform) float64 { return p.World().Speed(p.OwnMotion(), p.Now()) })
}
