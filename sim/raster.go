package sim

import (
	"fmt"

	"github.com/simnode/simnode/internal/formats/asciigrid"
	"github.com/simnode/simnode/internal/formats/crs"
	"github.com/simnode/simnode/internal/formats/flaw"
	"github.com/simnode/simnode/internal/formats/raster"
)

// Raster is a value for each cell of a lattice, outside any run: the terrain that a model has read,
// or a field at the end. Handlers may read it freely, but must not change it.
type Raster struct {
	Lattice
	// Values holds the rows one after another, from row 0.
	Values []float64
}

// At returns the value of a cell.
func (r *Raster) At(c Cell) float64 {
	c = r.own(c, "the raster")
	return r.Values[c.Y*r.Width+c.X]
}

// AtPosition returns the value of the cell that contains a position.
func (r *Raster) AtPosition(p Vec) float64 { return r.At(r.CellAt(p)) }

// SharedPlane is for simnode itself. It returns the plane of the first map with a known place on
// the earth, given the conversion of each map in turn. Until then it returns nil.
func (b *Builder) SharedPlane(ofMap *crs.Conversion) *crs.Conversion {
	if b.plane == nil && ofMap.IsPlaced() {
		b.plane = ofMap
	}
	return b.plane
}

// maxRasterText is the size in bytes of the largest raster file, after unpacking.
const maxRasterText = 1 << 30

// ReadRaster reads a GeoTIFF file, a tile of SRTM or an ESRI ASCII grid, which may be packed. Row 0
// is in the south. A cell without data is an error. That includes a usual mark such as -32768 far
// below all other values, even if the file does not declare it.
//
// If the file names its system, the cells are squares in metres: feet are scaled, and degrees and
// Web Mercator are resampled in their UTM zone. With the tag geo:"field", the parameter brings the
// .prj file of an ASCII grid along.
func ReadRaster(f File) (*Raster, error) { return readRaster(f, nil) }

// ReadRasterWithHoles is ReadRaster that gives a cell without data the value fill.
func ReadRasterWithHoles(f File, fill float64) (*Raster, error) { return readRaster(f, &fill) }

func readRaster(f File, fill *float64) (*Raster, error) {
	r := &raster.Reader{Reader: asciigrid.Reader{MaxBytes: maxRasterText, MaxCells: MaxCells, MaxValue: 1e30}}
	refuse := func(problem *flaw.Flaw) (*Raster, error) {
		if r.Line == 0 {
			return nil, fmt.Errorf("%s: %v", f.Name, problem)
		}
		return nil, fmt.Errorf("%s:%d: %v", f.Name, r.Line, problem)
	}
	if problem := r.ReadHeader(f.Name, f.Data, nil); problem != nil {
		return refuse(problem)
	}
	if problem := r.MakeSquare(); problem != nil {
		return refuse(problem)
	}
	if r.X.Side != r.Y.Side {
		return nil, fmt.Errorf("%s: the cells are %g wide and %g high: resample the raster to square cells", f.Name, r.X.Side, r.Y.Side)
	}
	l := Lattice{Width: r.X.Cells, Height: r.Y.Cells, Size: r.X.Side, Origin: Vec{X: r.X.Edge, Y: r.Y.Edge}}
	if err := l.check(); err != nil {
		return nil, fmt.Errorf("%s: %w", f.Name, err)
	}
	values, problem := r.ReadValues(func(c asciigrid.Cell) (float64, *flaw.Flaw) {
		switch {
		case !c.Hole:
			return c.Value, nil
		case fill != nil:
			return *fill, nil
		}
		at := l.Centre(Cell{c.Column, l.Height - 1 - c.Row})
		if !r.IsText() {
			return 0, flaw.New("crop the raster, or fill its holes, for example with (GDAL 3.11): "+
				"gdal raster fill-nodata FILE filled.tif",
				"there is no data at position %.10g, %.10g", at.X, at.Y)
		}
		return 0, flaw.New("fill the hole, or crop the raster; to fill the corners that gdalwarp leaves, run (GDAL 3.11): gdal raster fill-nodata FILE filled.asc",
			"row %d from the top, column %d has no data (%s), at position %g, %g", c.Row+1, c.Column+1, c.Word, at.X, at.Y)
	})
	if problem != nil {
		return refuse(problem)
	}
	return &Raster{l, values}, nil
}
