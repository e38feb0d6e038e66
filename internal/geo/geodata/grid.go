package geodata

import (
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/formats/asciigrid"
	"github.com/simnode/simnode/internal/formats/crs"
	"github.com/simnode/simnode/internal/formats/flaw"
	"github.com/simnode/simnode/internal/formats/raster"
	"github.com/simnode/simnode/internal/geo/voids"
	"github.com/simnode/simnode/internal/reading/evidence"
	"github.com/simnode/simnode/sim"
)

// Limits on a grid.
const (
	// MaxGrid is the most bytes to which a packed file may expand.
	MaxGrid  = 256 << 20
	MaxCells = 40_000_000
	// maxHeight is the largest height or depth in metres. A value beyond it marks missing data.
	maxHeight = 30_000
	// seaLevel is the height of the ground outside the grid.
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
	// Voids counts the cells without data.
	Voids voids.Report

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
	g.heights, f = r.ReadValues(func(c asciigrid.Cell) (float64, *flaw.Flaw) {
		switch {
		case c.Hole:
			return math.NaN(), nil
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
	g.fillVoids()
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
		if w.Refuses && inDegrees {
			w.Help = earthHelp + ", or " + w.Help
		}
		g.Warnings = appendFlaw(g.Warnings, w)
	}
	if centres := g.centres(); !g.earth && r.System.Kind == crs.Unnamed && evidence.AreCellsDegrees(centres, g.dx) {
		middle := centres.Min.Plus(centres.Max).Times(0.5)
		g.Warnings = append(g.Warnings, &Problem{
			Text: likeDegrees,
			Help: earthHelp + ", or " + crs.Terrain.ConvertDegrees(middle.X, middle.Y) + "; " +
				crs.Terrain.DeclareMetres(),
			Refuses: true,
		})
	}
	return nil
}

// centres returns the box around the centres of the cells, in the file's coordinates.
func (g *Grid) centres() sim.Box {
	east := g.west + fp.Unfused(float64(g.columns-1)*g.dx)
	north := g.south + fp.Unfused(float64(g.rows-1)*g.dy)
	return sim.Box{Min: sim.Vec{X: g.west, Y: g.south}, Max: sim.Vec{X: east, Y: north}}
}

// fillVoids fills the cells without data, and warns where their heights may be far off.
func (g *Grid) fillVoids() {
	// cliff is the height in metres above which a shore may rather be the border of a survey.
	const cliff = 100
	const otherHelp = "to have measured heights there, use a file without voids"
	g.Voids = voids.Fill(g.heights, g.columns)
	v := g.Voids
	if v.Sea == len(g.heights) {
		g.Warnings = append(g.Warnings, &Problem{Text: "no cell has data", Help: "export it again", Refuses: true})
	}
	if v.Enclosed > 0 {
		g.Warnings = append(g.Warnings, problemf(0, otherHelp,
			"voids without data are filled from the ground around them (%s)", wording.Counted(v.Enclosed, "cell")))
	}
	if v.Beyond > 0 {
		help := "if they are the sea, set them to 0, for example with: gdalwarp -dstnodata None -wo INIT_DEST=0 FILE out.tif"
		if v.Enclosed > 0 { // That command would make shafts of the other voids.
			help = "if they are the sea, set them to 0 with a mask of the coast, which spares the voids inland"
		}
		g.Warnings = append(g.Warnings, problemf(0, help,
			"voids without data at the rim have no coast, so the ground is continued into them (%s)",
			wording.Counted(v.Beyond, "cell")))
	}
	if v.Cliff > cliff {
		g.Warnings = append(g.Warnings, problemf(0, "if some are land, use a file that covers it",
			"voids without data at the rim have a coast and are read as the sea, but the ground beside them reaches %.0f m",
			v.Cliff))
	}
}
