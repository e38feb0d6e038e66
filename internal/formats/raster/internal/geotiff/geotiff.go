// Package geotiff reads the first band of a GeoTIFF file, as GDAL does.
package geotiff

import (
	"encoding/binary"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/x448/float16"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/formats/flaw"
)

// Limits on a file. Sizes are in bytes.
const (
	maxDirectories = 1000
	maxFields      = 1000
	maxText        = 1 << 20
	maxBlocks      = 1 << 20
	// maxUnpacked limits the unpacked size of all blocks of a band.
	maxUnpacked = 1 << 30
	// maxRow limits the unpacked size of one row of a block.
	maxRow = 16 << 20
	// maxWindow is the history that Zstandard needs at its highest level.
	maxWindow = 128 << 20
)

const plainHelp = "convert it, for example with: gdal_translate -b 1 -co COMPRESS=DEFLATE FILE out.tif"

// Image is the first image of a file.
type Image struct {
	Columns, Rows int
	// X and Y are the outer corner of the file's first cell. DX and DY lead to the next column and
	// row, and may be negative.
	X, Y, DX, DY float64
	// Keys holds the GeoKeys that are numbers, and Texts the others.
	Keys  map[int]float64
	Texts map[int]string
	// Unit is the unit of the values as the file spells it, or empty.
	Unit string
	// Bits is the size of a sample.
	Bits     int
	Warnings []*flaw.Flaw

	samples, mask *layout
	// alpha is the index of the alpha band, which marks cells without data, or 0 if there is none.
	alpha int
	// noData is NaN unless hasNoData is set.
	noData, scale, offset float64
	hasNoData             bool
}

// Is reports whether data begins as a TIFF file does.
func Is(data []byte) bool {
	signatures := []string{"II*\x00", "MM\x00*", "II+\x00", "MM\x00+"}
	return len(data) >= 4 && slices.Contains(signatures, string(data[:4]))
}

// Open reads the metadata of a file. Is(data) must be true.
func Open(data []byte, maxCells int) (*Image, *flaw.Flaw) {
	t := &file{data, binary.LittleEndian, 4}
	if data[0] == 'M' {
		t.order = binary.BigEndian
	}
	if t.order.Uint16(data[2:]) == '+' {
		t.word = 8
	}
	list, f := t.directories()
	if f != nil {
		return nil, f
	}
	d := list[0]
	m := &Image{scale: 1, noData: math.NaN()}
	m.samples, f = t.layout(d, maxCells)
	if f != nil {
		return nil, f
	}
	m.Columns = m.samples.columns
	m.Rows = m.samples.rows
	m.Bits = m.samples.bits
	m.readKeys(d)
	for _, read := range []func([]directory) *flaw.Flaw{m.readPlace, m.readMeaning, m.readMasks} {
		if f := read(list); f != nil {
			return nil, f
		}
	}
	return m, nil
}

func (m *Image) readKeys(d directory) {
	m.Keys = map[int]float64{}
	m.Texts = map[int]string{}
	keys := d[tagKeys]
	texts := d[tagTexts].text()
	for i := 4; i+4 <= min(keys.count, 4*maxFields); i += 4 {
		at := func(j int) int { return int(uint16(keys.whole(i + j))) }
		key := at(0)
		count := at(2)
		value := at(3)
		switch at(1) {
		case 0:
			m.Keys[key] = float64(value)
		case tagDoubles:
			// Only the shift to WGS 84 has several values. They are stored under consecutive keys.
			for j := range min(count, 7) {
				m.Keys[key+j] = d[tagDoubles].number(value + j)
			}
		case tagTexts:
			start := min(value, len(texts))
			end := min(value+count, len(texts))
			m.Texts[key] = strings.TrimSuffix(texts[start:end], "|")
		}
	}
}

func (m *Image) readPlace(list []directory) *flaw.Flaw {
	const (
		keyRasterType     = 1025
		pixelIsPoint      = 2
		keyVerticalSystem = 4096
	)
	const warp = "convert it, for example with: gdalwarp -r bilinear -dstnodata -9999 FILE out.tif"
	scale := list[0][tagPixelScale]
	tie := list[0][tagTiePoints]
	matrix := list[0][tagMatrix]
	switch {
	case scale.count >= 2 && tie.count >= 6:
		// GDAL takes rows to run south whatever the sign of their scale.
		m.DX = scale.number(0)
		m.DY = -math.Abs(scale.number(1))
		m.X = tie.number(3) - fp.Unfused(tie.number(0)*m.DX)
		m.Y = tie.number(4) - fp.Unfused(tie.number(1)*m.DY)
		if z := scale.number(2); z != 0 && m.Keys[keyVerticalSystem] != 0 {
			m.scale = z
			m.offset = tie.number(5) - fp.Unfused(tie.number(2)*z)
		}
	case matrix.count == 16 && (matrix.number(1) != 0 || matrix.number(4) != 0):
		return flaw.New(warp, "the grid is rotated or sheared")
	case matrix.count == 16:
		m.X = matrix.number(3)
		m.Y = matrix.number(7)
		m.DX = matrix.number(0)
		m.DY = matrix.number(5)
	case tie.count >= 6:
		return flaw.New(warp, "the image is placed by control points, not as a grid")
	default:
		return flaw.New("add it, for example with: gdal_translate -a_srs EPSG:CODE -a_ullr WEST NORTH EAST SOUTH FILE out.tif; "+
			"with a .tfw file beside it, omit -a_ullr",
			"the TIFF image has no georeferencing")
	}
	if m.Keys[keyRasterType] == pixelIsPoint {
		m.X -= fp.Unfused(m.DX / 2)
		m.Y -= fp.Unfused(m.DY / 2)
	}
	return nil
}

// bandItem matches what GDAL's metadata says of the first band.
var bandItem = regexp.MustCompile(`<Item [^<>]*sample="0"[^<>]*role="(\w+)"[^<>]*>([^<]*)<`)

// readMeaning reads the scale, offset and unit of the values, and the mark of missing data.
func (m *Image) readMeaning(list []directory) (f *flaw.Flaw) {
	number := func(name, text string) float64 {
		plain := strings.NewReplacer(",", ".", "-nan", "nan").Replace(strings.TrimSpace(text))
		x, err := strconv.ParseFloat(plain, 64)
		if err != nil && !math.IsInf(x, 0) {
			f = flaw.New(plainHelp, "the %s is %s, not a number", name, flaw.Quote(text))
		}
		return x
	}
	for _, item := range bandItem.FindAllStringSubmatch(list[0][tagMetadata].text(), -1) {
		switch role, text := item[1], item[2]; role {
		case "scale":
			m.scale = number(role, text)
		case "offset":
			m.offset = number(role, text)
		case "unittype":
			m.Unit = text
		}
	}
	if text := list[0][tagNoData].text(); text != "" {
		m.noData = number("no-data value", text)
		m.hasNoData = true
	}
	if m.samples.format == floatFormat && m.Bits == 16 {
		m.noData = float64(float16.Fromfloat32(float32(m.noData)).Float32())
	} else if m.samples.format == floatFormat && m.Bits == 32 &&
		math.Abs(m.noData) <= math.MaxFloat32 {
		m.noData = float64(float32(m.noData))
	}
	return f
}

// readMasks finds a mask and an alpha band, and warns of the bands and images that are not used.
func (m *Image) readMasks(list []directory) (f *flaw.Flaw) {
	const overview, mask = 1, 4       // bits of tagSubfile
	const premultiplied, alpha = 1, 2 // values of tagExtraSamples
	bands := m.samples.bands
	images := 1
	extra := list[0][tagExtraSamples]
	last := extra.whole(max(extra.count-1, 0))
	if bands > 1 && (last == alpha || last == premultiplied) {
		bands--
		m.alpha = bands
	}
	for _, d := range list[1:] {
		sameSize := d.get(tagWidth, 0) == m.Columns && d.get(tagLength, 0) == m.Rows
		switch kind := d.get(tagSubfile, 0); {
		case kind == mask && m.mask == nil && f == nil && sameSize:
			m.mask, f = m.samples.file.layout(d, m.Columns*m.Rows)
		case kind&(overview|mask) == 0:
			images++
		}
	}
	if bands > 1 {
		m.Warnings = append(m.Warnings, flaw.New("choose one, for example with: gdal_translate -b 1 FILE out.tif",
			"only the first of %d bands is used", bands))
	}
	if images > 1 {
		m.Warnings = append(m.Warnings, flaw.New("choose one, for example with: gdal_translate GTIFF_DIR:1:FILE out.tif",
			"only the first of %d images is used", images))
	}
	return f
}

// Values returns the cells in the order of the file, with their scale and offset applied. A cell
// without data is NaN.
func (m *Image) Values() ([]float64, *flaw.Flaw) {
	cells := make([]float64, m.Columns*m.Rows)
	absent := 0.0
	if m.hasNoData {
		absent = math.NaN()
	}
	// Programs often round a noData value near the limit of a float, so match it approximately.
	extreme := math.Abs(m.noData) > 1e38
	f := m.samples.read(0, absent, func(first int, values []float64) {
		for i, x := range values {
			if x == m.noData || (extreme && math.Abs(x/m.noData-1) < 1e-5) {
				x = math.NaN()
			}
			cells[first+i] = fp.Unfused(x*m.scale) + m.offset
		}
	})
	hide := func(first int, values []float64) {
		for i, x := range values {
			if x == 0 {
				cells[first+i] = math.NaN()
			}
		}
	}
	if f == nil && m.alpha > 0 {
		f = m.samples.read(m.alpha, 0, hide)
	}
	if f == nil && m.mask != nil {
		f = m.mask.read(0, 0, hide)
	}
	return cells, f
}
