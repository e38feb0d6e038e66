// Package asciigrid reads ESRI ASCII grids: a header of keys with numbers, and then a value for
// each cell, by rows from the north. Lines may end anywhere.
package asciigrid

import (
	"bytes"
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/formats/flaw"
	"github.com/simnode/simnode/textfile"
)

const (
	noDataKey = "nodata_value"
	// defaultNoData is the format's mark of missing data, unless the header gives another.
	defaultNoData = -9999
	convertHelp   = "convert it, for example with: gdal_translate FILE out.tif"
)

// Reader reads one grid: first the header, then the values.
type Reader struct {
	// MaxBytes limits the size of a gzip file when unpacked.
	MaxBytes int64
	MaxCells int
	// MaxValue is the largest magnitude that data can have. Programs round a no-data marker that
	// exceeds MaxValue, such as the extreme of a float32, so values near such a marker also count
	// as holes.
	MaxValue float64

	// X counts the columns and Y the rows, once the header has been read.
	X, Y Axis
	// Line is the line of the current value or of a flaw. It is 0 for a flaw of the whole file.
	Line int

	header map[string]float64
	// rest is the text after the last word.
	rest []byte
}

// Axis is the extent of a grid along x or y.
type Axis struct {
	Cells int
	// Side is the size of a cell.
	Side float64
	// Edge and Centre are the coordinates of the lower edge and of the centre of the lowest cell.
	Edge, Centre float64
}

// Cell is a value as the file gives it.
type Cell struct {
	// Column counts from 0 in the west, and Row from 0 in the north.
	Column, Row int
	Word        []byte
	// Value is finite unless Hole is set, which means that the cell has no data.
	Value float64
	Hole  bool
}

func isSpace(r rune) bool { return r <= ' ' || (r > unicode.MaxASCII && textfile.IsSpace(r)) }

// word returns the next word, which is empty at the end.
func (r *Reader) word() []byte {
	text := bytes.TrimLeftFunc(r.rest, isSpace)
	if len(text) > 0 {
		r.Line += bytes.Count(r.rest[:len(r.rest)-len(text)], []byte("\n"))
	}
	end := bytes.IndexFunc(text, isSpace)
	if end < 0 {
		end = len(text)
	}
	r.rest = text[end:]
	return text[:end]
}

// number parses a number. It accepts the decimal comma that ArcGIS writes in some countries, and
// GDAL's -nan.
func number(word []byte) (float64, bool) {
	x, err := strconv.ParseFloat(strings.Replace(string(word), ",", ".", 1), 64)
	if err != nil {
		return math.NaN(), bytes.EqualFold(word, []byte("-nan"))
	}
	return x, !bytes.ContainsAny(word, "xX_")
}

// ReadHeader reads the header of a file, which may be packed with gzip.
func (r *Reader) ReadHeader(data []byte) *flaw.Flaw {
	text, err := textfile.Gunzip(data, r.MaxBytes)
	if err == nil {
		text, err = textfile.Decode(text)
	}
	if err != nil {
		return flaw.New("", "%v", err)
	}
	r.rest = text
	r.Line = 1
	r.header = map[string]float64{}
	if f := r.readKeys(); f != nil {
		return f
	}
	if f := r.setAxes(len(text)); f != nil {
		r.Line = 0
		return f
	}
	return nil
}

func (r *Reader) readKeys() *flaw.Flaw {
	keys := []string{
		"ncols", "nrows", "xllcorner", "yllcorner", "xllcenter", "yllcenter", "cellsize", "dx",
		"dy", noDataKey,
	}
	for {
		before := *r
		word := r.word()
		_, numeric := number(word)
		key := strings.Replace(strings.ToLower(string(word)), "centre", "center", 1)
		if key == "nodata" {
			key = noDataKey
		}
		_, repeated := r.header[key]
		switch known := slices.Contains(keys, key); {
		case !known && len(r.header) == 0:
			return flaw.New(convertHelp,
				"the file is not an ASCII grid, a GeoTIFF or an SRTM tile: it begins with %s, not with ncols",
				flaw.Quote(string(word)))
		case len(word) == 0:
			return flaw.New("add a number for each cell below the header", "there are no values")
		case numeric:
			*r = before
			return nil
		case !known:
			return flaw.New("values are separated by spaces, and the keys are "+
				strings.Join(keys, ", "),
				"%s is neither a number nor a key of the header", flaw.Quote(string(word)))
		case repeated:
			return flaw.New("keep one", "the header specifies %s twice", key)
		}
		word = r.word()
		value, ok := number(word)
		if !ok || (key != noDataKey && (math.IsNaN(value) || math.IsInf(value, 0))) {
			return flaw.New("expected a number", "%s is %s", key, flaw.Quote(string(word)))
		}
		r.header[key] = value
	}
}

// either returns the value of whichever key the header has. The header must have exactly one of the
// two.
func (r *Reader) either(first, second string) (value float64, isFirst bool, f *flaw.Flaw) {
	a, hasFirst := r.header[first]
	b, hasSecond := r.header[second]
	if hasFirst && hasSecond {
		f = flaw.New("keep one", "the header specifies both %s and %s", first, second)
	} else if !hasFirst && !hasSecond {
		f = flaw.New("add it above the values", "the header has neither %s nor %s", first, second)
	}
	return a + b, hasFirst, f
}

// setAxes checks the header against the limits, and against the size of the text in bytes.
func (r *Reader) setAxes(size int) *flaw.Flaw {
	dx, square, f := r.either("cellsize", "dx")
	dy, hasDY := r.header["dy"]
	if !hasDY {
		dy = dx
	} else if square && dy != dx {
		return flaw.New("keep one", "the header specifies both cellsize and dy")
	}
	f = cmp.Or(f, r.setAxis(&r.X, "x", "ncols", dx), r.setAxis(&r.Y, "y", "nrows", dy))
	switch {
	case f != nil:
		return f
	case r.X.Cells > r.MaxCells/r.Y.Cells:
		return flaw.New("crop it to the area of the scenario, or use larger cells",
			"the grid has %d by %d cells, more than %d", r.X.Cells, r.Y.Cells, r.MaxCells)
	case r.X.Cells*r.Y.Cells > size/2: // A false header must not cause a large allocation.
		return flaw.New(countHelp, "the file is too short for %d by %d values", r.X.Cells, r.Y.Cells)
	}
	return nil
}

func (r *Reader) setAxis(a *Axis, name, countKey string, side float64) *flaw.Flaw {
	n := r.header[countKey]
	if n < 1 || n > float64(r.MaxCells) || n != math.Floor(n) {
		return flaw.New("specify it as a whole number above the values",
			"%s is missing or not from 1 to %d", countKey, r.MaxCells)
	}
	if side <= 0 {
		return flaw.New("expected a size above 0", "the cell size is %g", side)
	}
	at, corner, f := r.either(name+"llcorner", name+"llcenter")
	*a = Axis{Cells: int(n), Side: side, Edge: at, Centre: at}
	if corner {
		a.Centre += fp.Unfused(side / 2)
	} else {
		a.Edge -= fp.Unfused(side / 2)
	}
	return f
}

const countHelp = "correct ncols and nrows, or copy the file again"

// ReadValues converts each cell with take, and returns the results by rows from the south.
func (r *Reader) ReadValues(take func(Cell) (float64, *flaw.Flaw)) (values []float64, f *flaw.Flaw) {
	noData, given := r.header[noDataKey]
	if !given {
		noData = defaultNoData
	}
	columns, rows := r.X.Cells, r.Y.Cells
	values = make([]float64, columns*rows)
	lines := shape{columns: columns, rows: rows}
	n := 0
	for word := r.word(); len(word) > 0; word, n = r.word(), n+1 {
		lines.add(r.Line)
		x, ok := number(word)
		nearNoData := math.Abs(noData) > r.MaxValue && math.Abs(x/noData-1) < 1e-5
		hole := x == noData || math.IsNaN(x) || nearNoData
		c := Cell{Column: n % columns, Row: n / columns, Word: word, Value: x, Hole: hole}
		switch {
		case !ok || (math.IsInf(x, 0) && !c.Hole):
			return nil, flaw.New("values are separated by spaces",
				"%s in row %d from the top, column %d is not a finite number",
				flaw.Quote(string(word)), c.Row+1, c.Column+1)
		case n == len(values):
			return nil, flaw.New(lines.ragged+"correct ncols and nrows",
				"the grid has more than %d by %d values", columns, rows)
		}
		values[(rows-1-c.Row)*columns+c.Column], f = take(c)
		if f != nil {
			return nil, f
		}
	}
	lines.add(0)
	switch {
	case n < len(values):
		return nil, flaw.New(lines.ragged+countHelp,
			"the file ends after %d of %d by %d values", n, columns, rows)
	case !lines.uneven && columns != rows && min(columns, rows) > 1:
		r.Line = 0
		return nil, flaw.New("swap them, or write one row on each line",
			"there are %d lines of %d values, but the header has ncols %[1]d and nrows %[2]d",
			columns, rows)
	}
	return values, nil
}

// shape compares the lengths of the lines with the header.
type shape struct {
	columns, rows int
	// line is the current line, and count the number of its values so far.
	line, count int
	// ragged describes the first line whose length differs from a row's. It is "" if there is no
	// such line.
	ragged string
	// uneven is set once a line is not as long as a column.
	uneven bool
}

// add counts a value on the given line. Call it with 0 after the last value.
func (s *shape) add(line int) {
	if line != s.line && s.count > 0 {
		s.uneven = s.uneven || s.count != s.rows
		if s.count != s.columns && s.ragged == "" {
			s.ragged = fmt.Sprintf("line %d has %d values, but ncols is %d; ",
				s.line, s.count, s.columns)
		}
		s.count = 0
	}
	s.line = line
	s.count++
}
