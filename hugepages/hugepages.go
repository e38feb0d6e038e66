// Package hugepages holds memory that is read at random, where the system has large pages for it.
//
// A processor keeps the places of some thousand pages at hand. With pages of 4 KiB that is less than a hundred thousand
// entities take, and each event waits until the place of its entity was looked up. Many systems give out pages of 2 MiB only
// where they are asked to (on Linux "madvise" in /sys/kernel/mm/transparent_hugepage/enabled). Nothing but speed depends
// on whether they do.
package hugepages

import "unsafe"

const (
	// size is that of a huge page on the common 64-bit systems.
	size = 2 << 20
	// least is from how many bytes on huge pages are asked for. Less stays in the cache anyway, and small runs, of which
	// there may be thousands, take no more memory than they need.
	least = 1 << 20
	// most is how many bytes are allocated at once.
	most = 1 << 20
)

// Arena hands out pieces of memory of one size that stay in use together. It allocates many side by side, since the garbage
// collector breaks up huge pages in which other memory becomes free. The zero value is ready; it is not safe for
// concurrent use.
type Arena struct {
	block      unsafe.Pointer
	used, room int // pieces of the block
	all        int
	// scarce says that the system had no huge pages at hand.
	scarce bool
}

// Next returns a piece of so many bytes. allocate returns n new ones side by side; no piece is let go before all are.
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

// Resize returns n zero values, in the memory of s if that fits them.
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

// adviseAround asks for huge pages under n bytes. What else is in the first and the last page is memory of this program too,
// which may as well be in a huge one.
func (a *Arena) adviseAround(p unsafe.Pointer, n uintptr) {
	first := uintptr(p) / size * size
	n = (uintptr(p)+n+size-1)/size*size - first
	advise(first, n)
	a.scarce = a.scarce || !collapse(first, n)
}
