package limits

import (
	"fmt"
	"strings"
)

// MemoryGauge returns a function that reads the memory in use and the memory limit, in bytes. The
// figures describe this process's cgroup or the machine, whichever has less memory left, and
// include swap space. Both are 0 if they are unknown.
func MemoryGauge() func() (used, limit int64) { return ownCgroup("memory").gauge() }

func (c cgroup) gauge() func() (used, limit int64) {
	swap := c.swapAllowed()
	return func() (used, limit int64) {
		used, limit = machineMemory(c.text("proc/meminfo"))
		m := c.memory()
		if m.limit == 0 {
			return used, limit
		}
		if swap > 0 {
			m.used += c.swapped()
			m.limit += swap
		}
		if limit > 0 && limit-used < m.limit-m.used {
			return used, limit
		}
		return m.used, m.limit
	}
}

// machineMemory reads the text of /proc/meminfo.
func machineMemory(meminfo string) (used, total int64) {
	if !strings.Contains(meminfo, "MemAvailable:") {
		return 0, 0
	}
	bytes := func(name string) int64 {
		var kilobytes int64
		_, rest, _ := strings.Cut(meminfo, name+":")
		_, _ = fmt.Sscan(rest, &kilobytes) // 0 if unknown
		return kilobytes << 10
	}
	total = bytes("MemTotal") + bytes("SwapTotal")
	return total - bytes("MemAvailable") - bytes("SwapFree"), total
}
