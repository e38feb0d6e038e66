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
	"github.com/simnode/simnode/internal/reading/flaw"
)

// Limits on a file. Those on sizes are in bytes.
const (
	maxDirectories, maxFields, maxText = 1000, 1000, 1 << 20
	maxBlocks                          = 1 << 20
	// maxUnpacked limits what the blocks of a band unpack to, and maxRow one row of a block.
	maxUnpacked, maxRow = 1 << 30, 16 << 20
	// maxWindow is the history that Zstandard needs at its highest level.
	maxWindow = 128 << 20
)

const plainHelp = "convert it, as with: gdal_translate -b 1 -co COMPRESS=DEFLATE FILE out.tif"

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
	// alpha is the band that is 0 in cells without data, or 0 if there is none.
	alpha int
	// noData is NaN unless hasNoData is set.
	noData, scale, offset float64
	hasNoData             bool
}

// Is reports whether data begins as a TIFF file does.
func Is(data []byte) bool {
	return len(data) >= 4 && slices.Contains([]string{"II*\x00", "MM\x00*", "II+\x00", "MM\x00+"}, string(data[:4]))
}

// Open reads all but the values of a file for which Is holds.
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
	d, m := list[0], &Image{scale: 1, noData: math.NaN()}
	if m.samples, f = t.layout(d, maxCells); f != nil {
		return nil, f
	}
	m.Columns, m.Rows, m.Bits = m.samples.columns, m.samples.rows, m.samples.bits
	m.readKeys(d)
	for _, read := range []func([]directory) *flaw.Flaw{m.readPlace, m.readMeaning, m.readMasks} {
		if f := read(list); f != nil {
			return nil, f
		}
	}
	return m, nil
}

func (m *Image) readKeys(d directory) {
	m.Keys, m.Texts = map[int]float64{}, map[int]string{}
	keys, texts := d[tagKeys], d[tagTexts].text()
	for i := 4; i+4 <= min(keys.count, 4*maxFields); i += 4 {
		at := func(j int) int { return int(uint16(keys.whole(i + j))) }
		switch key, count, value := at(0), at(2), at(3); at(1) {
		case 0:
			m.Keys[key] = float64(value)
		case tagDoubles:
			// The one list, a shift to WGS 84, goes on under the keys that follow its own.
			for j := range min(count, 7) {
				m.Keys[key+j] = d[tagDoubles].number(value + j)
			}
		case tagTexts:
			m.Texts[key] = strings.TrimSuffix(texts[min(value, len(texts)):min(value+count, len(texts))], "|")
		}
	}
}

func (m *Image) readPlace(list []directory) *flaw.Flaw {
	const keyRasterType, pixelIsPoint, keyVerticalSystem = 1025, 2, 4096
	const warp = "convert it, as with: gdalwarp -r bilinear -dstnodata -9999 FILE out.tif"
	switch scale, tie, matrix := list[0][tagPixelScale], list[0][tagTiePoints], list[0][tagMatrix]; {
	case scale.count >= 2 && tie.count >= 6:
		// GDAL takes rows to run south whatever the sign of their scale.
		m.DX, m.DY = scale.number(0), -math.Abs(scale.number(1))
		m.X, m.Y = tie.number(3)-fp.Unfused(tie.number(0)*m.DX), tie.number(4)-fp.Unfused(tie.number(1)*m.DY)
		if z := scale.number(2); z != 0 && m.Keys[keyVerticalSystem] != 0 {
			m.scale, m.offset = z, tie.number(5)-fp.Unfused(tie.number(2)*z)
		}
	case matrix.count == 16 && (matrix.number(1) != 0 || matrix.number(4) != 0):
		return flaw.New(warp, "the grid is rotated or sheared")
	case matrix.count == 16:
		m.X, m.Y, m.DX, m.DY = matrix.number(3), matrix.number(7), matrix.number(0), matrix.number(5)
	case tie.count >= 6:
		return flaw.New(warp, "the image is placed by control points, not as a grid")
	default:
		return flaw.New("add it, as with: gdal_translate -a_srs EPSG:CODE -a_ullr WEST NORTH EAST SOUTH FILE out.tif; with a .tfw file beside it, leave out -a_ullr",
			"the TIFF image has no georeferencing")
	}
	if m.Keys[keyRasterType] == pixelIsPoint {
		m.X, m.Y = m.X-fp.Unfused(m.DX/2), m.Y-fp.Unfused(m.DY/2)
	}
	return nil
}

// bandItem matches what GDAL's metadata says of the first band.
var bandItem = regexp.MustCompile(`<Item [^<>]*sample="0"[^<>]*role="(\w+)"[^<>]*>([^<]*)<`)

// readMeaning reads the scale, offset and unit of the values, and the mark of missing data.
func (m *Image) readMeaning(list []directory) (f *flaw.Flaw) {
	number := func(name, text string) float64 {
		x, err := strconv.ParseFloat(strings.NewReplacer(",", ".", "-nan", "nan").Replace(strings.TrimSpace(text)), 64)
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
		m.noData, m.hasNoData = number("mark of missing data", text), true
	}
	if m.samples.format == floatFormat && m.Bits == 16 {
		m.noData = float64(float16.Fromfloat32(float32(m.noData)).Float32())
	} else if m.samples.format == floatFormat && m.Bits == 32 && math.Abs(m.noData) <= math.MaxFloat32 {
		m.noData = float64(float32(m.noData))
	}
	return f
}

// readMasks finds a mask and an alpha band, and warns of the bands and images that are not used.
func (m *Image) readMasks(list []directory) (f *flaw.Flaw) {
	const overview, mask, premultiplied, alpha = 1, 4, 1, 2
	bands, images, extra := m.samples.bands, 1, list[0][tagExtraSamples]
	if last := extra.whole(max(extra.count-1, 0)); bands > 1 && (last == alpha || last == premultiplied) {
		bands, m.alpha = bands-1, bands-1
	}
	for _, d := range list[1:] {
		switch kind := d.get(tagSubfile, 0); {
		case kind == mask && m.mask == nil && f == nil && d.get(tagWidth, 0) == m.Columns && d.get(tagLength, 0) == m.Rows:
			m.mask, f = m.samples.file.layout(d, m.Columns*m.Rows)
		case kind&(overview|mask) == 0:
			images++
		}
	}
	if bands > 1 {
		m.Warnings = append(m.Warnings, flaw.New("choose one, as with: gdal_translate -b 1 FILE out.tif", "only the first of %d bands is used", bands))
	}
	if images > 1 {
		m.Warnings = append(m.Warnings, flaw.New("choose one, as with: gdal_translate GTIFF_DIR:1:FILE out.tif", "only the first of %d images is used", images))
	}
	return f
}

// Values returns the cells in the order of the file, with their scale and offset applied. A cell
// without data is NaN.
func (m *Image) Values() ([]float64, *flaw.Flaw) {
	cells, absent := make([]float64, m.Columns*m.Rows), 0.0
	if m.hasNoData {
		absent = math.NaN()
	}
	// Programs round a mark that is the extreme of a float.
	extreme := math.Abs(m.noData) > 1e38
	f := m.samples.read(0, absent, func(first int, values []float64) {
		for i, x := range values {
			if x == m.noData || extreme && math.Abs(x/m.noData-1) < 1e-5 {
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
