package tracks

import (
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

const (
	degree = math.Pi / 180
	// millisecond is the resolution of a track; kepler.gl reads no finer times.
	millisecond = sim.Time(sim.Millisecond)
	// longestStep bounds the way between two samples, in metres, so that a few probes in between
	// show how the way bends.
	longestStep = 500e3
)

// point is where an entity is at a whole millisecond of the run.
type point struct {
	ms int64
	// pos is the longitude, latitude and altitude.
	pos sim.Vec
}

// sample is a point with what is needed to decide whether to keep it.
type sample struct {
	point
	// own is the position in the run's space.
	own sim.Vec
	// solid is the position in metres from the earth's centre.
	solid sim.Vec
}

// globe places the positions of a space on the earth.
type globe struct {
	space, earth *spatial.Space
	spec         sim.Space
	origin       sim.Vec
	// period holds, by axis, the length after which it wraps around on a torus, or infinity.
	period sim.Vec
}

func newGlobe(s sim.Space, origin sim.Vec) (g *globe, err error) {
	g = &globe{spec: s, origin: origin}
	period := func(axis int, length float64) float64 {
		if s.Periodic[axis] {
			return length
		}
		return math.Inf(1)
	}
	size := minus(s.Bounds.Max, s.Bounds.Min)
	g.period = sim.Vec{X: period(0, size.X), Y: period(1, size.Y), Z: period(2, size.Z)}
	if g.space, err = spatial.New(s); err != nil {
		return nil, err
	}
	whole := sim.Box{Min: sim.Vec{X: -180, Y: -90}, Max: sim.Vec{X: 180, Y: 90}}
	g.earth, err = spatial.New(sim.Space{Kind: sim.Earth, Dims: 3, Bounds: whole})
	return g, err
}

func (g *globe) sample(m *sim.Motion, ms int64) sample {
	own := g.space.Position(*m, sim.Time(ms)*millisecond)
	if g.spec.Dims == 2 {
		own.Z = 0
	}
	pos := g.place(own)
	sinLon, cosLon := fp.Sincos(fp.Unfused(pos.X * degree))
	sinLat, cosLat := fp.Sincos(fp.Unfused(pos.Y * degree))
	solid := sim.Vec{X: cosLat * cosLon, Y: cosLat * sinLon, Z: sinLat}.Times(spatial.EarthRadius + pos.Z)
	return sample{point{ms, pos}, own, solid}
}

// place inverts the azimuthal equidistant projection, which keeps distances and directions from the
// origin, and has a place for every point of a plane.
func (g *globe) place(p sim.Vec) sim.Vec {
	if g.spec.Kind == sim.Earth {
		return p
	}
	const second = sim.Time(sim.Second)
	from := sim.Vec{X: g.origin.X, Y: g.origin.Y, Z: p.Z}
	way := sim.Vec{X: fp.Atan2(p.X, p.Y) / degree, Y: fp.Norm(p.X, p.Y)}
	return g.earth.Position(sim.Motion{Stop: second, From: from, Vel: way}, second)
}

// longestSpan returns the most milliseconds between two samples of a motion. Within a quarter of a
// period, the ends tell whether a seam lies between them.
func (g *globe) longestSpan(m *sim.Motion) int64 {
	way := min(longestStep, g.period.X/4, g.period.Y/4, g.period.Z/4)
	return int64(max(1, min(way/g.space.Speed(*m)*1000, 1<<53)))
}

// split reports whether the short way from a to b crosses the antimeridian or a seam of the torus.
func (g *globe) split(a, b *sample) bool {
	d := minus(a.own, b.own)
	return math.Abs(a.pos.X-b.pos.X) > 180 ||
		math.Abs(d.X) > g.period.X/2 || math.Abs(d.Y) > g.period.Y/2 || math.Abs(d.Z) > g.period.Z/2
}

// miss returns how far from p a reader puts the entity at that time, if it has only a and b. A map
// interpolates degrees and a globe interpolates along the chord; the worse of the two counts. A
// degree of longitude has its length at the equator everywhere, so that both measures are norms and
// the greatest miss between two lines is at a corner.
func miss(a, b, p *sample) float64 {
	share := float64(p.ms-a.ms) / float64(b.ms-a.ms)
	off := func(a, b, p sim.Vec) sim.Vec { return minus(a.Plus(minus(b, a).Times(share)), p) }
	flat, scale := off(a.pos, b.pos, p.pos), degreeLength(p.pos.Z)
	flat.X, flat.Y = flat.X*scale, flat.Y*scale
	return max(flat.Length(), off(a.solid, b.solid, p.solid).Length())
}

// degreeLength returns the metres in a degree of latitude at an altitude, at least those on the
// ground.
func degreeLength(altitude float64) float64 {
	return fp.Unfused((spatial.EarthRadius + max(altitude, 0)) * degree)
}

func minus(a, b sim.Vec) sim.Vec { return sim.Vec{X: a.X - b.X, Y: a.Y - b.Y, Z: a.Z - b.Z} }
