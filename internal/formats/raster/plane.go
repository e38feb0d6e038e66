package raster

import (
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/formats/asciigrid"
	"github.com/simnode/simnode/internal/formats/crs"
	"github.com/simnode/simnode/internal/formats/flaw"
)

// Into returns the conversion from the grid's system to the space of a run, and adds its warnings.
func (r *Reader) Into(earth bool, format crs.Format) (*crs.Conversion, *flaw.Flaw) {
	c, f := r.System.IntoAs(format, earth, along(r.X, 0.5), along(r.Y, 0.5))
	if f != nil && r.IsText() && r.System.Kind == crs.Degrees && earth {
		// ArcInfo's .prj files give no datum in numbers.
		c = &crs.Conversion{Warning: flaw.New(f.Help,
			"the coordinates are in the coordinate system %s, but are read as WGS 84", flaw.Quote(r.System.Name))}
	} else if f != nil {
		return nil, f
	}
	r.UsesPrj = r.IsText() && (!c.IsIdentity() || r.metres != 0)
	switch asGiven := !earth && c.IsIdentity(); {
	case asGiven && c.Warning != nil && !r.IsText() && r.System.Kind != crs.Metres:
		return nil, flaw.New(c.Warning.Help,
			"the coordinate system %s is unknown, so its coordinates cannot be treated as metres on the ground",
			flaw.Quote(r.System.Name))
	case !earth && !asGiven && !(r.stretchAtEdges(c) <= crs.MaxStretch):
		r.Warnings = append(r.Warnings, flaw.New("crop it to the area of the scenario",
			"the grid is so wide that projecting it onto a plane distorts lengths at its edge by more than 1 %%"))
	}
	for _, w := range []*flaw.Flaw{c.Warning, r.doubtUnit(format)} {
		if w != nil {
			r.Warnings = append(r.Warnings, w)
		}
	}
	return c, nil
}

// stretchAtEdges returns the greater stretch at the middles of the western and eastern edges.
func (r *Reader) stretchAtEdges(c *crs.Conversion) float64 {
	y := along(r.Y, 0.5)
	west := c.Stretch(c.Forward(r.X.Edge, y))
	east := c.Stretch(c.Forward(along(r.X, 1), y))
	return max(west, east)
}

// MakeSquare turns the grid into the square cells of true metres that a field needs. It keeps the
// cells if they are square in metres or feet. Otherwise it resamples the upright rectangle that
// lies within the grid's converted outline, to cells of the same area. An ASCII grid that needs no
// conversion stays as it is.
func (r *Reader) MakeSquare() *flaw.Flaw {
	c, f := r.Into(false, crs.Raster)
	if f != nil || (r.IsText() && c.IsIdentity()) {
		return f
	}
	r.IsConverted = !c.IsIdentity()
	if c.Warning != nil && !c.Warning.Refuses { // The usual advice is the earth, which a field lacks.
		c.Warning.Help = "specify other positions in the same metre coordinates"
	}
	text := r.Reader
	if r.IsText() {
		r.cells = func() ([]float64, *flaw.Flaw) {
			cells, f := readText(&text, func(c asciigrid.Cell) (float64, *flaw.Flaw) {
				if c.Hole {
					return math.NaN(), nil
				}
				return c.Value, nil
			})
			if f != nil {
				r.Line = text.Line
			}
			return cells, f
		}
	}
	r.Line = 0
	x, y := r.X, r.Y
	west, south, east, north := within(c, x, y)
	// Cells count as square if making them so moves no row by more than this share of a cell.
	const drift = 0.01
	left, bottom := c.Forward(x.Edge, y.Edge)
	right, top := c.Forward(along(x, 1), along(y, 1))
	onlyScales := left == west && bottom == south && right == east && top == north
	if onlyScales && math.Abs(x.Side/y.Side-1)*float64(y.Cells) < drift {
		if !c.IsIdentity() {
			x.Side = (east - west) / float64(x.Cells)
		}
		r.X, r.Y = axis(x.Cells, west, x.Side), axis(y.Cells, south, x.Side)
		return nil
	}
	u, v := c.Forward(along(x, 0.5), along(y, 0.5))
	length := func(x, y float64) float64 { return fp.Norm(x-u, y-v) }
	cellWidth := length(c.Forward(along(x, 0.5)+x.Side, along(y, 0.5)))
	cellHeight := length(c.Forward(along(x, 0.5), along(y, 0.5)+y.Side))
	side := math.Sqrt(cellWidth * cellHeight)
	const rounding = 1e-6
	columns := math.Floor((east-west)/side + rounding)
	rows := math.Floor((north-south)/side + rounding)
	if !(min(columns, rows) >= 1 && columns*rows <= float64(min(r.MaxCells, maxPackedCells))) {
		return flaw.New(crs.Raster.Convert("-t_srs EPSG:CODE -te WEST SOUTH EAST NORTH "+
			"-tr SIDE SIDE")+", with a coordinate system in metres",
			"the grid is too narrow, too wide or too oblique to be resampled to square cells in metres")
	}
	r.X = axis(int(columns), west, side)
	r.Y = axis(int(rows), south, side)
	r.Warnings = append(r.Warnings, flaw.New(
		"to choose the cells yourself, use gdalwarp with -t_srs, -te and -tr",
		"the %d by %d cells are resampled to %d by %d squares of %.4g m, from %.0f, %.0f",
		x.Cells, y.Cells, r.X.Cells, r.Y.Cells, side, west, south))
	read := r.cells
	r.cells = func() ([]float64, *flaw.Flaw) {
		cells, f := read()
		if f != nil {
			return nil, f
		}
		return r.resample(c, source{x, y, cells}), nil
	}
	return nil
}

// within returns the innermost coordinate of each edge of a converted grid.
func within(c *crs.Conversion, x, y asciigrid.Axis) (west, south, east, north float64) {
	const pieces = 64
	west = math.Inf(-1)
	south = math.Inf(-1)
	east = math.Inf(1)
	north = math.Inf(1)
	for i := range pieces + 1 {
		share := float64(i) / pieces
		left, _ := c.Forward(x.Edge, along(y, share))
		right, _ := c.Forward(along(x, 1), along(y, share))
		_, bottom := c.Forward(along(x, share), y.Edge)
		_, top := c.Forward(along(x, share), along(y, 1))
		west = max(west, left)
		south = max(south, bottom)
		east = min(east, right)
		north = min(north, top)
	}
	return west, south, east, north
}

// source is a grid as its file has it.
type source struct {
	x, y  asciigrid.Axis
	cells []float64
}

// resample returns the values of the new cells. It converts only every eighth centre of a row, and
// interpolates the other centres. For cells of 30 m, that is accurate to 5 mm.
func (r *Reader) resample(c *crs.Conversion, from source) []float64 {
	const every = 8
	cells := make([]float64, 0, r.X.Cells*r.Y.Cells)
	spot := func(i, j int) (u, v float64) {
		x, y := c.Inverse(r.X.Centre+fp.Unfused(float64(i)*r.X.Side),
			r.Y.Centre+fp.Unfused(float64(j)*r.Y.Side))
		if r.System.Kind == crs.Degrees {
			x -= fp.Unfused(360 * math.Round((x-along(from.x, 0.5))/360))
		}
		return (x - from.x.Centre) / from.x.Side, (y - from.y.Centre) / from.y.Side
	}
	for j := range r.Y.Cells {
		var u, v float64
		nextU, nextV := spot(0, j)
		for i := range r.X.Cells {
			if i%every == 0 {
				u, v = nextU, nextV
				nextU, nextV = spot(i+every, j)
			}
			share := float64(i%every) / every
			column := u + fp.Unfused((nextU-u)*share)
			row := v + fp.Unfused((nextV-v)*share)
			cells = append(cells, from.at(column, row, r.classes))
		}
	}
	return cells
}

// at returns the value at column u and row v, or NaN in a hole. Unless nearest is set, it
// interpolates between the four nearest centres, ignoring any without data.
func (s *source) at(u, v float64, nearest bool) float64 {
	if math.IsNaN(u + v) {
		return math.NaN()
	}
	u = min(max(u, 0), float64(s.x.Cells-1))
	v = min(max(v, 0), float64(s.y.Cells-1))
	own := s.cells[int(math.Round(v))*s.x.Cells+int(math.Round(u))]
	if nearest || math.IsNaN(own) || math.IsInf(own, 0) {
		return own
	}
	// Sums of differences keep level ground exactly level.
	var sum, weights float64
	for j := int(v); j < min(int(v)+2, s.y.Cells); j++ {
		for i := int(u); i < min(int(u)+2, s.x.Cells); i++ {
			if z := s.cells[j*s.x.Cells+i]; !math.IsNaN(z) {
				weight := fp.Unfused((1 - math.Abs(u-float64(i))) * (1 - math.Abs(v-float64(j))))
				sum += fp.Unfused((z - own) * weight)
				weights += weight
			}
		}
	}
	return own + sum/weights
}
