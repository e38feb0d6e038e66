// Package prefetch asks the processor to load memory into its cache while other work continues.
// Prefetching affects only speed, and any address is safe.
package prefetch

import "unsafe"

// Value prefetches *p.
func Value[T any](p *T) { Bytes(unsafe.Pointer(p), unsafe.Sizeof(*p)) }

// Slice prefetches the elements of s.
func Slice[T any](s []T) {
	Bytes(unsafe.Pointer(unsafe.SliceData(s)), uintptr(len(s))*unsafe.Sizeof(s[0]))
}
