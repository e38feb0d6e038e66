package platform

import (
	"fmt"
	"reflect"
	"strings"
	"unsafe"

	"github.com/simnode/simnode/internal/base/units"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// records keeps what has been derived from the Go types and tags of parts.
type records struct {
	layouts map[layoutKey]*script.Layout
	// padding holds the offsets of the unused bytes of each layout.
	padding map[*script.Layout][]uintptr
	// limits holds the results of Slot.limitOf, which a long list needs for each position.
	limits map[limitKey]limit
}

type limitKey struct {
	tag reflect.StructTag
	typ script.Type
}

func newRecords() records {
	return records{
		layouts: map[layoutKey]*script.Layout{},
		padding: map[*script.Layout][]uintptr{},
		limits:  map[limitKey]limit{},
	}
}

// numberType returns the type of numbers in a unit. The prefix "own" stands for the part's own
// unit.
func (s *Slot) numberType(unit string) script.Type {
	rest, isOwn := strings.CutPrefix(unit, "own")
	unit = rest
	if isOwn && rest != "" {
		unit = "1" + rest
	}
	factor, dim, ok := units.Parse(unit)
	if !ok || !factor.IsInt() || factor.Num().Int64() != 1 {
		panic(fmt.Sprintf("%q is not a base unit, such as m, s or m/s", unit))
	}
	if isOwn {
		dim, _ = dim.Times(s.own, 1)
	}
	return script.Type{Kind: script.Number, Dim: dim}
}

// fieldOf describes a value of a Go type for scripts.
func (s *Slot) fieldOf(t reflect.Type, unit string) script.Field {
	switch name := handleName(t); {
	case name != "":
		return script.Field{Type: script.HandleOf(name)}
	case t == reflect.TypeFor[sim.Duration](), t == reflect.TypeFor[sim.Time]():
		return script.Field{Type: secondsType(), Held: script.AsTicks}
	case t == reflect.TypeFor[sim.Vec]():
		return script.Field{Type: positionType()}
	case t.Kind() == reflect.Bool:
		return script.Field{Type: boolType()}
	case t.Kind() == reflect.Float64:
		return script.Field{Type: s.numberType(unit)}
	case (t.Kind() == reflect.Int || t.Kind() == reflect.Int64) && t.Size() == 8:
		return script.Field{Type: s.numberType(unit), Held: script.AsInteger}
	case t.Kind() == reflect.Struct:
		return script.Field{Type: script.Type{Kind: script.Record, Layout: s.layoutOf(t)}}
	}
	panic(fmt.Sprintf("scripts have no type for %v", t))
}

// layoutOf describes a record for scripts.
func (s *Slot) layoutOf(t reflect.Type) *script.Layout {
	if t == reflect.TypeFor[Message]() && s.message != nil {
		return s.message.layout
	}
	key := layoutKey{t: t}
	if usesOwn(t) {
		key.own, key.message = s.own, s.message
	}
	if l := s.compiler.records.layouts[key]; l != nil {
		return l
	}
	if t.Kind() != reflect.Struct || hasPointers(t) {
		panic(fmt.Sprintf("%v is not a record: use a struct without strings, slices and pointers", t))
	}
	l := &script.Layout{Name: t.Name(), Size: t.Size()}
	eachField(t, 0, func(sf reflect.StructField) {
		if name := sf.Tag.Get("param"); name != "" {
			f := s.fieldOf(sf.Type, sf.Tag.Get("unit"))
			f.Name = name
			f.Doc = sf.Tag.Get("doc")
			f.Offset = sf.Offset
			f.Choices = strings.Join(words(sf.Tag.Get("enum")), ",")
			l.Fields = append(l.Fields, f)
		}
	})
	s.compiler.world.completeSighted(l, t)
	s.compiler.records.layouts[key], s.compiler.records.padding[l] = l, paddingOf(t, 0)
	return l
}

type layoutKey struct {
	t       reflect.Type
	own     units.Dim
	message *MessageType
}

// usesOwn reports whether a record has a number in the part's own unit, or a message of its own
// type. One that has neither is the same type in all parts.
func usesOwn(t reflect.Type) bool {
	if t.Kind() == reflect.Struct {
		for f := range t.Fields() {
			if strings.HasPrefix(f.Tag.Get("unit"), "own") || usesOwn(f.Type) {
				return true
			}
		}
	}
	return false
}

// eachField yields the fields of a struct and of those that it embeds, with offsets from its start.
func eachField(t reflect.Type, base uintptr, yield func(reflect.StructField)) {
	for f := range t.Fields() {
		f.Offset += base
		yield(f)
		if f.Anonymous && f.Type.Kind() == reflect.Struct {
			eachField(f.Type, f.Offset, yield)
		}
	}
}

// paddingOf returns the offsets of the bytes of a value at base that hold nothing.
func paddingOf(t reflect.Type, base uintptr) (offsets []uintptr) {
	switch t.Kind() {
	case reflect.Array:
		for i := range uintptr(t.Len()) {
			offsets = append(offsets, paddingOf(t.Elem(), base+i*t.Elem().Size())...)
		}
	case reflect.Struct:
		next := uintptr(0)
		for f := range t.Fields() {
			for ; next < f.Offset; next++ {
				offsets = append(offsets, base+next)
			}
			offsets = append(offsets, paddingOf(f.Type, base+f.Offset)...)
			next = f.Offset + f.Type.Size()
		}
		for ; next < t.Size(); next++ {
			offsets = append(offsets, base+next)
		}
	}
	return offsets
}

func hasPointers(t reflect.Type) bool {
	switch t.Kind() {
	case reflect.Array:
		return hasPointers(t.Elem())
	case reflect.Struct:
		for f := range t.Fields() {
			if hasPointers(f.Type) {
				return true
			}
		}
		return false
	}
	return t.Kind() > reflect.Complex128
}

// computed compiles a value that Go code computes.
func computed[T any](s *Slot, unit string, get func(*script.Frame) T) *script.Expr {
	t := reflect.TypeFor[T]()
	if t.Kind() == reflect.Slice {
		return &script.Expr{Type: script.Type{Kind: script.List, Layout: s.layoutOf(t.Elem())},
			List: func(f *script.Frame) (unsafe.Pointer, int) {
				list := get(f)
				elements := *(*[]byte)(unsafe.Pointer(&list)) // all slices have one header
				return unsafe.Pointer(unsafe.SliceData(elements)), len(elements)
			}}
	}
	field := s.fieldOf(t, unit)
	switch get := any(get).(type) {
	case func(*script.Frame) float64:
		return &script.Expr{Type: field.Type, Number: get}
	case func(*script.Frame) bool:
		return &script.Expr{Type: field.Type, Bool: get}
	case func(*script.Frame) sim.Vec:
		return &script.Expr{Type: field.Type, Vec: get}
	}
	memory := s.compiler.scripts.Reserve(field.Type.Words())
	return field.Load(func(f *script.Frame) unsafe.Pointer {
		value, at := get(f), memory(f)
		*(*T)(at) = value
		return at
	})
}
