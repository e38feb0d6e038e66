package platform

import (
	"github.com/simnode/simnode/internal/geo/geodata"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// Heights is a grid of heights, which are bilinear between the centres of its cells and 0 outside.
type Heights struct{ grid *geodata.Grid }

// ReadHeights reads the GeoTIFF file, tile of SRTM or ESRI ASCII grid that a setting names, and
// reports its problems.
func (w *World) ReadHeights(node scenario.Node) (Heights, bool) {
	prj := w.resolved(node).Projection()
	grid, ok := readGeographic(w, node, func(data []byte, earth bool) (*geodata.Grid, error) {
		return geodata.ReadGrid(w.resolved(node).Text(), data, prj, earth)
	})
	if !ok {
		return Heights{}, false
	}
	if grid.UsesPrj {
		w.doc.DependsOn(string(prj))
	}
	w.noteSystem(node, grid.Conversion)
	if w.warnOfFile(node, grid.Warnings...); w.known && !grid.Meets(w.extent) {
		w.resolved(node).Warnf("are both in the same coordinates?", "no platform, area or route of the scenario is on this grid")
	}
	grid.Draw(w.builder)
	return Heights{grid}, true
}

// At returns the altitude of the ground at a position.
func (h Heights) At(at sim.Vec) float64 { return h.grid.Height(at) }

// Visible reports whether the line between two positions stays on or above the ground. On the
// earth, the ground bulges as on a sphere whose radius is refraction times the earth's.
func (h Heights) Visible(from, to sim.Vec, refraction float64) bool {
	return h.grid.Visible(from, to, refraction)
}
