package codec

import (
	"bytes"
	"reflect"
	"slices"
	"strings"
	"unsafe"
)

// Detach gives the value at p its own copy of each of its slices, at any depth. Strings are
// immutable and stay shared. Detach reports false if a part with hooks could not be copied.
func (c *Codec) Detach(p unsafe.Pointer) bool { return c.detach(p, 0, nil) }

// Note is called for each non-empty slice that was copied. If the slice is in an element of an
// outer slice, index is the index of that element. Otherwise index is 0. capacity is the capacity
// of the original slice.
type Note func(s CopiedSlice, index, capacity int)

// DetachNoting is like Detach, but also calls note for each slice that is not inside a value with
// hooks.
func (c *Codec) DetachNoting(p unsafe.Pointer, note Note) bool { return c.detach(p, 0, note) }

func (c *Codec) detach(p unsafe.Pointer, index int, note Note) bool {
	if c.hook {
		return c.detachHooked(p)
	}
	all := true
	for i := range c.fields {
		if f := &c.fields[i]; f.isShareable() {
			all = f.detach(unsafe.Add(p, f.Offset), index, note) && all
		}
	}
	return all
}

// IsShareable reports whether a field of the type can be shared by two values.
func (c *Codec) IsShareable() bool {
	return slices.ContainsFunc(c.fields, func(f Field) bool { return f.isShareable() })
}

// isShareable reports whether a field is or holds memory that two values could both write to.
func (f *Field) isShareable() bool {
	return f.elem != nil && (f.hooked || f.Type.Kind() == reflect.Slice)
}

func (f *Field) detach(p unsafe.Pointer, index int, note Note) bool {
	if f.hooked {
		return f.elem.Detach(p)
	}
	v := Value(f.Type, p)
	if v.Cap() == 0 {
		return true
	}
	own := reflect.MakeSlice(f.Type, v.Len(), v.Cap()-omittedCapacity(v))
	reflect.Copy(own, v)
	if note != nil && v.Len() > 0 && f.elem.Type.Size() > 0 {
		then := own
		if f.elem.hook || f.elem.IsShareable() {
			then = reflect.MakeSlice(f.Type, v.Len(), v.Len())
			reflect.Copy(then, v)
		}
		copied := CopiedSlice{
			Field:  f,
			Source: v.UnsafePointer(),
			Len:    v.Len(),
			own:    own.UnsafePointer(),
			then:   then.UnsafePointer(),
		}
		note(copied, index, v.Cap())
	}
	v.Set(own)
	all := true
	if !f.elem.Plain() {
		for i := range v.Len() {
			all = f.elem.detach(v.Index(i).Addr().UnsafePointer(), i, note) && all
		}
	}
	return all
}

// omittedCapacity returns the capacity that the copy of a slice omits. A buffer keeps its capacity,
// since a model may reslice the buffer; the copy of a window into a large array omits the rest of
// that array.
func omittedCapacity(v reflect.Value) int {
	const keptBytes = 1 << 10
	if room := v.Cap() - v.Len(); uintptr(room)*v.Type().Elem().Size() > keptBytes {
		return room
	}
	return 0
}

// detachHooked copies a value with hooks through its encoding. If the encoding loses something,
// such as a pointer, the value stays as it is: such a model works as long as no run is resumed and
// no entity is sent to another node.
func (c *Codec) detachHooked(p unsafe.Pointer) bool {
	own, ok := c.Reload(p)
	if ok {
		Value(c.Type, p).Set(own)
	}
	return ok
}

// Reload returns the value at p after encoding and decoding, as in a checkpoint, and reports
// whether nothing was lost.
func (c *Codec) Reload(p unsafe.Pointer) (own reflect.Value, whole bool) {
	defer func() { _ = recover() }() // a broken hook is reported where the engine depends on the hook
	own = reflect.New(c.Type).Elem()
	data := c.Append(nil, p)
	if _, err := c.Load(own.Addr().UnsafePointer(), data); err != nil {
		return own, false
	}
	sameEncoding := bytes.Equal(data, c.Append(nil, own.Addr().UnsafePointer()))
	return own, sameEncoding && keepsFields(own, Value(c.Type, p))
}

// keepsFields reports whether a copy has every field of the original. It follows no pointers.
func keepsFields(copied, original reflect.Value) bool {
	switch original.Kind() {
	case reflect.Struct:
		for i := range original.NumField() {
			if !keepsFields(copied.Field(i), original.Field(i)) {
				return false
			}
		}
		return true
	case reflect.Array:
		for i := range original.Len() {
			if !keepsFields(copied.Index(i), original.Index(i)) {
				return false
			}
		}
		return true
	case reflect.Slice:
		return copied.Len() == original.Len()
	case reflect.Map:
		return copied.Len() == original.Len() && (original.IsNil() || !copied.IsNil())
	}
	return copied.IsZero() == original.IsZero()
}

// Extent is the memory of the elements of a slice.
type Extent struct{ First, End uintptr }

// EachSlice yields the memory of every non-empty slice in one of Codec.Slices, at any depth.
func (f *Field) EachSlice(p unsafe.Pointer, yield func(Extent)) {
	v := Value(f.Type, p)
	if size := uintptr(v.Len()) * f.elem.Type.Size(); size > 0 {
		yield(Extent{v.Pointer(), v.Pointer() + size})
	}
	for i := 0; i < v.Len() && !f.elem.Plain(); i++ {
		for _, inner := range f.elem.Slices {
			inner.EachSlice(unsafe.Add(v.Index(i).Addr().UnsafePointer(), inner.Offset), yield)
		}
	}
}

// Name names the field in messages, as in "field Line.waiting".
func (f *Field) Name() string {
	path := strings.TrimRight(f.path, "[]")
	if path == "" {
		return "the state"
	}
	return "field " + path
}

// LossyHook names a part of the value at p whose hooks leave something out.
func (c *Codec) LossyHook(p unsafe.Pointer) (name string, found bool) {
	if c.hook {
		_, whole := c.Reload(p)
		return "the state", !whole
	}
	for i := range c.fields {
		if f := &c.fields[i]; f.elem != nil && f.hooked {
			if _, whole := f.elem.Reload(unsafe.Add(p, f.Offset)); !whole {
				return f.Name(), true
			}
		}
	}
	return "", false
}
