package limits

import "testing"

func TestGaugeReadsWhatHasLessLeft(t *testing.T) {
	for limit, want := range map[string][2]int64{"max": {600, 1000}, "209715200": {100, 200}, "838860800": {600, 1000}} {
		root := tree(map[string]string{
			groups: "0::/", mounts: mountV2,
			"proc/meminfo":              "MemTotal: 1024000 kB\nMemAvailable: 409600 kB",
			"sys/fs/cgroup/memory.max":  limit,
			"sys/fs/cgroup/memory.stat": "anon 104857600",
		})
		if used, most := findCgroup(root, "memory").gauge()(); [2]int64{used / mib, most / mib} != want {
			t.Errorf("limit %s: %d of %d MiB, want %v", limit, used/mib, most/mib, want)
		}
	}
}

func TestSwapSpaceCountsAsFree(t *testing.T) {
	used, total := machineMemory("MemTotal: 9 kB\nMemAvailable:  3 kB\nSwapTotal: 2 kB\nSwapFree: 1 kB\n")
	if used != 7<<10 || total != 11<<10 {
		t.Errorf("%d of %d bytes are in use, want 7 of 11 KiB", used, total)
	}
}
