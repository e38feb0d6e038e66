package sim

import (
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"
	"unsafe"

	"github.com/simnode/simnode/sim/internal/codec"
)

// This file formats states, payloads and rows for display, field by field.

// Field is one field of a value, formatted for display. Fields of nested structs have dotted names.
type Field struct {
	Name  string `json:"name"`
	Value string `json:"value"`
	Unit  string `json:"unit,omitempty"`
	// Number is the value of a finite number or a boolean. Times and durations are in seconds.
	Number *float64 `json:"number,omitempty"`
	// Entity is set if Value is the ID of an entity.
	Entity bool `json:"entity,omitempty"`
	// Label is the name of the entity in Value, if the model names its entities.
	Label string `json:"label,omitempty"`
	// Items is set for a list or a map. An item that has items itself has no Value.
	Items *Items `json:"items,omitempty"`
}

// KindStyle is a Style without its type.
type KindStyle struct {
	Colour, Size string
	Side, Ring   float64
	Hidden       bool

	internal bool
	label    func(id EntityID, state unsafe.Pointer) string
	derived  []Attribute
	figures  func(id EntityID, state unsafe.Pointer, now Time, draw func(Figure))
	details  func(id EntityID, state unsafe.Pointer, now Time) []DetailGroup
	// computed is nil unless DefineAttributes has replaced the attributes.
	computed []computed
	// categories are those of a field.
	categories []Category
}

// Attribute is a number that each entity of a kind has.
type Attribute struct {
	Name string
	// Public is set if Read takes the entity's published Body instead of its state.
	Public bool
	// Read returns NaN for an attribute that needs the time; see KindInfo.Reader.
	Read func(unsafe.Pointer) float64
	// Unit is that of the field's tag, "s" for a time or a duration, or empty.
	Unit string

	// doc says what the values mean, or is empty.
	doc string
}

// publicPrefix starts the names of published attributes.
const publicPrefix = "public."

// Attributes lists the numeric fields of a kind's state, the attributes that its style derives, and
// the attributes that can be published. Those of DefineAttributes replace the first and the last.
func (p *Program) Attributes(kind uint16) (list []Attribute) {
	add := func(t reflect.Type, prefix string) {
		eachLeaf(t, func(f reflect.StructField) {
			read := numberReader(f.Type)
			if read != nil && !slices.ContainsFunc(list, func(a Attribute) bool { return a.Name == prefix+f.Name }) {
				unit := f.Tag.Get("unit")
				if f.Type == reflect.TypeFor[Time]() || f.Type == reflect.TypeFor[Duration]() {
					unit = "s"
				}
				list = append(list, Attribute{prefix + f.Name, prefix != "", func(v unsafe.Pointer) float64 { return read(unsafe.Add(v, f.Offset)) }, unit, f.Tag.Get("doc")})
			}
		})
	}
	k := p.Kinds[kind]
	list = slices.Clone(k.Style.derived)
	if k.Style.computed != nil {
		list = k.appendComputed(list)
	} else {
		add(k.codec.Type, "")
		for _, t := range p.public {
			add(t, publicPrefix)
		}
	}
	for i := range list {
		p.Layout.describe(&list[i])
	}
	return list
}

// Attribute finds an attribute by name, ignoring case unless DefineAttributes has that spelling. A
// published attribute needs its prefix only if the state has a field of the same name.
func (p *Program) Attribute(kind uint16, name string) (Attribute, bool) {
	list := p.Attributes(kind)
	if p.Kinds[kind].Reader(name) != nil {
		if i := slices.IndexFunc(list, func(a Attribute) bool { return a.Name == name }); i >= 0 {
			return list[i], true
		}
		return Attribute{Name: name, Read: func(unsafe.Pointer) float64 { return math.NaN() }}, true // unlisted
	}
	for _, a := range list {
		if strings.EqualFold(a.Name, name) || strings.EqualFold(a.Name, publicPrefix+name) {
			return a, true
		}
	}
	return Attribute{}, false
}

// Label returns the label that the kind's style gives an entity, or "".
func (k *KindInfo) Label(id EntityID, state unsafe.Pointer) string {
	if k.Style.label == nil {
		return ""
	}
	return clipped(k.Style.label(id, state))
}

// Fields shows a state, and what the kind's style derives from it.
func (k *KindInfo) Fields(state unsafe.Pointer) []Field {
	list := fieldsOf(k.codec.Type, state)
	for _, a := range k.Style.derived {
		list = append(list, NumberField(a.Name, a.Read(state), ""))
	}
	return list
}

// PayloadFields shows the payload of an event.
func (p *Program) PayloadFields(event uint16, payload unsafe.Pointer) []Field {
	if int(event) >= len(p.Events) {
		return nil
	}
	return p.shownFields(p.Layout.values.payloads[event], p.Events[event].codec.Type, payload)
}

// PublicFields shows published attributes, read as each type that the model declares for them.
func (p *Program) PublicFields(public *Body) (list []Field) {
	for _, t := range p.public {
		list = append(list, p.shownFields(nil, t, unsafe.Pointer(public))...)
	}
	return list
}

// PublicFieldsOf is PublicFields for attributes whose Seen.PublicType is known.
func (p *Program) PublicFieldsOf(publicType uint16, public *Body) []Field {
	if publicType == 0 {
		return p.PublicFields(public)
	}
	return p.shownFields(nil, p.public[publicType-1], unsafe.Pointer(public))
}

// PublicReaders returns the functions that read a published attribute, indexed by Seen.PublicType.
// An entry is nil if the type has no such attribute.
func (p *Program) PublicReaders(a Attribute) []func(unsafe.Pointer) float64 {
	readers := make([]func(unsafe.Pointer) float64, 1+len(p.public))
	readers[0] = a.Read
	for i, t := range p.public {
		eachLeaf(t, func(f reflect.StructField) {
			if read := numberReader(f.Type); read != nil && publicPrefix+f.Name == a.Name {
				readers[i+1] = func(v unsafe.Pointer) float64 { return read(unsafe.Add(v, f.Offset)) }
			}
		})
	}
	return readers
}

// RowFields shows a row of a table under the names of its columns.
func (s *SeriesInfo) RowFields(row []byte) (list []Field) {
	for _, c := range s.Columns {
		v := reflect.New(c.Type).UnsafePointer()
		copy(unsafe.Slice((*byte)(v), c.Type.Size()), row[c.Offset:])
		list = append(list, fieldOf(reflect.StructField{Name: c.Name, Type: c.Type}, v))
		list[len(list)-1].Unit = c.Unit
	}
	return list
}

// decodedFields is shownFields for an encoded value.
func (p *Program) decodedFields(own showFunc, c *codec.Codec, data []byte) []Field {
	v, err := c.Decode(data)
	if err != nil {
		return []Field{{Name: "value", Value: clipped(fmt.Sprintf("%x", data))}}
	}
	return p.shownFields(own, c.Type, v)
}

func fieldsOf(t reflect.Type, v unsafe.Pointer) (list []Field) {
	eachLeaf(t, func(f reflect.StructField) { list = append(list, fieldOf(f, v)) })
	return list
}

// eachLeaf yields the fields of t that are not structs, with their whole names and offsets.
func eachLeaf(t reflect.Type, yield func(reflect.StructField)) {
	if t.Kind() != reflect.Struct {
		yield(reflect.StructField{Name: "value", Type: t})
		return
	}
	for f := range t.Fields() {
		switch {
		case f.Name == "_":
		case f.Type.Kind() != reflect.Struct || f.Type.Implements(reflect.TypeFor[fmt.Stringer]()):
			yield(f)
		default:
			eachLeaf(f.Type, func(inner reflect.StructField) {
				inner.Name, inner.Offset = f.Name+"."+inner.Name, f.Offset+inner.Offset
				yield(inner)
			})
		}
	}
}

func fieldOf(f reflect.StructField, within unsafe.Pointer) Field {
	z := itemizer{left: shownItems}
	return z.field(f.Name, f.Tag.Get("unit"), leafValue(f, within), shownDepth)
}

func leafValue(f reflect.StructField, within unsafe.Pointer) reflect.Value {
	return codec.Value(f.Type, unsafe.Add(within, f.Offset))
}

func finiteOrNil(v float64) *float64 {
	if !finite(v) {
		return nil
	}
	return &v
}

// numberReader returns a function that reads a number or boolean of type t. It returns nil for IDs
// and all other types.
func numberReader(t reflect.Type) func(unsafe.Pointer) float64 {
	switch t {
	case reflect.TypeFor[EntityID]():
		return nil
	case reflect.TypeFor[Time](), reflect.TypeFor[Duration]():
		return func(p unsafe.Pointer) float64 { return (*Duration)(p).Seconds() }
	}
	switch t.Kind() {
	case reflect.Bool, reflect.Uint8:
		return readAs[uint8]
	case reflect.Uint16:
		return readAs[uint16]
	case reflect.Uint32:
		return readAs[uint32]
	case reflect.Uint64:
		return readAs[uint64]
	case reflect.Uint:
		return readAs[uint]
	case reflect.Int8:
		return readAs[int8]
	case reflect.Int16:
		return readAs[int16]
	case reflect.Int32:
		return readAs[int32]
	case reflect.Int64:
		return readAs[int64]
	case reflect.Int:
		return readAs[int]
	case reflect.Float32:
		return readAs[float32]
	case reflect.Float64:
		return readAs[float64]
	}
	return nil
}

func readAs[N uint8 | uint16 | uint32 | uint64 | uint | int8 | int16 | int32 | int64 | int | float32 | float64](p unsafe.Pointer) float64 {
	return float64(*(*N)(p))
}
