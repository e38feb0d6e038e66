package limits

import (
	"math"
	"os"
	"runtime"
	"testing"
	"testing/fstest"

	"github.com/simnode/simnode/internal/base/bytesize"
)

const mib = 1 << 20

func tree(files map[string]string) fstest.MapFS {
	root := fstest.MapFS{}
	for name, text := range files {
		root[name] = &fstest.MapFile{Data: []byte(text + "\n")}
	}
	return root
}

const (
	groups  = "proc/self/cgroup"
	mounts  = "proc/self/mountinfo"
	mountV2 = "30 23 0:26 / /sys/fs/cgroup rw shared:4 - cgroup2 cgroup2 rw,nsdelegate"
	many    = math.MaxInt32
)

var machines = []struct {
	name       string
	files      map[string]string
	memory     memory
	processors int
	kills      int64
}{
	{name: "no cgroups", processors: many},
	{name: "v2 in a namespace", memory: memory{limit: 256 * mib, used: 120}, processors: 1, kills: 2, files: map[string]string{
		groups: "0::/", mounts: mountV2,
		"sys/fs/cgroup/memory.max":    "268435456",
		"sys/fs/cgroup/memory.stat":   "anon_thp 7\nanon 100\nfile 5000\nshmem 20",
		"sys/fs/cgroup/memory.events": "oom 5\noom_kill 2",
		"sys/fs/cgroup/cpu.max":       "50000 100000",
	}},
	{name: "v2 with the limits above", memory: memory{limit: mib, used: 300}, processors: 2, kills: 1, files: map[string]string{
		groups: "0::/a/b:c/d", mounts: mountV2,
		"sys/fs/cgroup/a/memory.max":        "1048576",
		"sys/fs/cgroup/a/memory.stat":       "anon 300",
		"sys/fs/cgroup/a/cpu.max":           "250000 100000",
		"sys/fs/cgroup/a/b:c/memory.max":    "2097152",
		"sys/fs/cgroup/a/b:c/memory.stat":   "anon 100",
		"sys/fs/cgroup/a/b:c/memory.events": "oom_kill 1",
		"sys/fs/cgroup/a/b:c/cpu.max":       "400000 100000",
	}},
	{name: "v2 with memory.high", memory: memory{limit: mib}, processors: many, files: map[string]string{
		groups: "0::/", mounts: mountV2,
		"sys/fs/cgroup/memory.max":  "max",
		"sys/fs/cgroup/memory.high": "1048576",
	}},
	{name: "v2 in a full parent", memory: memory{limit: 150, used: 100}, processors: many, files: map[string]string{
		groups: "0::/a", mounts: mountV2,
		"sys/fs/cgroup/memory.max":    "2000",
		"sys/fs/cgroup/memory.stat":   "anon 1950",
		"sys/fs/cgroup/a/memory.max":  "1000",
		"sys/fs/cgroup/a/memory.stat": "anon 100",
	}},
	{name: "v2 without limits", processors: many, files: map[string]string{
		groups: "0::/a", mounts: mountV2, "sys/fs/cgroup/a/memory.max": "max", "sys/fs/cgroup/a/cpu.max": "max 100000",
	}},
	{name: "outside the namespace", processors: many, files: map[string]string{
		groups: "0::/../other", mounts: mountV2, "sys/fs/cgroup/memory.max": "1048576",
	}},
	{name: "v1 in a container", memory: memory{limit: 2 * mib, used: 120}, processors: 3, kills: 4, files: map[string]string{
		groups: "4:memory:/pod/c\n3:cpuset:/x\n2:cpu,cpuacct:/pod/c\n0::/",
		mounts: mountV2 + `
1 1 0:1 /pod/c /my\040groups/memory ro - cgroup cgroup rw,memory
1 1 0:1 /po /other ro - cgroup cgroup rw,memory
1 1 0:2 /pod/c /cpu ro - cgroup cgroup rw,cpu,cpuacct
1 1 0:3 / /cpuset ro - cgroup cgroup rw,cpuset`,
		"my groups/memory/memory.limit_in_bytes": "9223372036854771712",
		"my groups/memory/memory.stat":           "rss 1\nhierarchical_memory_limit 2097152\ntotal_rss 100\ntotal_shmem 20",
		"my groups/memory/memory.oom_control":    "oom_kill_disable 0\noom_kill 4",
		"cpu/cpu.cfs_quota_us":                   "300000",
		"cpu/cpu.cfs_period_us":                  "100000",
	}},
	{name: "v1 without limits", processors: many, files: map[string]string{
		groups: "4:cpu,memory:/a", mounts: "1 1 0:1 / /g rw - cgroup cgroup rw,cpu,memory",
		"g/a/memory.limit_in_bytes": "9223372036854771712",
		"g/a/memory.stat":           "hierarchical_memory_limit 9223372036854771712",
		"g/a/cpu.cfs_quota_us":      "-1",
		"g/a/cpu.cfs_period_us":     "100000",
	}},
	{name: "nonsense", processors: many, files: map[string]string{
		groups: ":\n0::/", mounts: " - \n1 2 - cgroup2\n" + mountV2, "sys/fs/cgroup/memory.max": "", "sys/fs/cgroup/cpu.max": "5 0",
	}},
}

func TestLimitsAreFound(t *testing.T) {
	for _, m := range machines {
		t.Run(m.name, func(t *testing.T) {
			root := tree(m.files)
			c := findCgroup(root, "memory")
			if got := c.memory(); got != m.memory || c.kills() != m.kills {
				t.Errorf("memory %+v with %d kills, want %+v with %d", got, c.kills(), m.memory, m.kills)
			}
			c = findCgroup(root, "cpu")
			if got := c.processors(""); got != m.processors {
				t.Errorf("%d processors, want %d", got, m.processors)
			}
			if got := c.processors("8"); got != many {
				t.Errorf("%d processors in spite of GOMAXPROCS", got)
			}
		})
	}
}

// Processes that all fill their soft limits at the same time stay below the limit together, and
// each has room for garbage.
func TestProcessesShareTheLimit(t *testing.T) {
	const limit, files = 1000 * mib, 100 * mib
	for _, needs := range [][]int64{{600}, {300, 300}, {500, 20, 20, 20}} {
		heaps := make([]heap, len(needs))
		for i, n := range needs {
			heaps[i].needed = n * mib
		}
		for round := range 20 {
			m := memory{limit: limit, used: files}
			for _, h := range heaps {
				m.used += h.needed + h.garbage
			}
			if m.used > limit*9/10 {
				t.Fatalf("needs %v: %s are used", needs, bytesize.MiB(m.used))
			}
			for i, h := range heaps {
				heaps[i].garbage = softLimit(m, h, int64(len(heaps))) - h.needed
				if round > 10 && heaps[i].garbage < 30*mib {
					t.Fatalf("needs %v: process %d has %s for garbage", needs, i, bytesize.MiB(heaps[i].garbage))
				}
			}
		}
	}
}

func TestAFullCgroupLeavesSomeRoom(t *testing.T) {
	if got := softLimit(memory{limit: 1000 * mib, used: 990 * mib}, heap{needed: 160 * mib}, 1); got != 170*mib {
		t.Errorf("the soft limit is %s", bytesize.MiB(got))
	}
}

func TestReadHeapCountsLiveMemoryAsNeeded(t *testing.T) {
	kept := make([]byte, 32*mib)
	runtime.GC()
	if h := readHeap(); h.needed < 32*mib || h.garbage < 0 {
		t.Errorf("%+v", h)
	}
	runtime.KeepAlive(kept)
}

func read(t *testing.T, name string) string {
	t.Helper()
	data, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}
