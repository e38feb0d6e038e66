package schema

import (
	"encoding/binary"
	"fmt"
	"math"
	"math/bits"

	"github.com/simnode/simnode/sim"
)

// numberFits reports whether a number converts to a type of another form or size. Only a 64-bit
// integer that becomes a float64 can lose digits, and numberConverter checks each such value.
func numberFits(was, now *dataType) bool {
	wider := now.Size > was.Size
	isInteger := was.Form == formInt || was.Form == formUint
	switch now.Form {
	case formInt:
		return isInteger && wider
	case formUint, formComplex:
		return was.Form == now.Form && wider
	case formFloat:
		return (was.Form == formFloat && wider) || (isInteger && (wider || now.Size == 8))
	}
	return false
}

// mayRound reports whether a conversion that numberFits allows depends on the value.
func mayRound(was, now *dataType) bool {
	return was.Role == "" && was.Size == now.Size && numberFits(was, now)
}

func numberConverter(at place, was, now *dataType, allowsRounding bool) converter {
	if was.Form == formFloat || was.Form == formComplex {
		return widenFloats
	}
	return func(dst, value []byte) ([]byte, error) {
		x := readUint(value)
		if was.Form == formInt {
			unused := 64 - 8*was.Size
			x = uint64(int64(x) << unused >> unused)
		}
		if now.Form != formFloat {
			return appendUint(dst, x, now.Size), nil
		}
		converted := float64(x)
		if was.Form == formInt && int64(x) < 0 {
			x = -x
			converted = -float64(x)
		}
		const mantissaBits = 53
		if bits.Len64(x)-bits.TrailingZeros64(x) > mantissaBits && !allowsRounding {
			return nil, newRefusal(fmt.Sprintf("%v was %s64 and is now float64, which would round a stored "+
				"value of about %g: %s", at, was.Form, converted, at.keepTypeAdvice()))
		}
		if now.Size == 4 {
			return binary.LittleEndian.AppendUint32(dst, math.Float32bits(float32(converted))), nil
		}
		return binary.LittleEndian.AppendUint64(dst, math.Float64bits(converted)), nil
	}
}

func widenFloats(dst, value []byte) ([]byte, error) {
	for ; len(value) > 0; value = value[4:] {
		x := math.Float32frombits(binary.LittleEndian.Uint32(value))
		dst = binary.LittleEndian.AppendUint64(dst, math.Float64bits(float64(x)))
	}
	return dst, nil
}

func readUint(value []byte) uint64 {
	var word [8]byte
	copy(word[:], value)
	return binary.LittleEndian.Uint64(word[:])
}

func appendUint(dst []byte, x uint64, size int) []byte {
	return binary.LittleEndian.AppendUint64(dst, x)[:len(dst)+size]
}

// numbersOf returns the numbering that the values of a role follow, and what it numbers.
func (m *Mapping) numbersOf(r role) (numbers numbering, of string) {
	switch r {
	case roleRef, rolePhase:
		return m.events, "events"
	case roleKind, roleKindSet:
		return m.kinds, "kinds"
	case roleSeries:
		return m.series, "series"
	}
	return nil, ""
}

// renumberer returns the converter of a value whose type has not changed. It is nil unless the
// value refers to declarations that have new numbers, or may refer to an entity that is dropped.
func (m *Mapping) renumberer(at place, t *dataType) converter {
	if t.Role == roleEntity && m.isGone(m.lastKept+1) {
		return func(dst, value []byte) ([]byte, error) {
			return appendUint(dst, uint64(m.Entity(sim.EntityID(readUint(value)))), t.Size), nil
		}
	}
	numbers, _ := m.numbersOf(t.Role)
	if numbers.isIdentity() {
		return nil
	}
	return func(dst, value []byte) ([]byte, error) {
		x := readUint(value)
		switch {
		case t.Role == roleKindSet:
			x = m.kindSet(x)
		case t.Role == roleSeries && x < uint64(len(numbers)) && numbers[x] == missing:
			return nil, newRefusal(fmt.Sprintf("%v refers to %v, which is dropped: declare that again, "+
				"or drop the field too", at, m.stored.Series[x].name()))
		case t.Role != roleRef:
			x = numbers.of(x)
		case x != 0: // the zero Ref names no event
			x = m.sequence(x)
		}
		return appendUint(dst, x, t.Size), nil
	}
}

// sequence converts a sim.Message.Seq.
func (m *Mapping) sequence(seq uint64) uint64 {
	return seq&^math.MaxUint16 | m.events.of(seq&math.MaxUint16)
}

// kindSet converts a sim.KindSet. A set that was derived from AnyKind includes the new kinds.
func (m *Mapping) kindSet(stored uint64) uint64 {
	var set uint64
	if stored>>len(m.kinds) != 0 {
		set = uint64(sim.AnyKind)
	}
	for was, now := range m.kinds {
		if now == missing {
			continue
		}
		set &^= 1 << now
		set |= stored >> was & 1 << now
	}
	return set
}
