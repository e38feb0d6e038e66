package limits

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"runtime/debug"
	"runtime/metrics"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/base/bytesize"
	"github.com/simnode/simnode/internal/base/paging"
	"github.com/simnode/simnode/internal/base/wait"
)

const (
	// noLimit is the value from which a limit counts as absent. cgroup v1 represents no limit by a
	// number near the maximum.
	noLimit = 1 << 62
	// fastestGrowth is the assumed maximum growth of a process, in bytes per millisecond.
	fastestGrowth = 4 << 20
	// minGarbage is the minimum room for garbage, in bytes, even for a small process.
	minGarbage = 2 << 20
	// pagedGarbage is the room for garbage, in bytes, that even a small process takes from its pages.
	pagedGarbage = 8 << 20
	// pagingCheck is the time between two checks whether the process pages.
	pagingCheck = 500 * time.Millisecond
	// sharersVariable is the environment variable with the number of processes that share the room
	// for garbage.
	sharersVariable = "SIMNODE_MEMORY_SHARERS"
)

// memory is the state of the cgroup with the smallest memory limit, in bytes.
type memory struct {
	// limit is 0 if there is none. It is less than the group's own limit if other groups have
	// filled a parent.
	limit int64
	// used is the memory of all the group's processes that the system cannot reclaim. It includes
	// heaps, stacks and files in a tmpfs, but not cached or mapped files on a disk, such as the
	// tables of a checkpoint store.
	used int64
	// mapped is the memory of mapped files on a disk, which is not a part of used.
	mapped int64
	// exhausted is set if used is near the limit, or soon will be at its current rate of growth.
	exhausted bool
}

// memory reads the current state of the memory controller.
func (c cgroup) memory() memory {
	limit, tightest := c.smallestLimit()
	if limit == 0 {
		return memory{}
	}
	m := memory{limit: limit}
	m.used, m.mapped = c.usedBy(c.dirs[tightest])
	for _, parent := range c.dirs[tightest+1:] {
		if most := c.limitOf(parent); most < noLimit {
			used, _ := c.usedBy(parent)
			free := max(most-used, 1)
			m.limit = min(m.limit, m.used+free)
		}
	}
	return m
}

// smallestLimit returns the smallest memory limit, or 0, and the index of its group in c.dirs.
func (c cgroup) smallestLimit() (limit int64, tightest int) {
	limit = noLimit
	for i, dir := range c.dirs {
		if n := c.limitOf(dir); n < limit {
			limit = n
			tightest = i
		}
	}
	if c.v1 && len(c.dirs) > 0 {
		// This counter includes the limits of ancestors that are not visible.
		stat := c.text(c.dirs[tightest], "memory.stat")
		limit = min(limit, cmp.Or(counter(stat, "hierarchical_memory_limit"), noLimit))
	}
	if limit == noLimit {
		return 0, 0
	}
	return limit, tightest
}

// limitOf returns the memory limit of one group, or noLimit. Above memory.high the system kills
// nothing, but slows the group almost to a halt, so that is a limit too.
func (c cgroup) limitOf(dir string) int64 {
	if c.v1 {
		return c.limitIn(dir, "memory.limit_in_bytes")
	}
	return min(c.limitIn(dir, "memory.max"), c.limitIn(dir, "memory.high"))
}

// limitIn returns the limit in a file, or noLimit.
func (c cgroup) limitIn(dir, file string) int64 {
	return min(cmp.Or(number(c.text(dir, file)), noLimit), noLimit)
}

// usedBy returns the memory of a group that the system cannot reclaim, and that of its mapped
// files on a disk. The system's counter of mapped files includes those in a tmpfs.
func (c cgroup) usedBy(dir string) (used, mapped int64) {
	stat := c.text(dir, "memory.stat")
	prefix, anonymous := "", "anon"
	files := "file_mapped"
	if c.v1 {
		prefix, anonymous = "total_", "rss"
		files = "mapped_file"
	}
	inTmpfs := counter(stat, prefix+"shmem")
	return counter(stat, prefix+anonymous) + inTmpfs, max(counter(stat, prefix+files)-inTmpfs, 0)
}

// Kills returns how many processes of this cgroup the system has killed for lack of memory.
func Kills() int64 { return ownCgroup("memory").kills() }

func (c cgroup) kills() int64 {
	file := "memory.events"
	if c.v1 {
		file = "memory.oom_control"
	}
	for _, dir := range c.dirs {
		// in v2, the nearest groups may lack the controller
		if text := c.text(dir, file); text != "" {
			return counter(text, "oom_kill")
		}
	}
	return 0
}

// OutOfMemory returns the reason to report for a process of this cgroup that was killed while Kills
// increased.
func OutOfMemory() string { return ownCgroup("memory").outOfMemory() }

func (c cgroup) outOfMemory() string {
	if m := c.memory(); m.limit > 0 {
		return "out of memory at the limit of " + bytesize.MiB(m.limit)
	}
	return "out of memory"
}

// SharedBy returns the environment entry for each of n concurrent child processes, which makes them
// divide the free memory among themselves.
func SharedBy(n int) string { return fmt.Sprint(sharersVariable, "=", n) }

// KeepWithinMemory makes the garbage collector keep the cgroup below its memory limit for the rest
// of the process's life, unless GOMEMLIMIT is set.
//
// Go's soft limit covers only the memory that the Go runtime knows about. The cgroup is also
// charged for other processes, for files in a tmpfs and for the unused parts of huge pages. No
// fixed share would suit all of these, so the soft limit is adjusted to the free memory.
func KeepWithinMemory() {
	c := ownCgroup("memory")
	if os.Getenv("GOMEMLIMIT") != "" || c.memory().limit == 0 {
		return
	}
	sharers := max(number(os.Getenv(sharersVariable)), 1)
	pages, checked := false, time.Time{}
	c.watch(nil, func(m memory) {
		if time.Since(checked) >= pagingCheck {
			pages, checked = c.pages(), time.Now()
		}
		limit := softLimit
		if pages {
			limit = softLimitWithPages
		}
		debug.SetMemoryLimit(limit(m, readHeap(), sharers))
	})
}

// pages reports whether this process has mapped a paging file.
func (c cgroup) pages() bool { return strings.Contains(c.text("proc/self/maps"), paging.FilePrefix) }

// watch calls see once and, if there is a limit, keeps calling it from a goroutine until stop is
// closed. The less memory is free, the shorter the interval.
func (c cgroup) watch(stop <-chan struct{}, see func(memory)) {
	m := c.memory()
	if see(m); m.limit == 0 {
		return
	}
	go func() {
		pause := func() time.Duration {
			return time.Duration(min(max((m.limit-m.used)/fastestGrowth, 10), 1000)) * time.Millisecond
		}
		for !wait.Within(context.Background(), pause(), stop) {
			m = c.memory().after(m)
			see(m)
		}
	}()
}

// after returns m with exhausted computed from the previous sample. The threshold is above the nine
// tenths of the limit at which softLimit keeps a healthy process.
func (m memory) after(before memory) memory {
	m.exhausted = m.limit > 0 && m.used+2*max(m.used-before.used, 0) >= m.limit-m.limit/20
	return m
}

// heap divides the memory that counts against Go's soft limit into the bytes that the process needs
// and those that it could release.
type heap struct{ needed, garbage int64 }

func readHeap() heap {
	s := []metrics.Sample{
		{Name: "/memory/classes/total:bytes"}, {Name: "/memory/classes/heap/released:bytes"},
		{Name: "/memory/classes/heap/free:bytes"}, {Name: "/memory/classes/heap/objects:bytes"}, {Name: "/gc/heap/live:bytes"},
	}
	metrics.Read(s)
	value := func(i int) int64 { return int64(s[i].Value.Uint64()) }
	total := value(0)
	released := value(1)
	free := value(2)
	objects := value(3)
	live := value(4)
	garbage := free + max(objects-live, 0)
	return heap{needed: total - released - garbage, garbage: garbage}
}

// softLimit returns the memory that a process needs, plus its share of the room for garbage below
// nine tenths of the limit. The last tenth is for the kernel, for files that are being written, and
// for allocations between two samples.
//
// Needed memory is not divided, so one large process among small ones gets what it needs. Some room
// is granted even if none is left, because collecting continuously would not save the process.
func softLimit(m memory, h heap, sharers int64) int64 {
	if m.limit == 0 {
		return noLimit
	}
	free := m.limit - m.limit/10 - m.used
	return h.needed + max((h.garbage+free)/sharers, h.needed/16, minGarbage)
}

// softLimitWithPages is the limit of a process that pages. The system would evict states to make
// room for garbage, and reading them back costs more than a collection. So mapped pages count as
// used, but they fill any limit, and must leave enough room to keep collections from being frequent.
func softLimitWithPages(m memory, h heap, sharers int64) int64 {
	most := softLimit(m, h, sharers)
	m.used += m.mapped
	return min(max(softLimit(m, h, sharers), h.needed+max(h.needed/8, pagedGarbage)), most)
}
