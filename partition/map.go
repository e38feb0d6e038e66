package partition

import (
	"fmt"
	"math"
	"slices"

	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// MaxRegions is the maximum number of regions of a map.
const MaxRegions = 1 << 16

// maxDepth is the maximum number of splits between the root and a region.
const maxDepth = 64

// Map divides a space into regions. They are numbered from 0 in tree order: at each split, the
// regions below it come first. A Map is immutable. It has one sheet, unless Stack has made it.
type Map struct {
	space     *spatial.Space
	version   uint64
	nodes     []node
	roots     []int32   // the first node of each sheet
	sheetOf   []int     // by region; nil with one sheet
	boxes     []sim.Box // by region
	all       sim.Box   // the whole space
	earth     bool
	seamError float64 // exceeds the rounding error of a coordinate at a seam
}

// node is a split or a region of the tree. The subtree below a split starts at the next node in the
// list, and the subtree at or above it at index upper.
type node struct {
	axis   int8 // 0, 1, 2; leaf for a region
	upper  int32
	region int32
	at     float64
}

const leaf = -1

// Space returns the space that the map divides.
func (m *Map) Space() *spatial.Space { return m.space }

// Version distinguishes the maps of one run. Build returns version 1.
func (m *Map) Version() uint64 { return m.version }

// WithVersion returns the same map under another version.
func (m *Map) WithVersion(v uint64) *Map {
	c := *m
	c.version = v
	return &c
}

// Len returns the number of regions.
func (m *Map) Len() int { return len(m.boxes) }

// Region returns the region that contains p, after wrapping p to its canonical form. Every position
// has a region. If there are several sheets, it is that of the first.
func (m *Map) Region(p sim.Vec) int { return m.RegionIn(0, p) }

// RegionIn returns the region of a sheet that contains p.
func (m *Map) RegionIn(sheet int, p sim.Vec) int {
	p = m.space.Wrap(p)
	i := m.roots[sheet]
	for {
		n := &m.nodes[i]
		switch {
		case n.axis == leaf:
			return int(n.region)
		case coordinate(p, int(n.axis)) < n.at:
			i++
		default:
			i = n.upper
		}
	}
}

// Box returns the half-open box of region i. Outer sides are infinite where the space is unbounded.
func (m *Map) Box(i int) sim.Box { return m.boxes[i] }

// DrawBox returns the box of region i clipped to the bounds of the space, for drawing. It has zero
// width if the region lies outside them. Bounds that cross the antimeridian do not clip longitudes.
func (m *Map) DrawBox(i int) sim.Box {
	b, bounds := m.boxes[i], m.space.Spec().Bounds
	for a := range 3 {
		lo, hi := coordinate(bounds.Min, a), coordinate(bounds.Max, a)
		if lo > hi {
			continue
		}
		setCoordinate(&b.Min, a, min(max(coordinate(b.Min, a), lo), hi))
		setCoordinate(&b.Max, a, min(max(coordinate(b.Max, a), lo), hi))
	}
	return b
}

// Gap returns a lower bound on the distance in metres between any points of regions i and j. It is
// 0 if they are the same region, touch or overlap.
func (m *Map) Gap(i, j int) float64 {
	if i == j {
		return 0
	}
	return m.space.Gap(m.boxes[i], m.boxes[j])
}

// Neighbours returns the regions that touch region i, ascending.
func (m *Map) Neighbours(i int) []int {
	var out []int
	for j := range m.boxes {
		if j != i && m.Gap(i, j) == 0 {
			out = append(out, j)
		}
	}
	return out
}

// Touching appends every region that b touches to out, in ascending order. The box b is closed, so
// a box of zero width touches the region of its point. It may cross the seam of a torus or the
// antimeridian; if it crosses a pole, it touches all longitudes.
func (m *Map) Touching(b sim.Box, out []int) []int {
	first := len(out)
	var buffer [8]sim.Box
	pieces := m.space.Pieces(b, buffer[:0])
	for _, piece := range pieces {
		for _, root := range m.roots {
			out = m.touching(root, &piece, out)
		}
	}
	if len(pieces) > 1 || len(m.roots) > 1 {
		slices.Sort(out[first:])
		out = append(out[:first], slices.Compact(out[first:])...)
	}
	return out
}

// touching appends the regions in the subtree of node i that b touches. b must not cross a seam.
func (m *Map) touching(i int32, b *sim.Box, out []int) []int {
	for {
		n := &m.nodes[i]
		if n.axis == leaf {
			return append(out, int(n.region))
		}
		lower, upper := coordinate(b.Min, int(n.axis)) < n.at, coordinate(b.Max, int(n.axis)) >= n.at
		switch {
		case lower && upper:
			out = m.touching(i+1, b, out)
			i = n.upper
		case lower:
			i++
		case upper:
			i = n.upper
		default:
			return out
		}
	}
}

// splitBox returns the parts of a box below and above a split.
func splitBox(b sim.Box, n *node) (lower, upper sim.Box) {
	lower, upper = b, b
	setCoordinate(&lower.Max, int(n.axis), n.at)
	setCoordinate(&upper.Min, int(n.axis), n.at)
	return lower, upper
}

// finish computes the map's derived fields and validates the tree: every split must lie strictly
// inside its box, and no region may be deeper than maxDepth.
func (m *Map) finish() error {
	spec := m.space.Spec()
	m.boxes = nil
	m.all = m.space.Everywhere()
	m.earth = spec.Kind == sim.Earth
	for a := range spec.Dims {
		m.seamError = max(m.seamError, rounding*math.Abs(coordinate(spec.Bounds.Min, a)), rounding*math.Abs(coordinate(spec.Bounds.Max, a)))
	}
	next, err := m.fillSheets()
	if err == nil && int(next) != len(m.nodes) {
		err = fmt.Errorf("%d nodes belong to no region", len(m.nodes)-int(next))
	}
	return err
}

func (m *Map) fill(i int32, b sim.Box, depth int) (next int32, err error) {
	if int(i) >= len(m.nodes) {
		return 0, fmt.Errorf("the tree ends after %d nodes with a part missing", len(m.nodes))
	}
	n := &m.nodes[i]
	if n.axis == leaf {
		n.region = int32(len(m.boxes))
		m.boxes = append(m.boxes, b)
		return i + 1, nil
	}
	if depth >= maxDepth {
		return 0, fmt.Errorf("more than %d cuts from the root to a region", maxDepth)
	}
	lo, hi := coordinate(b.Min, int(n.axis)), coordinate(b.Max, int(n.axis))
	if math.IsInf(n.at, 0) || !(lo < n.at && n.at < hi) {
		return 0, fmt.Errorf("node %d: cut at %v is not inside %v to %v", i, n.at, lo, hi)
	}
	lower, upper := splitBox(b, n)
	if n.upper, err = m.fill(i+1, lower, depth+1); err != nil {
		return 0, err
	}
	return m.fill(m.nodes[i].upper, upper, depth+1)
}

func coordinate(v sim.Vec, axis int) float64 {
	switch axis {
	case 0:
		return v.X
	case 1:
		return v.Y
	}
	return v.Z
}

func setCoordinate(v *sim.Vec, axis int, x float64) {
	switch axis {
	case 0:
		v.X = x
	case 1:
		v.Y = x
	default:
		v.Z = x
	}
}
