package hugepages

import (
	"bytes"
	"os"

	"golang.org/x/sys/unix"
)

// advise requests huge pages. Errors are ignored, since the memory also works with small pages.
func advise(address, n uintptr) {
	_, _, _ = unix.Syscall(unix.SYS_MADVISE, address, n, unix.MADV_HUGEPAGE)
}

// collapse converts memory that already has small pages to huge pages immediately; the kernel would
// take minutes to do so itself. It reports whether further calls are worthwhile, since a failed
// search for a huge page is slow.
func collapse(address, n uintptr) bool {
	setting, err := os.ReadFile("/sys/kernel/mm/transparent_hugepage/enabled")
	// MADV_COLLAPSE ignores this setting.
	if err != nil || bytes.Contains(setting, []byte("[never]")) {
		return false
	}
	_, _, errno := unix.Syscall(unix.SYS_MADVISE, address, n, unix.MADV_COLLAPSE)
	return errno != unix.ENOMEM
}

// release gives up pages, which then read as zero. After an error they only stay in use.
func release(address, n uintptr) {
	_, _, _ = unix.Syscall(unix.SYS_MADVISE, address, n, unix.MADV_DONTNEED)
}
