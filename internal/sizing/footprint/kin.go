package footprint

import (
	"fmt"
	"os"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/base/limits"
)

// heldByKin returns the bytes that this process's parent and the parent's other children hold, if
// the parent runs the same program. The workers of a sweep are such kin, and so are local nodes.
// It returns 0 on a system without /proc.
func heldByKin() (bytes int64) {
	parent := os.Getppid()
	own, _ := os.Stat("/proc/self/exe")
	parents, _ := os.Stat(fmt.Sprintf("/proc/%d/exe", parent))
	if !os.SameFile(own, parents) {
		return 0
	}
	entries, _ := os.ReadDir("/proc")
	for _, entry := range entries {
		pid, err := strconv.Atoi(entry.Name())
		if err == nil && pid != os.Getpid() && (pid == parent || parentOf(pid) == parent) {
			bytes += limits.Resident(pid)
		}
	}
	return bytes
}

// parentOf returns 0 for a process that has ended.
func parentOf(pid int) (parent int) {
	status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	_, rest, _ := strings.Cut(string(status), "\nPPid:")
	_, _ = fmt.Sscan(rest, &parent)
	return parent
}
