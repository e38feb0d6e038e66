package geodata

import (
	"math"

	"github.com/simnode/simnode/internal/geo/crs"
	"github.com/simnode/simnode/internal/reading/asciigrid"
	"github.com/simnode/simnode/internal/reading/flaw"
)

// Limits on an ASCII grid.
const (
	// MaxGrid is the size of the largest gzip file in bytes, when unpacked.
	MaxGrid  = 256 << 20
	MaxCells = 40_000_000
	// maxHeight is the largest height or depth in metres. A value beyond it marks missing data.
	maxHeight = 30_000
	// seaLevel is the height of cells without data, and of the ground outside the grid.
	seaLevel = 0
	// minCell is the side of the smallest cell, in metres or degrees.
	minCell = 1e-9
)

// Grid is terrain: a height at the centre of each cell, and bilinear between the centres. In the
// outer half of the cells at its edge, the ground continues level.
type Grid struct {
	Warnings []*Problem

	earth         bool
	columns, rows int
	// west and south are the coordinates of the centre of the first cell.
	west, south float64
	dx, dy      float64
	// heights holds the rows from the south.
	heights []float64
	// peaks is a pyramid of greatest heights; see buildPeaks.
	peaks []peakLevel
	// bottom and top are the least and the greatest height anywhere.
	bottom, top float64
}

// ReadGrid reads an ESRI ASCII grid of heights in metres. Its coordinates are degrees for a run on
// the earth, and metres otherwise. prj is the content of its .prj file, if it has one. The error is
// a *Problem.
func ReadGrid(data, prj []byte, earth bool) (*Grid, error) {
	r := &asciigrid.Reader{MaxBytes: MaxGrid, MaxCells: MaxCells, MaxValue: maxHeight}
	f := r.ReadHeader(data)
	if f != nil {
		return nil, &Problem{r.Line, f.Text, f.Help}
	}
	g := &Grid{earth: earth, columns: r.X.Cells, rows: r.Y.Cells, west: r.X.Centre, south: r.Y.Centre, dx: r.X.Side, dy: r.Y.Side}
	if p := g.checkPlace(r.X, r.Y, crs.Parse(prj)); p != nil {
		return nil, p
	}
	var missing tally
	g.heights, f = r.ReadValues(func(c asciigrid.Cell) (float64, *flaw.Flaw) {
		switch {
		case c.Hole:
			missing.notef(r.Line, "", "a cell has no data, and is taken to be at sea level")
			return seaLevel, nil
		case math.Abs(c.Value) > maxHeight:
			return 0, flaw.New("expected metres; if it marks missing data, give it as NODATA_value", "%s is not a height", flaw.Quote(string(c.Word)))
		}
		return c.Value, nil
	})
	if f != nil {
		return nil, &Problem{r.Line, f.Text, f.Help}
	}
	g.Warnings = missing.appendTo(g.Warnings)
	g.buildPeaks()
	return g, nil
}

// checkPlace checks the position of the grid, the size of its cells and its system.
func (g *Grid) checkPlace(x, y asciigrid.Axis, system crs.System) *Problem {
	convert := crs.Terrain.Convert("-t_srs EPSG:4326")
	if system.Kind == crs.Unnamed {
		convert = crs.Terrain.Convert(unnamedToDegrees) + unnamedHelp
	}
	switch {
	case min(g.dx, g.dy) < minCell || max(g.dx, g.dy, math.Abs(g.west), math.Abs(g.south)) > maxMetres:
		return problemf(0, "correct the header", "the grid begins at %g, %g and has cells of %g by %g, which is out of range", g.west, g.south, g.dx, g.dy)
	case g.earth && !crs.FitsDegrees(x, y):
		return problemf(0, convert,
			"the grid begins at %s, %s and has cells of %s, which are not degrees: it looks projected", number(g.west), number(g.south), number(g.dx))
	case g.earth && system.Kind != crs.Unnamed && !system.WGS84:
		g.Warnings = append(g.Warnings, problemf(0, convert, "the coordinates are in the system %s, but are read as WGS 84", flaw.Quote(system.Name)))
	case !g.earth:
		f := system.GridAsMetres(x, y, crs.Terrain)
		if f != nil && crs.FitsDegrees(x, y) {
			f.Help = earthHelp + ", or " + f.Help
		}
		g.Warnings = appendFlaw(g.Warnings, f)
	}
	g.Warnings = appendFlaw(g.Warnings, system.AsHeights())
	return nil
}
