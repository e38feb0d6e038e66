package record

import (
	"encoding/binary"
	"errors"
	"math"

	"github.com/simnode/simnode/internal/base/wire"
)

// Saved states and spooled observations use these encodings: an integer is a varint; a float is the
// varint of its reversed bytes, which is short for round values; and text is preceded by its
// length.

func appendFloat(b []byte, v float64) []byte {
	return binary.AppendUvarint(b, wire.PackFloat(v))
}

func appendFloats(b []byte, vs []float64) []byte {
	for _, v := range vs {
		b = appendFloat(b, v)
	}
	return b
}

func appendString(b []byte, s string) []byte {
	return append(binary.AppendUvarint(b, uint64(len(s))), s...)
}

func appendStrings(b []byte, list []string) []byte {
	b = binary.AppendUvarint(b, uint64(len(list)))
	for _, s := range list {
		b = appendString(b, s)
	}
	return b
}

// errInvalid marks a value that is out of range. Callers report the record that holds it instead.
var errInvalid = errors.New("invalid value")

// reader decodes these encodings.
type reader struct{ wire.Reader }

func newReader(data []byte) *reader { return &reader{wire.NewReader(data)} }

// integer reads an integer in [0, most].
func (r *reader) integer(most int64) int64 {
	v := r.Uvarint()
	if v > uint64(most) {
		r.Fail(errInvalid)
		return 0
	}
	return int64(v)
}

// count reads the number of items that follow, each of which takes at least one byte.
func (r *reader) count() int { return int(r.integer(int64(r.Len()))) }

func (r *reader) float() float64 { return wire.UnpackFloat(r.Uvarint()) }

// finite reads a float that must be neither NaN nor infinite.
func (r *reader) finite() float64 {
	v := r.float()
	if math.IsNaN(v) || math.IsInf(v, 0) {
		r.Fail(errInvalid)
		return 0
	}
	return v
}

func (r *reader) floats(vs []float64) {
	for i := range vs {
		vs[i] = r.float()
	}
}

func (r *reader) string() string { return string(r.Bytes(r.count())) }

func (r *reader) strings() (list []string) {
	for range r.count() {
		list = append(list, r.string())
	}
	return list
}
