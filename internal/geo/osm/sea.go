package osm

import (
	"cmp"
	"slices"

	"github.com/simnode/simnode/sim"
)

// Sea returns the part of Bounds that is to the right of the coastlines, where the water is. A
// coastline that ends within the bounds is continued to the nearest side.
func (d *Data) Sea() []Polygon {
	var ways [][]int64
	for _, w := range d.Ways {
		if w.Tag("natural") == "coastline" {
			ways = append(ways, runs(w.Nodes)...)
		}
	}
	var shores, islands [][]sim.Vec
	f := frame(d.Bounds)
	if !(f.Min.X < f.Max.X && f.Min.Y < f.Max.Y) {
		return nil
	}
	for _, chain := range join(ways, false) {
		line := d.line(chain)
		if closed(chain) {
			out := slices.IndexFunc(line, f.excludes)
			if out < 0 {
				if path := d.path(chain); len(path) > 3 {
					islands = append(islands, path[:len(path)-1])
				}
				continue
			}
			line = slices.Concat(line[out:], line[1:out+1]) // starts outside the frame
		}
		shores = append(shores, f.clip(line)...)
	}
	if len(shores) == 0 && len(islands) > 0 {
		return nest([][]sim.Vec{{f.corner(0), f.corner(1), f.corner(2), f.corner(3)}}, islands)
	}
	return nest(f.close(shores), islands)
}

// frame is a box whose sides are numbered clockwise from the western one.
type frame sim.Box

func (f frame) excludes(p sim.Vec) bool {
	return p.X < f.Min.X || p.X > f.Max.X || p.Y < f.Min.Y || p.Y > f.Max.Y
}

// corner returns the start of a side.
func (f frame) corner(side int) sim.Vec {
	return [...]sim.Vec{f.Min, {X: f.Min.X, Y: f.Max.Y}, f.Max, {X: f.Max.X, Y: f.Min.Y}}[side%4]
}

// nearest returns the nearest point of the frame, and its place along the frame. The place is the
// number of the side, plus the share of the side that lies before the point.
func (f frame) nearest(p sim.Vec) (sim.Vec, float64) {
	gaps := []float64{p.X - f.Min.X, f.Max.Y - p.Y, f.Max.X - p.X, p.Y - f.Min.Y}
	side := slices.Index(gaps, slices.Min(gaps))
	c := f.corner(side)
	if side%2 == 0 {
		p.X = c.X
	} else {
		p.Y = c.Y
	}
	before, after := gaps[(side+3)%4], gaps[(side+1)%4]
	return p, float64(side) + before/(before+after)
}

// clip returns the parts of a line within the frame.
func (f frame) clip(line []sim.Vec) (parts [][]sim.Vec) {
	crossing := func(in, out sim.Vec) sim.Vec {
		for range 40 {
			if middle := midpoint(in, out); f.excludes(middle) {
				out = middle
			} else {
				in = middle
			}
		}
		return in
	}
	for i, p := range line {
		if f.excludes(p) {
			continue
		}
		if i == 0 {
			parts = append(parts, nil)
		} else if f.excludes(line[i-1]) {
			parts = append(parts, []sim.Vec{crossing(p, line[i-1])})
		}
		part := &parts[len(parts)-1]
		*part = append(*part, p)
		if i+1 < len(line) && f.excludes(line[i+1]) {
			*part = append(*part, crossing(p, line[i+1]))
		}
	}
	return parts
}

// close joins the end of each shore to the next start of a shore, clockwise along the frame.
func (f frame) close(shores [][]sim.Vec) (rings [][]sim.Vec) {
	start := func(shore []sim.Vec) float64 {
		_, place := f.nearest(shore[0])
		return place
	}
	slices.SortStableFunc(shores, func(a, b []sim.Vec) int { return cmp.Compare(start(a), start(b)) })
	used := make([]bool, len(shores))
	for i := range shores {
		var ring []sim.Vec
		for !used[i] {
			first, _ := f.nearest(shores[i][0])
			last, from := f.nearest(shores[i][len(shores[i])-1])
			used[i] = true
			ring = append(ring, first)
			ring = append(ring, shores[i]...)
			ring = append(ring, last)
			next, _ := slices.BinarySearchFunc(shores, from, func(s []sim.Vec, from float64) int {
				return cmp.Compare(start(s), from)
			})
			i = next % len(shores)
			to := start(shores[i])
			if next == len(shores) { // The way passes the frame's first corner.
				to += 4
			}
			for side := int(from) + 1; float64(side) <= to; side++ {
				ring = append(ring, f.corner(side))
			}
		}
		ring = slices.Compact(ring)
		if len(ring) >= 3 {
			rings = append(rings, ring)
		}
	}
	return rings
}
