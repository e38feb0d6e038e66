package platform

import (
	"slices"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// This file finds coordinates that are mixed up. Platforms may be outside the bounds of the space,
// so lying there is no fault in itself.

// leastSurroundings is how far from a small space on the earth a position is still taken to be
// meant, in metres. Near 0° and near the diagonal, a mixed-up position is a likely neighbour.
const leastSurroundings = 1e6

// mixUp is a mistake in writing a position, with the function that undoes it.
type mixUp struct {
	question string
	undo     func(at sim.Vec) sim.Vec
}

func mixUps(earth bool) []mixUp {
	swap := func(at sim.Vec) sim.Vec { return sim.Vec{X: at.Y, Y: at.X} }
	if !earth {
		return []mixUp{{"are its x and y swapped?", swap}}
	}
	return []mixUp{
		{"are its latitude and longitude swapped?", swap},
		{"are east and west mixed up?", func(at sim.Vec) sim.Vec { return sim.Vec{X: -at.X, Y: at.Y} }},
		{"are north and south mixed up?", func(at sim.Vec) sim.Vec { return sim.Vec{X: at.X, Y: -at.Y} }},
	}
}

// checkMixUps checks the positions of an entry, place, route or area. It refuses them if one mistake
// explains all that are outside the space, and they are too far away for the space's surroundings.
func (pr *placeReader) checkMixUps(node scenario.Node, positions []sim.Vec) {
	w := pr.world
	if w.unbounded || w.space.Spec().Kind == sim.Torus {
		return
	}
	bounds := w.space.Spec().Bounds
	beyond := func(at sim.Vec) float64 {
		return w.space.BoxDistance(sim.Vec{X: at.X, Y: at.Y, Z: bounds.Min.Z}, bounds)
	}
	isInside := func(at sim.Vec) bool { return w.space.CheckPosition(at) == nil && beyond(at) == 0 }
	first := slices.IndexFunc(positions, func(at sim.Vec) bool { return !isInside(at) })
	if first < 0 {
		return
	}
	surroundings := min(bounds.Max.X-bounds.Min.X, bounds.Max.Y-bounds.Min.Y)
	if w.earth {
		surroundings = max(w.space.Distance(bounds.Min, bounds.Max)/2, leastSurroundings)
	}
	for _, m := range mixUps(w.earth) {
		isOdd := func(at sim.Vec) bool { return !isInside(at) && !isInside(m.undo(at)) }
		if slices.ContainsFunc(positions[first:], isOdd) {
			continue
		}
		at := positions[first]
		code := warning.DoubtfulGeography
		if beyond(at) > surroundings {
			code = warning.Refused
		}
		axes := w.axisNames()
		node.Warn(code, m.question+" If not, widen the space",
			"a position at %s %g, %s %g is outside the space", axes[0], at.X, axes[1], at.Y)
		return
	}
}
