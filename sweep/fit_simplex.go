package sweep

import (
	"cmp"
	"slices"

	"github.com/simnode/simnode/fp"
)

// simplex is the state of the method of Nelder and Mead, with the coefficients of Gao and Han
// (2012). A stored fit can continue only if exactly the same points are computed again, so the
// order of the arithmetic must not change.
type simplex struct {
	// vertices is sorted by loss.
	vertices []vertex
	// centre is the mean of all vertices but the last.
	centre []float64
	try    func(at []float64) vertex
}

type vertex struct {
	at   []float64
	loss float64
}

// newSimplex tries start, and a point at the distance size from start along each axis.
func newSimplex(start []float64, size float64, try func([]float64) vertex) *simplex {
	x := &simplex{try: try}
	first := try(start)
	for axis := range start {
		at := slices.Clone(start)
		at[axis] += size
		x.vertices = append(x.vertices, try(at))
	}
	x.vertices = append(x.vertices, first)
	x.sort()
	return x
}

func (x *simplex) sort() {
	slices.SortFunc(x.vertices, func(a, b vertex) int { return cmp.Compare(a.loss, b.loss) })
	x.centre = make([]float64, len(x.vertices)-1)
	for axis := range x.centre {
		for _, v := range x.vertices[:len(x.centre)] {
			x.centre[axis] += v.at[axis]
		}
		x.centre[axis] /= float64(len(x.centre))
	}
}

// along tries a point on the line through from and to. share is 0 at from, and 1 at to.
func (x *simplex) along(from, to []float64, share float64) vertex {
	at := make([]float64, len(from))
	for axis := range at {
		at[axis] = fp.Unfused((to[axis]-from[axis])*share) + from[axis]
	}
	return x.try(at)
}

// step replaces the worst vertex by a point on its line through the centre. If that line has no
// better point, the simplex shrinks towards the best vertex.
func (x *simplex) step() {
	n := len(x.centre)
	best := x.vertices[0]
	worst := x.vertices[n]
	dims := float64(max(n, 2))
	contraction := 0.75 - 1/(2*dims)
	improves := true
	reflected := x.along(x.centre, worst.at, -1)
	next := reflected
	switch {
	case reflected.loss < best.loss:
		if expanded := x.along(x.centre, worst.at, -(1 + 2/dims)); expanded.loss < reflected.loss {
			next = expanded
		}
	case reflected.loss < x.vertices[n-1].loss:
	case reflected.loss < worst.loss:
		next = x.along(x.centre, worst.at, -contraction)
		improves = next.loss <= reflected.loss
	default:
		next = x.along(x.centre, worst.at, contraction)
		improves = next.loss < worst.loss
	}
	if !improves {
		for i := 1; i <= n; i++ {
			x.vertices[i] = x.along(best.at, x.vertices[i].at, 1-1/dims)
		}
		x.sort()
		return
	}
	place := slices.IndexFunc(x.vertices, func(v vertex) bool { return v.loss >= next.loss })
	x.vertices = slices.Insert(x.vertices[:n], place, next)
	share := 1 / float64(n)
	for axis := range n {
		x.centre[axis] -= fp.Unfused(share * x.vertices[n].at[axis])
		x.centre[axis] += fp.Unfused(share * next.at[axis])
	}
}
