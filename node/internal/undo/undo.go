// Package undo saves the states of entities before speculative events, and restores them in place.
package undo

import (
	"bytes"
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

// Log holds earlier contents of memory. The zero value is empty.
type Log struct {
	blocks []block
	data   []byte
	// pointers holds a copy of each pointer in data, since the garbage collector does not scan
	// data.
	pointers []pointer
}

// block is a saved range of memory. data and pointers are the indices at which the block's entries
// begin in Log.data and Log.pointers.
type block struct {
	address        unsafe.Pointer
	data, pointers int
}

type pointer struct {
	address *unsafe.Pointer
	was     unsafe.Pointer
}

type sliceHeader struct {
	first    unsafe.Pointer
	len, cap uintptr
}

// Mark returns a position for Restore.
func (g *Log) Mark() int { return len(g.blocks) }

// Bytes returns the size of the log.
func (g *Log) Bytes() int {
	return len(g.data) + len(g.blocks)*int(unsafe.Sizeof(block{})) + len(g.pointers)*int(unsafe.Sizeof(pointer{}))
}

// Save saves the value at p with its slices, at any depth. A slice is saved up to its capacity,
// since a model may lengthen the slice in place.
//
// Save gives up and reports false if the value has more than limit bytes. The value must then not
// change, or not be restored.
func (g *Log) Save(l *Layout, p unsafe.Pointer, limit int) bool {
	return g.save(l, p, 1, len(g.data)+limit)
}

// save saves n adjacent values, unless g.data would become longer than end.
func (g *Log) save(l *Layout, first unsafe.Pointer, n uintptr, end int) bool {
	if len(g.data)+int(n*l.size) > end {
		return false
	}
	g.blocks = append(g.blocks, block{first, len(g.data), len(g.pointers)})
	g.data = append(g.data, unsafe.Slice((*byte)(first), n*l.size)...)
	for _, k := range l.links {
		for i := range n {
			address := (*unsafe.Pointer)(unsafe.Add(first, i*l.size+k.offset))
			g.pointers = append(g.pointers, pointer{address, *address})
		}
	}
	for _, k := range l.links {
		if k.element == nil || k.element.size == 0 {
			continue
		}
		for i := range n {
			s := (*sliceHeader)(unsafe.Add(first, i*l.size+k.offset))
			if s.cap > 0 && !g.save(k.element, s.first, s.cap, end) {
				return false
			}
		}
	}
	return true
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

// Restore restores the memory that was saved between two marks. The log keeps its length.
func (g *Log) Restore(from, to int) {
	data, pointers := g.data, g.pointers
	if to < len(g.blocks) {
		data, pointers = data[:g.blocks[to].data], pointers[:g.blocks[to].pointers]
	}
	for i := to - 1; i >= from; i-- {
		b := g.blocks[i]
		was := data[b.data:]
		// Unchanged memory is not written: it may be a table that other regions are reading.
		if now := unsafe.Slice((*byte)(b.address), len(was)); !bytes.Equal(now, was) {
			for _, p := range pointers[b.pointers:] {
				*p.address = p.was // unlike copy, this assignment has a write barrier
			}
			copy(now, was)
		}
		data, pointers = data[:b.data], pointers[:b.pointers]
	}
}

// Clear empties the log.
func (g *Log) Clear() {
	g.blocks = g.blocks[:0]
	g.data = g.data[:0]
	g.pointers = g.pointers[:0]
}
