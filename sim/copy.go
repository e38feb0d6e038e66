package sim

import (
	"bytes"
	"reflect"
	"unsafe"
)

// detach gives the value at p its own copy of every slice in it, at any depth. Strings are
// immutable and stay shared. It reports false if a StateCodec in it could not be copied.
func (c *codec) detach(p unsafe.Pointer) bool {
	if c.hook {
		return c.detachHooked(p)
	}
	all := true
	for i := range c.fields {
		if f := &c.fields[i]; f.isShareable() {
			all = f.detach(unsafe.Add(p, f.offset)) && all
		}
	}
	return all
}

// isShareable reports whether a field is or holds memory that two values could both write to.
func (f *codecField) isShareable() bool {
	return f.elem != nil && (f.isHooked() || f.typ.Kind() == reflect.Slice)
}

func (f *codecField) isHooked() bool { return f.elem.typ == f.typ }

func (f *codecField) detach(p unsafe.Pointer) bool {
	if f.isHooked() {
		return f.elem.detach(p)
	}
	v := value(f.typ, p)
	if v.Cap() == 0 {
		return true
	}
	own := reflect.MakeSlice(f.typ, v.Len(), v.Cap()-omittedCapacity(v))
	reflect.Copy(own, v)
	v.Set(own)
	all := true
	if !f.elem.plain() {
		for i := range v.Len() {
			all = f.elem.detach(v.Index(i).Addr().UnsafePointer()) && all
		}
	}
	return all
}

// omittedCapacity returns the capacity that the copy of a slice omits. A buffer keeps its capacity,
// since a model may reslice it; the copy of a window into a large array omits the rest of that
// array.
func omittedCapacity(v reflect.Value) int {
	const keptBytes = 1 << 10
	if room := v.Cap() - v.Len(); uintptr(room)*v.Type().Elem().Size() > keptBytes {
		return room
	}
	return 0
}

// detachHooked copies a StateCodec through its encoding. If that loses something, such as a
// pointer that the model never encodes, the value stays as it is: such a model works as long as it
// is neither resumed nor sent to another node.
func (c *codec) detachHooked(p unsafe.Pointer) bool {
	own, ok := c.reload(p)
	if ok {
		value(c.typ, p).Set(own)
	}
	return ok
}

// reload returns the value at p after encoding and decoding it as a checkpoint would, and reports
// whether nothing was lost.
func (c *codec) reload(p unsafe.Pointer) (own reflect.Value, whole bool) {
	defer func() { _ = recover() }() // a broken hook is reported where the engine depends on it
	own = reflect.New(c.typ).Elem()
	data := c.append(nil, p)
	if _, err := c.load(own.Addr().UnsafePointer(), data); err != nil {
		return own, false
	}
	return own, bytes.Equal(data, c.append(nil, own.Addr().UnsafePointer())) && keepsFields(own, value(c.typ, p))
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
	case reflect.Slice, reflect.Map:
		return copied.Len() == original.Len() && (original.Kind() == reflect.Slice || original.IsNil() || !copied.IsNil())
	}
	return copied.IsZero() == original.IsZero()
}

// extent is the memory of the elements of a slice.
type extent struct{ first, end uintptr }

// eachSlice yields the memory of every non-empty slice in the field at p, at any depth.
func (f *codecField) eachSlice(p unsafe.Pointer, yield func(extent)) {
	if !f.isShareable() || f.isHooked() {
		return
	}
	v := value(f.typ, p)
	if size := uintptr(v.Len()) * f.elem.typ.Size(); size > 0 {
		yield(extent{v.Pointer(), v.Pointer() + size})
	}
	for i := 0; i < v.Len() && !f.elem.plain(); i++ {
		for k := range f.elem.fields {
			inner := &f.elem.fields[k]
			inner.eachSlice(unsafe.Add(v.Index(i).Addr().UnsafePointer(), inner.offset), yield)
		}
	}
}

// name returns the path of a field within the type of c, such as "Line.waiting".
func (c *codec) name(f *codecField) (path string) {
	for t, offset := c.typ, f.offset; t.Kind() == reflect.Struct && t != f.typ; {
		var holder reflect.StructField
		for field := range t.Fields() {
			if field.Offset <= offset && field.Type.Size() > 0 {
				holder = field
			}
		}
		path, t, offset = join(path, holder.Name), holder.Type, offset-holder.Offset
	}
	if path == "" {
		return "the state"
	}
	return "field " + path
}

// cloneParams returns a copy of a parameter struct that shares no slice with it.
func cloneParams(params any) any {
	v := reflect.ValueOf(params)
	if v.Kind() != reflect.Pointer || v.IsNil() {
		return params
	}
	own := reflect.New(v.Type().Elem())
	own.Elem().Set(v.Elem())
	cloneSlices(own.Elem())
	return own.Interface()
}

func cloneSlices(v reflect.Value) {
	switch {
	case !v.CanSet():
	case v.Kind() == reflect.Struct:
		for _, field := range v.Fields() {
			cloneSlices(field)
		}
	case v.Kind() == reflect.Slice && !v.IsNil():
		own := reflect.MakeSlice(v.Type(), v.Len(), v.Len())
		reflect.Copy(own, v)
		v.Set(own) // the rows of a table hold no slices
	}
}
