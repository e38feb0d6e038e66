package limits

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/base/wait"
)

const (
	// growthWindow is the least time over which the growth of a cgroup is measured.
	growthWindow = time.Second
	// minPressurePause is the time between two samples of a cgroup that is nearly full.
	minPressurePause = 2 * time.Millisecond
)

// Pressure is how near a cgroup is to an out-of-memory kill.
type Pressure struct {
	// Used is the memory that the system cannot reclaim, in bytes, including what it has swapped.
	Used int64
	// Limit is the value of Used at which the system kills or throttles.
	Limit int64
	// Full is set if Used is within a twentieth of Limit, which a process that has room for its
	// live data never reaches; see KeepWithinMemory.
	Full bool
	// Filling is set if the cgroup is full, or is half full and will be full within seconds at its
	// current rate of growth.
	Filling bool
}

// Memory returns the memory limit of this process's cgroup in bytes, or 0 if there is none.
func Memory() int64 {
	limit, _ := ownCgroup("memory").smallestLimit()
	return limit
}

// Throttles reports whether the system answers a lack of memory by slowing this cgroup almost to a
// halt instead of killing a process, as it does above memory.high.
func Throttles() bool { return ownCgroup("memory").throttles() }

func (c cgroup) throttles() bool {
	limit, tightest := c.smallestLimit()
	return !c.v1 && limit > 0 && limit < c.limitIn(c.dirs[tightest], "memory.max")
}

// KillsWholeGroup reports whether the system answers a lack of memory by killing all processes of
// this cgroup instead of the largest. Kubernetes asks for that on cgroup v2.
func KillsWholeGroup() bool { return ownCgroup("memory").killsWhole() }

func (c cgroup) killsWhole() bool {
	return slices.ContainsFunc(c.dirs, func(dir string) bool { return number(c.text(dir, "memory.oom.group")) == 1 })
}

// WatchPressure calls see with samples of this process's cgroup until stop is closed. It samples
// often enough for the given number of processes that grow at once, and returns immediately if
// there is no memory limit. The time that see takes does not count as time without growth.
func WatchPressure(stop <-chan struct{}, processes int, see func(Pressure)) {
	ownCgroup("memory").watchPressure(stop, int64(min(max(processes, 1), Processors())), see)
}

func (c cgroup) watchPressure(stop <-chan struct{}, processes int64, see func(Pressure)) {
	swap := c.swapAllowed()
	// The lowest use in the current window and in the one before.
	low := int64(noLimit)
	lowBefore := int64(noLimit)
	age := time.Duration(0)
	for {
		m := c.memory()
		if m.limit == 0 {
			return
		}
		p := Pressure{Used: m.used, Limit: m.limit + swap}
		if swap > 0 {
			p.Used += c.swapped()
		}
		low = min(low, p.Used)
		if age >= growthWindow {
			lowBefore = low
			low = p.Used
			age = 0
		}
		room := p.Limit - p.Limit/20 - p.Used
		p.Full = room <= 0
		p.Filling = p.Used >= p.Limit/2 && room <= 2*(p.Used-min(low, lowBefore))
		see(p)
		pause := min(max(time.Duration(room/fastestGrowth/processes), minPressurePause/time.Millisecond), 1000) * time.Millisecond
		if wait.Within(context.Background(), pause, stop) {
			return
		}
		age += pause
	}
}

// swapAllowed returns the most that the cgroup can have in swap space, in bytes.
func (c cgroup) swapAllowed() (most int64) {
	_, total, _ := strings.Cut(c.text("proc/meminfo"), "SwapTotal:")
	_, _ = fmt.Sscan(total, &most) // 0 if unknown
	most <<= 10
	if c.v1 {
		return min(most, c.swapAllowedV1())
	}
	for _, dir := range c.dirs {
		if text := strings.TrimSpace(c.text(dir, "memory.swap.max")); text != "" && text != "max" {
			most = min(most, number(text))
		}
	}
	return most
}

// swapAllowedV1 derives the limit on swap space from memsw, the limit on memory and swap together.
func (c cgroup) swapAllowedV1() int64 {
	limit, tightest := c.smallestLimit()
	if limit == 0 || strings.TrimSpace(c.text(c.dirs[0], "memory.swappiness")) == "0" {
		return 0
	}
	stat := c.text(c.dirs[tightest], "memory.stat")
	both := cmp.Or(counter(stat, "hierarchical_memsw_limit"), noLimit)
	for _, dir := range c.dirs {
		both = min(both, c.limitIn(dir, "memory.memsw.limit_in_bytes"))
	}
	return max(both-limit, 0)
}

func (c cgroup) swapped() int64 {
	if c.v1 {
		return counter(c.text(c.dirs[0], "memory.stat"), "total_swap")
	}
	return number(c.text(c.dirs[0], "memory.swap.current"))
}

// Resident returns the bytes of memory that a process holds apart from mapped files, or 0 if that
// is unknown.
func Resident(pid int) int64 {
	data, _ := os.ReadFile(fmt.Sprintf("/proc/%d/statm", pid))
	var size, resident, shared int64
	_, _ = fmt.Sscan(string(data), &size, &resident, &shared)
	return (resident - shared) * int64(os.Getpagesize())
}
