// Package boxindex narrows a search among many things in a plane down to those whose boxes are in
// the right place.
//
// A search visits every item that it describes, and may visit others. The order of the visits
// depends on the rounding of a library, so no result may depend on that order.
package boxindex

import (
	"math"

	"github.com/tidwall/rtree"
)

// Box is a rectangle that includes its border.
type Box struct{ Min, Max [2]float64 }

// At returns the box of one point.
func At(x, y float64) Box { return Box{[2]float64{x, y}, [2]float64{x, y}} }

// With returns the smallest box that holds b and a point.
func (b Box) With(x, y float64) Box {
	return Box{
		Min: [2]float64{min(b.Min[0], x), min(b.Min[1], y)},
		Max: [2]float64{max(b.Max[0], x), max(b.Max[1], y)},
	}
}

// Slope is a function of a point that only rises or only falls with each coordinate, as a linear
// function does even with rounding. Its extremes in a box are therefore at corners.
type Slope func(x, y float64) float64

func (f Slope) within(low, high [2]float64) (least, most float64) {
	a, b := f(low[0], low[1]), f(low[0], high[1])
	c, d := f(high[0], low[1]), f(high[0], high[1])
	return min(a, b, c, d), max(a, b, c, d)
}

// Few is the number of items up to which visiting all is faster than searching a tree.
const Few = 4

// Index holds items that are numbered from 0. It is immutable and safe for concurrent use.
type Index struct {
	count int
	// tree is nil if the items are few. No field names its generic type, or each importer would
	// compile that type again.
	tree any
}

// New returns the index of count items, given the box of each.
func New(count int, boxOf func(item int) Box) Index {
	if count <= Few {
		return Index{count: count}
	}
	tree := new(rtree.RTreeG[int])
	for item := range count {
		box := boxOf(item)
		tree.Insert(box.Min, box.Max, item)
	}
	return Index{count: count, tree: tree}
}

// Overlapping visits the items whose boxes meet a box, until visit returns false.
func (x *Index) Overlapping(box Box, visit func(item int) bool) {
	if x.tree == nil {
		for item := 0; item < x.count && visit(item); item++ {
		}
		return
	}
	x.tree.(*rtree.RTreeG[int]).Search(box.Min, box.Max, func(_, _ [2]float64, item int) bool {
		return visit(item)
	})
}

// Between visits the items in whose boxes a slope has a value from low to high.
func (x *Index) Between(f Slope, low, high float64, visit func(item int)) {
	const inside, outside = 0, 1
	x.inOrder(func(from, to [2]float64) float64 {
		if least, most := f.within(from, to); most < low || least > high {
			return outside
		}
		return inside
	}, func(item int, place float64) bool {
		if place == outside {
			return false
		}
		visit(item)
		return true
	})
}

// Range returns the least and the greatest value that a slope has on any item. rangeOf returns the
// same for one item.
func (x *Index) Range(f Slope, rangeOf func(item int) (least, most float64)) (least, most float64) {
	least, most = math.Inf(1), math.Inf(-1)
	include := func(item int) {
		low, high := rangeOf(item)
		least = min(least, low)
		most = max(most, high)
	}
	if x.tree == nil {
		for item := range x.count {
			include(item)
		}
		return least, most
	}
	x.inOrder(func(from, to [2]float64) float64 {
		low, _ := f.within(from, to)
		return low
	}, func(item int, low float64) bool {
		include(item)
		return low < least
	})
	x.inOrder(func(from, to [2]float64) float64 {
		_, high := f.within(from, to)
		return -high
	}, func(item int, negated float64) bool {
		include(item)
		return -negated > most
	})
	return least, most
}

// inOrder visits the items by rising rank, until visit returns false. A box must not rank after a
// box inside it. If the items are few, all have the rank 0.
func (x *Index) inOrder(rankOf func(from, to [2]float64) float64, visit func(item int, rank float64) bool) {
	if x.tree == nil {
		for item := 0; item < x.count && visit(item, 0); item++ {
		}
		return
	}
	x.tree.(*rtree.RTreeG[int]).Nearby(
		func(from, to [2]float64, _ int, _ bool) float64 { return rankOf(from, to) },
		func(_, _ [2]float64, item int, rank float64) bool { return visit(item, rank) })
}
