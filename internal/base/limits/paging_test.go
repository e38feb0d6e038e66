package limits

import (
	"testing"

	"github.com/simnode/simnode/internal/base/paging"
)

func TestMappedFilesAreCountedApartFromUsedMemory(t *testing.T) {
	for name, files := range map[string]map[string]string{
		"v1": {
			groups: "4:memory:/", mounts: "1 1 0:1 / /g rw - cgroup cgroup rw,memory", "g/memory.limit_in_bytes": "1000",
			"g/memory.stat": "mapped_file 1\ntotal_cache 800\ntotal_rss 100\ntotal_shmem 20\ntotal_mapped_file 720\ntotal_dirty 600",
		},
		"v2": {
			groups: "0::/", mounts: mountV2, "sys/fs/cgroup/memory.max": "1000",
			"sys/fs/cgroup/memory.stat": "anon 100\nfile 800\nshmem 20\nfile_mapped 720\nfile_dirty 600",
		},
	} {
		c := findCgroup(tree(files), "memory")
		if got, want := c.memory(), (memory{limit: 1000, used: 120, mapped: 700}); got != want || c.pages() {
			t.Errorf("%s: got %+v, want %+v and no paging", name, got, want)
		}
		files["proc/self/maps"] = "7f00-7f10 rw-s 00000000 fe:00 12 /run 1/" + paging.FilePrefix + "123 (deleted)"
		if !findCgroup(tree(files), "memory").pages() {
			t.Errorf("%s: the paging file was not noticed", name)
		}
	}
}

func TestGarbageLeavesRoomForMappedPages(t *testing.T) {
	for _, c := range []struct{ needed, mapped, garbage int64 }{
		{needed: 160, mapped: 0, garbage: 740},
		{needed: 160, mapped: 500, garbage: 240},
		{needed: 160, mapped: 830, garbage: 20},
		{needed: 16, mapped: 980, garbage: 8},
		{needed: 896, mapped: 100, garbage: 56}, // as without paging
	} {
		m := memory{limit: 1000 * mib, used: c.needed * mib, mapped: c.mapped * mib}
		if got := softLimitWithPages(m, heap{needed: c.needed * mib}, 1)/mib - c.needed; got != c.garbage {
			t.Errorf("%+v: got %d MiB for garbage", c, got)
		}
	}
}
