//go:build !purego

package strip

import "unsafe"

// Count counts the wanted cells of a strip among those whose byte in chosen is 1 rather than 0. It
// uses SSE2, which every amd64 has.
//
//go:noescape
func Count(values, tags, chosen unsafe.Pointer, width, height int, w Wanted) int
