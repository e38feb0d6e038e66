package loadbalance

import (
	"cmp"
	"math"
	"slices"

	"github.com/simnode/simnode/partition"
	"github.com/simnode/simnode/sim"
)

// line holds the points of a box, projected onto one axis.
type line struct {
	// from and to are the ends of the box, which may be infinite.
	from, to, margin float64
	// at holds the coordinates in ascending order. weight[i] and ties[i] are the sums over the
	// points before i.
	at, weight, ties []float64
}

func newLine(axis partition.Split, points []Point, box sim.Box, margin float64) *line {
	sorted := project(axis, points)
	n := len(points)
	l := &line{axis.Coordinate(box.Min), axis.Coordinate(box.Max), margin, make([]float64, n), make([]float64, n+1), make([]float64, n+1)}
	for i, p := range sorted {
		l.at[i] = p.at
		l.weight[i+1] = l.weight[i] + p.weight
		l.ties[i+1] = l.ties[i] + p.ties
	}
	return l
}

type projected struct{ at, weight, ties float64 }

// project returns the points in their order along an axis. All workers wait for a plan, so it first
// deals them into about as many buckets as there are points.
func project(axis partition.Split, points []Point) []projected {
	low, high := math.Inf(1), math.Inf(-1)
	for i := range points {
		x := axis.Coordinate(points[i].Pos)
		low, high = min(low, x), max(high, x)
	}
	scale := float64(len(points)) / (high - low)
	bucketOf := func(x float64) int {
		if at := (x - low) * scale; at < float64(len(points)) {
			return int(at)
		}
		return len(points) - 1
	}
	starts := make([]int32, len(points)+1)
	for i := range points {
		starts[bucketOf(axis.Coordinate(points[i].Pos))]++
	}
	for i := range points {
		starts[i+1] += starts[i]
	}
	sorted := make([]projected, len(points))
	for i := range points {
		p := &points[i]
		x := axis.Coordinate(p.Pos)
		start := &starts[bucketOf(x)]
		*start--
		sorted[*start] = projected{x, p.Weight, p.Ties}
	}
	for i := range points {
		if bucket := sorted[starts[i]:starts[i+1]]; len(bucket) > 1 {
			slices.SortFunc(bucket, func(a, b projected) int { return cmp.Compare(a.at, b.at) })
		}
	}
	return sorted
}

// index returns how many points lie below x.
func (l *line) index(x float64) int {
	i, _ := slices.BinarySearch(l.at, x)
	return i
}

// below returns the weight below x.
func (l *line) below(x float64) float64 { return l.weight[l.index(x)] }

// middle returns a position inside the box.
func (l *line) middle() float64 { return l.between(l.from, l.to) }

func (l *line) between(from, to float64) float64 {
	switch open := 2*l.margin + 1; {
	case math.IsInf(from, 0) && math.IsInf(to, 0):
		return 0
	case math.IsInf(from, 0):
		return to - open
	case math.IsInf(to, 0):
		return from + open
	}
	return from/2 + to/2
}

// gaps yields a position in each gap between points where a split is allowed, and the weight below
// that position.
func (l *line) gaps(yield func(x, below float64) bool) {
	for i, below := range l.weight {
		from, to := l.from+l.margin, l.to-l.margin
		if i > 0 {
			from = max(from, l.at[i-1])
		}
		if i < len(l.at) {
			to = min(to, l.at[i])
		}
		if x := l.between(from, to); from < x && x < to && !yield(x, below) {
			return
		}
	}
}

// nearest returns the position with the weight below it closest to goal, and the difference from
// goal. Among equal positions it picks the one nearest to start. The difference is infinite if the
// box is too thin for a split.
func (l *line) nearest(goal, start float64) (best, miss float64) {
	miss = math.Inf(1)
	for x, below := range l.gaps {
		if off := math.Abs(below - goal); off < miss || (off == miss && math.Abs(x-start) < math.Abs(best-start)) {
			best, miss = x, off
		}
		if below-goal > miss {
			break
		}
	}
	return best, miss
}

// fewestTies returns the position with the fewest ties within the margin, among those with a weight
// between least and most below them. It returns start unless some position has clearly fewer ties.
func (l *line) fewestTies(start, least, most float64) float64 {
	const clearly = 0.7
	around := func(x float64) float64 { return l.ties[l.index(x+l.margin)] - l.ties[l.index(x-l.margin)] }
	best, fewest := start, clearly*around(start)
	if fewest == 0 {
		return start
	}
	for x, below := range l.gaps {
		if fewest > 0 && least <= below && below <= most && around(x) < fewest {
			best, fewest = x, around(x)
		}
	}
	return best
}
