// Package condition describes what a query asks of an entity besides its distance. Conditions are
// data rather than functions, so an index can apply them to any entities in any order, and can tell
// whether two queries are the same.
package condition

import (
	"math"
	"reflect"
	"unsafe"
)

// Subject is what a Condition reads.
type Subject uint8

// The zero Condition reads the ID, and holds for every entity.
const (
	ID Subject = iota
	Motion
	Attributes
)

// Public is the memory of the attributes that an entity has published.
type Public = struct{ A, B, C, D uint64 }

// Field locates a number in a Public.
type Field struct {
	// Type is as in sim.Seen.PublicType. With 0, the field is read whatever was published.
	Type   uint16
	Offset uint8
	// Kind is a reflect.Kind.
	Kind uint8
}

type operator uint8

const (
	between operator = iota
	noneOf
	hasAnyBit
)

// Condition is comparable. It has few fields, so that the compiler keeps it in registers.
type Condition struct {
	// head packs the subject, the operator and the field.
	head uint64
	a, b uint64
}

func onField(op operator, f Field, a, b uint64) Condition {
	field := uint64(f.Offset) | uint64(f.Kind)<<8 | uint64(f.Type)<<16
	return Condition{uint64(Attributes) | uint64(op)<<8 | field<<16, a, b}
}

// Subject returns what the condition reads.
func (c Condition) Subject() Subject { return Subject(c.head) }

func (c Condition) operator() operator { return operator(c.head >> 8) }

func (c Condition) field() Field {
	return Field{Offset: uint8(c.head >> 16), Kind: uint8(c.head >> 24), Type: uint16(c.head >> 32)}
}

// IDAbove holds for the entities with higher IDs.
func IDAbove(id uint64) Condition { return Condition{head: uint64(ID), a: id} }

// NotStopped holds until the stop time of an entity's motion.
func NotStopped() Condition { return Condition{head: uint64(Motion)} }

// Between holds if a field is from low to high.
func Between(f Field, low, high float64) Condition {
	return onField(between, f, math.Float64bits(low), math.Float64bits(high))
}

// ByteNotIn holds unless the set has the bit whose number is the byte at an offset.
func ByteNotIn(offset uintptr, set uint32) Condition {
	return onField(noneOf, Field{Offset: uint8(offset)}, uint64(set), 0)
}

// HasAnyBit holds if the uint32 at an offset has one of the bits.
func HasAnyBit(offset uintptr, bits uint32) Condition {
	return onField(hasAnyBit, Field{Offset: uint8(offset)}, uint64(bits), 0)
}

// ReadsOnlyLastWord reports whether the condition depends on nothing but Public.D and its type.
func (c Condition) ReadsOnlyLastWord() bool {
	return c.Subject() == Attributes && uintptr(c.field().Offset) >= unsafe.Offsetof(Public{}.D)
}

// HoldsForID applies a condition whose subject is ID.
func (c Condition) HoldsForID(id uint64) bool { return id > c.a }

// HoldsForAttributes applies a condition whose subject is Attributes. Those of another type count
// as zero.
func (c Condition) HoldsForAttributes(public *Public, publicType uint16) bool {
	f := c.field()
	at := unsafe.Add(unsafe.Pointer(public), f.Offset)
	switch c.operator() {
	case noneOf:
		return c.a>>*(*uint8)(at)&1 == 0
	case hasAnyBit:
		return uint32(c.a)&*(*uint32)(at) != 0
	}
	x := f.of(public, publicType)
	return x >= math.Float64frombits(c.a) && x <= math.Float64frombits(c.b)
}

func (f Field) of(public *Public, publicType uint16) float64 {
	if publicType == f.Type || publicType == 0 || f.Type == 0 {
		return read(unsafe.Add(unsafe.Pointer(public), f.Offset), reflect.Kind(f.Kind))
	}
	return 0
}

// NoKey is below the bounds of every condition.
const NoKey = math.MinInt64

// IsLike reports whether two conditions differ only in their bounds.
func (c Condition) IsLike(other Condition) bool { return c.head == other.head }

// KeyBounds returns the keys for which a condition of Between holds. ok is false if there are none,
// and for other conditions.
func (c Condition) KeyBounds() (low, high int64, ok bool) {
	a, b := math.Float64frombits(c.a), math.Float64frombits(c.b)
	return keyOf(a), keyOf(b), c.Subject() == Attributes && c.operator() == between && a <= b
}

// Key returns the field of a condition of Between as an integer that has the same order.
func (c Condition) Key(public *Public, publicType uint16) int64 {
	return keyOf(c.field().of(public, publicType))
}

// keyOf gives both zeros one key, and puts NaN beyond the infinities.
func keyOf(x float64) int64 {
	size := int64(math.Float64bits(x) & math.MaxInt64)
	if x < 0 {
		return -size
	}
	return size
}

// CanRead reports whether a Field may be of a kind.
func CanRead(k reflect.Kind) bool {
	return k >= reflect.Bool && k <= reflect.Float64 && k != reflect.Uintptr
}

func read(at unsafe.Pointer, k reflect.Kind) float64 {
	switch k {
	case reflect.Bool, reflect.Uint8:
		return float64(*(*uint8)(at))
	case reflect.Uint16:
		return float64(*(*uint16)(at))
	case reflect.Uint32:
		return float64(*(*uint32)(at))
	case reflect.Uint, reflect.Uint64:
		return float64(*(*uint64)(at))
	case reflect.Int8:
		return float64(*(*int8)(at))
	case reflect.Int16:
		return float64(*(*int16)(at))
	case reflect.Int32:
		return float64(*(*int32)(at))
	case reflect.Int, reflect.Int64:
		return float64(*(*int64)(at))
	case reflect.Float32:
		return float64(*(*float32)(at))
	}
	return *(*float64)(at)
}
