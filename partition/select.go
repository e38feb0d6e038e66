package partition

import (
	"math"
	"slices"

	"github.com/simnode/simnode/sim"
)

// lumpDistant returns fewer points for which splitAlong finds the same split. It keeps the points
// near that split, and moves the weight of the others to the ends of the axis, low and high.
func lumpDistant(points []Point, axis int, low, high, total, share float64) []Point {
	const bins = 256
	scale := bins / (high - low)
	if len(points) < bins || scale == 0 || math.IsInf(scale, 0) {
		return points
	}
	binOf := func(p *Point) int { return min(int((coordinate(p.Pos, axis)-low)*scale), bins-1) }
	var before [bins + 1]float64 // the weight before each bin
	for i := range points {
		before[binOf(&points[i])+1] += points[i].Weight
	}
	for i := range bins {
		before[i+1] += before[i]
	}
	middle := slices.IndexFunc(before[1:], func(weight float64) bool { return weight/total >= share })
	// The split may lie in the nearest bin with weight on either side.
	first, last := middle, middle
	for first > 0 && before[first] == before[middle] {
		first--
	}
	for last < bins-1 && before[last+1] == before[middle+1] {
		last++
	}
	if before[last+1]-before[first] > total/8 || last-first > bins/8 {
		return points // a copy would not pay
	}
	var near []Point
	for i := range points {
		if uint(binOf(&points[i])-first) <= uint(last-first) {
			near = append(near, points[i])
		}
	}
	lump := func(x, weight float64) Point { return Point{sim.Vec{X: x, Y: x, Z: x}, weight} }
	if first > 0 {
		near = append(near, lump(low, before[first]))
	}
	if last < bins-1 {
		near = append(near, lump(high, total-before[last+1]))
	}
	return near
}

// splitAlong returns the split across an axis whose lower side is nearest to its share of the total
// weight, or the lowest of several such splits. That is either the last split that falls short of
// the share, or the first that does not.
func splitAlong(points []Point, box sim.Box, axis int, total, share float64) (best candidate, ok bool) {
	try := func(from float64) {
		to, weight := above(points, axis, from)
		x := between(from, to)
		if x >= coordinate(box.Max, axis) {
			return // no point is above, or only one at the north pole, a rounding error away
		}
		if off := math.Abs(weight/total - share); !ok || off < best.off {
			best, ok = candidate{axis, x, off}, true
		}
	}
	middle, _ := quantile(points, axis, total, share)
	for from, found := middle, true; found && !ok; {
		if from, found = weightedBelow(points, axis, from); found {
			try(from)
		}
	}
	try(middle)
	return best, ok
}

// quantile returns the lowest coordinate up to which the points have the given share of their total
// weight, and the number of point visits that took. It reorders the points (C. A. R. Hoare,
// "Algorithm 65: find", 1961).
func quantile(points []Point, axis int, total, share float64) (x float64, looks int) {
	before := 0.0 // the weight below the remaining points
	for round := uint64(1); ; round++ {
		x = pivot(points, axis, round)
		looks += len(points)
		n, weight := moveBelow(points, axis, x)
		if n == 0 { // x is the minimum: separate the points at x
			looks += len(points)
			n, weight = moveBelow(points, axis, math.Nextafter(x, math.Inf(1)))
			if (before+weight)/total >= share {
				return x, looks
			}
		}
		if (before+weight)/total >= share {
			points = points[:n]
		} else {
			points, before = points[n:], before+weight
		}
	}
}

// pivot returns the median of three coordinates, taken at pseudo-random indices.
func pivot(points []Point, axis int, round uint64) float64 {
	at := func(k uint64) float64 {
		return coordinate(points[(3*round+k)*0x9e3779b97f4a7c15>>8%uint64(len(points))].Pos, axis)
	}
	a := at(0)
	b := at(1)
	c := at(2)
	return max(min(a, b), min(max(a, b), c))
}

// moveBelow moves the points below x to the front, and returns their number and weight.
func moveBelow(points []Point, axis int, x float64) (n int, weight float64) {
	// Swapping every point is faster than a branch that the processor cannot predict.
	for i := range points {
		below := 0
		if coordinate(points[i].Pos, axis) < x {
			below = 1
		}
		points[i], points[n] = points[n], points[i]
		n += below
	}
	for i := range points[:n] {
		weight += points[i].Weight
	}
	return n, weight
}

// above returns the lowest coordinate above x, or infinity if there is none, and the weight below
// that coordinate.
func above(points []Point, axis int, x float64) (next, weight float64) {
	next = math.Inf(1)
	for _, p := range points {
		if c := coordinate(p.Pos, axis); c <= x {
			weight += p.Weight
		} else if c <= next {
			next = min(next, c) // min picks consistently between 0 and -0
		}
	}
	return next, weight
}

// weightedBelow returns the highest coordinate below x of a point with positive weight, or the
// lowest coordinate if there is no such point. It returns false if no point is below x.
func weightedBelow(points []Point, axis int, x float64) (float64, bool) {
	least, last := x, math.Inf(-1)
	for _, p := range points {
		c := coordinate(p.Pos, axis)
		if c < least {
			least = c
		}
		if c < x && c > last && p.Weight > 0 {
			last = c
		}
	}
	return max(least, last), least < x
}
