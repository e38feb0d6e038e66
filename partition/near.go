package partition

import (
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

const (
	// rounding is far more than the part of a length that is lost in computing it.
	rounding = 1e-9
	// degree is one in radians, degreeLength one of a meridian in metres.
	degree       = math.Pi / 180
	degreeLength = degree * spatial.EarthRadius
)

// Near appends every region with a point within r metres of p, ascending; p's own is always among
// them. A region that is farther by no more than rounding may be among them too. It allocates nothing if out has room.
func (m *Map) Near(p sim.Vec, r float64, out []int) []int {
	p, r = m.space.Wrap(p), max(r, 0)
	first := len(out)
	if b := m.around(p, r); !inside(&b, &m.all) {
		out = m.Touching(b, out)
	} else if out = m.touching(0, &b, out); len(out) == first+1 {
		return out
	}
	near := out[:first]
	for _, i := range out[first:] {
		if b := &m.boxes[i]; m.detour(p, b) <= r || m.space.BoxDistance(p, *b) <= r {
			near = append(near, i)
		}
	}
	if len(near) == first { // p or r is not a number
		return append(near, m.Region(p))
	}
	return near
}

// around returns a box that holds all within r metres of p. It may run over seams and poles.
func (m *Map) around(p sim.Vec, r float64) sim.Box {
	r = fp.Unfused(r * (1 + rounding))
	dx, dy := r+m.blur, r+m.blur
	if m.earth {
		// On no way of that length is a degree of longitude shorter than at the latitude nearest to a pole.
		dx, dy = 360, r/degreeLength+rounding
		if lat := math.Abs(p.Y) + dy; lat < 89.99 {
			dx = dy / fp.Cos(lat*degree)
		}
	}
	return sim.Box{Min: sim.Vec{X: p.X - dx, Y: p.Y - dy, Z: p.Z - dy}, Max: sim.Vec{X: p.X + dx, Y: p.Y + dy, Z: p.Z + dy}}
}

// inside tells whether a lies in b and touches none of its sides.
func inside(a, b *sim.Box) bool {
	return b.Min.X < a.Min.X && a.Max.X < b.Max.X && b.Min.Y < a.Min.Y && a.Max.Y < b.Max.Y && b.Min.Z < a.Min.Z && a.Max.Z < b.Max.Z
}

// detour returns the length of a way from p to b along one axis after the other: no less than the distance, and cheaper.
func (m *Map) detour(p sim.Vec, b *sim.Box) float64 {
	dx, dy := max(b.Min.X-p.X, p.X-b.Max.X, 0), max(b.Min.Y-p.Y, p.Y-b.Max.Y, 0)
	if !m.earth {
		return dx + dy + max(b.Min.Z-p.Z, p.Z-b.Max.Z, 0)
	}
	if dx > 0 {
		dx *= fp.Cos(p.Y * degree)
	}
	return (dx + dy) * degreeLength
}
