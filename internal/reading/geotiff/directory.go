package geotiff

import (
	"encoding/binary"
	"math"
	"strings"

	"github.com/simnode/simnode/internal/reading/flaw"
)

// The tags of TIFF 6, of GeoTIFF and of GDAL that are read.
const (
	tagSubfile, tagWidth, tagLength, tagBits, tagCompression    = 254, 256, 257, 258, 259
	tagColours, tagFillOrder, tagSamples, tagPlanar             = 262, 266, 277, 284
	tagPredictor, tagExtraSamples, tagFormat                    = 317, 338, 339
	tagStripOffsets, tagStripRows, tagStripSizes                = 273, 278, 279
	tagTileWidth, tagTileLength, tagTileOffsets, tagTileSizes   = 322, 323, 324, 325
	tagPixelScale, tagTiePoints, tagMatrix, tagKeys, tagDoubles = 33550, 33922, 34264, 34735, 34736
	tagTexts, tagMetadata, tagNoData                            = 34737, 42112, 42113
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

// field is a list of values, which stay in the file so that a count claims no memory.
type field struct {
	data        []byte
	order       binary.ByteOrder
	size, count int
	isDouble    bool
}

func damaged(format string, args ...any) *flaw.Flaw {
	return flaw.New("copy or download it again", "the TIFF file is damaged or cut short: "+format, args...)
}

// span returns count items of a size, and whether the file has them all.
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
	countSize, entrySize := max(2, 2*f.word-8), 4+2*f.word
	link, _ := f.span(f.word, 1, f.word)
	for at := unsigned(link, f.order); at != 0 || list == nil; at = unsigned(link, f.order) {
		head, _ := f.span(at, 1, countSize)
		count := unsigned(head, f.order)
		entries, whole := f.span(at+countSize, count, entrySize)
		switch {
		case !whole || count == 0 || count > maxFields:
			return nil, damaged("directory %d cannot be read", len(list)+1)
		case len(list) == maxDirectories:
			return nil, flaw.New(plainHelp, "the file has more than %d directories, or they form a loop", maxDirectories)
		}
		d := directory{}
		for ; len(entries) > 0; entries = entries[entrySize:] {
			tag := int(f.order.Uint16(entries))
			if d[tag], whole = f.field(entries[2:entrySize]); !whole {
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
	kind, count, data := int(f.order.Uint16(entry)), unsigned(entry[2:][:f.word], f.order), entry[2+f.word:]
	if kind >= len(sizes) || sizes[kind] == 0 {
		return field{}, true
	}
	size := sizes[kind]
	if whole = count <= f.word/size; !whole {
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

// get returns the first value of a tag, cut so that the product of two fits an int.
func (d directory) get(tag, otherwise int) int {
	if d[tag].count == 0 {
		return otherwise
	}
	return int(min(d[tag].whole(0), 1<<30))
}
