package geodata

import (
	"bytes"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/fp"
)

// Limits on an ASCII grid.
const (
	// MaxGrid is the size of the largest file in bytes, also when unpacked.
	MaxGrid  = 256 << 20
	MaxCells = 40_000_000
	// maxHeight is the largest height or depth in metres. A value beyond it marks missing data.
	maxHeight = 30_000
	// defaultNoData is the format's mark of missing data, unless the header gives another.
	defaultNoData = -9999
	// seaLevel is the height of cells without data, and of the ground outside the grid.
	seaLevel = 0
	// minCell is the side of the smallest cell, in metres or degrees.
	minCell = 1e-9

	gridHelp = "convert it, as with: gdal_translate -of AAIGrid FILE out.asc"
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
// the earth, and metres otherwise. The error is a *Problem.
func ReadGrid(data []byte, earth bool) (*Grid, error) {
	if bytes.HasPrefix(data, []byte("II*\x00")) || bytes.HasPrefix(data, []byte("MM\x00*")) {
		return nil, problemf(0, gridHelp, "the file is a TIFF image, not an ASCII grid")
	}
	text, p := decode(data, MaxGrid)
	if p != nil {
		return nil, p
	}
	g, words := &Grid{earth: earth}, &wordScanner{text: text, line: 1}
	h, p := readGridHeader(words)
	if p == nil {
		p = g.place(h)
	}
	if p == nil {
		p = g.readHeights(words, h)
	}
	if p != nil {
		return nil, p
	}
	g.buildPeaks()
	return g, nil
}

// wordScanner splits text at white space.
type wordScanner struct {
	text []byte
	// line is that of the last word.
	line int
}

// next returns an empty word at the end.
func (s *wordScanner) next() []byte {
	start, ended := 0, 0
	for ; start < len(s.text) && s.text[start] <= ' '; start++ {
		if s.text[start] == '\n' {
			ended++
		}
	}
	end := start
	for end < len(s.text) && s.text[end] > ' ' {
		end++
	}
	word := s.text[start:end]
	if s.text = s.text[end:]; len(word) > 0 {
		s.line += ended
	}
	return word
}

// gridNumber also reads the decimal comma that ArcGIS writes in some countries.
func gridNumber(word []byte) (float64, bool) {
	x, err := strconv.ParseFloat(string(word), 64)
	if err != nil {
		x, err = strconv.ParseFloat(strings.Replace(strings.Replace(string(word), ",", ".", 1), "-nan", "nan", 1), 64)
	}
	return x, err == nil
}

// gridHeader holds the values of the header by their keys in lower case.
type gridHeader map[string]float64

func readGridHeader(words *wordScanner) (gridHeader, *Problem) {
	keys := []string{"ncols", "nrows", "xllcorner", "yllcorner", "xllcenter", "yllcenter", "cellsize", "dx", "dy", "nodata_value"}
	for h := (gridHeader{}); ; {
		before := *words
		word := words.next()
		_, numeric := gridNumber(word)
		key := strings.Replace(strings.ToLower(string(word)), "centre", "center", 1)
		if key == "nodata" {
			key = "nodata_value"
		}
		_, repeated := h[key]
		switch known := slices.Contains(keys, key); {
		case !known && len(h) == 0:
			return nil, problemf(words.line, gridHelp, "the file is not an ASCII grid: it begins with %s, not with ncols", quote(string(word)))
		case numeric || len(word) == 0:
			*words = before
			return h, nil
		case !known:
			return nil, problemf(words.line, "expected a height, or one of "+strings.Join(keys, ", "), "%s is not a key of the header", quote(string(word)))
		case repeated:
			return nil, problemf(words.line, "keep one", "the header gives %s twice", key)
		}
		word = words.next()
		value, ok := gridNumber(word)
		if !ok || key != "nodata_value" && !(math.Abs(value) <= maxMetres) {
			return nil, problemf(words.line, "expected a number", "%s is %s", key, quote(string(word)))
		}
		h[key] = value
	}
}

// either returns the value of the one key of two that the header has.
func (h gridHeader) either(first, second string) (value float64, isFirst bool, _ *Problem) {
	a, hasFirst := h[first]
	b, hasSecond := h[second]
	switch {
	case hasFirst && hasSecond:
		return 0, false, problemf(0, "keep one", "the header gives both %s and %s", first, second)
	case !hasFirst && !hasSecond:
		return 0, false, problemf(0, "add it above the heights", "the header has neither %s nor %s", first, second)
	}
	return a + b, hasFirst, nil
}

// axis returns the number of cells along the axis x or y, their side, and the first one's centre.
func (h gridHeader) axis(name, countKey string) (count int, side, first float64, p *Problem) {
	n := h[countKey]
	if n < 1 || n > MaxCells || n != math.Floor(n) {
		return 0, 0, 0, problemf(0, "give it as a whole number above the heights", "%s is missing or not from 1 to %d", countKey, MaxCells)
	}
	if side, _, p = h.either("cellsize", "d"+name); p != nil {
		return 0, 0, 0, p
	}
	if side < minCell {
		return 0, 0, 0, problemf(0, "expected a size above 0", "the cells have the size %g", side)
	}
	first, corner, p := h.either(name+"llcorner", name+"llcenter")
	if corner {
		first += fp.Unfused(side / 2)
	}
	return int(n), side, first, p
}

// place sets the size and the position of the grid.
func (g *Grid) place(h gridHeader) (p *Problem) {
	if g.columns, g.dx, g.west, p = h.axis("x", "ncols"); p != nil {
		return p
	}
	if g.rows, g.dy, g.south, p = h.axis("y", "nrows"); p != nil {
		return p
	}
	if int64(g.columns)*int64(g.rows) > MaxCells {
		return problemf(0, "cut it to the area of the scenario, or use larger cells", "the grid has %d by %d cells, more than %d", g.columns, g.rows, MaxCells)
	}
	width, north := fp.Unfused(float64(g.columns-1)*g.dx), g.south+fp.Unfused(float64(g.rows-1)*g.dy)
	const rounding = 1e-3
	switch degrees := math.Abs(g.west) <= 360 && width <= 360+rounding && g.south >= -90-rounding && north <= 90+rounding; {
	case g.earth && !degrees:
		return problemf(0, "convert it, as with: gdalwarp -t_srs EPSG:4326 -of AAIGrid FILE out.asc",
			"the grid begins at %s, %s and has cells of %s, which are not degrees: it looks projected", number(g.west), number(g.south), number(g.dx))
	case !g.earth && degrees && g.dx < 0.1:
		g.Warnings = append(g.Warnings, problemf(0, earthHelp, "the cells of %s look like degrees, but are read as metres", number(g.dx)))
	}
	return nil
}

// readHeights reads the rows, which run from the north and may be wrapped anywhere.
func (g *Grid) readHeights(words *wordScanner, h gridHeader) *Problem {
	noData, given := h["nodata_value"]
	if !given {
		noData = defaultNoData
	}
	cells := g.columns * g.rows
	// The header alone must not claim memory: each height takes two bytes of the text.
	g.heights = make([]float64, 0, min(cells, len(words.text)/2+1))
	var missing tally
	for word := words.next(); len(word) > 0; word = words.next() {
		z, ok := gridNumber(word)
		switch {
		case !ok:
			return problemf(words.line, "expected numbers with spaces between them", "%s is not a height", quote(string(word)))
		case len(g.heights) == cells:
			return problemf(words.line, "correct ncols and nrows", "the grid has more than %d by %d heights", g.columns, g.rows)
		// The mark of a grid of float32 is often written with fewer digits in one of the two
		// places.
		case z == noData || math.IsNaN(z) || math.Abs(noData) > maxHeight && math.Abs(z/noData-1) < 1e-5:
			z = seaLevel
			missing.notef(words.line, "", "a cell has no data, and is taken to be at sea level")
		case math.Abs(z) > maxHeight:
			return problemf(words.line, "expected metres; if it marks missing data, give it as NODATA_value", "%s is not a height", quote(string(word)))
		}
		g.heights = append(g.heights, z)
	}
	if len(g.heights) < cells {
		return problemf(words.line, "correct ncols and nrows, or copy the file again", "the file ends after %d of %d by %d heights", len(g.heights), g.columns, g.rows)
	}
	// Reversing all, and then each row, puts the south first.
	slices.Reverse(g.heights)
	for row := range slices.Chunk(g.heights, g.columns) {
		slices.Reverse(row)
	}
	g.Warnings = missing.appendTo(g.Warnings)
	return nil
}
