package geotiff

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"io"
	"math"
	"slices"

	"github.com/klauspost/compress/zlib"
	"github.com/klauspost/compress/zstd"
	"github.com/x448/float16"
	"golang.org/x/image/tiff/lzw"

	"github.com/simnode/simnode/internal/base/bytesize"
	"github.com/simnode/simnode/internal/formats/flaw"
)

// The values of tagCompression.
const (
	uncompressed = 1
	byLZW        = 5
	byDeflate    = 8
	byOldDeflate = 32946
	byPackBits   = 32773
	byZstandard  = 50000
)

// The values of tagPredictor.
const (
	differences     = 2
	byteDifferences = 3
)

// The values of tagFormat.
const (
	unsignedFormat = 1
	signedFormat   = 2
	floatFormat    = 3
)

// layout says how the samples of an image lie in its blocks, which are strips or tiles.
type layout struct {
	*file
	columns, rows, bands int
	// width and length are the columns and rows of a block, and across and down count the blocks.
	width, length, across, down int
	// stride is the number of bands in a block, and rowSize the bytes in one of its rows.
	stride, rowSize                      int
	bits, format, compression, predictor int
	offsets, sizes                       field
}

func (f *file) layout(d directory, maxCells int) (*layout, *flaw.Flaw) {
	l := &layout{
		file:        f,
		columns:     d.get(tagWidth, 0),
		rows:        d.get(tagLength, 0),
		bands:       d.get(tagSamples, 1),
		bits:        d.get(tagBits, 1),
		format:      d.get(tagFormat, unsignedFormat),
		compression: d.get(tagCompression, uncompressed),
		width:       d.get(tagTileWidth, 0),
		length:      d.get(tagTileLength, 0),
		offsets:     d[tagTileOffsets],
		sizes:       d[tagTileSizes],
	}
	if l.width == 0 {
		l.width = l.columns
		l.length = min(d.get(tagStripRows, l.rows), l.rows)
		l.offsets = d[tagStripOffsets]
		l.sizes = d[tagStripSizes]
	}
	l.stride = 1
	if d.get(tagPlanar, 1) == 1 {
		l.stride = l.bands
	}
	if l.compression != uncompressed && l.compression != byPackBits {
		l.predictor = d.get(tagPredictor, 1)
	}
	if min(l.columns, l.rows, l.bands, l.bits, l.length) == 0 || l.bands > math.MaxUint16 {
		return nil, damaged("it does not specify the size of its image")
	}
	l.across = (l.columns-1)/l.width + 1
	l.down = (l.rows-1)/l.length + 1
	l.rowSize = (l.width*l.stride*min(l.bits, 64) + 7) / 8
	return l, cmp.Or(l.checkCoding(d), l.checkSize(maxCells))
}

func (l *layout) checkCoding(d directory) *flaw.Flaw {
	const yCbCr = 6
	supported := []int{uncompressed, byLZW, byDeflate, byOldDeflate, byPackBits, byZstandard}
	usual := l.bits == 16 || l.bits == 32 || l.bits == 64
	knownFormat := l.format >= unsignedFormat && l.format <= floatFormat
	switch {
	case !slices.Contains(supported, l.compression):
		names := map[int]string{
			2: "CCITT", 3: "CCITT", 4: "CCITT", 7: "JPEG", 34887: "LERC", 34925: "LZMA",
			50001: "WebP", 50002: "JPEG XL", 52546: "JPEG XL",
		}
		name := cmp.Or(names[l.compression], fmt.Sprint(l.compression))
		return flaw.New(plainHelp, "the compression %s is not supported", name)
	case !knownFormat || (!usual && (l.bits > 32 || l.format == floatFormat)):
		return flaw.New("convert it, for example with: gdal_translate -b 1 -ot Float64 FILE out.tif",
			"samples of %d bits in format %d are not supported", l.bits, l.format)
	case l.predictor > byteDifferences,
		l.predictor > 1 && !usual && l.bits != 8,
		d.get(tagFillOrder, 1) != 1,
		d.get(tagColours, 1) == yCbCr:
		return flaw.New(plainHelp,
			"the predictor, the bit order or the colour space is not supported")
	}
	return nil
}

// checkSize bounds the time and the memory that reading takes.
func (l *layout) checkSize(maxCells int) *flaw.Flaw {
	blocks := l.across * l.down
	switch {
	case l.columns*l.rows > maxCells:
		return flaw.New("crop it to the area of the scenario, for example with: "+
			"gdal_translate -projwin WEST NORTH EAST SOUTH FILE out.tif, or use larger cells (-outsize 25% 25%)",
			"the grid has %d by %d cells, more than %d", l.columns, l.rows, maxCells)
	case blocks > maxBlocks || l.rowSize > maxRow || l.rowSize*l.across > maxUnpacked/l.rows:
		return flaw.New(plainHelp,
			"the image has more than %d blocks, or they unpack to more than %s, or to more than %s in one row",
			maxBlocks, bytesize.MiB(maxUnpacked), bytesize.MiB(maxRow))
	case min(l.offsets.count, l.sizes.count) < blocks*(l.bands/l.stride):
		return damaged("it does not list all of its blocks")
	}
	// Reject overlapping blocks, which could make the reader unpack one long stream many times.
	packed := 0.0
	for i := range l.sizes.count {
		packed += float64(l.sizes.whole(i))
	}
	if packed > float64(len(l.data)) {
		return damaged("its blocks have more bytes than the file")
	}
	return nil
}

// read decodes one band. It calls take for each row of each block, with the index of the row's
// first cell in the image. Cells of a block that the file omits have the value absent.
func (l *layout) read(band int, absent float64, take func(first int, values []float64)) *flaw.Flaw {
	var u unpacker
	row := make([]byte, l.rowSize)
	values := make([]float64, min(l.width, l.columns))
	for i := range l.across * l.down {
		block := band/l.stride*l.across*l.down + i
		left := i % l.across * l.width
		top := i / l.across * l.length
		packed, whole := l.span(l.offsets.whole(block), l.sizes.whole(block), 1)
		if !whole {
			return damaged("block %d lies beyond its end", block+1)
		}
		piece := values[:min(l.width, l.columns-left)]
		for x := range piece {
			piece[x] = absent
		}
		rows, err := u.open(l.compression, packed)
		for y := top; y < min(top+l.length, l.rows) && err == nil; y++ {
			if len(packed) > 0 {
				_, err = io.ReadFull(rows, row)
				l.decode(row, band%l.stride, piece)
			}
			take(y*l.columns+left, piece)
		}
		if err == nil && rows == u.zlib {
			err = reachChecksum(rows, row)
		}
		if err != nil {
			return damaged("block %d cannot be unpacked (%v)", block+1, err)
		}
	}
	return nil
}

// reachChecksum reads past the last row, since zlib compares its checksum at the end of the stream.
func reachChecksum(stream io.Reader, buffer []byte) error {
	if _, err := stream.Read(buffer); err != io.EOF {
		return err
	}
	return nil
}

// decode undoes the predictor of a row, and converts the samples of one of its bands.
func (l *layout) decode(row []byte, band int, values []float64) {
	size := l.bits / 8
	spare := 64 - l.bits
	if l.predictor == byteDifferences {
		for i := l.stride; i < len(row); i++ {
			row[i] += row[i-l.stride]
		}
	}
	var before uint64
	for x := range values {
		var n uint64
		switch i := x*l.stride + band; {
		case l.predictor == byteDifferences: // The row holds all first bytes, then all second bytes.
			for ; i < len(row); i += l.width * l.stride {
				n = n<<8 | uint64(row[i])
			}
		case l.bits == 24: // GDAL writes these samples in the opposite of the file's byte order.
			n = unsigned(row[i*size:][:size], binary.BigEndian)
			if l.order == binary.BigEndian {
				n = unsigned(row[i*size:][:size], binary.LittleEndian)
			}
		case l.bits%8 == 0:
			n = unsigned(row[i*size:][:size], l.order)
		default:
			end := (i + 1) * l.bits
			n = unsigned(row[i*l.bits/8:(end+7)/8], binary.BigEndian) >> (-end & 7)
		}
		if l.predictor == differences {
			n += before
		}
		before = n
		switch {
		case l.format == unsignedFormat:
			values[x] = float64(n << spare >> spare)
		case l.format == signedFormat:
			values[x] = float64(int64(n) << spare >> spare)
		case l.bits == 16:
			values[x] = float64(float16.Frombits(uint16(n)).Float32())
		case l.bits == 32:
			values[x] = float64(math.Float32frombits(uint32(n)))
		default:
			values[x] = math.Float64frombits(n)
		}
	}
}

// unpacker reuses the decoders that are costly to create. They start no goroutines, and need not be
// closed.
type unpacker struct {
	zlib io.Reader
	zstd *zstd.Decoder
}

// open returns the rows of a block as a stream, so that no more is unpacked than the image needs.
func (u *unpacker) open(compression int, packed []byte) (_ io.Reader, err error) {
	source := bytes.NewReader(packed)
	switch {
	case compression == uncompressed || len(packed) == 0:
		return source, nil
	case compression == byLZW:
		return lzw.NewReader(source, lzw.MSB, 8), nil
	case compression == byPackBits:
		return &packBits{rest: packed}, nil
	case compression == byZstandard && u.zstd == nil:
		u.zstd, err = zstd.NewReader(source, zstd.WithDecoderConcurrency(1),
			zstd.WithDecoderMaxWindow(maxWindow))
		return u.zstd, err
	case compression == byZstandard:
		return u.zstd, u.zstd.Reset(source)
	case u.zlib == nil:
		u.zlib, err = zlib.NewReader(source)
		return u.zlib, err
	}
	return u.zlib, u.zlib.(zlib.Resetter).Reset(source, nil)
}

// packBits decodes PackBits, in which a count is followed by literal bytes or by one byte to
// repeat.
type packBits struct{ rest, run []byte }

func (p *packBits) Read(to []byte) (int, error) {
	for len(p.run) == 0 {
		if len(p.rest) < 2 {
			return 0, io.EOF
		}
		switch n := int(int8(p.rest[0])); {
		case n >= 0:
			end := min(n+2, len(p.rest))
			p.run, p.rest = p.rest[1:end], p.rest[end:]
		case n == math.MinInt8:
			p.rest = p.rest[1:]
		default:
			p.run = bytes.Repeat(p.rest[1:2], 1-n)
			p.rest = p.rest[2:]
		}
	}
	n := copy(to, p.run)
	p.run = p.run[n:]
	return n, nil
}
