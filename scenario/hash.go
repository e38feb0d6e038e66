package scenario

import (
	"bufio"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"hash"
	"io"
	"math"
	"reflect"

	"github.com/simnode/simnode/sim"
)

// hashInputs hashes everything that can change a result. It includes names and lengths, so that no
// two different scenarios have the same encoding.
func (l *loader) hashInputs(end sim.Time, space sim.Space) *hasher {
	h := newHasher()
	s := l.scenario
	h.text("simnode scenario 1")
	h.text(s.Model.Name)
	h.number(uint64(s.Model.Version))
	h.number(s.Seed)
	h.number(uint64(end))
	if l.warmUp > 0 { // a scenario without a warm-up keeps the hash that its stored runs have
		h.text(warmUpKey)
		h.number(uint64(l.warmUp))
	}
	h.value(reflect.ValueOf(space))
	params := reflect.ValueOf(l.params).Elem()
	for _, f := range l.fields {
		if isUnusedAddition(f.tag, params.Field(f.index)) {
			continue
		}
		h.text(f.name)
		h.value(params.Field(f.index))
	}
	if l.hasSections {
		l.hashDocument(h)
	}
	return h
}

// hashDeclarations returns Scenario.Declarations.
func (l *loader) hashDeclarations() string {
	h := newHasher()
	for path, f := range l.declaredFields() {
		h.text(fmt.Sprintln(path, f.typ, f.tag))
		if f.kind == tableField && !f.streamed { // Scenario.Hash also covers fields without a column.
			for member := range f.typ.Elem().Fields() {
				h.text(fmt.Sprintln(member.Name, member.Type))
			}
		}
	}
	if p := l.scenario.Program; l.chosen.Overruns || p.End == sim.Never { // No run keeps such an end.
		h.number(uint64(p.End))
	}
	return h.short()
}

// isUnusedAddition reports whether a parameter or column has the tag added, and is zero. The hash
// leaves it out, so that runs and sweeps that were stored before the model had it can go on.
func isUnusedAddition(tag reflect.StructTag, v reflect.Value) bool {
	return tag.Get("added") == "yes" && v.IsZero()
}

type hasher struct {
	sha    hash.Hash
	buffer *bufio.Writer
}

func newHasher() *hasher {
	sha := sha256.New()
	return &hasher{sha, bufio.NewWriter(sha)}
}

func (h *hasher) sum() (sum [32]byte) {
	_ = h.buffer.Flush() // Writing to a hash cannot fail.
	h.sha.Sum(sum[:0])
	return sum
}

// short returns the beginning of the sum, in hexadecimal.
func (h *hasher) short() string {
	sum := h.sum()
	return hex.EncodeToString(sum[:8])
}

func (h *hasher) number(x uint64) {
	var b [8]byte
	binary.LittleEndian.PutUint64(b[:], x)
	_, _ = h.buffer.Write(b[:])
}

func (h *hasher) text(s string) {
	h.number(uint64(len(s)))
	_, _ = io.WriteString(h.buffer, s)
}

// value hashes a value of any type that a parameter can have.
func (h *hasher) value(v reflect.Value) {
	switch v.Kind() {
	case reflect.Bool:
		x := uint64(0)
		if v.Bool() {
			x = 1
		}
		h.number(x)
	case reflect.String:
		h.text(v.String())
	case reflect.Float64:
		h.number(math.Float64bits(v.Float()))
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		h.number(uint64(v.Int()))
	case reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		h.number(v.Uint())
	case reflect.Struct:
		switch x := v.Interface().(type) {
		case sim.File:
			h.text(x.Name)
			h.text(string(x.Data))
			return
		case streamedValue:
			if s := streamOf(v); s != nil {
				h.text(string(s.sum[:]))
			}
			return
		}
		for i := range v.NumField() {
			if f := v.Type().Field(i); f.IsExported() && !isUnusedAddition(f.Tag, v.Field(i)) {
				h.text(f.Name)
				h.value(v.Field(i))
			}
		}
	case reflect.Slice, reflect.Array:
		h.number(uint64(v.Len()))
		for i := range v.Len() {
			h.value(v.Index(i))
		}
	default:
		h.text(v.Type().String())
	}
}
