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
	"github.com/simnode/simnode/internal/reading/flaw"
)

// The codes of compressions, of predictors and of the formats of samples.
const (
	uncompressed, byLZW, byDeflate, byOldDeflate, byPackBits, byZstandard = 1, 5, 8, 32946, 32773, 50000
	differences, byteDifferences                                          = 2, 3
	unsignedFormat, signedFormat, floatFormat                             = 1, 2, 3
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
		file: f, columns: d.get(tagWidth, 0), rows: d.get(tagLength, 0), bands: d.get(tagSamples, 1),
		bits: d.get(tagBits, 1), format: d.get(tagFormat, unsignedFormat), compression: d.get(tagCompression, uncompressed),
		width: d.get(tagTileWidth, 0), length: d.get(tagTileLength, 0), offsets: d[tagTileOffsets], sizes: d[tagTileSizes],
	}
	if l.width == 0 {
		l.width, l.length, l.offsets, l.sizes = l.columns, min(d.get(tagStripRows, l.rows), l.rows), d[tagStripOffsets], d[tagStripSizes]
	}
	if l.stride = 1; d.get(tagPlanar, 1) == 1 {
		l.stride = l.bands
	}
	if l.compression != uncompressed && l.compression != byPackBits {
		l.predictor = d.get(tagPredictor, 1)
	}
	if min(l.columns, l.rows, l.bands, l.bits, l.length) == 0 || l.bands > math.MaxUint16 {
		return nil, damaged("it gives no size for its image")
	}
	l.across, l.down, l.rowSize = (l.columns-1)/l.width+1, (l.rows-1)/l.length+1, (l.width*l.stride*min(l.bits, 64)+7)/8
	return l, cmp.Or(l.checkCoding(d), l.checkSize(maxCells))
}

func (l *layout) checkCoding(d directory) *flaw.Flaw {
	const yCbCr = 6
	switch usual := l.bits == 16 || l.bits == 32 || l.bits == 64; {
	case !slices.Contains([]int{uncompressed, byLZW, byDeflate, byOldDeflate, byPackBits, byZstandard}, l.compression):
		names := map[int]string{2: "CCITT", 3: "CCITT", 4: "CCITT", 7: "JPEG", 34887: "LERC", 34925: "LZMA", 50001: "WebP", 50002: "JPEG XL", 52546: "JPEG XL"}
		return flaw.New(plainHelp, "the compression %s is not supported", cmp.Or(names[l.compression], fmt.Sprint(l.compression)))
	case l.format < unsignedFormat || l.format > floatFormat || !usual && (l.bits > 32 || l.format == floatFormat):
		return flaw.New("convert it, as with: gdal_translate -b 1 -ot Float64 FILE out.tif", "samples of %d bits in format %d are not supported", l.bits, l.format)
	case l.predictor > byteDifferences, l.predictor > 1 && !usual && l.bits != 8, d.get(tagFillOrder, 1) != 1, d.get(tagColours, 1) == yCbCr:
		return flaw.New(plainHelp, "the predictor, the order of bits or the colour space is not supported")
	}
	return nil
}

// checkSize bounds the time and the memory that reading takes.
func (l *layout) checkSize(maxCells int) *flaw.Flaw {
	blocks, packed := l.across*l.down, 0.0
	switch {
	case l.columns*l.rows > maxCells:
		return flaw.New("cut it to the area of the scenario, as with: gdal_translate -projwin WEST NORTH EAST SOUTH FILE out.tif, or use larger cells (-outsize 25% 25%)",
			"the grid has %d by %d cells, more than %d", l.columns, l.rows, maxCells)
	case blocks > maxBlocks || l.rowSize > maxRow || l.rowSize*l.across > maxUnpacked/l.rows:
		return flaw.New(plainHelp, "the image has more than %d blocks, or they unpack to more than %s, or to more than %s in one row",
			maxBlocks, bytesize.MiB(maxUnpacked), bytesize.MiB(maxRow))
	case min(l.offsets.count, l.sizes.count) < blocks*(l.bands/l.stride):
		return damaged("it does not list all of its blocks")
	}
	// Blocks that overlap could have a long stream unpacked again and again.
	for i := range l.sizes.count {
		packed += float64(l.sizes.whole(i))
	}
	if packed > float64(len(l.data)) {
		return damaged("its blocks have more bytes than the file")
	}
	return nil
}

// read calls take with each piece of a row of a band, and the index of its first cell. A block that
// the file leaves out has the value absent.
func (l *layout) read(band int, absent float64, take func(first int, values []float64)) *flaw.Flaw {
	var u unpacker
	row, values := make([]byte, l.rowSize), make([]float64, min(l.width, l.columns))
	for i := range l.across * l.down {
		block, left, top := band/l.stride*l.across*l.down+i, i%l.across*l.width, i/l.across*l.length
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
	size, spare := l.bits/8, 64-l.bits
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
		case l.bits == 24: // GDAL writes these against the order of the file.
			if n = unsigned(row[i*size:][:size], binary.BigEndian); l.order == binary.BigEndian {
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

// unpacker keeps the decoders that are costly to make. They start no goroutine, so need no closing.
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
		u.zstd, err = zstd.NewReader(source, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(maxWindow))
		return u.zstd, err
	case compression == byZstandard:
		return u.zstd, u.zstd.Reset(source)
	case u.zlib == nil:
		u.zlib, err = zlib.NewReader(source)
		return u.zlib, err
	}
	return u.zlib, u.zlib.(zlib.Resetter).Reset(source, nil)
}

// packBits reads runs: a count, and then so many bytes, or one byte to repeat.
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
			p.run, p.rest = bytes.Repeat(p.rest[1:2], 1-n), p.rest[2:]
		}
	}
	n := copy(to, p.run)
	p.run = p.run[n:]
	return n, nil
}
