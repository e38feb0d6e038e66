package geodata

import (
	"math"
	"strings"

	"github.com/simnode/simnode/internal/formats/asciigrid"
	"github.com/simnode/simnode/internal/formats/crs"
	"github.com/simnode/simnode/internal/formats/flaw"
	"github.com/simnode/simnode/internal/formats/raster"
)

// Limits on a grid.
const (
	// MaxGrid is the most bytes to which a packed file may expand.
	MaxGrid  = 256 << 20
	MaxCells = 40_000_000
	// maxHeight is the largest height or depth in metres. A value beyond it marks missing data.
	maxHeight = 30_000
	// seaLevel is the height of cells without data, and of the ground outside the grid.
	seaLevel = 0
	// minCell is the side of the smallest cell, in metres or degrees.
	minCell = 1e-9
)

// Grid is terrain with a height at the centre of each cell. Heights between the centres are
// interpolated bilinearly. In the outer half of each cell at the grid's edge, the ground continues
// level.
type Grid struct {
	Warnings []*Problem
	// Conversion maps the file's coordinates to the run's coordinates. The cells stay in the file's
	// coordinates.
	Conversion *crs.Conversion
	// UsesPrj is set if the .prj file changes positions or heights.
	UsesPrj bool

	earth bool
	// wraps is set if x is a longitude in the file.
	wraps         bool
	columns, rows int
	// west and south are the coordinates of the centre of the first cell.
	west, south float64
	dx, dy      float64
	// heights holds the rows, from south to north.
	heights []float64
	// peaks is a pyramid of greatest heights; see buildPeaks.
	peaks []peakLevel
	// bottom and top are the least and the greatest height anywhere.
	bottom, top float64
}

// ReadGrid reads a grid of heights in any format that package raster supports. prj is the content
// of the grid's .prj file, if any. If no coordinate system is named, coordinates are degrees for a
// run on the earth, and metres otherwise. The error is a *Problem.
func ReadGrid(name string, data, prj []byte, earth bool) (*Grid, error) {
	r := &raster.Reader{Reader: asciigrid.Reader{
		MaxBytes: MaxGrid,
		MaxCells: MaxCells,
		MaxValue: maxHeight,
	}}
	f := r.ReadHeader(name, data, prj)
	if f != nil {
		return nil, &Problem{Line: r.Line, Text: f.Text, Help: f.Help}
	}
	g := &Grid{
		earth:   earth,
		columns: r.X.Cells,
		rows:    r.Y.Cells,
		west:    r.X.Centre,
		south:   r.Y.Centre,
		dx:      r.X.Side,
		dy:      r.Y.Side,
	}
	f = g.place(r)
	if f != nil {
		return nil, &Problem{Text: f.Text, Help: f.Help}
	}
	var missing tally
	g.heights, f = r.ReadValues(func(c asciigrid.Cell) (float64, *flaw.Flaw) {
		switch {
		case c.Hole:
			missing.notef(r.Line, "", "a cell has no data, and is assumed to be at sea level")
			return seaLevel, nil
		case math.Abs(c.Value) <= maxHeight:
			return c.Value, nil
		case r.IsText():
			return 0, flaw.New("expected metres; if it marks missing data, declare it as NODATA_value",
				"%s is not a valid height", flaw.Quote(string(c.Word)))
		}
		return 0, flaw.New("expected metres; "+raster.NoDataHelp,
			"%v in row %d from the top, column %d is not a valid height", c.Value, c.Row+1, c.Column+1)
	})
	if f != nil {
		return nil, &Problem{Line: r.Line, Text: f.Text, Help: f.Help}
	}
	g.Warnings = missing.appendTo(g.Warnings)
	g.buildPeaks()
	return g, nil
}

// place checks the position of the grid and the size of its cells, and finds its conversion.
func (g *Grid) place(r *raster.Reader) (f *flaw.Flaw) {
	inDegrees := r.System.Kind == crs.Degrees
	fits := crs.FitsDegrees(r.X, r.Y)
	g.wraps = inDegrees || (g.earth && r.System.Kind == crs.Unnamed)
	switch {
	case min(g.dx, g.dy) < minCell || max(g.dx, g.dy, math.Abs(g.west), math.Abs(g.south)) > maxMetres:
		return flaw.New("correct the header",
			"the grid begins at %g, %g and has cells of %g by %g, which is out of range",
			g.west, g.south, g.dx, g.dy)
	case g.earth && g.wraps && !fits:
		return flaw.New("specify its coordinate system, for example with: gdal_translate -a_srs EPSG:CODE FILE out.tif",
			"the grid begins at %s, %s and has cells of %s, which are not degrees: it looks projected",
			number(g.west), number(g.south), number(g.dx))
	}
	g.Conversion, f = r.Into(g.earth, crs.Terrain)
	if f != nil {
		return f
	}
	g.wraps = g.wraps && (g.earth || !g.Conversion.IsIdentity())
	g.UsesPrj = r.UsesPrj
	for _, w := range r.Warnings {
		if !g.earth && fits && strings.Contains(w.Text, "degrees") && g.Conversion.IsIdentity() {
			w.Help = earthHelp + ", or " + w.Help
		}
		g.Warnings = appendFlaw(g.Warnings, w)
	}
	return nil
}
