// Package wire reads the numbers and byte strings that frames, checkpoints and cluster messages
// consist of. Fixed-size integers are little-endian, and varints are those of encoding/binary.
//
// A package embeds [Reader] in a type of its own, whose methods decode and validate its records.
package wire

import (
	"encoding/binary"
	"math"
	"math/bits"
)

// Error is a fault that a Reader itself finds in its input. The values are constants, which keeps
// the reads of fixed size small enough to be inlined; [Reader.Offset] tells where the fault is.
type Error string

func (e Error) Error() string { return string(e) }

// The faults that a Reader finds.
const (
	ErrShort    Error = "the data ends early"
	ErrVarint   Error = "a number is incomplete or too large"
	ErrTrailing Error = "bytes are left over"
)

// Reader decodes consecutive values from a byte slice, and never allocates. The first error ends
// the input: from then on Len is 0 and every read returns zero. A caller may therefore decode a
// whole record before it checks Err.
type Reader struct {
	data []byte
	at   int
	err  error
}

// NewReader returns a Reader at the start of data.
func NewReader(data []byte) Reader { return Reader{data: data} }

// Len returns the number of unread bytes.
func (r *Reader) Len() int { return len(r.data) - r.at }

// Offset returns the number of bytes read. A read that fails does not advance it.
func (r *Reader) Offset() int { return r.at }

// Rest returns the unread bytes, with the spare capacity of the input, and does not consume them.
func (r *Reader) Rest() []byte { return r.data[r.at:] }

// Err returns the first error.
func (r *Reader) Err() error { return r.err }

// Fail ends the input with err, unless there is an error already. err must not be nil.
func (r *Reader) Fail(err error) {
	if r.err == nil {
		r.data, r.err = r.data[:r.at], err
	}
}

// Done returns the first error, or ErrTrailing if there is none and bytes are unread.
func (r *Reader) Done() error {
	if r.Len() > 0 {
		r.Fail(ErrTrailing)
	}
	return r.err
}

// Bytes reads n bytes. The result aliases the input, but appending to it copies.
func (r *Reader) Bytes(n int) []byte {
	if b := r.data[r.at:]; uint(n) <= uint(len(b)) {
		r.at += n
		return b[:n:n]
	}
	r.Fail(ErrShort)
	return nil
}

// Uint8 reads one byte.
func (r *Reader) Uint8() uint8 {
	if b := r.data[r.at:]; len(b) >= 1 {
		r.at++
		return b[0]
	}
	r.Fail(ErrShort)
	return 0
}

// Uint16 reads an integer of 2 bytes.
func (r *Reader) Uint16() uint16 {
	if b := r.data[r.at:]; len(b) >= 2 {
		r.at += 2
		return binary.LittleEndian.Uint16(b)
	}
	r.Fail(ErrShort)
	return 0
}

// Uint32 reads an integer of 4 bytes.
func (r *Reader) Uint32() uint32 {
	if b := r.data[r.at:]; len(b) >= 4 {
		r.at += 4
		return binary.LittleEndian.Uint32(b)
	}
	r.Fail(ErrShort)
	return 0
}

// Uint64 reads an integer of 8 bytes.
func (r *Reader) Uint64() uint64 {
	if b := r.data[r.at:]; len(b) >= 8 {
		r.at += 8
		return binary.LittleEndian.Uint64(b)
	}
	r.Fail(ErrShort)
	return 0
}

// Uvarint reads an unsigned varint. It accepts one that is longer than it needs to be.
func (r *Reader) Uvarint() uint64 {
	v, n := binary.Uvarint(r.data[r.at:])
	if n <= 0 {
		r.Fail(ErrVarint)
		return 0
	}
	r.at += n
	return v
}

// Varint reads a signed varint.
func (r *Reader) Varint() int64 {
	v := r.Uvarint()
	return int64(v>>1) ^ -int64(v&1)
}

// PackFloat returns the bits of x with their bytes reversed, so that a round number makes a short
// varint.
func PackFloat(x float64) uint64 { return bits.ReverseBytes64(math.Float64bits(x)) }

// UnpackFloat is the inverse of PackFloat.
func UnpackFloat(v uint64) float64 { return math.Float64frombits(bits.ReverseBytes64(v)) }
