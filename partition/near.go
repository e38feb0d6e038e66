package partition

import (
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

const (
	// rounding is a generous upper bound on the relative rounding error of a length.
	rounding = 1e-9
	// degree is one degree in radians.
	degree = math.Pi / 180
	// degreeLength is the length of one degree of a meridian in metres.
	degreeLength = degree * spatial.EarthRadius
)

// Near appends every region with a point within r metres of p to out, in ascending order. The
// region of p in each sheet is always included, and a region that is farther only by a rounding
// error may be. Near does not allocate if out has enough capacity.
func (m *Map) Near(p sim.Vec, r float64, out []int) []int {
	p, r = m.space.Wrap(p), max(r, 0)
	first := len(out)
	around := m.around(p, r)
	if !inside(&around, &m.all) || len(m.roots) > 1 {
		out = m.Touching(around, out)
	} else if out = m.touching(0, &around, out); len(out) == first+1 {
		return out
	}
	near, longest := out[:first], m.longestUnits(&around)
	for _, i := range out[first:] {
		if b := &m.boxes[i]; straightPath(p, b, longest) <= r || m.space.BoxDistance(p, *b) <= r {
			near = append(near, i)
		}
	}
	if len(near) == first { // p or r is not a number
		for sheet := range m.roots {
			near = append(near, m.RegionIn(sheet, p))
		}
		slices.Sort(near[first:])
	}
	return near
}

// around returns a box that contains every point within r metres of p. It may cross seams and
// poles.
func (m *Map) around(p sim.Vec, r float64) sim.Box {
	r = fp.Unfused(r * (1 + rounding))
	dx, dy := r+m.seamError, r+m.seamError
	if m.earth {
		// Within that distance, a degree of longitude is shortest at the latitude nearest to a
		// pole.
		dx, dy = 360, r/degreeLength+rounding
		if lat := math.Abs(p.Y) + dy; lat < 89.99 {
			dx = dy / fp.Cos(lat*degree)
		}
	}
	return sim.Box{Min: sim.Vec{X: p.X - dx, Y: p.Y - dy, Z: p.Z - dy}, Max: sim.Vec{X: p.X + dx, Y: p.Y + dy, Z: p.Z + dy}}
}

// inside reports whether a lies strictly inside b.
func inside(a, b *sim.Box) bool {
	return b.Min.X < a.Min.X && a.Max.X < b.Max.X && b.Min.Y < a.Min.Y && a.Max.Y < b.Max.Y && b.Min.Z < a.Min.Z && a.Max.Z < b.Max.Z
}

// longestUnits returns, for each axis, the most metres that a unit of its coordinate measures
// within a box. On the earth, altitude does not count.
func (m *Map) longestUnits(b *sim.Box) sim.Vec {
	if !m.earth {
		return sim.Vec{X: 1, Y: 1, Z: 1}
	}
	lowestLatitude := max(b.Min.Y, -b.Max.Y, 0)
	return sim.Vec{X: fp.Unfused(degreeLength * fp.Cos(lowestLatitude*degree)), Y: degreeLength}
}

// straightPath returns the length of the path from p to b that is straight in coordinates, given the
// length of their units. It is an upper bound on the distance, and cheaper to compute.
func straightPath(p sim.Vec, b *sim.Box, unit sim.Vec) float64 {
	dx := max(b.Min.X-p.X, p.X-b.Max.X, 0) * unit.X
	dy := max(b.Min.Y-p.Y, p.Y-b.Max.Y, 0) * unit.Y
	dz := max(b.Min.Z-p.Z, p.Z-b.Max.Z, 0) * unit.Z
	return math.Sqrt(fp.Unfused(dx*dx) + fp.Unfused(dy*dy) + fp.Unfused(dz*dz))
}
