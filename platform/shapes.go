package platform

import (
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/geo/geodata"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// extent is the smallest box around some positions.
type extent struct {
	box sim.Box
	// known is set once there is a position.
	known bool
}

func (e *extent) extend(v sim.Vec) {
	if !e.known {
		e.box = sim.Box{Min: v, Max: v}
		e.known = true
	}
	low, high := e.box.Min, e.box.Max
	e.box.Min = sim.Vec{X: min(low.X, v.X), Y: min(low.Y, v.Y), Z: min(low.Z, v.Z)}
	e.box.Max = sim.Vec{X: max(high.X, v.X), Y: max(high.Y, v.Y), Z: max(high.Z, v.Z)}
}

func circleArea(w *World, centre sim.Vec, radius float64) (*area, error) {
	const corners = 72
	circle, err := w.space.Circle(level(centre), radius)
	if err != nil {
		return &area{}, err
	}
	ring := make([]sim.Vec, corners)
	for i := range ring {
		ring[i] = w.Ahead(level(centre), float64(i*360/corners), radius)
		if !w.earth {
			ring[i] = level(centre).Plus(w.Heading(centre, float64(i*360/corners), radius, 0).Vel) // not wrapped
		}
	}
	return &area{shape: circle, outline: [][]sim.Vec{ring}, draw: inCircle(w, level(centre), radius)}, nil
}

func inCircle(w *World, centre sim.Vec, radius float64) func(*sim.Rand) sim.Vec {
	return func(r *sim.Rand) sim.Vec {
		course := r.Uniform(0, 360)
		share := math.Sqrt(r.Float64())
		if !w.earth {
			return w.Ahead(centre, course, share*radius)
		}
		const diameter = 2 * spatial.EarthRadius
		return w.Ahead(centre, course, diameter*fp.Asin(share*fp.Sin(min(radius/diameter, math.Pi/2))))
	}
}

func polygonArea(w *World, corners []sim.Vec) (*area, error) {
	polygon, err := w.space.Polygon(corners)
	if err != nil {
		return &area{}, err
	}
	outline := [][]sim.Vec{w.levelled(corners)}
	return &area{shape: polygon, outline: outline, draw: aroundPolygons(w, outline)}, nil
}

// surround is a box or, on the earth, a circle that holds a polygon.
type surround struct {
	size     float64
	draw     func(*sim.Rand) sim.Vec
	contains func(sim.Vec) bool
	bounds   sim.Box
}

func surroundOf(w *World, corners []sim.Vec) surround {
	var around extent
	reach := 0.0
	for _, corner := range corners {
		around.extend(corner)
		reach = max(reach, w.space.Distance(corners[0], corner))
	}
	b := around.box
	if !w.earth {
		return surround{(b.Max.X - b.Min.X) * (b.Max.Y - b.Min.Y), inBox(w, b),
			boxArea(w, b).shape.Contains, w.space.Around(b, 0)}
	}
	if reach > spatial.EarthRadius { // a larger circle would not hold the sides
		reach = math.Inf(1)
	}
	chord := fp.Sin(min(reach/(2*spatial.EarthRadius), math.Pi/2))
	return surround{chord * chord, inCircle(w, corners[0], reach), func(at sim.Vec) bool {
		return w.space.Distance(corners[0], at) <= reach
	}, w.space.Around(sim.Box{Min: corners[0], Max: corners[0]}, min(reach, math.Pi*spatial.EarthRadius))}
}

// aroundPolygons returns the draw function for an area of polygons, however far apart they are. The
// function chooses a surround, weighted by size, and draws a position in it. It tries again if an
// earlier surround also contains the position.
func aroundPolygons(w *World, outlines [][]sim.Vec) func(*sim.Rand) sim.Vec {
	all := make([]surround, len(outlines))
	sums := make([]float64, len(outlines))
	sum := 0.0
	for i, corners := range outlines {
		all[i] = surroundOf(w, corners)
		sum += all[i].size
		sums[i] = sum
	}
	if len(all) == 1 {
		return all[0].draw
	}
	locator := geodata.NewLocator(w.space, len(all), func(i int) sim.Box { return all[i].bounds })
	return func(r *sim.Rand) sim.Vec {
		for {
			i, _ := slices.BinarySearch(sums[:len(sums)-1], r.Uniform(0, sum))
			at := all[i].draw(r)
			if !locator.Any(at, func(j int) bool { return j < i && all[j].contains(at) }) {
				return at
			}
		}
	}
}

// box is the shape of a sim.Box.
type box struct {
	space *spatial.Space
	sim.Box
}

func (b box) Contains(p sim.Vec) bool { return b.space.Contains(b.Box, p) }
func (b box) NextEnter(m sim.Motion, from sim.Time) sim.Time {
	return b.space.NextEnter(m, b.Box, from)
}
func (b box) NextLeave(m sim.Motion, from sim.Time) sim.Time {
	return b.space.NextLeave(m, b.Box, from)
}

func boxArea(w *World, b sim.Box) *area {
	b.Min.Z, b.Max.Z = math.Inf(-1), math.Inf(1)
	a := &area{shape: box{w.space, b}}
	if b.Max.X < b.Min.X {
		b.Max.X += 360
	}
	// On the earth, legs are great circles, so a parallel is approximated by one leg per degree.
	var south, north []sim.Vec
	legs := 1.0
	if w.earth {
		legs = math.Ceil(b.Max.X - b.Min.X)
	}
	for i := 0.0; i <= legs; i++ {
		x := b.Min.X + fp.Unfused((b.Max.X-b.Min.X)*(i/legs))
		if w.earth && x > 180 {
			x -= 360
		}
		south, north = append(south, sim.Vec{X: x, Y: b.Min.Y}), append(north, sim.Vec{X: x, Y: b.Max.Y})
	}
	slices.Reverse(north)
	a.outline = [][]sim.Vec{append(south, north...)}
	a.draw = inBox(w, b)
	return a
}

func inBox(w *World, b sim.Box) func(*sim.Rand) sim.Vec {
	return func(r *sim.Rand) sim.Vec {
		x := r.Uniform(b.Min.X, b.Max.X)
		if !w.earth {
			return w.space.Wrap(sim.Vec{X: x, Y: r.Uniform(b.Min.Y, b.Max.Y)})
		}
		return w.space.Wrap(sim.Vec{
			X: x,
			Y: fp.Asin(r.Uniform(fp.Sin(b.Min.Y*degree), fp.Sin(b.Max.Y*degree))) / degree,
		})
	}
}
