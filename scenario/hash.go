package scenario

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"hash"
	"math"
	"reflect"

	"github.com/simnode/simnode/internal/reading/paramstruct"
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
	if offsets := l.calendar.clock.OffsetsUntil(end); offsets != "" {
		h.text(offsets)
	}
	h.value(reflect.ValueOf(space))
	for _, f := range l.fields {
		if isUnusedAddition(f.tag, l.valueOf(f)) || l.isIdleAddition(f) {
			continue
		}
		h.text(f.name)
		h.value(l.valueOf(f))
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
		if f.presence != nil && f.presence.hashed {
			h.text("with a sim.Presence")
		}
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

// isIdleAddition reports whether a parameter has the tag added, and only a default that the model
// does not use in this scenario. The hash leaves it out too, so such a default need not be zero.
func (l *loader) isIdleAddition(f *field) bool {
	return f.isConditionalAddition() && !l.isGiven("params."+f.name) && l.whyUnused(f) != ""
}

// isConditionalAddition reports whether f has the tags added and needs.
func (f *field) isConditionalAddition() bool { return f.tag.Get("added") == "yes" && len(f.needs) > 0 }

type hasher struct {
	sha hash.Hash
	// pending holds the bytes that sha has not seen yet.
	pending []byte
}

// hashBatch is the number of bytes that a hasher collects before it hashes them.
const hashBatch = 4096

func newHasher() *hasher { return &hasher{sha: sha256.New()} }

func (h *hasher) flush() {
	h.sha.Write(h.pending)
	h.pending = h.pending[:0]
}

func (h *hasher) sum() (sum [32]byte) {
	h.flush()
	h.sha.Sum(sum[:0])
	return sum
}

// short returns the beginning of the sum, in hexadecimal.
func (h *hasher) short() string {
	sum := h.sum()
	return hex.EncodeToString(sum[:8])
}

func (h *hasher) number(x uint64) {
	h.pending = binary.LittleEndian.AppendUint64(h.pending, x)
	if len(h.pending) >= hashBatch {
		h.flush()
	}
}

func (h *hasher) text(s string) {
	h.number(uint64(len(s)))
	for len(s) > hashBatch {
		h.pending = append(h.pending, s[:hashBatch]...)
		h.flush()
		s = s[hashBatch:]
	}
	h.pending = append(h.pending, s...)
}

// hashedMember is an exported field of a struct.
type hashedMember struct {
	index int
	name  string
	// added is set if the field has the tag added.
	added bool
	// of leads to the column of a sim.Presence.
	of []int
}

func hashedMembers(t reflect.Type) (members []hashedMember) {
	for f := range t.Fields() {
		if !f.IsExported() || (isPresence(f) && f.Tag.Get("hash") == "no") {
			continue
		}
		m := hashedMember{index: f.Index[0], name: f.Name}
		if isPresence(f) {
			m.of = valueOfPresence(t, f)
		} else {
			m.added = isUnusedAddition(f.Tag, reflect.Zero(f.Type))
		}
		members = append(members, m)
	}
	return members
}

func (h *hasher) members(v reflect.Value, members []hashedMember) {
	for _, m := range members {
		switch member := v.Field(m.index); {
		case m.added && member.IsZero():
		case m.of != nil && !addsToValue(member, v.FieldByIndex(m.of)):
		default:
			h.text(m.name)
			h.value(member)
		}
	}
}

func (h *hasher) list(v reflect.Value) {
	h.number(uint64(v.Len()))
	hashElement := h.value
	if row := v.Type().Elem(); paramstruct.IsGroup(row) {
		members := hashedMembers(row) // Listing them costs more than hashing a row.
		hashElement = func(v reflect.Value) { h.members(v, members) }
	}
	for i := range v.Len() {
		hashElement(v.Index(i))
	}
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
		h.members(v, hashedMembers(v.Type()))
	case reflect.Slice, reflect.Array:
		h.list(v)
	default:
		h.text(v.Type().String())
	}
}
