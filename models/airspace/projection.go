package airspace

import (
	"cmp"
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
)

// frame maps longitude and latitude to the picture by Lambert's azimuthal equal-area projection (J.
// Snyder, "Map Projections: A Working Manual", 1987, p. 182), scaled to fit.
type frame struct {
	lon0, sin0, cos0 float64
	// unit is the number of picture units per earth radius.
	unit float64
	// left and top are subtracted from projected coordinates.
	left, top     float64
	width, height int
}

// newFrame returns a frame that is true to scale at the given centre. Call fit to set the area that
// it shows.
func newFrame(centre sim.Vec) frame {
	sin, cos := sim.Sincos(centre.Y * math.Pi / 180)
	return frame{lon0: centre.X, sin0: sin, cos0: cos, unit: 1}
}

// fit makes the frame show the given ranges of x and y of the unit sphere in a picture of the given
// width.
func (f *frame) fit(minX, maxX, minY, maxY float64, width int) {
	f.width = width
	f.unit = float64(width) / (maxX - minX)
	f.left, f.top = minX*f.unit, minY*f.unit
	f.height = int((maxY - minY) * f.unit)
}

// project returns where p is in the picture, y downwards.
func (f *frame) project(p sim.Vec) (x, y float64) {
	lon, lat := (p.X-f.lon0)*math.Pi/180, p.Y*math.Pi/180
	sin, cos := sim.Sincos(lat)
	cosLon := sim.Cos(lon)
	k := math.Sqrt(2 / math.Max(1+fp.Unfused(f.sin0*sin)+fp.Unfused(f.cos0*cos*cosLon), 1e-9))
	return fp.Unfused(f.unit*k*cos*sim.Sin(lon)) - f.left, fp.Unfused(-f.unit*k*(fp.Unfused(f.cos0*sin)-fp.Unfused(f.sin0*cos*cosLon))) - f.top
}

// inside reports whether a point is in the picture, or within a margin of a tenth around it.
func (f *frame) inside(x, y float64) bool {
	m := float64(f.width) / 10
	return x > -m && y > -m && x < float64(f.width)+m && y < float64(f.height)+m
}

// boxEdge returns points around a box of longitude and latitude, in 24 steps per side.
func boxEdge(b sim.Box) []sim.Vec {
	const steps = 24
	dx, dy := (b.Max.X-b.Min.X)/steps, (b.Max.Y-b.Min.Y)/steps
	corners := [5]sim.Vec{b.Min, {X: b.Max.X, Y: b.Min.Y}, b.Max, {X: b.Min.X, Y: b.Max.Y}, b.Min}
	signs := [4]sim.Vec{{X: dx}, {Y: dy}, {X: -dx}, {Y: -dy}}
	var out []sim.Vec
	for i, s := range signs {
		for k := range steps {
			out = append(out, sim.Vec{X: corners[i].X + fp.Unfused(s.X*float64(k)), Y: corners[i].Y + fp.Unfused(s.Y*float64(k))})
		}
	}
	return append(out, b.Min)
}

// frame returns a frame that shows the airports and some land around them. It omits the outermost
// fiftieth of the movements on each side, so that a few distant airports do not shrink the rest.
func (pl *airportSet) frame(width int) frame {
	const tail, margin = 0.02, 0.13
	lon := func(p sim.Vec) float64 { return p.X }
	lat := func(p sim.Vec) float64 { return p.Y }
	f := newFrame(sim.Vec{
		X: (pl.quantile(lon, tail) + pl.quantile(lon, 1-tail)) / 2,
		Y: (pl.quantile(lat, tail) + pl.quantile(lat, 1-tail)) / 2,
	})
	right := func(p sim.Vec) float64 { x, _ := f.project(p); return x }
	down := func(p sim.Vec) float64 { _, y := f.project(p); return y }
	minX, maxX := pl.quantile(right, tail), pl.quantile(right, 1-tail)
	minY, maxY := pl.quantile(down, tail), pl.quantile(down, 1-tail)
	edge := math.Max(margin*math.Max(maxX-minX, maxY-minY), minEdge)
	f.fit(minX-edge, maxX+edge, minY-edge, maxY+edge, width)
	return f
}

// minEdge is the least margin around the airports, in earth radii: about 60 km.
const minEdge = 0.01

// quantile returns the q-quantile of at over the airports, weighted by their movements.
func (pl *airportSet) quantile(at func(sim.Vec) float64, q float64) float64 {
	order := make([]int, len(pl.pos))
	total := int64(0)
	for i := range order {
		order[i] = i
		total += pl.movements[i]
	}
	slices.SortStableFunc(order, func(i, j int) int { return cmp.Compare(at(pl.pos[i]), at(pl.pos[j])) })
	left := int64(q * float64(total))
	for _, i := range order {
		if left -= pl.movements[i]; left < 0 {
			return at(pl.pos[i])
		}
	}
	return at(pl.pos[order[len(order)-1]])
}
