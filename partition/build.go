package partition

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"math/bits"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/duty"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// Point is an entity's position and its work, in any unit.
type Point struct {
	Pos    sim.Vec
	Weight float64
}

// shareTolerance is the fraction of the total weight by which a split may miss its share before a
// shorter axis with a better split is preferred.
const shareTolerance = 0.05

// Build partitions the space into regions of about equal weight. Each step halves the number of
// regions, with the smaller half on the lower side. It splits across the longest side of the
// points' bounding box, where the weight is nearest to that proportion. Splits lie between points,
// unless all points of a box coincide; the box itself is then split. If all weights in a box are
// zero, its points count as equal. There may be fewer points than regions, or none. Each level of
// the tree takes time linear in the number of points.
//
// Build returns an error if regions is not between 1 and MaxRegions, a position is invalid in the
// space, a weight is negative or not finite, or the space is too small for so many splits.
func Build(s *spatial.Space, points []Point, regions int) (*Map, error) {
	return Cut(context.Background(), s, slices.Clone(points), regions)
}

// Cut is like Build, but modifies and reorders the points instead of copying them. It returns an
// error if ctx is done. The name refers to splitting space, not to a cut of a run.
func Cut(ctx context.Context, s *spatial.Space, points []Point, regions int) (*Map, error) {
	return cutWith(ctx, s, points, regions, func(n int, split func(i int)) {
		for i := range n {
			split(i)
		}
	})
}

// cutWith is like Cut, but leaves the n splits of each level of the tree to the function each, which
// may run them in parallel.
func cutWith(ctx context.Context, s *spatial.Space, points []Point, regions int, each func(n int, split func(i int))) (*Map, error) {
	return CutSparing(ctx, s, points, regions, 0, each)
}

// CutSparing is like cutWith, but region 0 leaves a share of its weight to the others. The share
// must be less than 1.
func CutSparing(
	ctx context.Context, s *spatial.Space, points []Point, regions int, spared duty.Share, each func(n int, split func(i int)),
) (*Map, error) {
	if regions < 1 || regions > MaxRegions {
		return nil, fmt.Errorf("%d regions: must be from 1 to %d", regions, MaxRegions)
	}
	total, heaviest := 0.0, 0.0
	for i, p := range points {
		if err := s.CheckPosition(p.Pos); err != nil {
			return nil, fmt.Errorf("point %d: %w", i, err)
		}
		if !(p.Weight >= 0) || math.IsInf(p.Weight, 0) {
			return nil, fmt.Errorf("point %d: weight %v: use a finite number, 0 or more", i, p.Weight)
		}
		total += p.Weight
		heaviest = max(heaviest, p.Weight)
		points[i].Pos = s.Wrap(p.Pos)
	}
	if math.IsInf(total, 0) {
		return nil, fmt.Errorf("the sum of the weights of %d points is not finite: use a smaller unit", len(points))
	}
	quantizeWeights(points, heaviest)
	b := builder{space: s, m: &Map{space: s, version: 1}}
	b.axes = b.m.Axes()
	root := &subtree{points: points, box: s.Everywhere(), regions: regions, spared: float64(spared)}
	for level := []*subtree{root}; len(level) > 0; level = childrenOf(level) {
		each(len(level), func(i int) { level[i].err = b.split(ctx, level[i]) })
	}
	if err := b.appendNodes(root); err != nil {
		return nil, fmt.Errorf("%d regions: %w", regions, err)
	}
	if err := b.m.finish(); err != nil {
		return nil, fmt.Errorf("%d regions: %w", regions, err)
	}
	return b.m, nil
}

// quantizeWeights scales the weights by a power of two and rounds them up to integers. The scale is
// the finest at which every sum is exact, and therefore independent of the order.
func quantizeWeights(points []Point, heaviest float64) {
	_, exponent := math.Frexp(heaviest)
	unit := max(math.Ldexp(1, exponent+bits.Len(uint(len(points)))-53), math.SmallestNonzeroFloat64)
	for i := range points {
		points[i].Weight = math.Ceil(points[i].Weight / unit)
	}
}

type builder struct {
	space *spatial.Space
	m     *Map
	axes  int
}

// subtree divides a box, which holds the points, into a number of regions.
type subtree struct {
	points  []Point
	box     sim.Box
	regions int
	// spared is the share that the first of the regions leaves to the others.
	spared float64

	// The rest is the outcome of builder.split.
	node     node
	children []*subtree
	err      error
}

func childrenOf(level []*subtree) (children []*subtree) {
	for _, t := range level {
		children = append(children, t.children...)
	}
	return children
}

// split sets the node and the children of t.
func (b *builder) split(ctx context.Context, t *subtree) error {
	if t.regions == 1 {
		t.node = node{axis: leaf}
		return nil
	}
	if err := ctx.Err(); err != nil {
		return err
	}
	lower := t.regions / 2
	share := (float64(lower) - t.spared) / (float64(t.regions) - t.spared)
	c, ok := b.splitPoints(t.points, t.box, share)
	if !ok {
		c, ok = b.splitSpace(t.points, t.box, share)
	}
	if !ok {
		return fmt.Errorf("too many splits in the range from %v to %v: use fewer regions", t.box.Min, t.box.Max)
	}
	t.node = node{axis: int8(c.axis), at: c.at}
	below, _ := moveBelow(t.points, c.axis, c.at)
	low, high := splitBox(t.box, &t.node)
	t.children = []*subtree{
		{points: t.points[:below], box: low, regions: lower, spared: t.spared},
		{points: t.points[below:], box: high, regions: t.regions - lower},
	}
	return nil
}

// appendNodes appends the nodes of t to the map, each before its children.
func (b *builder) appendNodes(t *subtree) error {
	b.m.nodes = append(b.m.nodes, t.node)
	for _, child := range t.children {
		if err := b.appendNodes(child); err != nil {
			return err
		}
	}
	return t.err
}

// candidate is a possible split. off is the fraction of the total weight by which its lower side
// misses its share.
type candidate struct {
	axis int
	at   float64
	off  float64
}

// splitPoints returns a split between two points: across the longest side that has one within the
// tolerance, or else the best on any axis. It returns false if all points coincide.
func (b *builder) splitPoints(points []Point, box sim.Box, share float64) (best candidate, ok bool) {
	if len(points) == 0 {
		return candidate{}, false
	}
	low, high, total := extent(points)
	if total == 0 {
		for i := range points {
			points[i].Weight = 1
		}
		total = float64(len(points))
	}
	for _, axis := range b.longestFirst(low, high) {
		near := lumpDistant(points, axis, coordinate(low, axis), coordinate(high, axis), total, share)
		c, found := splitAlong(near, box, axis, total, share)
		if found && (!ok || c.off < best.off) {
			best, ok = c, true
		}
		if ok && best.off <= shareTolerance {
			break
		}
	}
	return best, ok
}

// extent returns the corners of the points' bounding box, and their total weight.
func extent(points []Point) (low, high sim.Vec, weight float64) {
	low, high = points[0].Pos, points[0].Pos
	for _, p := range points {
		weight += p.Weight
		if v := p.Pos; v.X < low.X || v.Y < low.Y || v.Z < low.Z || v.X > high.X || v.Y > high.Y || v.Z > high.Z {
			low = sim.Vec{X: min(low.X, v.X), Y: min(low.Y, v.Y), Z: min(low.Z, v.Z)}
			high = sim.Vec{X: max(high.X, v.X), Y: max(high.Y, v.Y), Z: max(high.Z, v.Z)}
		}
	}
	return low, high, weight
}

// longestFirst returns the axes, sorted by decreasing length of the box's sides in metres.
func (b *builder) longestFirst(low, high sim.Vec) []int {
	var size [3]float64
	var axes []int
	for i := range b.axes {
		axes = append(axes, i)
		size[i] = coordinate(high, i) - coordinate(low, i)
	}
	if b.space.Spec().Kind == sim.Earth {
		size[0] *= fp.Cos((low.Y + high.Y) / 2 * math.Pi / 180)
	}
	slices.SortStableFunc(axes, func(i, j int) int { return cmp.Compare(size[j], size[i]) })
	return axes
}

// between returns a number in (from, to], which is the midpoint if that is representable.
func between(from, to float64) float64 {
	if x := fp.Unfused(from/2) + fp.Unfused(to/2); x > from && x <= to {
		return x
	}
	return to
}

// splitSpace splits the box itself, across its longest side that can be split. An infinite side is
// treated as ending at the bounds of the space, or at the points.
func (b *builder) splitSpace(points []Point, box sim.Box, share float64) (candidate, bool) {
	bounds := b.space.Spec().Bounds
	low, high := box.Min, box.Max
	for i := range b.axes {
		lo, hi := coordinate(low, i), coordinate(high, i)
		first, last := coordinate(bounds.Min, i), coordinate(bounds.Max, i)
		if len(points) > 0 {
			x := coordinate(points[0].Pos, i)
			first, last = min(first, x), max(last, x)
		}
		room := last - first
		if math.IsInf(lo, 0) {
			if lo = first; lo >= hi {
				lo = hi - room
			}
		}
		if math.IsInf(hi, 0) {
			if hi = last; hi <= lo {
				hi = lo + room
			}
		}
		setCoordinate(&low, i, lo)
		setCoordinate(&high, i, hi)
	}
	for _, axis := range b.longestFirst(low, high) {
		lo, hi := coordinate(low, axis), coordinate(high, axis)
		x := lo + fp.Unfused((hi-lo)*share)
		if coordinate(box.Min, axis) < x && x < coordinate(box.Max, axis) {
			return candidate{axis: axis, at: x}, true
		}
	}
	return candidate{}, false
}
