package hugepages

import (
	"bytes"
	"os"

	"golang.org/x/sys/unix"
)

// advise asks for huge pages. An error changes nothing: the memory is good with small ones.
func advise(address, n uintptr) {
	_, _, _ = unix.Syscall(unix.SYS_MADVISE, address, n, unix.MADV_HUGEPAGE)
}

// collapse gives memory that has small pages already its huge ones at once: the system would take minutes to come round to
// it. It reports whether more is worth asking for, since looking for a huge page in vain takes long.
func collapse(address, n uintptr) bool {
	setting, err := os.ReadFile("/sys/kernel/mm/transparent_hugepage/enabled")
	if err != nil || bytes.Contains(setting, []byte("[never]")) { // MADV_COLLAPSE does not ask
		return false
	}
	_, _, errno := unix.Syscall(unix.SYS_MADVISE, address, n, unix.MADV_COLLAPSE)
	return errno != unix.ENOMEM
}
