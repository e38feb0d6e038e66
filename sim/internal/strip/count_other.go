//go:build !amd64 || purego

package strip

import "unsafe"

// Count counts the wanted cells of a strip among those whose byte in chosen is 1 rather than 0.
func Count(values, tags, chosen unsafe.Pointer, width, height int, w Wanted) int {
	return countPlain(values, tags, chosen, width, height, w)
}
