//go:build linux

package hosttest

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

// cgroup is a memory cgroup of version 1 below that of the test, whose own limit thus still holds.
type cgroup struct {
	t   testing.TB
	dir string
}

// newCgroup creates a cgroup with a limit in bytes and without swap space, or skips the test.
func newCgroup(t testing.TB, limit int) cgroup {
	t.Helper()
	tier.Slow(t)
	own, _ := os.ReadFile("/proc/self/cgroup")
	m := regexp.MustCompile(`(?m):memory:(.*)$`).FindSubmatch(own)
	if m == nil {
		t.Skip("needs cgroup v1")
	}
	dir, err := os.MkdirTemp(filepath.Join("/sys/fs/cgroup/memory", string(m[1])), "simnode-test-")
	if err != nil {
		t.Skip("needs permission to create a cgroup: ", err)
	}
	t.Cleanup(func() {
		if !poll(func() bool { return os.Remove(dir) == nil }) {
			t.Errorf("%s still has processes", dir)
		}
	})
	for file, value := range map[string]int{"memory.limit_in_bytes": limit, "memory.swappiness": 0} {
		if err := os.WriteFile(filepath.Join(dir, file), fmt.Append(nil, value), 0); err != nil {
			t.Fatal(err)
		}
	}
	return cgroup{t, dir}
}

// enter returns the command that runs another in the cgroup.
func (g cgroup) enter(command ...string) []string {
	return append([]string{"sh", "-c", `echo $$ >"$0"/cgroup.procs && exec "$@"`, g.dir}, command...)
}

// used returns the bytes that the system cannot reclaim. Cached files fill any limit, so the
// group's own peak says nothing.
func (g cgroup) used() int {
	return numberAfter(g.t, filepath.Join(g.dir, "memory.stat"), "total_rss ")
}

// kills returns the number of processes that were killed for lack of memory.
func (g cgroup) kills() int {
	return numberAfter(g.t, filepath.Join(g.dir, "memory.oom_control"), "oom_kill ")
}

// numberAfter returns the number that follows a label in a file.
func numberAfter(t testing.TB, file, label string) (n int) {
	t.Helper()
	text, err := os.ReadFile(file)
	if _, rest, _ := strings.Cut(string(text), label); err == nil {
		_, err = fmt.Sscan(rest, &n)
	}
	if err != nil {
		t.Fatalf("%q in %s: %v", label, file, err)
	}
	return n
}
