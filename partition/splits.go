package partition

import (
	"fmt"
	"slices"

	"github.com/simnode/simnode/sim"
)

// Split is one inner node of the tree: a plane across an axis.
type Split struct {
	Axis int
	At   float64
	// Lower is the number of regions below the plane.
	Lower int
}

// Coordinate returns the coordinate of p along the axis of the split.
func (s Split) Coordinate(p sim.Vec) float64 { return coordinate(p, s.Axis) }

// Divide returns the parts of a box below and above the split.
func (s Split) Divide(b sim.Box) (lower, upper sim.Box) {
	return splitBox(b, &node{axis: int8(s.Axis), at: s.At})
}

// Axes returns how many axes a split may cross.
func (m *Map) Axes() int {
	if spec := m.space.Spec(); spec.Kind != sim.Earth {
		return spec.Dims
	}
	return 2
}

// Span converts a length in metres to a difference of coordinates; on the earth, to degrees of
// latitude.
func (m *Map) Span(metres float64) float64 {
	if m.earth {
		return metres / degreeLength
	}
	return metres
}

// Splits returns the Len()-Sheets() splits, sheet after sheet and in preorder: each is followed by
// those below it, then by those above it.
func (m *Map) Splits() (list []Split) {
	for i, n := range m.nodes {
		if n.axis != leaf {
			list = append(list, Split{int(n.axis), n.at, (int(n.upper) - i) / 2})
		}
	}
	return list
}

// WithSplits returns the next version of the map: the same tree with other axes and positions. Each
// split must lie inside the box that it divides.
func (m *Map) WithSplits(splits []Split) (*Map, error) {
	if len(splits) != m.Len()-m.Sheets() {
		return nil, fmt.Errorf("%d splits for %d regions", len(splits), m.Len())
	}
	next := &Map{space: m.space, version: m.version + 1, nodes: slices.Clone(m.nodes), sheetOf: m.sheetOf}
	for i := range next.nodes {
		if n := &next.nodes[i]; n.axis != leaf {
			n.axis = int8(splits[0].Axis)
			n.at = splits[0].At
			splits = splits[1:]
		}
	}
	return next, next.finish()
}
