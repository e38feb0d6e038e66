package movement

import (
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/boxindex"
	"github.com/simnode/simnode/models/platforms/internal/kinematics"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// flatOutline is the outline of an area on a patternChart that has not been turned yet. It serves
// the sweeps of all platforms, at any course and spacing.
type flatOutline struct {
	centre sim.Vec
	// reach is the distance from the centre to the farthest corner on the earth, and else 0.
	reach float64
	// runs holds stretches of the rings. Each begins with the corner at which the one before ends.
	runs  [][]sim.Vec
	index boxindex.Index
}

// runLength is the number of sides in a run.
const runLength = 32

// outlineOf returns the outline of an area that is set, on a chart around its middle.
func (m *mover) outlineOf(area platform.Area) *flatOutline {
	kept, ok := m.outlines.Load(area)
	if !ok {
		rings := m.World.Outline(area)
		kept, _ = m.outlines.LoadOrStore(area, m.flatten(rings, m.middleOf(rings)))
	}
	return kept.(*flatOutline)
}

// sweptOutline returns the outline of a sweep's area, on a chart around the sweep's centre.
func (m *mover) sweptOutline(t *moverTask) *flatOutline {
	area := platform.Area(t.Subject)
	o := m.outlineOf(area)
	if t.Centre == [2]float64{o.centre.X, o.centre.Y} {
		return o
	}
	// The area has been edited since the sweep began.
	return m.flatten(m.World.Outline(area), sim.Vec{X: t.Centre[0], Y: t.Centre[1]})
}

// middleOf returns a position near the middle of an outline.
func (m *mover) middleOf(rings [][]sim.Vec) sim.Vec {
	first := rings[0][0]
	if !m.Earth {
		return first // any origin serves a flat chart
	}
	var low, high sim.Vec
	for _, ring := range rings {
		for _, corner := range ring {
			v := m.Offset(first, corner)
			low = sim.Vec{X: min(low.X, v.X), Y: min(low.Y, v.Y)}
			high = sim.Vec{X: max(high.X, v.X), Y: max(high.Y, v.Y)}
		}
	}
	way := low.Plus(high).Times(0.5)
	return m.World.Ahead(first, kinematics.VectorCourse(way), way.Length())
}

func (m *mover) flatten(rings [][]sim.Vec, centre sim.Vec) *flatOutline {
	o := &flatOutline{centre: centre}
	chart := patternChart{Geometry: &m.Geometry, centre: sim.Vec{X: centre.X, Y: centre.Y}}
	for _, ring := range rings {
		closed := make([]sim.Vec, len(ring)+1)
		for i, corner := range ring {
			closed[i+1] = chart.flat(corner)
			if m.Earth {
				o.reach = max(o.reach, m.Space.Distance(centre, corner))
			}
		}
		closed[0] = closed[len(ring)]
		for first := 0; first < len(ring); first += runLength {
			o.runs = append(o.runs, closed[first:min(first+runLength, len(ring))+1])
		}
	}
	o.index = boxindex.New(len(o.runs), func(run int) boxindex.Box {
		box := boxindex.At(o.runs[run][0].X, o.runs[run][0].Y)
		for _, corner := range o.runs[run] {
			box = box.With(corner.X, corner.Y)
		}
		return box
	})
	return o
}

// width returns the least and greatest X of the outline on a chart.
func (o *flatOutline) width(c *patternChart) (low, high float64) {
	return o.index.Range(c.turnedX, func(run int) (low, high float64) {
		low, high = math.Inf(1), math.Inf(-1)
		for _, corner := range o.runs[run] {
			x := c.turnedX(corner.X, corner.Y)
			low, high = min(low, x), max(high, x)
		}
		return low, high
	})
}

// extent returns the least and greatest Y of the outline on a chart, between two values of X.
func (o *flatOutline) extent(c *patternChart, left, right float64) (low, high float64) {
	low, high = math.Inf(1), math.Inf(-1)
	o.index.Between(c.turnedX, min(left, right), max(left, right), func(run int) {
		a := c.turned(o.runs[run][0])
		for _, corner := range o.runs[run][1:] {
			b := c.turned(corner)
			if b.X >= left && b.X <= right {
				low, high = min(low, b.Y), max(high, b.Y)
			}
			for _, x := range [...]float64{left, right} {
				if a.X < x != (b.X < x) {
					y := a.Y + fp.Unfused((b.Y-a.Y)*((x-a.X)/(b.X-a.X)))
					low, high = min(low, y), max(high, y)
				}
			}
			a = b
		}
	})
	return low, high
}
