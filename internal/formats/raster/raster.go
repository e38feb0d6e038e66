// Package raster reads a grid of values in any of the formats that people have: an ESRI ASCII grid,
// a GeoTIFF file or a tile of SRTM. Terrain and fields both come through it.
package raster

import (
	"archive/zip"
	"bytes"
	"encoding/binary"
	"io"
	"math"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/bytesize"
	"github.com/simnode/simnode/internal/formats/asciigrid"
	"github.com/simnode/simnode/internal/formats/crs"
	"github.com/simnode/simnode/internal/formats/filetype"
	"github.com/simnode/simnode/internal/formats/flaw"
	"github.com/simnode/simnode/internal/formats/raster/internal/geotiff"
	"github.com/simnode/simnode/internal/formats/sidefiles"
	"github.com/simnode/simnode/textfile"
)

// maxPackedCells limits a GeoTIFF file, since a tiny file can claim any number of cells.
const maxPackedCells = 1 << 26

// Reader reads one grid: first the header, then the values. For every format, the embedded
// asciigrid.Reader holds the limits, the axes and the line number.
type Reader struct {
	asciigrid.Reader

	System   crs.System
	Warnings []*flaw.Flaw
	// UsesPrj is set by Into if a .prj file changes the numbers, and so belongs in a hash.
	UsesPrj bool
	// IsConverted is set by MakeSquare if the cells are not in the coordinates of the file.
	IsConverted bool

	// cells returns the values by rows from the south, with NaN for holes. It is nil for text.
	cells func() ([]float64, *flaw.Flaw)
	// metres is the length of the values' unit, or 0 if the file names no such unit.
	metres float64
	// unknownUnit is the name of the values' unit, if that unit is not a known length.
	unknownUnit string
	// classes is set for samples of a byte or less, which usually stand for kinds of ground.
	classes bool
}

// IsText reports whether the cells are those of an ASCII grid.
func (r *Reader) IsText() bool { return r.cells == nil }

// ReadHeader detects the format from data, which may be packed with gzip or zip. name is used only
// for SRTM tiles. prj is used only for ASCII grids, whose .prj file may also be in the archive.
func (r *Reader) ReadHeader(name string, data, prj []byte) *flaw.Flaw {
	data, err := textfile.Gunzip(data, r.MaxBytes)
	if err != nil {
		return flaw.New("", "%v", err)
	}
	name, data, f := r.unzip(name, data, &prj)
	if f != nil {
		return f
	}
	if geotiff.Is(data) {
		return r.openTIFF(data)
	}
	f = r.Reader.ReadHeader(data)
	if f != nil && (tileColumns(data) > 0 || strings.Contains(strings.ToLower(path.Base(name)), ".hgt")) {
		r.Line = 0
		return r.openTile(name, data)
	}
	r.System = crs.Parse(prj)
	r.metres = r.System.HeightUnit
	return f
}

// unzip returns the name and content of the one grid in a zip archive. For an ASCII grid it also
// sets prj. If data is no archive, unzip returns name and data as they are.
func (r *Reader) unzip(name string, data []byte, prj *[]byte) (string, []byte, *flaw.Flaw) {
	if !sidefiles.IsArchive(data) {
		return name, data, nil
	}
	archive, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	if err == nil {
		found := slices.DeleteFunc(archive.File, func(f *zip.File) bool {
			hidden := strings.HasPrefix(path.Base(f.Name), ".")
			return hidden || !filetype.ZippedRaster.Has(strings.ToLower(f.Name))
		})
		if len(found) == 0 {
			files, err := sidefiles.Unpack(data, sidefiles.Grid)
			*prj = files[".prj"]
			if err != nil {
				return "", nil, flaw.New("", "%v", err)
			}
			return name, files[sidefiles.Grid], nil
		} else if len(found) > 1 {
			return "", nil, flaw.New("unpack it first",
				"the file is a zip archive with %d .hgt or .tif files, not one", len(found))
		}
		// Package zip reads no more than this size.
		if found[0].UncompressedSize64 > uint64(r.MaxBytes) {
			return "", nil, flaw.New("", "the file is larger than %s when unpacked",
				bytesize.MiB(r.MaxBytes))
		}
		var member io.Reader
		if member, err = found[0].Open(); err == nil {
			name = found[0].Name
			data, err = io.ReadAll(member)
		}
	}
	if err != nil {
		return "", nil, flaw.New("copy or download it again", "the zip archive is damaged (%v)", err)
	}
	return name, data, nil
}

// axis returns the axis whose first cell begins at a coordinate. The step may be negative.
func axis(cells int, start, step float64) asciigrid.Axis {
	edge := min(start, start+fp.Unfused(float64(cells)*step))
	side := math.Abs(step)
	return asciigrid.Axis{Cells: cells, Side: side, Edge: edge, Centre: edge + fp.Unfused(side/2)}
}

// along returns the coordinate at a share of an axis.
func along(a asciigrid.Axis, share float64) float64 {
	return a.Edge + fp.Unfused(float64(a.Cells)*a.Side*share)
}

func (r *Reader) openTIFF(data []byte) *flaw.Flaw {
	m, f := geotiff.Open(data, min(r.MaxCells, maxPackedCells))
	if f != nil {
		return f
	}
	r.X, r.Y = axis(m.Columns, m.X, m.DX), axis(m.Rows, m.Y, m.DY)
	if !(min(r.X.Side, r.Y.Side) > 0 && math.Abs(r.X.Centre)+math.Abs(r.Y.Centre) < math.MaxFloat32) {
		return flaw.New("correct its georeferencing",
			"the grid begins at %g, %g and has cells of %g by %g, which is out of range",
			m.X, m.Y, m.DX, m.DY)
	}
	r.System = systemOf(m)
	r.metres, r.unknownUnit = heightsOf(m)
	if r.metres == 0 && r.unknownUnit == "" {
		r.metres = r.System.HeightUnit
	}
	r.classes = m.Bits <= 8
	r.Warnings = m.Warnings
	r.cells = func() ([]float64, *flaw.Flaw) {
		cells, f := m.Values()
		if m.DY < 0 {
			slices.Reverse(cells)
		}
		if (m.DY < 0) != (m.DX < 0) {
			for row := range slices.Chunk(cells, m.Columns) {
				slices.Reverse(row)
			}
		}
		removeMarks(cells)
		return cells, f
	}
	return nil
}

var tileName = regexp.MustCompile(`(?i)([NS])([0-8]\d|90)_?([EW])(0\d\d|1[0-7]\d|180)`)

// tileColumns returns the number of columns in an SRTM tile, or 0 if the size of data matches no
// kind of tile. The cells of a tile measure 3, 1, or 2 by 1 arc-seconds.
func tileColumns(data []byte) int {
	return map[int]int{2 * 1201 * 1201: 1201, 2 * 3601 * 3601: 3601, 2 * 1801 * 3601: 1801}[len(data)]
}

// openTile reads a tile of one degree, whose outer cells have their centres on its edges.
func (r *Reader) openTile(name string, data []byte) *flaw.Flaw {
	columns := tileColumns(data)
	corner := tileName.FindStringSubmatch(path.Base(name))
	if columns == 0 {
		return flaw.New("copy or download it again",
			"the file has %d bytes, but an SRTM tile has 2884802 or 25934402", len(data))
	}
	if corner == nil {
		return flaw.New("name it after its south-western corner, as in N47E008.hgt",
			"the position of an SRTM tile is known only from its file name")
	}
	degree := func(cells int, side, digits string) asciigrid.Axis {
		n, _ := strconv.Atoi(digits)
		if strings.ContainsAny(side, "SsWw") {
			n = -n
		}
		step := 1 / float64(cells-1)
		return asciigrid.Axis{
			Cells:  cells,
			Side:   step,
			Edge:   float64(n) - fp.Unfused(step/2),
			Centre: float64(n),
		}
	}
	rows := len(data) / 2 / columns
	r.X = degree(columns, corner[3], corner[4])
	r.Y = degree(rows, corner[1], corner[2])
	r.System = crs.Coded(4326)
	r.cells = func() ([]float64, *flaw.Flaw) {
		cells := make([]float64, columns*rows)
		for i := range cells {
			rowInFile := rows - 1 - i/columns // The file starts in the north.
			offset := 2 * (rowInFile*columns + i%columns)
			cells[i] = float64(int16(binary.BigEndian.Uint16(data[offset:])))
			if cells[i] == math.MinInt16 {
				cells[i] = math.NaN()
			}
		}
		return cells, nil
	}
	return nil
}

// ReadValues calls take for each cell, and returns the results by rows from the south. Values in a
// unit of length are first converted to metres. Only the cells of an ASCII grid have a Word.
func (r *Reader) ReadValues(take func(asciigrid.Cell) (float64, *flaw.Flaw)) ([]float64, *flaw.Flaw) {
	inMetres := func(c asciigrid.Cell) (float64, *flaw.Flaw) {
		if r.metres != 0 {
			c.Value *= r.metres
		}
		return take(c)
	}
	if r.IsText() {
		return readText(&r.Reader, inMetres)
	}
	cells, f := r.cells()
	for row := 0; row < r.Y.Cells && f == nil; row++ {
		values := cells[(r.Y.Cells-1-row)*r.X.Cells:][:r.X.Cells]
		for column, x := range values {
			if math.IsInf(x, 0) {
				return nil, flaw.New(NoDataHelp,
					"%v in row %d from the top, column %d is not a finite number", x, row+1, column+1)
			}
			values[column], f = inMetres(asciigrid.Cell{
				Column: column,
				Row:    row,
				Value:  x,
				Hole:   math.IsNaN(x),
			})
			if f != nil {
				break
			}
		}
	}
	return cells, f
}

// NoDataHelp is the advice for an impossible value in a GeoTIFF file.
const NoDataHelp = "if it marks missing data, declare that, for example with: gdal_translate -a_nodata VALUE FILE out.tif"
