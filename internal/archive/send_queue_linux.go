//go:build !nocloud

package archive

import "golang.org/x/sys/unix"

// sendQueue returns the bytes that a socket holds for sending, or 0 after an error.
func sendQueue(socket uintptr) int {
	n, _ := unix.IoctlGetUint32(int(socket), unix.SIOCOUTQ)
	return int(n)
}
