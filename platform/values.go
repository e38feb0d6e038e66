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

// The handles by which states, events and scripts refer to what a scenario names. 0 is none.
type (
	// Text is a text of the scenario; see World.Text.
	Text uint64
	// Side is a side.
	Side uint64
	// Group is a group.
	Group uint64
	// Template is a template.
	Template uint64
	// Area is an area.
	Area uint64
	// Route is a route.
	Route uint64
)

// Relation is how one side regards another.
type Relation uint64

// The relations.
const (
	Unknown Relation = iota
	Friendly
	Neutral
	Hostile
)

func relationNames() []string { return []string{"unknown", "friendly", "neutral", "hostile"} }

// The names of the types of handles in scripts.
const (
	platformName = "platform"
	sideName     = "side"
	relationName = "relation"
	groupName    = "group"
	templateName = "template"
	areaName     = "area"
	routeName    = "route"
)

func boolType() script.Type     { return script.Type{Kind: script.Bool} }
func plainType() script.Type    { return script.Type{Kind: script.Number} }
func positionType() script.Type { return script.Type{Kind: script.Position} }
func platformType() script.Type { return script.HandleOf(platformName) }
func textType() script.Type     { return script.HandleOf(script.Text) }
func secondsType() script.Type  { return script.Type{Kind: script.Number, Dim: units.Dim{S: 1}} }
func metresType() script.Type   { return script.Type{Kind: script.Number, Dim: units.Dim{M: 1}} }

// handleName returns the name in scripts of a Go type, or "" if that is no handle.
func handleName(t reflect.Type) string {
	switch t {
	case reflect.TypeFor[sim.EntityID]():
		return platformName
	case reflect.TypeFor[Text]():
		return script.Text
	case reflect.TypeFor[Side](), reflect.TypeFor[Relation](), reflect.TypeFor[Group](),
		reflect.TypeFor[Template](), reflect.TypeFor[Area](), reflect.TypeFor[Route]():
		return strings.ToLower(t.Name())
	}
	return ""
}

// numberType returns the type of numbers in a unit, in which "own" is the part's.
func (s *Slot) numberType(unit string) script.Type {
	rest, isOwn := strings.CutPrefix(unit, "own")
	if unit = rest; isOwn && rest != "" {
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
	if l := s.world.layouts[key]; l != nil {
		return l
	}
	if t.Kind() != reflect.Struct || hasPointers(t) {
		panic(fmt.Sprintf("%v is not a record: use a struct without strings, slices and pointers", t))
	}
	l := &script.Layout{Name: t.Name(), Size: t.Size()}
	eachField(t, 0, func(sf reflect.StructField) {
		if sf.Type == reflect.TypeFor[Contact]() && sf.Anonymous {
			s.world.addContactMembers(l, sf.Offset)
		}
		if name := sf.Tag.Get("param"); name != "" {
			f := s.fieldOf(sf.Type, sf.Tag.Get("unit"))
			f.Name, f.Doc, f.Offset, f.Choices = name, sf.Tag.Get("doc"), sf.Offset, strings.Join(words(sf.Tag.Get("enum")), ",")
			l.Fields = append(l.Fields, f)
		}
	})
	if t == reflect.TypeFor[Contact]() {
		s.world.addContactMembers(l, 0)
	}
	s.world.layouts[key], s.world.padding[l] = l, paddingOf(t, 0)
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
		if yield(f); f.Anonymous && f.Type.Kind() == reflect.Struct {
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
			offsets, next = append(offsets, paddingOf(f.Type, base+f.Offset)...), f.Offset+f.Type.Size()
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

// goType returns the type in which a state holds a variable.
func goType(t script.Type) reflect.Type {
	switch {
	case t == platformType():
		return reflect.TypeFor[sim.EntityID]()
	case t.Kind == script.Bool:
		return reflect.TypeFor[bool]()
	case t.Kind == script.Number:
		return reflect.TypeFor[float64]()
	case t.Kind == script.Position:
		return reflect.TypeFor[sim.Vec]()
	case t.Kind == script.Record:
		return reflect.TypeFor[Message]()
	case t.Kind == script.List:
		return reflect.TypeFor[[]uint64]()
	}
	return reflect.TypeFor[uint64]()
}

// platformOf returns the platform that a frame is the first field of.
func platformOf(f *script.Frame) *Platform { return (*Platform)(unsafe.Pointer(f)) }

// computed compiles a value that Go code computes.
func computed[T any](s *Slot, unit string, get func(*script.Frame) T) *script.Expr {
	t := reflect.TypeFor[T]()
	if t.Kind() == reflect.Slice {
		return &script.Expr{Type: script.Type{Kind: script.List, Layout: s.layoutOf(t.Elem())}, List: func(f *script.Frame) (unsafe.Pointer, int) {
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
	memory := s.world.compiler.Reserve(field.Type.Words())
	return field.Load(func(f *script.Frame) unsafe.Pointer {
		value, at := get(f), memory(f)
		*(*T)(at) = value
		return at
	})
}
