package undo

import (
	"bytes"
	"unsafe"
)

// Log holds the earlier contents of memory that has changed. The zero value is empty.
type Log struct {
	changed contents
	// saved holds the value of the last Save, until KeepChanges. It stays in the cache.
	saved contents
	// Copied counts the bytes that Save has copied.
	Copied uint64
}

// contents is a copy of some ranges of memory.
type contents struct {
	blocks []block
	data   []byte
	// pointers holds a copy of the pointers in data, which the garbage collector does not scan.
	pointers []pointer
}

// block is a range of memory, whose copy is contents.data[from:to].
type block struct {
	address  unsafe.Pointer
	from, to uint32
}

type pointer struct {
	address *unsafe.Pointer
	was     unsafe.Pointer
}

func (c *contents) add(address unsafe.Pointer, data []byte) {
	from := len(c.data)
	c.data = append(c.data, data...)
	c.blocks = append(c.blocks, block{address, uint32(from), uint32(len(c.data))})
}

func (c *contents) clear() {
	c.blocks = c.blocks[:0]
	c.data = c.data[:0]
	c.pointers = c.pointers[:0]
}

// Mark is a position in a log.
type Mark struct{ blocks, pointers int32 }

// Mark returns the end of the log.
func (g *Log) Mark() Mark { return Mark{int32(len(g.changed.blocks)), int32(len(g.changed.pointers))} }

// Bytes returns the size of the log, which must stay below 4 GiB.
func (g *Log) Bytes() int {
	c := &g.changed
	return len(c.data) + len(c.blocks)*int(unsafe.Sizeof(block{})) + len(c.pointers)*int(unsafe.Sizeof(pointer{}))
}

// Save copies the value at p with its slices, at any depth. A slice is copied up to its capacity,
// since a model may lengthen the slice in place. Save gives up and reports false if the value has
// more than limit bytes.
func (g *Log) Save(l *Layout, p unsafe.Pointer, limit int) bool {
	fits := g.saved.copy(l, p, 1, limit)
	g.Copied += uint64(len(g.saved.data))
	if !fits {
		g.saved.clear()
	}
	return fits
}

// copy adds n adjacent values, unless c.data would become longer than limit.
func (c *contents) copy(l *Layout, first unsafe.Pointer, n uintptr, limit int) bool {
	if len(c.data)+int(n*l.size) > limit {
		return false
	}
	c.add(first, unsafe.Slice((*byte)(first), n*l.size))
	for _, k := range l.links {
		for i := range n {
			at := unsafe.Add(first, i*l.size+k.offset)
			c.pointers = append(c.pointers, pointer{(*unsafe.Pointer)(at), *(*unsafe.Pointer)(at)})
			if k.element == nil || k.element.size == 0 {
				continue
			}
			if s := (*sliceHeader)(at); s.cap > 0 && !c.copy(k.element, s.first, s.cap, limit) {
				return false
			}
		}
	}
	return true
}

// KeepChanges adds to the log what has changed since Save. Memory that has not changed is never
// written: it may be a table that other regions are reading.
func (g *Log) KeepChanges() {
	for _, p := range g.saved.pointers {
		if *p.address != p.was {
			g.changed.pointers = append(g.changed.pointers, p)
		}
	}
	for _, b := range g.saved.blocks {
		g.changed.addChanges(b.address, g.saved.data[b.from:b.to])
	}
	g.saved.clear()
}

// piece is the size in bytes of the ranges that are compared.
const piece = 32

// addChanges adds the pieces of was that differ from the memory at an address.
func (c *contents) addChanges(address unsafe.Pointer, was []byte) {
	old, whole := unsafe.Pointer(unsafe.SliceData(was)), len(was)/piece*piece
	for at := 0; at < whole; at += piece {
		from := at
		for at < whole && differ(unsafe.Add(address, at), unsafe.Add(old, at)) {
			at += piece
		}
		if at > from {
			c.add(unsafe.Add(address, from), was[from:at])
		}
	}
	if now := unsafe.Slice((*byte)(address), len(was)); !bytes.Equal(now[whole:], was[whole:]) {
		c.add(unsafe.Add(address, whole), was[whole:])
	}
}

func differ(p, q unsafe.Pointer) bool {
	a, b := (*[piece / 8]uint64)(p), (*[piece / 8]uint64)(q)
	return (a[0]^b[0])|(a[1]^b[1])|(a[2]^b[2])|(a[3]^b[3]) != 0
}

// Restore takes back the changes between two marks, which enclose one call of KeepChanges. All later
// changes of the same value must have been taken back. The log keeps its length.
func (g *Log) Restore(from, to Mark) {
	c := &g.changed
	for _, p := range c.pointers[from.pointers:to.pointers] {
		*p.address = p.was // unlike copy, this assignment has a write barrier
	}
	for _, b := range c.blocks[from.blocks:to.blocks] {
		copy(unsafe.Slice((*byte)(b.address), b.to-b.from), c.data[b.from:b.to])
	}
}

// Clear empties the log.
func (g *Log) Clear() {
	g.changed.clear()
	g.Copied = 0
}
