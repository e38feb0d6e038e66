package geo

import (
	"fmt"

	"github.com/simnode/simnode/internal/base/feature"
	"github.com/simnode/simnode/internal/geo/geodata"
	"github.com/simnode/simnode/internal/geo/voids"
	"github.com/simnode/simnode/sim"
)

// Heights is a terrain grid. The height is interpolated bilinearly between the centres of cells.
// The ground is at sea level outside the grid. Cells without data are filled from the ground around
// them, unless they are the sea. Handlers may share a Heights.
type Heights struct{ grid *geodata.Grid }

// ReadHeights reads a GeoTIFF file, an SRTM tile or an ESRI ASCII grid. The live view takes its
// terrain from the first grid that a model reads.
func ReadHeights(b *sim.Builder, file sim.File) (Heights, error) {
	grid, err := geodata.ReadGrid(file.Name, file.Data, nil, b.Space().Kind == sim.Earth)
	if err != nil {
		return Heights{}, fmt.Errorf("%s: %w", file.Name, err)
	}
	grid = grid.Moved(ontoPlane(b, grid.Conversion))
	warnOf(b, file, grid.Warnings)
	warnWithoutSpace(b, file)
	return HeightsOf(b, grid), nil
}

// HeightsOf is ReadHeights for a grid that package platform has read from a scenario's file.
func HeightsOf(b *sim.Builder, grid *geodata.Grid) Heights {
	grid.Draw(b)
	if grid.Voids != (voids.Report{}) {
		b.Uses(feature.Voids)
	}
	return Heights{grid}
}

// At returns the altitude of the ground at a position, in metres.
func (h Heights) At(at sim.Vec) float64 { return h.grid.Height(at) }

// Visible reports whether the line between two positions stays on or above the ground. On the
// earth, the ground bulges as on a sphere whose radius is refraction times the earth's: 1 for
// geometry alone, and 4/3 for radio.
func (h Heights) Visible(from, to sim.Vec, refraction float64) bool {
	return h.grid.Visible(from, to, refraction)
}
