package platform

import (
	"math"
	"reflect"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/formats/crs"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// geometry is the space of a run, with the way in which platforms measure in it.
type geometry struct {
	space *spatial.Space
	earth bool
	// unbounded is set if the scenario gives no space.
	unbounded bool
	// slant is set if sensors and radios on the earth, a sphere, measure along straight lines.
	slant bool
	// statesRanges is set if the scenario says how they measure.
	statesRanges bool
	// everywhere is the longest range that a platform can have, in metres.
	everywhere float64
	// written converts the scenario's own coordinates to the space's. It is nil if they are the same.
	written *crs.Conversion
}

// rangeFor returns the range to ask of the engine in order to see so far. Beyond half of a torus,
// the engine knows only the whole space.
func (g *geometry) rangeFor(metres float64) float64 {
	if metres > g.space.HalfPeriod() {
		return g.everywhere
	}
	return min(metres, g.everywhere)
}

// Speed returns the speed of a motion at a time, in m/s.
func (g *geometry) Speed(m sim.Motion, t sim.Time) float64 {
	if t < m.Start || t >= m.Stop {
		return 0
	}
	return g.space.Speed(m)
}

// Course returns the direction of a motion at a time, in degrees clockwise from north, which is the
// y axis of a plane. After the motion has stopped, Course returns its last direction.
func (g *geometry) Course(m sim.Motion, t sim.Time) float64 {
	v := m.Vel // A motion that stops as it starts has a velocity only to keep the course.
	if m.Stop != m.Start {
		v = g.space.Velocity(m, max(m.Start, min(t, m.Stop-1)))
	}
	if g.earth {
		return v.X
	}
	return compass(v.X, v.Y)
}

const degree = math.Pi / 180

func compass(east, north float64) float64 { return math.Mod(fp.Atan2(east, north)/degree+360, 360) }

// Bearing returns the direction from one position to another, as a course.
func (g *geometry) Bearing(from, to sim.Vec) float64 {
	return g.Course(g.space.Toward(from, to, 1, 0), 0)
}

// Heading returns a level motion along a course that never stops.
func (g *geometry) Heading(from sim.Vec, course, speed float64, start sim.Time) sim.Motion {
	m := sim.Motion{Start: start, Stop: sim.Never, From: from}
	if g.earth {
		m.Vel = sim.Vec{X: math.Mod(math.Mod(course, 360)+360, 360), Y: speed}
		return m
	}
	sin, cos := fp.Sincos(course * degree)
	m.Vel = sim.Vec{X: speed * sin, Y: speed * cos}
	return m
}

// Ahead returns the position at a distance along a course.
func (g *geometry) Ahead(from sim.Vec, course, distance float64) sim.Vec {
	return g.space.Position(g.Heading(from, course, distance, 0), sim.Time(sim.Second))
}

// fitted fits a position from a file into the space: it wraps the position, and drops the altitude
// in two dimensions.
func (g *geometry) fitted(at sim.Vec) sim.Vec {
	if g.space.Spec().Dims == 2 {
		at.Z = 0
	}
	return g.space.Wrap(at)
}

// levelled returns a ring at the altitude 0. On a torus it may run over the edge.
func (g *geometry) levelled(ring []sim.Vec) []sim.Vec {
	corners := make([]sim.Vec, len(ring))
	for i, at := range ring {
		corners[i] = level(at)
		if g.earth {
			corners[i] = g.space.Wrap(corners[i])
		}
	}
	return corners
}

// checked returns at, and makes the call fail if at is not a valid position.
func (g *geometry) checked(c *script.Call, f *script.Frame, at sim.Vec) sim.Vec {
	if err := g.space.CheckPosition(at); err != nil {
		c.Fail(f, "%s does not return a valid position: %v", c.Name, err)
	}
	return at
}

// axisRange returns the range of a coordinate from outside.
func (g *geometry) axisRange(axis int) limit {
	b := g.space.Spec().Bounds
	l := limit{
		low:  [...]float64{b.Min.X, b.Min.Y, b.Min.Z}[axis],
		high: [...]float64{b.Max.X, b.Max.Y, b.Max.Z}[axis],
	}
	switch {
	case g.unbounded || (g.earth && axis == 2):
		return limit{low: -farthestCoordinate, high: farthestCoordinate}
	case l.low > l.high: // it lies across the antimeridian
		return limit{low: -180, high: 180}
	}
	return l
}

// Space returns the geometry of the run.
func (g *geometry) Space() *spatial.Space { return g.space }

func (g *geometry) axisNames() [3]string {
	if g.earth {
		return [3]string{"lon", "lat", "alt"}
	}
	return [3]string{"x", "y", "z"}
}

// axisHeadings returns what else a table may call each coordinate.
func (g *geometry) axisHeadings() [3]string {
	if g.earth {
		return [3]string{"longitude,lng,long", "latitude",
			"altitude,geo_altitude,baro_altitude,elevation,ele"}
	}
	return [3]string{"easting", "northing", "altitude"}
}

func (g *geometry) axisType(axis int) script.Type {
	if g.earth && axis < 2 {
		return script.NumberOf("deg")
	}
	return metresType()
}

func (g *geometry) axisLimits(axis int) reflect.StructTag {
	most := maxCoordinate
	if g.earth && axis < 2 {
		most = [...]string{"180 deg", "90 deg"}[axis]
	}
	return reflect.StructTag(`min:"-` + most + `" max:"` + most + `"`)
}

// Slant reports whether the scenario is on the earth and has "ranges: slant".
func (g *geometry) Slant() bool { return g.slant }

// StatesRanges reports whether the scenario is on the earth and has the key ranges.
func (g *geometry) StatesRanges() bool { return g.statesRanges }

// Range returns the distance between two positions as sensors and radios count it, in metres.
func (g *geometry) Range(from, to sim.Vec) float64 {
	if g.slant {
		return fp.Norm(g.levelAndUp(from, to))
	}
	return g.space.Distance(from, to)
}

// Sight returns the length of the straight line from one position to another, and its elevation in
// degrees above the level of the first.
func (g *geometry) Sight(from, to sim.Vec) (slant, elevation float64) {
	level, up := g.levelAndUp(from, to)
	return fp.Norm(level, up), fp.Atan2(up, level) / degree
}

// levelAndUp splits the straight line between two positions along the vertical of the first.
func (g *geometry) levelAndUp(from, to sim.Vec) (level, up float64) {
	distance := g.space.Distance(from, to)
	if !g.earth {
		v := g.space.Toward(from, to, 1, 0).Vel
		return distance * fp.Norm(v.X, v.Y), distance * v.Z
	}
	sin, cos := fp.Sincos(distance / spatial.EarthRadius / 2)
	chord := 2 * (spatial.EarthRadius + to.Z) * sin
	return chord * cos, to.Z - from.Z - fp.Unfused(chord*sin)
}

// approach returns the component of the velocity v, at position from, that points toward position
// to.
func (g *geometry) approach(from, to, v sim.Vec) float64 {
	course, speed := v.X, v.Y*(1+from.Z/spatial.EarthRadius) // a motion's speed is over the ground
	if !g.earth {
		course = compass(v.X, v.Y)
		speed = fp.Norm(v.X, v.Y)
	}
	level, up := g.levelAndUp(from, to)
	if level == 0 && up == 0 {
		return 0
	}
	ahead := speed * fp.Cos((course-g.Bearing(from, to))*degree)
	return (fp.Unfused(ahead*level) + fp.Unfused(v.Z*up)) / fp.Norm(level, up)
}
