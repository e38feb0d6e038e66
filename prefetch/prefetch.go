// Package prefetch asks the processor to bring memory into its cache while other work goes on. Nothing but speed depends
// on whether it does, and no address is wrong.
package prefetch

import "unsafe"

// Value asks for *p.
func Value[T any](p *T) { Bytes(unsafe.Pointer(p), unsafe.Sizeof(*p)) }

// Slice asks for the elements of s.
func Slice[T any](s []T) {
	Bytes(unsafe.Pointer(unsafe.SliceData(s)), uintptr(len(s))*unsafe.Sizeof(s[0]))
}
