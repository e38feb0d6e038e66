package limits

import (
	"fmt"
	"os"
	"runtime"
	"testing"
	"testing/synctest"
	"time"
)

func TestOOMGroupIsFoundInAnyAncestor(t *testing.T) {
	for values, want := range map[[2]string]bool{{"0", "0"}: false, {"1", "0"}: true, {"0", "1"}: true, {"", ""}: false} {
		c := findCgroup(tree(map[string]string{
			groups: "0::/a", mounts: mountV2, "sys/fs/cgroup/memory.oom.group": values[0], "sys/fs/cgroup/a/memory.oom.group": values[1],
		}), "memory")
		if c.killsWhole() != want {
			t.Errorf("%q: not %v", values, want)
		}
	}
}

func TestPressureFollowsUseAndGrowth(t *testing.T) {
	type step struct {
		used          int
		lasts         time.Duration
		filling, full bool
	}
	for swap, steps := range map[string][]step{
		"0": {{100, time.Second, false, false}, {450, 0, false, false}, {600, 0, true, false}, {600, 3 * time.Second, false, false},
			{900, 3 * time.Second, false, false}, {930, 0, true, false}, {950, time.Minute, true, true}, {100, 0, false, false}},
		"max": {{1000, time.Minute, false, false}},
	} {
		synctest.Test(t, func(t *testing.T) {
			root := tree(map[string]string{
				groups: "0::/", mounts: mountV2, "proc/meminfo": "SwapTotal:  1048576 kB", "sys/fs/cgroup/memory.swap.max": swap,
				"sys/fs/cgroup/memory.max": fmt.Sprint(1000 * mib), "sys/fs/cgroup/memory.stat": "",
			})
			stop, i, since := make(chan struct{}), 0, time.Now()
			use := func() { root["sys/fs/cgroup/memory.stat"].Data = fmt.Appendf(nil, "anon %d\n", steps[i].used*mib) }
			use()
			findCgroup(root, "memory").watchPressure(stop, 1, func(p Pressure) {
				if time.Since(since) < steps[i].lasts {
					return
				}
				if p.Filling != steps[i].filling || p.Full != steps[i].full {
					t.Errorf("swap %s, step %d: %+v", swap, i, p)
				}
				if i, since = i+1, time.Now(); i == len(steps) {
					close(stop)
					return
				}
				use()
			})
		})
	}
}

func TestResidentGrowsWithTouchedMemory(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("needs /proc")
	}
	block := make([]byte, 32*mib)
	for i := range block {
		block[i] = 1
	}
	if n := Resident(os.Getpid()); n < 32*mib || Resident(-1) != 0 {
		t.Error(n)
	}
	runtime.KeepAlive(block)
}

func TestSwapIsLimitedInV1(t *testing.T) {
	for _, c := range []struct {
		file, text string
		want       int64
	}{
		{"g/a/memory.memsw.limit_in_bytes", "1000", 1000},
		{"g/memory.memsw.limit_in_bytes", "1500", 1500},
		{"g/a/memory.stat", "hierarchical_memsw_limit 1200", 1200},
		{"g/a/memory.swappiness", "0", 1000},
		{"g/a/memory.memsw.limit_in_bytes", "9223372036854771712", 1000 + 4096},
	} {
		root := tree(map[string]string{
			groups: "4:memory:/a", mounts: "1 1 0:1 / /g rw - cgroup cgroup rw,memory",
			"proc/meminfo": "SwapTotal: 4 kB", "g/a/memory.limit_in_bytes": "1000", c.file: c.text,
		})
		if _, got := findCgroup(root, "memory").gauge()(); got != c.want {
			t.Errorf("%s with %s: got the limit %d, want %d", c.file, c.text, got, c.want)
		}
	}
}

func TestGroupIsThrottledIfHighIsBelowMax(t *testing.T) {
	for high, want := range map[string]bool{"500": true, "1000": false, "max": false} {
		root := tree(map[string]string{
			groups: "0::/", mounts: mountV2,
			"sys/fs/cgroup/memory.max": "1000", "sys/fs/cgroup/memory.high": high,
		})
		if got := findCgroup(root, "memory").throttles(); got != want {
			t.Errorf("memory.high %s: got %v, want %v", high, got, want)
		}
	}
}
