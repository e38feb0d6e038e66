package node_test

import (
	"fmt"
	"os"
	"strconv"
	"testing"

	"golang.org/x/sys/unix"
)

// pin binds all threads of a process to the processor with the given index among those that this
// process may use.
func pin(process, processor int) {
	var all, one unix.CPUSet
	if unix.SchedGetaffinity(0, &all) != nil {
		return
	}
	for cpu := range 1024 {
		if all.IsSet(cpu) {
			if processor--; processor < 0 {
				one.Set(cpu)
				break
			}
		}
	}
	if one.Count() == 0 {
		return // there is only one
	}
	threads, _ := os.ReadDir(fmt.Sprintf("/proc/%d/task", process))
	for _, thread := range threads {
		if id, err := strconv.Atoi(thread.Name()); err == nil {
			_ = unix.SchedSetaffinity(id, &one) // the thread may have exited
		}
	}
}

// withoutHugePages keeps the system from giving this process huge pages.
func withoutHugePages(b *testing.B) {
	if err := unix.Prctl(unix.PR_SET_THP_DISABLE, 1, 0, 0, 0); err != nil {
		b.Fatal(err)
	}
}
