package record

import (
	"math/bits"

	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/encoding"
	"github.com/parquet-go/parquet-go/encoding/rle"
)

// dictionaryEncoding is the library's encoding of dictionary indexes, but it begins a new run at
// each group of eight indexes that has the form aaaabbbb. The files of releases have such runs, and
// a run that continues from one of their checkpoints must end with the same bytes.
type dictionaryEncoding struct{ rle.DictionaryEncoding }

// EncodeInt32 implements encoding.Encoding.
func (*dictionaryEncoding) EncodeInt32(dst []byte, indexes []int32) (_ []byte, err error) {
	var used int32
	for _, index := range indexes {
		used |= index
	}
	runs := rle.Encoding{BitWidth: bits.Len32(uint32(used))}
	dst = append(dst[:0], byte(runs.BitWidth))
	var piece []byte
	for {
		n := nextHalvedGroup(indexes)
		piece, err = runs.EncodeInt32(piece, indexes[:n])
		dst = append(dst, piece...)
		indexes = indexes[n:]
		if err != nil || len(indexes) == 0 {
			return dst, err
		}
	}
}

// nextHalvedGroup returns the position of the next group aaaabbbb after the first group, or the
// number of indexes if there is none.
func nextHalvedGroup(indexes []int32) int {
	for i := 8; i+8 <= len(indexes); i += 8 {
		a, b := indexes[i], indexes[i+4]
		if a != b && [8]int32(indexes[i:]) == [8]int32{a, a, a, a, b, b, b, b} {
			return i
		}
	}
	return len(indexes)
}

// The library's writer replaces any dictionary encoding of a column with its own, but lets the type
// of each page apply it. These wrappers lead from the type of a column to that of its pages.
type (
	textType       struct{ parquet.Type }
	textDictionary struct{ parquet.Dictionary }
	indexType      struct{ parquet.Type }
	indexBuffer    struct{ parquet.ColumnBuffer }
	indexPage      struct{ parquet.Page }
)

func (t textType) NewDictionary(column, size int, data encoding.Values) parquet.Dictionary {
	return textDictionary{t.Type.NewDictionary(column, size, data)}
}

func (d textDictionary) Type() parquet.Type { return indexType{d.Dictionary.Type()} }

func (t indexType) NewColumnBuffer(column, size int) parquet.ColumnBuffer {
	return indexBuffer{t.Type.NewColumnBuffer(column, size)}
}

func (b indexBuffer) Page() parquet.Page { return indexPage{b.ColumnBuffer.Page()} }

func (p indexPage) Type() parquet.Type { return indexType{p.Page.Type()} }

func (t indexType) Encode(dst []byte, src encoding.Values, _ encoding.Encoding) ([]byte, error) {
	return t.Type.Encode(dst, src, &dictionaryEncoding{})
}
