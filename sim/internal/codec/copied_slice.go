package codec

import (
	"bytes"
	"reflect"
	"slices"
	"unsafe"
)

// CopiedSlice is a slice that was copied, and whose original may be written to afterwards. A slice
// nested in an element has its own CopiedSlice; the outer CopiedSlice considers only the nested
// slice's address and length.
type CopiedSlice struct {
	Field *Field
	// Source is the first element of the original.
	Source unsafe.Pointer
	Len    int
	// own is the first element of the copy.
	own unsafe.Pointer
	// then is the first element of a shallow copy, whose inner slices are still the originals.
	then unsafe.Pointer
}

// Change says what was written to some values.
type Change uint8

const (
	Unchanged Change = iota
	// Filled means that only zero values have changed.
	Filled
	Overwritten
)

// Extent returns the memory of the original.
func (s *CopiedSlice) Extent() Extent {
	return Extent{uintptr(s.Source), uintptr(s.Source) + uintptr(len(s.Now()))}
}

// Then returns the bytes that the original had when it was copied.
func (s *CopiedSlice) Then() []byte { return s.memory(s.then) }

// Now returns the bytes of the original.
func (s *CopiedSlice) Now() []byte { return s.memory(s.Source) }

func (s *CopiedSlice) memory(first unsafe.Pointer) []byte {
	return unsafe.Slice((*byte)(first), s.Len*int(s.Field.elem.Type.Size()))
}

func (s *CopiedSlice) element(first unsafe.Pointer, i int) unsafe.Pointer {
	return unsafe.Add(first, i*int(s.Field.elem.Type.Size()))
}

// Change says what was written to the original since it was copied.
func (s *CopiedSlice) Change() Change {
	if e := s.Field.elem; e.UsesHooks() { // hooks may encode maps, which the bytes do not show
		for i := range s.Len {
			if !bytes.Equal(e.Append(nil, s.element(s.own, i)), e.Append(nil, s.element(s.Source, i))) {
				return Overwritten
			}
		}
	}
	return s.Compare(s.Then(), s.Now())
}

// UsesHooks reports whether the elements or a part of them have hooks.
func (s *CopiedSlice) UsesHooks() bool { return s.Field.elem.UsesHooks() }

// Compare compares the bytes of two slices of this type, up to the end of the shorter one.
func (s *CopiedSlice) Compare(then, now []byte) Change { return compare(s.Field.elem.Type, then, now) }

func compare(t reflect.Type, then, now []byte) (change Change) {
	n, size := min(len(then), len(now)), int(t.Size())
	if bytes.Equal(then[:n], now[:n]) {
		return Unchanged
	}
	for i := 0; i < n && change != Overwritten; i += size {
		switch value := then[i : i+size]; {
		case bytes.Equal(value, now[i:i+size]):
		case t.Kind() == reflect.Array:
			change = max(change, compare(t.Elem(), value, now[i:]))
		case t.Kind() == reflect.Struct: // by field, since the content of padding is arbitrary
			for j := range t.NumField() {
				f := t.Field(j)
				change = max(change, compare(f.Type, value[f.Offset:][:f.Type.Size()], now[i+int(f.Offset):]))
			}
		case slices.Max(value) == 0:
			change = Filled
		default:
			change = Overwritten
		}
	}
	return change
}

// Update gives the copy the present content of the original. A slice in an element keeps its own
// copy, unless that slice was replaced.
func (s *CopiedSlice) Update() {
	e := s.Field.elem
	if e.Plain() {
		copy(s.memory(s.own), s.Now())
		return
	}
	fresh := reflect.New(e.Type).UnsafePointer()
	for i := range s.Len {
		own := s.element(s.own, i)
		then := s.element(s.then, i)
		now := s.element(s.Source, i)
		e.Move(fresh, now)
		e.Detach(fresh)
		for _, f := range e.Slices {
			at := func(element unsafe.Pointer) reflect.Value { return Value(f.Type, unsafe.Add(element, f.Offset)) }
			if at(then).Pointer() == at(now).Pointer() && at(then).Len() == at(now).Len() {
				at(fresh).Set(at(own))
			}
		}
		e.Move(own, fresh)
	}
}
