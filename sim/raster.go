package sim

import (
	"bytes"
	"errors"
	"fmt"
	"iter"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/textfile"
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

// maxRasterText is the size in bytes of the largest raster file, after unpacking.
const maxRasterText = 1 << 30

// ReadRaster reads an ESRI ASCII grid, which may be packed with gzip. The last row of the file
// becomes row 0. A cell without data is an error.
func ReadRaster(f File) (*Raster, error) { return readRaster(f, nil) }

// ReadRasterWithHoles is ReadRaster that gives a cell without data the value fill.
func ReadRasterWithHoles(f File, fill float64) (*Raster, error) { return readRaster(f, &fill) }

func readRaster(f File, fill *float64) (*Raster, error) {
	text, err := textfile.Gunzip(f.Data, maxRasterText)
	if err == nil {
		text, err = textfile.Decode(text)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", f.Name, err)
	}
	p := &rasterParser{header: map[string]float64{}, fill: fill, size: len(text)}
	for line := range bytes.Lines(text) {
		p.line++
		if err := p.parseLine(line); err != nil {
			return nil, fmt.Errorf("%s:%d: %w", f.Name, p.line, err)
		}
	}
	if err := p.finish(); err != nil {
		return nil, fmt.Errorf("%s: %w", f.Name, err)
	}
	return p.raster, nil
}

// rasterParser reads a header of lines with a key and a number, and then the values by rows. A row
// may span lines.
type rasterParser struct {
	header map[string]float64
	fill   *float64
	// size is the length of the text in bytes.
	size int
	line int
	// raster is nil until the header has ended, and count is the number of values in it.
	raster *Raster
	count  int
	// ragged describes the first line whose length is not that of a row, or is empty.
	ragged string
	// uneven is set once a line has had another length than a column.
	uneven bool
}

const noData = "nodata_value"

func rasterKeys() []string {
	return []string{"ncols", "nrows", "xllcorner", "yllcorner", "xllcenter", "yllcenter", "cellsize", "dx", "dy", noData}
}

// rasterNumber parses a number. Values are separated by spaces, so a comma is a decimal comma.
func rasterNumber(word string) (float64, error) {
	v, err := strconv.ParseFloat(strings.Replace(word, ",", ".", 1), 64)
	if err != nil || math.IsInf(v, 0) || strings.ContainsAny(word, "xX_") {
		return 0, errors.New("not a finite number")
	}
	return v, nil
}

func splitWords(line []byte) iter.Seq[string] {
	return strings.FieldsFuncSeq(string(line), textfile.IsSpace)
}

func (p *rasterParser) parseLine(line []byte) error {
	if p.raster == nil {
		fields := slices.Collect(splitWords(line))
		if len(fields) == 0 {
			return nil
		}
		if _, err := rasterNumber(fields[0]); err != nil {
			return p.parseKey(fields)
		}
		if err := p.endHeader(); err != nil {
			return err
		}
	}
	before := p.count
	for word := range splitWords(line) {
		if err := p.parseValue(word); err != nil {
			return err
		}
	}
	n := p.count - before
	p.uneven = p.uneven || n != 0 && n != p.raster.Height
	if n != 0 && n != p.raster.Width && p.ragged == "" {
		p.ragged = fmt.Sprintf("; line %d has %d values, and ncols is %d", p.line, n, p.raster.Width)
	}
	return nil
}

func (p *rasterParser) parseKey(fields []string) error {
	key := strings.ToLower(fields[0])
	if !slices.Contains(rasterKeys(), key) {
		return fmt.Errorf("%.40q is neither a number nor a key of an ESRI ASCII grid: the keys are %s, and values are separated by spaces",
			fields[0], strings.Join(rasterKeys(), ", "))
	}
	if _, twice := p.header[key]; twice {
		return fmt.Errorf("%s is given twice: remove one", key)
	}
	v, err := rasterNumber(fields[len(fields)-1])
	if len(fields) != 2 || err != nil || math.IsNaN(v) && key != noData {
		return fmt.Errorf("%s must be followed by one number", key)
	}
	p.header[key] = v
	return nil
}

// one returns the value of whichever of two keys the header has, and whether that is the second.
func (p *rasterParser) one(key, other string) (v float64, isOther bool, err error) {
	v, has := p.header[key]
	w, isOther := p.header[other]
	switch {
	case has && isOther:
		err = fmt.Errorf("the header has both %s and %s: remove one", key, other)
	case !has && !isOther:
		err = fmt.Errorf("the header lacks %s: an ESRI ASCII grid starts with ncols, nrows, xllcorner, yllcorner and cellsize", key)
	}
	return v + w, isOther, err
}

func (p *rasterParser) endHeader() error {
	width, _, errWidth := p.one("ncols", "")
	height, _, errHeight := p.one("nrows", "")
	x, centredX, errX := p.one("xllcorner", "xllcenter")
	y, centredY, errY := p.one("yllcorner", "yllcenter")
	size, _, errSize := p.one("cellsize", "dx")
	for _, err := range []error{errWidth, errHeight, errX, errY, errSize} {
		if err != nil {
			return err
		}
	}
	switch dy, ok := p.header["dy"]; {
	case ok && dy != size:
		return fmt.Errorf("the cells are %g wide and %g high: resample the raster to square cells", size, dy)
	case !(size > 0):
		return fmt.Errorf("the size of a cell is %g: it must be above 0", size)
	case min(width, height) < 1 || width*height > MaxCells || width != math.Trunc(width) || height != math.Trunc(height):
		return fmt.Errorf("ncols %g and nrows %g must be whole numbers from 1, with a product of at most %d", width, height, MaxCells)
	case 2*width*height > float64(p.size)+1: // before any memory is taken for them
		return fmt.Errorf("the file is too short for %g x %g values: it is cut off, or ncols or nrows is wrong", width, height)
	}
	if centredX {
		x -= size / 2
	}
	if centredY {
		y -= size / 2
	}
	l := Lattice{Width: int(width), Height: int(height), Size: size, Origin: Vec{X: x, Y: y}}
	if err := l.check(); err != nil {
		return err
	}
	p.raster = &Raster{l, make([]float64, l.Width*l.Height)}
	return nil
}

func (p *rasterParser) parseValue(word string) error {
	r := p.raster
	if p.count == len(r.Values) {
		return fmt.Errorf("there are more than the %d x %d values that the header announces%s", r.Width, r.Height, p.ragged)
	}
	row, column := p.count/r.Width, p.count%r.Width
	cell := Cell{column, r.Height - 1 - row}
	v, err := rasterNumber(word)
	if err != nil {
		return fmt.Errorf("%.40q in row %d from the top, column %d is %w: values are separated by spaces", word, row+1, column+1, err)
	}
	if p.isHole(v) {
		if p.fill == nil {
			return fmt.Errorf("row %d from the top, column %d has no data (%s), at position %g, %g: fill the hole, or crop the raster",
				row+1, column+1, word, r.Centre(cell).X, r.Centre(cell).Y)
		}
		v = *p.fill
	}
	r.Values[cell.Y*r.Width+cell.X] = v
	p.count++
	return nil
}

// isHole reports whether a value stands for no data. The format's default is -9999. Programs round
// the extremes of a float32, which are usual too, to different numbers of digits.
func (p *rasterParser) isHole(v float64) bool {
	hole, ok := p.header[noData]
	if !ok {
		hole = -9999
	}
	return v == hole || math.IsNaN(v) || math.Abs(hole) > 1e30 && math.Abs(v/hole-1) < 1e-5
}

func (p *rasterParser) finish() error {
	if p.raster == nil {
		return errors.New("there are no values: an ESRI ASCII grid has a header, and then a number for each cell")
	}
	if r := p.raster; p.count < len(r.Values) {
		return fmt.Errorf("there are %d values, but the header announces %d x %d%s", p.count, r.Width, r.Height, p.ragged)
	}
	if r := p.raster; !p.uneven && r.Width != r.Height && min(r.Width, r.Height) > 1 {
		return fmt.Errorf("there are %d lines of %d values, but the header has ncols %d and nrows %d: swap them, or write one row on each line",
			r.Width, r.Height, r.Width, r.Height)
	}
	return nil
}
