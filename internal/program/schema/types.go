package schema

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math/bits"
	"reflect"
	"slices"
	"strings"
)

// typeID is an index into a typeTable.
type typeID int

// typeTable lists each type once, after the types of its parts.
type typeTable []dataType

// dataType describes a state, a payload or a part of one.
type dataType struct {
	Form form `json:"form"`
	// Size is the size in memory, in bytes. It is 0 for a type that encodes itself.
	Size int  `json:"size,omitempty"`
	Role role `json:"role,omitempty"`
	// Len is the length of an array.
	Len int `json:"len,omitempty"`
	// Elem is the element of an array, a slice or a string.
	Elem   typeID  `json:"elem,omitempty"`
	Fields []field `json:"fields,omitempty"`
	// Inside spells out the Go type of a value that encodes itself.
	Inside string `json:"inside,omitempty"`
	// Holds lists the roles of the numbers in a value that encodes itself.
	Holds []role `json:"holds,omitempty"`

	// encoded is the size of the encoding in bytes, or variable.
	encoded int
	// goType is nil in a description that was decoded.
	goType reflect.Type
}

const variable = -1

type field struct {
	Name string `json:"name"`
	// Was is the field's earlier name, from its tag.
	Was  string `json:"was,omitempty"`
	Type typeID `json:"type"`
	// Offset is the field's place in memory.
	Offset int `json:"at,omitempty"`
}

type form string

const (
	formBool    form = "bool"
	formInt     form = "int"
	formUint    form = "uint"
	formFloat   form = "float"
	formComplex form = "complex"
	formString  form = "string"
	formSlice   form = "slice"
	formArray   form = "array"
	formStruct  form = "struct"
	// formCodec is a type with a sim.StateCodec, whose bytes only the model can read.
	formCodec form = "codec"
)

// role is what a number means to the engine. A number never converts to one of another role.
type role string

const (
	roleTime     role = "sim.Time"
	roleDuration role = "sim.Duration"
	roleEntity   role = "sim.EntityID"
	roleKindSet  role = "sim.KindSet"
	// roleRef is the field Seq of a sim.Ref, which contains the number of the event.
	roleRef    role = "sim.Ref"
	rolePhase  role = "sim.Phase"
	roleKind   role = "kind number"
	roleSeries role = "series"
)

// lengthSize is the size of the length before a string, a slice or a value that encodes itself.
const lengthSize = 8

// maxSize bounds the sizes and lengths of types, so that sums of them cannot overflow.
const maxSize = 1 << 40

var errMisfit = errors.New("the stored value does not have its described type")

func (types typeTable) has(id typeID) bool { return id >= 0 && int(id) < len(types) }

// isPlain reports whether a type has no strings or slices, and takes at most size bytes.
func (types typeTable) isPlain(id typeID, size int) bool {
	return types.has(id) && types[id].encoded != variable && types[id].Size <= size
}

func (types typeTable) uses(r role) bool {
	return slices.ContainsFunc(types, func(t dataType) bool {
		return t.Role == r || slices.Contains(t.Holds, r)
	})
}

// isValid checks a decoded type, after the types before it have been completed.
func (types typeTable) isValid(id typeID) bool {
	t := &types[id]
	earlier := types[:id]
	if t.Size < 0 || t.Size > maxSize || t.Len < 0 || t.Len > maxSize {
		return false
	}
	switch t.Form {
	case formBool, formInt, formUint:
		return t.Size <= 8 && bits.OnesCount(uint(t.Size)) == 1
	case formFloat:
		return t.Size == 4 || t.Size == 8
	case formComplex:
		return t.Size == 8 || t.Size == 16
	case formString, formSlice:
		return earlier.has(t.Elem)
	case formArray:
		return earlier.has(t.Elem) && types[t.Elem].Size <= t.Size/max(t.Len, 1)
	case formStruct:
		end := 0
		for _, f := range t.Fields {
			if !earlier.has(f.Type) || f.Offset < end || f.Offset > t.Size {
				return false
			}
			end = f.Offset + types[f.Type].Size
		}
		return end <= t.Size
	}
	return t.Form == formCodec
}

// complete computes the size of a type's encoding from those of its parts.
func (types typeTable) complete(id typeID) {
	t := &types[id]
	switch t.Form {
	case formString, formSlice, formCodec:
		t.encoded = variable
	case formArray:
		t.encoded = max(t.Len*types[t.Elem].encoded, variable)
	case formStruct:
		for _, f := range t.Fields {
			if types[f.Type].encoded == variable {
				t.encoded = variable
				return
			}
			t.encoded += types[f.Type].encoded
		}
	default:
		t.encoded = t.Size
	}
}

// text returns a type as a Go programmer would write it, with only the names of a struct's fields.
func (types typeTable) text(id typeID) string {
	t := &types[id]
	if t.Role != "" {
		return string(t.Role)
	}
	switch t.Form {
	case formBool, formString:
		return string(t.Form)
	case formSlice:
		return "[]" + types.text(t.Elem)
	case formArray:
		return fmt.Sprintf("[%d]%s", t.Len, types.text(t.Elem))
	case formCodec:
		return "a type with AppendState and LoadState"
	case formStruct:
		var names []string
		for _, f := range t.Fields {
			names = append(names, f.Name)
		}
		return "struct{" + strings.Join(names, ", ") + "}"
	}
	return fmt.Sprint(t.Form, 8*t.Size)
}

// cut splits the encoding of one value from the start of data.
func (types typeTable) cut(id typeID, data []byte) (value, rest []byte, err error) {
	t := &types[id]
	rest = data
	switch {
	case t.encoded != variable:
		rest, err = skipBytes(data, 1, t.encoded)
	case t.Form == formStruct:
		for i := 0; i < len(t.Fields) && err == nil; i++ {
			_, rest, err = types.cut(t.Fields[i].Type, rest)
		}
	case t.Form == formArray:
		rest, err = types.skipElements(t.Elem, uint64(t.Len), data)
	case len(data) < lengthSize:
		err = errMisfit
	case t.Form == formCodec:
		rest, err = skipBytes(data[lengthSize:], binary.LittleEndian.Uint64(data), 1)
	default:
		rest, err = types.skipElements(t.Elem, binary.LittleEndian.Uint64(data), data[lengthSize:])
	}
	return data[:len(data)-len(rest)], rest, err
}

func (types typeTable) skipElements(elem typeID, n uint64, data []byte) (rest []byte, err error) {
	if size := types[elem].encoded; size != variable {
		return skipBytes(data, n, size)
	}
	for ; n > 0 && err == nil; n-- {
		_, data, err = types.cut(elem, data)
	}
	return data, err
}

// skipBytes skips n items of the given size.
func skipBytes(data []byte, n uint64, size int) (rest []byte, err error) {
	if size > 0 && n > uint64(len(data)/size) {
		return nil, errMisfit
	}
	return data[int(n)*size:], nil
}

// eachRange yields the parts of a plain value's memory that are not padding, in the order of the
// value's encoding.
func (types typeTable) eachRange(id typeID, memory []byte, yield func(part []byte)) {
	t := &types[id]
	switch {
	case t.encoded == t.Size:
		yield(memory[:t.Size])
	case t.Form == formStruct:
		for _, f := range t.Fields {
			types.eachRange(f.Type, memory[f.Offset:], yield)
		}
	case t.encoded > 0:
		for i := range t.Len {
			types.eachRange(t.Elem, memory[i*types[t.Elem].Size:], yield)
		}
	}
}
