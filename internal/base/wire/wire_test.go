package wire

import (
	"bytes"
	"encoding/binary"
	"errors"
	"math"
	"testing"
)

// sample holds one value for each of the reads, in their order.
func sample() []byte {
	b := []byte{0x01, 0x02, 0x03, 0x04, 0x05, 0x06, 0x07, 1, 2, 3, 4, 5, 6, 7, 8}
	b = binary.AppendUvarint(b, math.MaxUint64)
	b = binary.AppendVarint(b, math.MinInt64)
	return append(b, "abc"...)
}

type values struct {
	u8   uint8
	u16  uint16
	u32  uint32
	u64  uint64
	uv   uint64
	v    int64
	text [3]byte
}

func readSample(r *Reader) values {
	v := values{u8: r.Uint8(), u16: r.Uint16(), u32: r.Uint32(), u64: r.Uint64(), uv: r.Uvarint(), v: r.Varint()}
	copy(v.text[:], r.Bytes(3))
	return v
}

func TestValuesAreReadInOrder(t *testing.T) {
	r := NewReader(sample())
	want := values{1, 0x0302, 0x07060504, 0x0807060504030201, math.MaxUint64, math.MinInt64, [3]byte{'a', 'b', 'c'}}
	if got := readSample(&r); got != want || r.Done() != nil {
		t.Errorf("got %+v, %v; want %+v", got, r.Err(), want)
	}
}

func TestShortAndLongInputIsRefused(t *testing.T) {
	data := sample()
	for n := range len(data) {
		r := NewReader(data[:n])
		readSample(&r)
		if err := r.Done(); err != ErrShort && err != ErrVarint {
			t.Errorf("%d of %d bytes: %v", n, len(data), err)
		}
	}
	r := NewReader(append(data, 0))
	readSample(&r)
	if err := r.Done(); err != ErrTrailing || r.Offset() != len(data) {
		t.Errorf("one byte more: %v at byte %d", err, r.Offset())
	}
}

func TestTheFirstErrorEndsTheInput(t *testing.T) {
	first := errors.New("first")
	r := NewReader(sample())
	r.Uint16()
	r.Fail(first)
	r.Fail(errors.New("second"))
	if got := readSample(&r); got != (values{}) {
		t.Errorf("read %+v after the error", got)
	}
	if r.Done() != first || r.Len() != 0 || len(r.Rest()) != 0 || r.Offset() != 2 {
		t.Errorf("%v at byte %d, with %d bytes left", r.Err(), r.Offset(), r.Len())
	}
}

func TestBytesAliasTheInputButCannotGrowIntoIt(t *testing.T) {
	data := append(make([]byte, 0, 16), "abcd"...)
	r := NewReader(data)
	if b := r.Bytes(2); &b[0] != &data[0] || cap(b) != 2 {
		t.Errorf("Bytes returned a copy, or has capacity %d", cap(b))
	}
	if b := r.Rest(); string(b) != "cd" || cap(b) != 14 || r.Len() != 2 {
		t.Errorf("Rest is %q with capacity %d, and leaves %d bytes", b, cap(b), r.Len())
	}
}

func TestReadingDoesNotAllocate(t *testing.T) {
	data := sample()
	for _, data := range [][]byte{data, data[:5]} {
		if n := testing.AllocsPerRun(10, func() {
			r := NewReader(data)
			readSample(&r)
			_ = r.Done()
		}); n != 0 {
			t.Errorf("%v allocations for %d bytes", n, len(data))
		}
	}
}

func TestPackedFloatsKeepTheirBits(t *testing.T) {
	if got := PackFloat(1); got != 0xf03f {
		t.Errorf("1 is packed as %#x", got)
	}
	for _, x := range []float64{0, math.Copysign(0, -1), 0.1, -2.5, math.Inf(1), math.NaN()} {
		if got := UnpackFloat(PackFloat(x)); math.Float64bits(got) != math.Float64bits(x) {
			t.Errorf("%v is unpacked as %v", x, got)
		}
	}
}

// FuzzReader compares any sequence of reads with encoding/binary. An operation below 6 selects a
// number; any other, less 6, is a signed length for Bytes.
func FuzzReader(f *testing.F) {
	f.Add([]byte{0, 1, 2, 3, 4, 5, 9}, sample())
	f.Add([]byte{3, 0}, sample()[:7])
	f.Add([]byte{4, 0}, bytes.Repeat([]byte{0xff}, 11))
	f.Add([]byte{5, 4, 4}, []byte{0x03, 0x80, 0x00, 0x80})
	f.Add([]byte{6, 200, 0}, []byte{1})
	f.Fuzz(func(t *testing.T, operations, data []byte) {
		r := NewReader(data)
		rest := data
		at := 0
		failed := false
		for i, op := range operations {
			got, want, size := readBoth(t, &r, op, rest)
			if size < 0 || size > len(rest) {
				rest = nil
				size = 0
				want = 0
				failed = true
			}
			rest, at = rest[size:], at+size
			if got != want || r.Offset() != at || !bytes.Equal(r.Rest(), rest) || r.Len() != len(rest) || (r.Err() != nil) != failed {
				t.Fatalf("read %d: got %d at byte %d, %v; want %d at byte %d", i, got, r.Offset(), r.Err(), want, at)
			}
		}
		if err := r.Done(); (err != nil) != (failed || len(rest) > 0) {
			t.Fatalf("Done returned %v with %d bytes left", err, len(rest))
		}
	})
}

// readBoth applies an operation to r and to rest. size is the number of bytes that it needs, and is
// negative if no input would do.
func readBoth(t *testing.T, r *Reader, op byte, rest []byte) (got, want uint64, size int) {
	var padded [8]byte
	copy(padded[:], rest)
	fixed := binary.LittleEndian.Uint64(padded[:])
	switch op {
	case 0:
		return uint64(r.Uint8()), fixed & math.MaxUint8, 1
	case 1:
		return uint64(r.Uint16()), fixed & math.MaxUint16, 2
	case 2:
		return uint64(r.Uint32()), fixed & math.MaxUint32, 4
	case 3:
		return r.Uint64(), fixed, 8
	case 4:
		got = r.Uvarint()
		want, size = binary.Uvarint(rest)
	case 5:
		v, n := binary.Varint(rest)
		got = uint64(r.Varint())
		want = uint64(v)
		size = n
	default:
		size = int(int8(op - 6))
		b := r.Bytes(size)
		if !bytes.HasPrefix(rest, b) {
			t.Fatalf("Bytes(%d) of %x is %x", size, rest, b)
		}
		return uint64(len(b)), uint64(size), size
	}
	if size == 0 {
		size = -1
	}
	return got, want, size
}
