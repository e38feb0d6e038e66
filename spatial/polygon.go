package spatial

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/boxindex"
	"github.com/simnode/simnode/sim"
)

const (
	// borderWidth is the distance from a side within which a point is on it, as a share of the
	// largest coordinate. It exceeds the rounding of positions, so a motion along a side stays on it.
	borderWidth = 0x1p-46
	// maxSpread is the largest angle in degrees between the middle of a polygon on the earth and a
	// vertex. The projection of its outline grows without bound towards 90.
	maxSpread = 85
)

// point is a point or a displacement in the plane of an outline.
type point struct{ x, y float64 }

func (p point) minus(q point) point   { return point{p.x - q.x, p.y - q.y} }
func (p point) dot(q point) float64   { return fp.Unfused(p.x*q.x) + fp.Unfused(p.y*q.y) }
func (p point) cross(q point) float64 { return fp.Unfused(p.x*q.y) - fp.Unfused(p.y*q.x) }

// outline is a polygon in a plane whose origin is the middle of the polygon. On the earth, that
// plane is the gnomonic projection, in which great circles are straight, unless onMap is set.
type outline struct {
	vertices []point
	// runs finds the runs of sides that matter to a question.
	runs boxindex.Index
	// reach is the largest absolute coordinate on each axis, with the border.
	reach point
	// border is the distance from a side within which a point is on it.
	border float64
	// up, east and north are the frame of the middle, on the earth.
	up, east, north vec3
	// onMap is set by MapPolygon. On the earth, the plane is then that of longitude and latitude.
	onMap bool
}

// Polygon returns the shape with the given vertices, in either direction; the last may repeat the
// first. It may be concave, but its sides must not cross or touch. Z does not count.
//
// On a torus, let a polygon run over the seam rather than wrapping its vertices; it must be
// narrower than the torus. On the earth, a side is the shorter arc of a great circle, and the
// polygon may cover the antimeridian or a pole; it must lie within 85 degrees of its middle.
//
// The border is as wide as the rounding of positions needs: about 1e-14 of the largest coordinate,
// or 0.1 µm on the earth. The error is an *Error that names a vertex, counting from 1.
func (s *Space) Polygon(vertices []sim.Vec) (*Shape, error) { return s.polygon(vertices, &outline{}) }

func (s *Space) polygon(vertices []sim.Vec, o *outline) (*Shape, error) {
	vs := slices.Clone(vertices)
	for i := range vs {
		vs[i].Z = 0
		checked := vs[i]
		if o.onMap {
			checked.X = s.axes[0].wrap(checked.X)
		}
		if err := s.CheckPosition(checked); err != nil {
			return nil, vertexFault(vs, i, "%v", err)
		}
	}
	if n := len(vs); n > 1 && vs[0] == vs[n-1] {
		vs = vs[:n-1]
	}
	if len(vs) < 3 {
		return nil, fault("vertices", "%d given: a polygon needs at least 3 distinct vertices", len(vs))
	}
	h, place := &Shape{space: s, outline: o}, (*Shape).placeFlat
	if s.spec.Kind == sim.Earth && !o.onMap {
		place = (*Shape).placeOnEarth
	}
	if err := place(h, vs); err != nil {
		return nil, err
	}
	for _, v := range o.vertices {
		o.reach = point{max(o.reach.x, math.Abs(v.x)+o.border), max(o.reach.y, math.Abs(v.y)+o.border)}
	}
	o.indexRuns()
	if err := o.checkSimple(vs); err != nil {
		return nil, err
	}
	return h, nil
}

func vertexName(vs []sim.Vec, i int) string {
	i %= len(vs)
	return fmt.Sprintf("vertex %d (%v, %v)", i+1, vs[i].X, vs[i].Y)
}

func vertexFault(vs []sim.Vec, i int, format string, args ...any) error {
	return fault(vertexName(vs, i), format, args...)
}

// placeFlat sets the centre, the vertices and the border of a polygon on a plane, torus or map.
func (h *Shape) placeFlat(vs []sim.Vec) error {
	var middle sim.Vec
	o := h.outline
	for i, a := range h.space.axes[:2] {
		first, last := 0, 0
		for j, v := range vs {
			if at(v, i) < at(vs[first], i) {
				first = j
			} else if at(v, i) > at(vs[last], i) {
				last = j
			}
		}
		lo, hi := at(vs[first], i), at(vs[last], i)
		set(&middle, i, fp.Unfused(lo/2)+fp.Unfused(hi/2))
		o.border = max(o.border, borderWidth*max(-lo, hi))
		if !a.periodic {
			continue
		}
		o.border = max(o.border, borderWidth*max(-a.lo, a.hi))
		if h.space.spec.Kind == sim.Earth {
			if hi-lo > maxMapWidth {
				return vertexFault(vs, last, "is more than %d degrees from %s: split the polygon", maxMapWidth, vertexName(vs, first))
			}
		} else if hi-lo >= a.period {
			return vertexFault(vs, last, "is %v m from %s along axis %s: a polygon must be narrower than the torus, which is %v m",
				hi-lo, vertexName(vs, first), axisName(i), a.period)
		}
	}
	for _, v := range vs {
		o.vertices = append(o.vertices, point{v.X - middle.X, v.Y - middle.Y})
	}
	h.centre = h.space.Wrap(middle)
	return nil
}

// placeOnEarth sets the centre, the frame, the vertices and the border of a polygon on the earth.
func (h *Shape) placeOnEarth(vs []sim.Vec) error {
	ups := make([]vec3, len(vs))
	for i, v := range vs {
		ups[i], _, _ = frame(v.X, v.Y)
	}
	o := h.outline
	h.centre.X, h.centre.Y = lonLat(middleOf(ups))
	o.up, o.east, o.north = frame(h.centre.X, h.centre.Y)
	far := farthestFrom(o.up, ups)
	cos := dot(ups[far], o.up)
	if cos < fp.Cos(maxSpread*degree) {
		return vertexFault(vs, far, "is more than %d degrees from the middle of the polygon: split the polygon", maxSpread)
	}
	o.border = borderWidth / (cos * cos) // the projection magnifies by so much
	for _, up := range ups {
		o.vertices = append(o.vertices, o.project(up))
	}
	return nil
}

// middleOf approximates the centre of the smallest ball around the points (M. Bădoiu and K. L.
// Clarkson, "Smaller core-sets for balls", 2003). Unlike their mean, it does not depend on where
// they are dense.
func middleOf(points []vec3) vec3 {
	const steps = 256
	middle := points[0]
	for i := range steps {
		middle = middle.plus(points[farthestFrom(middle, points)].minus(middle).times(1 / float64(i+2)))
	}
	return middle
}

func farthestFrom(p vec3, points []vec3) (index int) {
	most := 0.0
	for i, q := range points {
		if d := dot(q.minus(p), q.minus(p)); d > most {
			index, most = i, d
		}
	}
	return index
}

// project returns the point of a direction that is less than 90 degrees from the middle.
func (o *outline) project(p vec3) point {
	height := dot(p, o.up)
	return point{dot(p, o.east) / height, dot(p, o.north) / height}
}

// side returns the ends of the side that begins at vertex i.
func (o *outline) side(i int) (a, b point) { return o.vertices[i], o.vertices[(i+1)%len(o.vertices)] }

// checkSimple refuses an outline that meets itself, for the fault that lies farthest to the left. vs
// are the vertices as the caller gave them.
func (o *outline) checkSimple(vs []sim.Vec) error {
	order := make([]int, len(vs))
	for i := range order {
		if a, b := o.side(i); !o.onMap && o.onSide(a, a, b) {
			return vertexFault(vs, i+1, "is at the same place as %s: remove one of them", vertexName(vs, i))
		}
		order[i] = i
	}
	left := func(i int) float64 {
		a, b := o.side(i)
		return min(a.x, b.x)
	}
	fromLeft := func(i, j int) int { return cmp.Or(cmp.Compare(left(i), left(j)), i-j) }
	slices.SortFunc(order, fromLeft)
	var near []int
	for _, i := range order {
		near = slices.DeleteFunc(o.sidesNear(i, near[:0]), func(j int) bool { return fromLeft(j, i) <= 0 })
		slices.SortFunc(near, fromLeft)
		for _, j := range near {
			if err := o.checkSides(vs, min(i, j), max(i, j)); err != nil {
				return err
			}
		}
	}
	return nil
}

// sidesNear appends the sides whose boxes meet that of side i, or nearly so.
func (o *outline) sidesNear(i int, out []int) []int {
	from, to := o.side(i)
	box := boxAround(from, to, o.border+o.border)
	o.runs.Overlapping(box, func(run int) bool {
		a, ends := o.run(run)
		for k, b := range ends {
			if !isBeside(&box, a, b) {
				out = append(out, (run*runLength+k+len(o.vertices)-1)%len(o.vertices))
			}
			a = b
		}
		return true
	})
	return out
}

// checkSides refuses sides i < j if they meet anywhere but at a common vertex.
func (o *outline) checkSides(vs []sim.Vec, i, j int) error {
	const help = "list the vertices in order around the polygon, whose sides must not cross or touch"
	a, b := o.side(i)
	c, d := o.side(j)
	jFollows, iFollows := j == i+1, (j+1)%len(vs) == i
	touch := func(vertex, side int) error {
		return vertexFault(vs, vertex, "lies on the side from %s to %s: %s", vertexName(vs, side), vertexName(vs, side+1), help)
	}
	switch {
	case !o.onMap && !jFollows && o.onSide(a, b, c):
		return touch(j, i)
	case !o.onMap && !iFollows && o.onSide(c, d, a):
		return touch(i, j)
	case !jFollows && !iFollows && o.separates(a, b, c, d) && o.separates(c, d, a, b):
		return vertexFault(vs, i, "the side to %s crosses the side from %s to %s: %s",
			vertexName(vs, i+1), vertexName(vs, j), vertexName(vs, j+1), help)
	}
	return nil
}

// hand returns 1 if p is to the left of the line from a to b, -1 if it is to the right, and 0 if it
// is on the line.
func (o *outline) hand(a, b, p point) int {
	d := b.minus(a)
	cross := d.cross(p.minus(a))
	if math.Abs(cross) <= o.border*(math.Abs(d.x)+math.Abs(d.y)) {
		return 0
	}
	return cmp.Compare(cross, 0)
}

// separates reports whether p and q are on opposite sides of the line through a and b.
func (o *outline) separates(a, b, p, q point) bool { return o.hand(a, b, p)*o.hand(a, b, q) < 0 }

func (o *outline) onSide(a, b, p point) bool {
	return o.between(a.y, b.y, p.y) && o.between(a.x, b.x, p.x) && o.hand(a, b, p) == 0
}

func (o *outline) between(a, b, x float64) bool {
	return min(a, b)-o.border <= x && x <= max(a, b)+o.border
}

// contains counts the sides that cross the ray from p to the right.
func (o *outline) contains(p point) (inside bool) {
	if !(math.Abs(p.x) <= o.reach.x && math.Abs(p.y) <= o.reach.y) {
		return false
	}
	if n := len(o.vertices); n <= runLength { // most outlines are too small to gain from the index
		onBorder, odd := o.crossRay(p, o.vertices[n-1], o.vertices)
		return onBorder || odd
	}
	row := boxAround(point{-o.reach.x, p.y}, point{o.reach.x, p.y}, o.border+o.border)
	o.runs.Overlapping(row, func(run int) bool {
		start, ends := o.run(run)
		onBorder, odd := o.crossRay(p, start, ends)
		inside = onBorder || inside != odd
		return !onBorder
	})
	return inside
}

// crossRay reports whether p is on a side of the line from a through the ends, and else whether an
// odd number of those sides cross the ray from p to the right.
func (o *outline) crossRay(p, a point, ends []point) (onBorder, odd bool) {
	for _, b := range ends {
		if o.onSide(a, b, p) {
			return true, false
		}
		if (a.y > p.y) != (b.y > p.y) && (b.minus(a).cross(p.minus(a)) > 0) == (b.y > a.y) {
			odd = !odd
		}
		a = b
	}
	return false, odd
}

// meetings returns, appended to out and sorted with it, each x at which the line from + x × way
// crosses a side or comes close to a vertex.
func (o *outline) meetings(from, way point, out []float64) []float64 {
	square := way.dot(way)
	near := 1024 * o.border * math.Sqrt(square)
	along := func(v point) float64 { return way.dot(v.minus(from)) / square }
	offset := func(x, y float64) float64 { return way.cross(point{x, y}.minus(from)) }
	o.runs.Between(offset, -near, near, func(run int) {
		a, ends := o.run(run)
		offA := offset(a.x, a.y)
		for _, b := range ends {
			offB := offset(b.x, b.y)
			if math.Abs(offB) <= near {
				out = append(out, along(b))
			}
			if (offB < 0) != (offA < 0) {
				out = append(out, along(a)+fp.Unfused((along(b)-along(a))*(offA/(offA-offB))))
			}
			a, offA = b, offB
		}
	})
	slices.Sort(out)
	return out
}

// shadow returns the range of the dot products of n with the points of the outline.
func (o *outline) shadow(n point) (lo, hi float64) {
	lo, hi = o.runs.Range(func(x, y float64) float64 { return n.dot(point{x, y}) }, func(run int) (lo, hi float64) {
		lo, hi = math.Inf(1), math.Inf(-1)
		_, ends := o.run(run)
		for _, v := range ends {
			lo, hi = min(lo, n.dot(v)), max(hi, n.dot(v))
		}
		return lo, hi
	})
	border := fp.Unfused(o.border * (math.Abs(n.x) + math.Abs(n.y)))
	return lo - border, hi + border
}
