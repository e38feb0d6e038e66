package platform

import (
	"github.com/simnode/simnode/internal/geo/geodata"
	"github.com/simnode/simnode/sim"
)

// Heights is a grid of heights, which are bilinear between the centres of its cells and 0 outside.
type Heights struct{ grid *geodata.Grid }

// At returns the altitude of the ground at a position.
func (h Heights) At(at sim.Vec) float64 { return h.grid.Height(at) }

// Visible reports whether the line between two positions stays on or above the ground. On the
// earth, the ground bulges as on a sphere whose radius is refraction times the earth's.
func (h Heights) Visible(from, to sim.Vec, refraction float64) bool {
	return h.grid.Visible(from, to, refraction)
}
