//go:build !(amd64 || arm64) || purego

package prefetch

import "unsafe"

// Bytes does nothing on this processor.
func Bytes(unsafe.Pointer, uintptr) {}

// Lines does nothing on this processor.
func Lines([]uintptr) {}

// Four does nothing on this processor.
func Four(a, b, c, d uintptr) {}
