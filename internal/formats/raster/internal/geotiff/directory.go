package geotiff

import (
	"encoding/binary"
	"math"
	"strings"

	"github.com/simnode/simnode/internal/formats/flaw"
)

// The tags of TIFF 6, of GeoTIFF and of GDAL that are read.
const (
	tagSubfile      = 254
	tagWidth        = 256
	tagLength       = 257
	tagBits         = 258
	tagCompression  = 259
	tagColours      = 262
	tagFillOrder    = 266
	tagSamples      = 277
	tagPlanar       = 284
	tagPredictor    = 317
	tagExtraSamples = 338
	tagFormat       = 339
	tagStripOffsets = 273
	tagStripRows    = 278
	tagStripSizes   = 279
	tagTileWidth    = 322
	tagTileLength   = 323
	tagTileOffsets  = 324
	tagTileSizes    = 325
	tagPixelScale   = 33550
	tagTiePoints    = 33922
	tagMatrix       = 34264
	tagKeys         = 34735
	tagDoubles      = 34736
	tagTexts        = 34737
	tagMetadata     = 42112
	tagNoData       = 42113
)

// file is the content of a TIFF file.
type file struct {
	data  []byte
	order binary.ByteOrder
	// word is the size of an offset in bytes: 4, or 8 in BigTIFF.
	word uint64
}

// directory holds the fields of one image, by their tags.
type directory map[int]field

// field is a list of values. The values are read in place, so a false count allocates nothing.
type field struct {
	data        []byte
	order       binary.ByteOrder
	size, count int
	isDouble    bool
}

func damaged(format string, args ...any) *flaw.Flaw {
	return flaw.New("copy or download it again",
		"the TIFF file is damaged or truncated: "+format, args...)
}

// span returns the bytes of count items of the given size, and whether they lie within the file.
func (f *file) span(offset, count, size uint64) ([]byte, bool) {
	if end := uint64(len(f.data)); offset > end || count > end || count*size > end-offset {
		return nil, false
	}
	return f.data[offset:][:count*size], true
}

func unsigned(data []byte, order binary.ByteOrder) (n uint64) {
	for i := range data {
		if order == binary.LittleEndian {
			i = len(data) - 1 - i
		}
		n = n<<8 | uint64(data[i])
	}
	return n
}

// directories returns the chain of directories, which has at least one.
func (f *file) directories() (list []directory, _ *flaw.Flaw) {
	countSize := max(2, 2*f.word-8)
	entrySize := 4 + 2*f.word
	link, _ := f.span(f.word, 1, f.word)
	for at := unsigned(link, f.order); at != 0 || list == nil; at = unsigned(link, f.order) {
		head, _ := f.span(at, 1, countSize)
		count := unsigned(head, f.order)
		entries, whole := f.span(at+countSize, count, entrySize)
		switch {
		case !whole || count == 0 || count > maxFields:
			return nil, damaged("directory %d cannot be read", len(list)+1)
		case len(list) == maxDirectories:
			return nil, flaw.New(plainHelp,
				"the file has more than %d directories, or they form a loop", maxDirectories)
		}
		d := directory{}
		for ; len(entries) > 0; entries = entries[entrySize:] {
			tag := int(f.order.Uint16(entries))
			d[tag], whole = f.field(entries[2:entrySize])
			if !whole {
				return nil, damaged("tag %d lies beyond its end", tag)
			}
		}
		list = append(list, d)
		link, _ = f.span(at+countSize+count*entrySize, 1, f.word)
	}
	return list, nil
}

// field reads a type, a count, and the values or their offset. An unknown type has no values.
func (f *file) field(entry []byte) (_ field, whole bool) {
	const double = 12
	sizes := [...]uint64{1: 1, 2: 1, 3: 2, 4: 4, double: 8, 16: 8}
	kind := int(f.order.Uint16(entry))
	count := unsigned(entry[2:][:f.word], f.order)
	data := entry[2+f.word:]
	if kind >= len(sizes) || sizes[kind] == 0 {
		return field{}, true
	}
	size := sizes[kind]
	whole = count <= f.word/size
	if !whole {
		data, whole = f.span(unsigned(data, f.order), count, size)
	}
	return field{data, f.order, int(size), int(count), kind == double}, whole
}

// whole returns value i, or 0 if there is none.
func (f field) whole(i int) uint64 {
	if i >= f.count {
		return 0
	}
	return unsigned(f.data[i*f.size:][:f.size], f.order)
}

func (f field) number(i int) float64 {
	if f.isDouble {
		return math.Float64frombits(f.whole(i))
	}
	return float64(f.whole(i))
}

func (f field) text() string { return strings.Trim(string(f.data[:min(f.count, maxText)]), "\x00 ") }

// get returns the first value of a tag, capped so that the product of two values fits into an int.
func (d directory) get(tag, otherwise int) int {
	if d[tag].count == 0 {
		return otherwise
	}
	return int(min(d[tag].whole(0), 1<<30))
}
