//go:build (amd64 || arm64) && !purego

package prefetch

import "unsafe"

// Bytes prefetches n bytes at p.
//
//go:noescape
func Bytes(p unsafe.Pointer, n uintptr)

// Lines prefetches the cache line at each address.
//
//go:noescape
func Lines(addresses []uintptr)

// Four is Lines for four addresses, without a loop.
func Four(a, b, c, d uintptr)
