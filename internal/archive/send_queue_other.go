//go:build !nocloud && !linux && !darwin

package archive

// sendQueue returns 0, which stands for an unknown number of bytes.
func sendQueue(uintptr) int { return 0 }
