// Package kinematics holds the directions, distances and motions that several families of parts use.
package kinematics

import (
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

const RadiansPerDegree = math.Pi / 180

// Geometry is what movers and trackers compute in the space of a scenario. Its vectors point east,
// north and up.
type Geometry struct {
	World *platform.World
	Space *spatial.Space
	// Flat is set if the space has no third axis.
	Earth, Flat bool
	// Period is the shortest of a torus along x and y, and otherwise infinite.
	Period float64
}

func GeometryOf(w *platform.World) Geometry {
	spec := w.Space().Spec()
	g := Geometry{World: w, Space: w.Space(), Earth: spec.Kind == sim.Earth, Period: math.Inf(1)}
	g.Flat = !g.Earth && spec.Dims == 2
	for axis, size := range []float64{spec.Bounds.Max.X - spec.Bounds.Min.X, spec.Bounds.Max.Y - spec.Bounds.Min.Y} {
		if spec.Kind == sim.Torus && spec.Periodic[axis] {
			g.Period = min(g.Period, size)
		}
	}
	return g
}

// CourseVector returns a level vector along a course, which is in degrees clockwise from north.
func CourseVector(course, length float64) sim.Vec {
	sin, cos := fp.Sincos(course * RadiansPerDegree)
	return sim.Vec{X: sin, Y: cos}.Times(length)
}

// VectorCourse returns the course of a vector, from -180 to 180 degrees.
func VectorCourse(v sim.Vec) float64 { return fp.Atan2(v.X, v.Y) / RadiansPerDegree }

func ScalarProduct(a, b sim.Vec) float64 {
	return fp.Unfused(a.X*b.X) + fp.Unfused(a.Y*b.Y) + fp.Unfused(a.Z*b.Z)
}

// TicksFor returns a number of seconds, rounded up to at least a tick.
func TicksFor(seconds float64) sim.Duration {
	d := sim.FromSeconds(seconds)
	if d.Seconds() < seconds && d != sim.Forever {
		d++
	}
	return max(d, 1)
}

// Offset returns the shortest way from one position to another. On the earth it is level.
func (g *Geometry) Offset(from, to sim.Vec) sim.Vec {
	if g.Earth {
		return CourseVector(g.World.Bearing(from, to), g.Space.Distance(from, to))
	}
	return g.Space.Toward(from, to, g.Space.Distance(from, to), 0).Vel
}

// Level returns the horizontal offset from one position to another.
func (g *Geometry) Level(from, to sim.Vec) sim.Vec {
	to.Z = from.Z
	return g.Offset(from, to)
}

// Rise returns the way up from a position to an altitude.
func (g *Geometry) Rise(from sim.Vec, altitude float64) float64 {
	if g.Earth || altitude == from.Z {
		return altitude - from.Z
	}
	return g.Offset(from, sim.Vec{X: from.X, Y: from.Y, Z: altitude}).Z
}

// WithVelocity returns a motion that never stops.
func (g *Geometry) WithVelocity(from, velocity sim.Vec, now sim.Time) sim.Motion {
	if !g.Earth {
		return sim.Motion{Start: now, Stop: sim.Never, From: from, Vel: velocity}
	}
	motion := g.World.Heading(from, VectorCourse(velocity), fp.Norm(velocity.X, velocity.Y), now)
	motion.Vel.Z = velocity.Z
	return motion
}

// courseLeg is how far a great circle stands for a constant course, in metres.
const courseLeg = 10_000

// KeepCourse returns a level motion along a course, and when it must be renewed.
func (g *Geometry) KeepCourse(from sim.Vec, course, speed float64, now sim.Time) (sim.Motion, sim.Time) {
	motion := g.World.Heading(from, course, speed, now)
	if !g.Earth {
		return motion, sim.Never
	}
	return RenewedAt(motion, now.Add(TicksFor(courseLeg/speed)), g.World.Lookahead())
}

// RenewedAt gives a stop to a motion that will be replaced, to bound the search for crossings.
// Others see the next motion a lookahead late, and until then must not see the platform stand.
func RenewedAt(motion sim.Motion, until sim.Time, lookahead sim.Duration) (sim.Motion, sim.Time) {
	motion.Stop = until.Add(lookahead)
	return motion, until
}

// HasCourse reports whether a platform moves other than straight up or down.
func HasCourse(p *platform.Platform) bool {
	m := p.Motion()
	m.Vel.Z = 0
	return m.Moving() && p.World().Space().Speed(m) > 0
}
