//go:build (amd64 || arm64) && !purego

package prefetch

import "unsafe"

// Bytes asks for n bytes at p.
//
//go:noescape
func Bytes(p unsafe.Pointer, n uintptr)

// Lines asks for the cache line at each address.
//
//go:noescape
func Lines(addresses []uintptr)
