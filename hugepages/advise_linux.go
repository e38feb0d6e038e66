package hugepages

import (
	"bytes"
	"os"
	"sync"
	"sync/atomic"

	"golang.org/x/sys/unix"
)

// advise asks for huge pages. An error changes nothing: the memory is good with small ones.
func advise(address, n uintptr) {
	_, _, _ = unix.Syscall(unix.SYS_MADVISE, address, n, unix.MADV_HUGEPAGE)
	// Memory that was used before has its small pages already, and the system would take minutes to come round to them.
	if allowed() && !scarce.Load() {
		if _, _, err := unix.Syscall(unix.SYS_MADVISE, address, n, unix.MADV_COLLAPSE); err == unix.ENOMEM {
			scarce.Store(true)
		}
	}
}

// scarce says that the system has looked for a huge page in vain, which takes long.
var scarce atomic.Bool

// allowed reports whether huge pages are switched on: MADV_COLLAPSE does not ask.
var allowed = sync.OnceValue(func() bool {
	setting, err := os.ReadFile("/sys/kernel/mm/transparent_hugepage/enabled")
	return err == nil && !bytes.Contains(setting, []byte("[never]"))
})
