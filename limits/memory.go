package limits

import (
	"fmt"
	"os"
	"runtime/debug"
	"runtime/metrics"
	"time"
)

const (
	// noLimit is from where on a limit is none: cgroup v1 says so with a number near the largest.
	noLimit = 1 << 62
	// fastestGrowth is how many bytes of new memory a process is taken to touch in a millisecond.
	fastestGrowth = 4 << 20
	// leastGarbage is the room for garbage that even a small process gets.
	leastGarbage = 2 << 20
	// sharersVariable tells a process among how many the room for garbage is divided.
	sharersVariable = "SIMNODE_MEMORY_SHARERS"
)

// memory is the state of the cgroup with the smallest memory limit, in bytes.
type memory struct {
	// limit is 0 if there is none.
	limit int64
	// used is what all processes of the group have that the system cannot take back: heaps, stacks and files in a tmpfs, but
	// not cached or mapped files on a disk, such as the tables of a checkpoint store.
	used int64
	// exhausted says that used is near the limit, or about to be at the rate at which it grows.
	exhausted bool
}

// memory reads the state.
func (c cgroup) memory() memory {
	limitFile, anonymous, shared := "memory.max", "anon", "shmem"
	if c.v1 {
		limitFile, anonymous, shared = "memory.limit_in_bytes", "total_rss", "total_shmem"
	}
	if len(c.dirs) == 0 {
		return memory{}
	}
	least, tightest := int64(noLimit), c.dirs[0]
	for _, dir := range c.dirs {
		if n := number(c.text(dir, limitFile)); n > 0 && n < least {
			least, tightest = n, dir
		}
	}
	stat := c.text(tightest, "memory.stat")
	if n := counter(stat, "hierarchical_memory_limit"); n > 0 { // v1 tells of groups above that are not visible
		least = min(least, n)
	}
	if least == noLimit {
		return memory{}
	}
	return memory{limit: least, used: counter(stat, anonymous) + counter(stat, shared)}
}

// Kills returns how many processes of this cgroup the system has killed for lack of memory.
func Kills() int64 { return ownCgroup("memory").kills() }

func (c cgroup) kills() int64 {
	file := "memory.events"
	if c.v1 {
		file = "memory.oom_control"
	}
	for _, dir := range c.dirs {
		if text := c.text(dir, file); text != "" { // in v2 the nearest groups may be without the controller
			return counter(text, "oom_kill")
		}
	}
	return 0
}

// OutOfMemory is the reason to give for a process of this cgroup that was killed while Kills went up.
func OutOfMemory() string { return ownCgroup("memory").outOfMemory() }

func (c cgroup) outOfMemory() string {
	if m := c.memory(); m.limit > 0 {
		return "out of memory at the limit of " + mebibytes(m.limit)
	}
	return "out of memory"
}

func mebibytes(n int64) string { return fmt.Sprintf("%d MiB", (n+1<<19)>>20) }

// SharedBy returns the entry for the environment of each of n child processes that work at the same time, so that they
// divide the free memory among them.
func SharedBy(n int) string { return fmt.Sprint(sharersVariable, "=", n) }

// KeepWithinMemory makes the garbage collector keep the cgroup below its limit for the rest of the life of the process,
// unless GOMEMLIMIT is set.
//
// Go's soft limit covers only what the Go runtime knows of. The cgroup also pays for other processes, for files in a tmpfs
// and for the unused parts of huge pages. No fixed share would fit all of these, so the soft limit follows what is free.
func KeepWithinMemory() {
	c := ownCgroup("memory")
	if os.Getenv("GOMEMLIMIT") != "" || c.memory().limit == 0 {
		return
	}
	sharers := max(number(os.Getenv(sharersVariable)), 1)
	c.watch(nil, func(m memory) { debug.SetMemoryLimit(softLimit(m, readHeap(), sharers)) })
}

// watch calls see now and, if there is a limit, from a goroutine until stop is closed: the less is free, the more often.
func (c cgroup) watch(stop <-chan struct{}, see func(memory)) {
	m := c.memory()
	if see(m); m.limit == 0 {
		return
	}
	go func() {
		for {
			select {
			case <-stop:
				return
			case <-time.After(time.Duration(min(max((m.limit-m.used)/fastestGrowth, 10), 1000)) * time.Millisecond):
			}
			m = c.memory().after(m)
			see(m)
		}
	}()
}

// after fills in exhausted. The mark is above the nine tenths at which softLimit holds a process that is well.
func (m memory) after(before memory) memory {
	m.exhausted = m.limit > 0 && m.used+2*max(m.used-before.used, 0) >= m.limit-m.limit/20
	return m
}

// heap divides the memory that counts against Go's soft limit into what the process needs and what it could give back.
type heap struct{ needed, garbage int64 }

func readHeap() heap {
	s := []metrics.Sample{
		{Name: "/memory/classes/total:bytes"}, {Name: "/memory/classes/heap/released:bytes"},
		{Name: "/memory/classes/heap/free:bytes"}, {Name: "/memory/classes/heap/objects:bytes"}, {Name: "/gc/heap/live:bytes"},
	}
	metrics.Read(s)
	value := func(i int) int64 { return int64(s[i].Value.Uint64()) }
	total, released, free, objects, live := value(0), value(1), value(2), value(3), value(4)
	garbage := free + max(objects-live, 0)
	return heap{needed: total - released - garbage, garbage: garbage}
}

// softLimit gives a process what it needs, and its share of the room for garbage below nine tenths of the limit. The last tenth
// is for the kernel, for files that are being written, and for what is allocated between two looks.
//
// Needs are not divided, so one large process among small ones gets its memory. Some room is given even if none is left:
// collecting without pause would not save the process.
func softLimit(m memory, h heap, sharers int64) int64 {
	if m.limit == 0 {
		return noLimit
	}
	free := m.limit - m.limit/10 - m.used
	return h.needed + max((h.garbage+free)/sharers, h.needed/16, leastGarbage)
}
