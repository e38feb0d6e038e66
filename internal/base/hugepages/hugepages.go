// Package hugepages backs randomly accessed memory with huge pages, where the system has them.
//
// A processor's TLB caches the addresses of a few thousand pages. With 4 KiB pages, that covers
// fewer than a hundred thousand entities, so each event waits for an address translation. Many
// systems provide 2 MiB pages only on request (on Linux, "madvise" in
// /sys/kernel/mm/transparent_hugepage/enabled). Huge pages affect only speed.
package hugepages

import "unsafe"

const (
	// size is the size of a huge page in bytes on common 64-bit systems.
	size = 2 << 20
	// least is the size in bytes from which huge pages are requested. Less memory stays in the
	// cache anyway, and small runs, of which there may be thousands, use no more memory than they
	// need.
	least = 1 << 20
	// most limits the bytes that an Arena allocates at once.
	most = 1 << 20
)

// Arena allocates equally sized pieces of memory that share a lifetime. It allocates them in
// contiguous blocks, since the garbage collector breaks up huge pages in which other memory is
// freed. The zero value is ready to use. An Arena is not safe for concurrent use.
type Arena struct {
	block      unsafe.Pointer
	used, room int // the used and total numbers of pieces in block
	all        int
	// scarce is set once the system has had no huge pages available.
	scarce bool
}

// Next returns a piece of the given size in bytes. allocate must return n new contiguous pieces. No
// piece is freed before all are.
func (a *Arena) Next(bytes uintptr, allocate func(n int) unsafe.Pointer) unsafe.Pointer {
	if a.used == a.room {
		a.used, a.room = 0, max(1, min(a.all/16, int(most/max(bytes, 1))))
		a.block = allocate(a.room)
		if a.all += a.room; uintptr(a.all)*bytes >= least {
			a.adviseAround(a.block, uintptr(a.room)*bytes)
		}
	}
	a.used++
	return unsafe.Add(a.block, uintptr(a.used-1)*bytes)
}

// Resize returns a slice of n zero values. It reuses s if its capacity is sufficient and not much
// larger.
func Resize[T any](s []T, n int) []T {
	if n <= cap(s) && n >= cap(s)-cap(s)/8-64 {
		clear(s[:n])
		return s[:n]
	}
	s = make([]T, n, n+n/32)
	if bytes := uintptr(cap(s)) * unsafe.Sizeof(s[0]); bytes >= least {
		new(Arena).adviseAround(unsafe.Pointer(&s[0]), bytes)
	}
	return s
}

// adviseAround requests huge pages for the n bytes at p. The rest of the first and last page also
// belongs to this program, so including it does no harm.
func (a *Arena) adviseAround(p unsafe.Pointer, n uintptr) {
	first := uintptr(p) / size * size
	n = (uintptr(p)+n+size-1)/size*size - first
	advise(first, n)
	a.scarce = a.scarce || !collapse(first, n)
}

// Move appends from to a slice, and meanwhile returns the memory of from to the system, so that a
// long list is never held twice. T must have no pointers, and from must not be read afterwards.
func Move[T any](to, from []T) []T {
	each := unsafe.Sizeof(from[0])
	// Only whole pages within from are returned.
	page := (uintptr(unsafe.Pointer(unsafe.SliceData(from))) + size - 1) / size * size
	for uintptr(len(from))*each > 2*size {
		n := max(size/each, 1)
		to = append(to, from[:n]...)
		for end := uintptr(unsafe.Pointer(&from[0])) + n*each; page+size <= end; page += size {
			release(page, size)
		}
		from = from[n:]
	}
	return append(to, from...)
}
