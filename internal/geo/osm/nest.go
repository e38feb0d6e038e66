package osm

import (
	"cmp"
	"math"
	"slices"

	"github.com/tidwall/rtree"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
)

const (
	// testsPerSide bounds the work of depthsOf, which could grow with the square of the sides.
	testsPerSide = 256
	// mostAround bounds the outlines that are tried for one hole.
	mostAround = 64
)

// ringSide is a side with the index of its ring.
type ringSide struct {
	side
	ring int
}

// sideIndex finds the sides of rings by their boxes, within a budget.
type sideIndex struct {
	tree rtree.RTreeG[ringSide]
	// budget is the number of sides that searches may still visit.
	budget int
}

// corners returns the box around two positions, as package rtree takes it.
func corners(a, b sim.Vec) (low, high [2]float64) {
	return [2]float64{min(a.X, b.X), min(a.Y, b.Y)}, [2]float64{max(a.X, b.X), max(a.Y, b.Y)}
}

// search visits the sides that may meet s.
func (x *sideIndex) search(s side, visit func(ringSide)) {
	low, high := corners(s.from, s.to)
	x.tree.Search(low, high, func(_, _ [2]float64, found ringSide) bool {
		visit(found)
		x.budget--
		return x.budget > 0
	})
}

// depthsOf counts, for each ring, the rings around it. If rings cross or the work is too much, ok
// is false and all depths are 0.
func depthsOf(rings [][]sim.Vec) (depths []int, ok bool) {
	depths = make([]int, len(rings))
	if len(rings) < 2 {
		return depths, true
	}
	var index sideIndex
	var sides []ringSide
	sizes := make([]float64, len(rings))
	for i, ring := range rings {
		sizes[i] = sizeOf(ring)
		for k, p := range ring {
			s := ringSide{side{p, ring[(k+1)%len(ring)]}, i}
			low, high := corners(s.from, s.to)
			index.tree.Insert(low, high, s)
			sides = append(sides, s)
		}
	}
	index.budget = testsPerSide * len(sides)
	crossed := false
	for _, s := range sides {
		index.search(s.side, func(other ringSide) {
			crossed = crossed || (other.ring > s.ring && s.crosses(other.side))
		})
	}
	for i, ring := range rings {
		// The ray leaves a ring around its start once more than it enters that ring.
		at := interior(ring)
		around := map[int]bool{}
		index.search(side{at, sim.Vec{X: math.MaxFloat32, Y: at.Y}}, func(s ringSide) {
			if x, meets := s.crossingAt(at.Y); !meets || x <= at.X || sizes[s.ring] <= sizes[i] {
				return
			}
			if around[s.ring] {
				delete(around, s.ring)
			} else {
				around[s.ring] = true
			}
		})
		depths[i] = len(around)
	}
	if crossed || index.budget <= 0 {
		clear(depths)
		return depths, false
	}
	return depths, true
}

// crosses reports whether two sides cross, rather than touch within the error of rounding.
func (s side) crosses(other side) bool { return s.separates(other) && other.separates(s) }

// separates reports whether the ends of other are clearly on different sides of the line along s.
func (s side) separates(other side) bool {
	a := turn(s.from, s.to, other.from)
	b := turn(s.from, s.to, other.to)
	return (a < 0) != (b < 0) && min(math.Abs(a), math.Abs(b)) > 1e-6*math.Abs(a-b)
}

// crossingAt returns where the side crosses a parallel. An end on the parallel counts as below it.
func (s side) crossingAt(y float64) (x float64, meets bool) {
	a, b := s.from, s.to
	if (a.Y > y) == (b.Y > y) {
		return 0, false
	}
	return a.X + fp.Unfused((y-a.Y)/(b.Y-a.Y)*(b.X-a.X)), true
}

// crossings returns where a ring crosses a parallel, from west to east.
func crossings(ring []sim.Vec, y float64) (xs []float64) {
	for i, p := range ring {
		if x, meets := (side{p, ring[(i+1)%len(ring)]}).crossingAt(y); meets {
			xs = append(xs, x)
		}
	}
	slices.Sort(xs)
	return xs
}

// interior returns a position well within a ring. A position on the ring might also be on a ring
// that touches it.
func interior(ring []sim.Vec) sim.Vec {
	box := BoxOf(ring)
	middle := midpoint(box.Min, box.Max)
	below, above := box.Min, box.Max
	for _, p := range ring {
		if p.Y <= middle.Y {
			below.Y = max(below.Y, p.Y)
		} else {
			above.Y = min(above.Y, p.Y)
		}
	}
	y := midpoint(below, above).Y
	best, widest := ring[0], 0.0
	for xs := crossings(ring, y); len(xs) > 1; xs = xs[2:] {
		if width := xs[1] - xs[0]; width > widest {
			widest = width
			best = midpoint(sim.Vec{X: xs[0], Y: y}, sim.Vec{X: xs[1], Y: y})
		}
	}
	return best
}

func inside(ring []sim.Vec, p sim.Vec) bool {
	westward, _ := slices.BinarySearch(crossings(ring, p.Y), p.X)
	return westward%2 == 1
}

// sizeOf returns twice the area of a ring.
func sizeOf(ring []sim.Vec) (size float64) {
	for i := 2; i < len(ring); i++ {
		size += turn(ring[0], ring[i-1], ring[i])
	}
	return math.Abs(size)
}

func midpoint(a, b sim.Vec) sim.Vec {
	return sim.Vec{X: fp.Unfused((a.X + b.X) / 2), Y: fp.Unfused((a.Y + b.Y) / 2)}
}

// nest gives each hole to the smallest outline around it.
func nest(outlines, holes [][]sim.Vec) (polygons []Polygon) {
	for _, ring := range outlines {
		polygons = append(polygons, Polygon{ring})
	}
	if len(holes) == 0 {
		return polygons
	}
	var index rtree.RTreeG[int]
	sizes := make([]float64, len(outlines))
	for i, ring := range outlines {
		sizes[i] = sizeOf(ring)
		box := BoxOf(ring)
		low, high := corners(box.Min, box.Max)
		index.Insert(low, high, i)
	}
	for _, hole := range holes {
		at := interior(hole)
		size := sizeOf(hole)
		var around []int
		low, high := corners(at, at)
		index.Search(low, high, func(_, _ [2]float64, i int) bool {
			around = append(around, i)
			return len(around) < mostAround
		})
		around = slices.DeleteFunc(around, func(i int) bool { return sizes[i] < size })
		slices.SortFunc(around, func(a, b int) int {
			return cmp.Or(cmp.Compare(sizes[a], sizes[b]), a-b)
		})
		// The last candidate needs no test, which keeps a sea with many islands quick.
		surrounds := func(i int) bool {
			return i == around[len(around)-1] || inside(outlines[i], at)
		}
		if k := slices.IndexFunc(around, surrounds); k >= 0 {
			polygons[around[k]] = append(polygons[around[k]], hole)
		}
	}
	return polygons
}
