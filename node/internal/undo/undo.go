// Package undo logs how speculative events change the states of entities, and restores them in place.
package undo

import (
	"reflect"
	"unsafe"

	"github.com/simnode/simnode/internal/base/prefetch"
)

// Layout says where the values of a type point to other memory.
type Layout struct {
	size uintptr
	// links lists the strings and slices.
	links []link
}

// link is a string or a slice. Both start with a pointer.
type link struct {
	offset uintptr
	// element is nil for a string, whose bytes never change.
	element *Layout
}

// LayoutOf returns the layout of a type that consists of numbers, strings, arrays, slices and
// structs, and does not contain itself.
func LayoutOf(t reflect.Type) *Layout {
	l := &Layout{size: t.Size()}
	switch t.Kind() {
	case reflect.String:
		l.links = []link{{}}
	case reflect.Slice:
		l.links = []link{{element: LayoutOf(t.Elem())}}
	case reflect.Struct:
		for f := range t.Fields() {
			if f.Name != "_" {
				l.include(LayoutOf(f.Type), f.Offset)
			}
		}
	case reflect.Array:
		if t.Len() == 0 {
			break
		}
		element := LayoutOf(t.Elem())
		for i := 0; i < t.Len() && !element.IsFlat(); i++ {
			l.include(element, uintptr(i)*element.size)
		}
	}
	return l
}

func (l *Layout) include(part *Layout, offset uintptr) {
	for _, k := range part.links {
		l.links = append(l.links, link{offset + k.offset, k.element})
	}
}

// IsFlat reports whether a copy of a value's bytes is a complete copy.
func (l *Layout) IsFlat() bool { return len(l.links) == 0 }

// Size returns the number of bytes that Log.Save copies when it saves the value at p.
func (l *Layout) Size(p unsafe.Pointer) uintptr { return l.sizeOf(p, 1) }

func (l *Layout) sizeOf(first unsafe.Pointer, n uintptr) uintptr {
	size := n * l.size
	for _, k := range l.links {
		for i := uintptr(0); i < n && k.element != nil; i++ {
			s := (*sliceHeader)(unsafe.Add(first, i*l.size+k.offset))
			size += k.element.sizeOf(s.first, s.cap)
		}
	}
	return size
}

// Prefetch prefetches the start of each slice in the value at p, for a later Save.
func (l *Layout) Prefetch(p unsafe.Pointer) {
	const most = 256
	for _, k := range l.links {
		if k.element == nil {
			continue
		}
		if s := (*sliceHeader)(unsafe.Add(p, k.offset)); s.cap > 0 {
			prefetch.Bytes(s.first, min(s.cap*k.element.size, most))
		}
	}
}

type sliceHeader struct {
	first    unsafe.Pointer
	len, cap uintptr
}
