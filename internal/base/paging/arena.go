package paging

import (
	"reflect"
	"unsafe"
)

// mostAtOnce limits the bytes that an Arena takes at once, unless one piece is larger.
const mostAtOnce = 32 << 20

// CanHold reports whether values of a type can be paged. They must have no pointers, strings or
// slices, since the garbage collector does not look into a file.
func CanHold(t reflect.Type) bool {
	switch t.Kind() {
	case reflect.Array:
		return t.Len() == 0 || CanHold(t.Elem())
	case reflect.Struct:
		for i := range t.NumField() {
			if !CanHold(t.Field(i).Type) {
				return false
			}
		}
		return true
	}
	return t.Kind() >= reflect.Bool && t.Kind() <= reflect.Complex128
}

// Arena hands out equally sized pieces of a file. They stay valid while the arena, or one that
// shares them, is reachable: a pointer into a piece does not keep it. The zero value is ready to
// use. An Arena is not safe for concurrent use.
type Arena struct {
	// newest leads to all earlier blocks.
	newest *block
	// rest is the unused part of that block.
	rest []byte
	// bytes is the size of all pieces that were asked for.
	bytes int
}

// block stands for a range of the file, which is freed once the block is unreachable.
type block struct {
	earlier *block
	// joined is set in a block without a range, which only keeps those of other arenas.
	joined []*block
}

// Join is like Share, but keeps the pieces of several arenas valid.
func Join(arenas []Arena) Arena {
	b := new(block)
	for _, a := range arenas {
		if a.newest != nil {
			b.joined = append(b.joined, a.newest)
		}
	}
	if b.joined == nil {
		return Arena{}
	}
	return Arena{newest: b}
}

// Share returns an arena that keeps the pieces of a valid, and takes further ones of its own.
func (a *Arena) Share() Arena { return Arena{newest: a.newest} }

// Next returns a piece of zero bytes. It returns nil if the piece belongs on the heap: if f is nil
// or cannot grow, or while the arena is small.
func (a *Arena) Next(f *File, size uintptr) unsafe.Pointer {
	n := int(size)
	if f == nil || n == 0 {
		return nil
	}
	if a.bytes += n; a.bytes <= smallStore && !f.trial.All {
		return nil
	}
	if len(a.rest) < n {
		b := &block{earlier: a.newest}
		pieces := max(min(a.bytes/8, mostAtOnce)/n, 1)
		if a.rest = f.take(b, pieces*n); a.rest == nil {
			return nil
		}
		a.newest = b
	}
	piece := unsafe.Pointer(&a.rest[0])
	a.rest = a.rest[n:]
	prepare(uintptr(piece), size)
	return piece
}
