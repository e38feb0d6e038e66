// Package codec encodes and copies the states and payloads of models.
//
// The encoding is canonical: equal values give equal bytes, padding and blank fields are left out,
// and numbers are little endian. Floats are equal when their bits are: -0 differs from 0, and a NaN
// equals itself. An empty slice and a nil slice are equal; both load as nil. Types of fixed size
// are copied as ranges of memory, which is why simnode runs on little-endian machines only.
// Strings, slices and values with hooks have a length of 8 bytes before them.
package codec

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"reflect"
	"slices"
	"unsafe"

	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/internal/base/diagnosis"
)

// hooks is sim.StateCodec: the methods by which a type encodes itself.
type hooks interface {
	AppendState(dst []byte) []byte
	LoadState(data []byte) error
}

// gappy is the method by which an element of a slice says that it only holds a place. The encoding
// leaves such gaps out, so a long list can lose an element without moving the others, and still be
// encoded as if it had moved them.
type gappy interface{ IsGapInState() bool }

// Codec encodes the values of one type.
type Codec struct {
	Type reflect.Type
	// hook is set if the type has hooks.
	hook bool
	// hookWithin is set if a part of the type has hooks.
	hookWithin bool
	fields     []Field
	// Slices lists the fields that are slices without hooks of their own.
	Slices []*Field
	// FixedSize is the encoded size in bytes if the type has a fixed one, otherwise -1.
	FixedSize int
	// MinSize is the smallest size in bytes that an encoding can have.
	MinSize int
}

// Field is a contiguous range of memory to copy, or a field of variable size.
type Field struct {
	Offset, size uintptr
	// elem encodes the elements of a slice or string, or the whole of a field that has hooks. It is
	// nil for a range of memory.
	elem *Codec
	// hooked is set if the field has hooks.
	hooked bool
	// hasGaps is set for a slice whose elements are gappy.
	hasGaps bool
	Type    reflect.Type
	// path leads to a field of variable size from the outermost type.
	path string
}

// New compiles the codec of t, or says why t is not plain data.
func New(t reflect.Type) (*Codec, error) { return compile(t, "", nil) }

// compile compiles the codec of t. within lists the enclosing types that are being compiled, and
// path leads through them to t.
func compile(t reflect.Type, path string, within []reflect.Type) (*Codec, error) {
	c := &Codec{Type: t}
	if hasHooks(t) {
		c.hook = true
		c.FixedSize = -1
		c.MinSize = 8
		return c, checkPromoted(t, path)
	}
	if slices.Contains(within, t) {
		return c, fmt.Errorf("field %s: type %v contains itself: give it the methods AppendState and LoadState", path, t)
	}
	if err := c.add(t, 0, path, append(within, t)); err != nil {
		return c, err
	}
	for i, f := range c.fields {
		if f.elem == nil {
			c.MinSize += int(f.size)
			continue
		}
		c.FixedSize = -1
		c.MinSize += 8
		c.hookWithin = c.hookWithin || f.elem.UsesHooks()
		if f.Type.Kind() == reflect.Slice && !f.hooked {
			c.Slices = append(c.Slices, &c.fields[i])
		}
	}
	if c.FixedSize == 0 {
		c.FixedSize = c.MinSize
	}
	return c, nil
}

func hasHooks(t reflect.Type) bool {
	return reflect.PointerTo(t).Implements(reflect.TypeFor[hooks]())
}

// checkPromoted refuses the hooks that a struct has from an embedded field, since those hooks would
// leave out the struct's other fields.
func checkPromoted(t reflect.Type, path string) error {
	if t.Kind() != reflect.Struct {
		return nil
	}
	for i := range t.NumField() {
		f := t.Field(i)
		if f.Anonymous && (hasHooks(f.Type) || f.Type.Implements(reflect.TypeFor[hooks]())) {
			return fmt.Errorf("field %s: its methods AppendState and LoadState would be promoted to %v: name the field instead of embedding it", join(path, f.Name), t)
		}
	}
	return nil
}

func join(path, name string) string {
	if path == "" {
		return name
	}
	return path + "." + name
}

// Plain reports whether the type holds only numbers and booleans, at fixed offsets.
func (c *Codec) Plain() bool { return !c.hook && c.FixedSize >= 0 }

// UsesHooks reports whether the type or a part of the type has hooks.
func (c *Codec) UsesHooks() bool { return c.hook || c.hookWithin }

// Unpadded reports whether values are one range of memory without padding.
func (c *Codec) Unpadded() bool { return c.Plain() && uintptr(c.FixedSize) == c.Type.Size() }

func (c *Codec) add(t reflect.Type, offset uintptr, path string, within []reflect.Type) error {
	switch t.Kind() {
	case reflect.Bool, reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64,
		reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64,
		reflect.Float32, reflect.Float64, reflect.Complex64, reflect.Complex128:
		c.addBytes(offset, t.Size())
		return nil
	case reflect.Array:
		return c.addArray(t, offset, path+"[]", within)
	case reflect.Struct:
		for i := range t.NumField() {
			f := t.Field(i)
			if !declared.IsStored(f) {
				continue
			}
			if err := c.addField(f.Type, offset+f.Offset, join(path, f.Name), within); err != nil {
				return err
			}
		}
		return nil
	case reflect.String, reflect.Slice:
		return c.addVariable(t, offset, path, within)
	}
	what := "type " + t.String()
	if path != "" {
		what = fmt.Sprintf("field %s of type %v", path, t)
	}
	return fmt.Errorf("%s is not plain data: %w", what,
		diagnosis.UsePlainData.As(UsePlainData+", or give the type the methods AppendState and LoadState"))
}

// addField adds a part of the type that may have hooks of its own.
func (c *Codec) addField(t reflect.Type, offset uintptr, path string, within []reflect.Type) error {
	if !hasHooks(t) {
		return c.add(t, offset, path, within)
	}
	e, err := compile(t, path, within)
	c.fields = append(c.fields, Field{Offset: offset, size: t.Size(), elem: e, hooked: true, Type: t, path: path})
	return err
}

func (c *Codec) addArray(t reflect.Type, offset uintptr, path string, within []reflect.Type) error {
	if t.Len() == 0 {
		return nil
	}
	e, err := compile(t.Elem(), path, within)
	switch {
	case err != nil:
		return err
	case e.Unpadded():
		c.addBytes(offset, t.Size())
		return nil
	case e.MinSize == 0:
		return nil
	case t.Len() > maxArrayFields/max(len(e.fields), 1):
		return fmt.Errorf("field %s: an array of %d elements of type %v is too long: use a slice, or an element type without padding, strings and slices", path, t.Len(), t.Elem())
	}
	for i := range t.Len() {
		if err := c.addField(t.Elem(), offset+uintptr(i)*t.Elem().Size(), path, within); err != nil {
			return err
		}
	}
	return nil
}

// maxArrayFields is how many codec fields an array may compile to. Each element with padding, or of
// variable size, takes at least one.
const maxArrayFields = 1 << 16

func (c *Codec) addBytes(offset, size uintptr) {
	if size == 0 {
		return
	}
	if n := len(c.fields); n > 0 && c.fields[n-1].elem == nil && c.fields[n-1].Offset+c.fields[n-1].size == offset {
		c.fields[n-1].size += size
		return
	}
	c.fields = append(c.fields, Field{Offset: offset, size: size})
}

func (c *Codec) addVariable(t reflect.Type, offset uintptr, path string, within []reflect.Type) error {
	elem := reflect.TypeFor[byte]()
	if t.Kind() == reflect.Slice {
		elem = t.Elem()
	}
	e, err := compile(elem, path+"[]", within)
	if err != nil {
		return err
	}
	if e.MinSize == 0 && elem.Size() > 0 {
		return fmt.Errorf("field %s: elements of type %v contain no data", path, elem)
	}
	hasGaps := reflect.PointerTo(elem).Implements(reflect.TypeFor[gappy]())
	c.fields = append(c.fields, Field{Offset: offset, size: t.Size(), elem: e, hasGaps: hasGaps, Type: t, path: path})
	return nil
}

// Value returns the value of type t at p.
func Value(t reflect.Type, p unsafe.Pointer) reflect.Value { return reflect.NewAt(t, p).Elem() }

// Append appends the encoding of the value at p.
func (c *Codec) Append(dst []byte, p unsafe.Pointer) []byte {
	if c.hook {
		at := len(dst)
		dst = append(dst, make([]byte, 8)...)
		dst = reflect.NewAt(c.Type, p).Interface().(hooks).AppendState(dst)
		binary.LittleEndian.PutUint64(dst[at:], uint64(len(dst)-at-8))
		return dst
	}
	for i := range c.fields {
		f := &c.fields[i]
		q := unsafe.Add(p, f.Offset)
		if f.elem == nil {
			dst = append(dst, unsafe.Slice((*byte)(q), f.size)...)
			continue
		}
		dst = f.Append(dst, q)
	}
	return dst
}

// Append appends the encoding of the field of variable size at p.
func (f *Field) Append(dst []byte, p unsafe.Pointer) []byte {
	if f.hooked {
		return f.elem.Append(dst, p)
	}
	list := (*sequence)(p)
	if f.hasGaps {
		return f.appendWithoutGaps(dst, list)
	}
	dst = binary.LittleEndian.AppendUint64(dst, uint64(list.length))
	if list.length == 0 {
		return dst
	}
	if f.elem.Unpadded() {
		return append(dst, unsafe.Slice((*byte)(list.first), list.length*f.elem.FixedSize)...)
	}
	size := f.elem.Type.Size()
	for i := range uintptr(list.length) {
		dst = f.elem.Append(dst, unsafe.Add(list.first, i*size))
	}
	return dst
}

func (f *Field) appendWithoutGaps(dst []byte, list *sequence) []byte {
	at := len(dst)
	dst = binary.LittleEndian.AppendUint64(dst, 0)
	var count uint64
	for i := range uintptr(list.length) {
		element := unsafe.Add(list.first, i*f.elem.Type.Size())
		if !reflect.NewAt(f.elem.Type, element).Interface().(gappy).IsGapInState() {
			dst = f.elem.Append(dst, element)
			count++
		}
	}
	binary.LittleEndian.PutUint64(dst[at:], count)
	return dst
}

// sequence is how a string or a slice starts in memory. To reach it through package reflect would
// cost more than to encode a short one.
type sequence struct {
	first  unsafe.Pointer
	length int
}

// ErrShort says that an encoding ends before its value does.
var ErrShort = errors.New("the encoding is truncated")

// Decode returns a pointer to a new value that is loaded from data.
func (c *Codec) Decode(data []byte) (unsafe.Pointer, error) {
	p := reflect.New(c.Type).UnsafePointer()
	_, err := c.Load(p, data)
	return p, err
}

// Load fills the value at p from its encoding, and returns the bytes after the encoding.
func (c *Codec) Load(p unsafe.Pointer, data []byte) ([]byte, error) {
	if c.hook {
		body, rest, err := cutLength(data)
		if err != nil {
			return nil, err
		}
		return rest, reflect.NewAt(c.Type, p).Interface().(hooks).LoadState(body)
	}
	for _, f := range c.fields {
		q := unsafe.Add(p, f.Offset)
		if f.elem != nil {
			rest, err := f.loadVariable(q, data)
			if err != nil {
				return nil, err
			}
			data = rest
			continue
		}
		if len(data) < int(f.size) {
			return nil, ErrShort
		}
		copy(unsafe.Slice((*byte)(q), f.size), data)
		data = data[f.size:]
	}
	return data, nil
}

// Skip returns what Load would, but loads only values with hooks.
func (c *Codec) Skip(data []byte) (rest []byte, err error) {
	if c.hook {
		return c.Load(reflect.New(c.Type).UnsafePointer(), data)
	}
	for i := 0; err == nil && i < len(c.fields); i++ {
		data, err = c.fields[i].skip(data)
	}
	return data, err
}

func (f *Field) skip(data []byte) ([]byte, error) {
	switch {
	case f.elem == nil && len(data) < int(f.size):
		return nil, ErrShort
	case f.elem == nil:
		return data[f.size:], nil
	case f.hooked:
		return f.elem.Skip(data)
	}
	n, data, err := ReadCount(data, f.elem.MinSize)
	if f.elem.Plain() {
		return data[n*f.elem.FixedSize:], err
	}
	for i := 0; err == nil && i < n; i++ {
		data, err = f.elem.Skip(data)
	}
	return data, err
}

// cutLength reads a length in bytes and splits that many bytes from the data.
func cutLength(data []byte) (body, rest []byte, err error) {
	n, data, err := ReadCount(data, 1)
	if err != nil {
		return nil, nil, err
	}
	return data[:n:n], data[n:], nil
}

// ReadCount reads a count of elements, each of which takes at least size bytes when encoded. It
// checks that data can hold that many elements, so that a damaged count causes no allocation.
func ReadCount(data []byte, size int) (n int, rest []byte, err error) {
	if len(data) < 8 {
		return 0, nil, ErrShort
	}
	count, rest := binary.LittleEndian.Uint64(data), data[8:]
	most := uint64(math.MaxInt)
	if size > 0 {
		most = uint64(len(rest) / size)
	}
	if count > most {
		return 0, nil, ErrShort
	}
	return int(count), rest, nil
}

func (f *Field) loadVariable(p unsafe.Pointer, data []byte) ([]byte, error) {
	if f.hooked {
		return f.elem.Load(p, data)
	}
	v := Value(f.Type, p)
	if v.Kind() == reflect.String {
		body, rest, err := cutLength(data)
		if err == nil {
			v.SetString(string(body))
		}
		return rest, err
	}
	n, data, err := ReadCount(data, f.elem.MinSize)
	if err != nil {
		return nil, err
	}
	if n == 0 {
		v.SetZero()
		return data, nil
	}
	v.Set(reflect.MakeSlice(f.Type, n, n))
	if f.elem.Unpadded() {
		size := n * f.elem.FixedSize
		copy(unsafe.Slice((*byte)(v.UnsafePointer()), size), data)
		return data[size:], nil
	}
	if size := f.elem.FixedSize; size >= 0 {
		first, stride := v.UnsafePointer(), f.elem.Type.Size()
		for i := range n {
			f.elem.Get(unsafe.Add(first, uintptr(i)*stride), data[i*size:])
		}
		return data[n*size:], nil
	}
	for i := range n {
		if data, err = f.elem.Load(v.Index(i).Addr().UnsafePointer(), data); err != nil {
			return nil, err
		}
	}
	return data, nil
}

// Put writes a value of fixed size into dst, which has room for FixedSize bytes.
func (c *Codec) Put(dst []byte, p unsafe.Pointer) {
	for _, f := range c.fields {
		copy(dst, unsafe.Slice((*byte)(unsafe.Add(p, f.Offset)), f.size))
		dst = dst[f.size:]
	}
}

// Get reads a value of fixed size that Put wrote.
func (c *Codec) Get(p unsafe.Pointer, data []byte) {
	for _, f := range c.fields {
		copy(unsafe.Slice((*byte)(unsafe.Add(p, f.Offset)), f.size), data)
		data = data[f.size:]
	}
}

// Move copies a value to dst, pointers included.
func (c *Codec) Move(dst, src unsafe.Pointer) {
	if c.Plain() {
		copy(unsafe.Slice((*byte)(dst), c.Type.Size()), unsafe.Slice((*byte)(src), c.Type.Size()))
		return
	}
	Value(c.Type, dst).Set(Value(c.Type, src))
}

// Clear sets the value at p to zero.
func (c *Codec) Clear(p unsafe.Pointer) {
	if c.Plain() {
		clear(unsafe.Slice((*byte)(p), c.Type.Size()))
		return
	}
	Value(c.Type, p).SetZero()
}

// PutPlain copies a plain value to zeroed memory without its padding, because the content of
// padding is arbitrary and payloads are part of the digest. padded is nil if there is no padding.
func PutPlain[T any](dst unsafe.Pointer, v *T, padded *Codec) {
	if padded == nil {
		*(*T)(dst) = *v
		return
	}
	padded.CopyFields(dst, unsafe.Pointer(v))
}

// CopyFields copies a plain value without its padding. Inlined, it would be compiled again for every
// type of payload.
//
//go:noinline
func (c *Codec) CopyFields(dst, src unsafe.Pointer) {
	for _, r := range c.fields {
		copy(unsafe.Slice((*byte)(unsafe.Add(dst, r.Offset)), r.size),
			unsafe.Slice((*byte)(unsafe.Add(src, r.Offset)), r.size))
	}
}

// Padded returns the codec of a plain type that has padding, and nil for any other type.
func Padded[T any]() *Codec {
	if c, err := New(reflect.TypeFor[T]()); err == nil && c.Plain() && !c.Unpadded() {
		return c
	}
	return nil
}

// UsePlainData is the advice for a type that cannot be encoded.
const UsePlainData = "use numbers, booleans, strings, arrays, slices and structs"
