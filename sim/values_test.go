package sim

import (
	"bytes"
	"encoding/binary"
	"maps"
	"reflect"
	"slices"
	"unsafe"

	"pgregory.net/rapid"

	"github.com/simnode/simnode/sim/internal/codec"
)

// The types that stores, payloads and rows are tested with.
type (
	flat   struct{ A, B, C int64 }
	padded struct {
		A uint8
		B uint64
		C bool
		D float32
		E [3]struct {
			F uint8
			G uint16
		}
		H int8
		I complex128
	}
	empty struct{}
	blank struct {
		A uint32
		_ [4]byte
		B uint64
	}
	odd struct {
		F float64
		G float32
		T Time
		P [2][3]uint16
	}
	texts struct {
		Name string
		N    uint8
		Tags []string
	}
	nested struct {
		A    uint8
		Rows []padded
		Grid [][]float64
		Both [2]texts
	}
	hookedField struct {
		A uint8
		M counts
		L []counts
	}
)

// counts is not plain data: it encodes itself, in the order of keys.
type counts struct{ m map[uint16]int64 }

func (c *counts) AppendState(dst []byte) []byte {
	for _, k := range slices.Sorted(maps.Keys(c.m)) {
		dst = binary.LittleEndian.AppendUint64(binary.LittleEndian.AppendUint16(dst, k), uint64(c.m[k]))
	}
	return dst
}

func (c *counts) LoadState(data []byte) error {
	c.m = map[uint16]int64{}
	for pair := range slices.Chunk(data, 10) {
		c.m[binary.LittleEndian.Uint16(pair)] = int64(word(pair[2:]))
	}
	return nil
}

// leaves returns the parts of v that are neither structs nor arrays, without blank fields.
func leaves(v reflect.Value) (list []reflect.Value) {
	switch v.Kind() {
	case reflect.Struct:
		for f, field := range v.Fields() {
			if f.Name != "_" {
				list = append(list, leaves(field)...)
			}
		}
		return list
	case reflect.Array:
		for i := range v.Len() {
			list = append(list, leaves(v.Index(i))...)
		}
		return list
	}
	return []reflect.Value{codec.Value(v.Type(), v.Addr().UnsafePointer())}
}

func memoryOf(v reflect.Value) []byte {
	return unsafe.Slice((*byte)(v.Addr().UnsafePointer()), v.Type().Size())
}

// fill sets v to a drawn value.
func fill(t *rapid.T, v reflect.Value) {
	for _, leaf := range leaves(v) {
		switch size := int(leaf.Type().Size()); leaf.Kind() {
		case reflect.Bool:
			leaf.SetBool(rapid.Bool().Draw(t, "bool"))
		case reflect.String:
			leaf.SetString(rapid.String().Draw(t, "string"))
		case reflect.Map:
			leaf.Set(reflect.ValueOf(rapid.MapOfN(rapid.Uint16(), rapid.Int64(), 0, 3).Draw(t, "map")))
		case reflect.Slice:
			n := rapid.IntRange(0, 3).Draw(t, "length")
			leaf.Set(reflect.MakeSlice(leaf.Type(), n, n))
			for i := range n {
				fill(t, leaf.Index(i))
			}
		default:
			copy(memoryOf(leaf), rapid.SliceOfN(rapid.Byte(), size, size).Draw(t, "number"))
		}
	}
}

// same compares two values of fixed size by the bits of their fields.
func same(a, b reflect.Value) bool {
	return slices.EqualFunc(leaves(a), leaves(b), func(x, y reflect.Value) bool { return bytes.Equal(memoryOf(x), memoryOf(y)) })
}

// copyInto sets the fields of dst, and nothing between them, to the fields of src.
func copyInto(dst, src reflect.Value) {
	from := leaves(src)
	for i, leaf := range leaves(dst) {
		leaf.Set(from[i])
	}
}

// fillWithGarbage fills memory without pointers with garbage.
func fillWithGarbage(p unsafe.Pointer, size uintptr) {
	for i := range size {
		*(*byte)(unsafe.Add(p, i)) = byte(0xa5 + i)
	}
}
