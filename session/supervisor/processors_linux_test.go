package supervisor

import (
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"testing"

	"golang.org/x/sys/unix"
)

func TestShareOf(t *testing.T) {
	for _, c := range []struct {
		all  []int
		n    int
		want string
	}{
		{[]int{0, 1}, 1, "[0 1]"},
		{[]int{0, 1}, 2, "[0] [1]"},
		{[]int{0, 1}, 4, "[0] [1] [0] [1]"},
		{[]int{0, 1}, 3, "[] [] []"},
		{[]int{2, 5, 6, 9}, 2, "[2 5] [6 9]"},
		{[]int{2, 5, 6, 9}, 3, "[] [] []"},
		{[]int{7}, 3, "[7] [7] [7]"},
		{nil, 3, "[] [] []"},
	} {
		var all unix.CPUSet
		for _, cpu := range c.all {
			all.Set(cpu)
		}
		var got []string
		for i := range c.n {
			mine, list := shareOf(&all, i, c.n), []int{}
			for cpu := range 64 {
				if mine.IsSet(cpu) {
					list = append(list, cpu)
				}
			}
			got = append(got, fmt.Sprint(list))
		}
		if s := strings.Join(got, " "); s != c.want {
			t.Errorf("%d shares of %v: %s, not %s", c.n, c.all, s, c.want)
		}
	}
}

// A child process gets its share of the processors, and this process keeps all.
//
//simnode:race
func TestStartOn(t *testing.T) {
	allowed := func() string {
		out, err := exec.Command("grep", "Cpus_allowed:", "/proc/self/status").Output()
		if err != nil {
			t.Fatal(err)
		}
		return string(out)
	}
	var all unix.CPUSet
	if err := unix.SchedGetaffinity(0, &all); err != nil || all.Count()%2 != 0 {
		t.Skip("an odd number of processors", err)
	}
	before := allowed()
	seen := map[string]bool{before: true}
	for i := range 2 {
		if err := startOn(i, 2, func() error { seen[allowed()] = true; return nil }); err != nil {
			t.Fatal(err)
		}
	}
	if len(seen) != 3 || allowed() != before {
		t.Errorf("processors %v, then %s", seen, allowed())
	}
}

// Processes get SCHED_BATCH only if they outnumber the processors.
func TestBatchPolicyForSharedProcessors(t *testing.T) {
	var all unix.CPUSet
	if err := unix.SchedGetaffinity(0, &all); err != nil {
		t.Fatal(err)
	}
	policy := func() (p uint32) {
		a, err := unix.SchedGetAttr(0, 0)
		if err != nil {
			t.Fatal(err)
		}
		return a.Policy
	}
	for n, want := range map[int]uint32{1: unix.SCHED_NORMAL, 2 * all.Count(): unix.SCHED_BATCH} {
		if err := startOn(0, n, func() error {
			if p := policy(); p != want {
				t.Errorf("one of %d processes on %d processors has policy %d", n, all.Count(), p)
			}
			return nil
		}); err != nil {
			t.Fatal(err)
		}
	}
	if p := policy(); p != unix.SCHED_NORMAL {
		t.Errorf("this process has policy %d now", p)
	}
}

// undo lets the processors sleep again. Without permission, stayAwake does nothing.
//
//simnode:race
func TestStayAwake(t *testing.T) {
	open := func() (n int) {
		entries, err := os.ReadDir("/proc/self/fd")
		if err != nil {
			t.Fatal(err)
		}
		for _, e := range entries {
			if to, err := os.Readlink("/proc/self/fd/" + e.Name()); err == nil && to == latencyFile {
				n++
			}
		}
		return n
	}
	f, err := os.OpenFile(latencyFile, os.O_WRONLY, 0)
	if err == nil {
		_ = f.Close()
	}
	allowed := err == nil && runtime.NumCPU() == processors()
	for _, c := range []struct {
		n    int
		want bool
	}{{0, false}, {processors(), allowed}, {64 * processors(), allowed}} {
		undo := stayAwake(c.n)
		if got := open() == 1; got != c.want {
			t.Errorf("%d nodes on %d processors: kept awake %v, not %v", c.n, processors(), got, c.want)
		}
		if undo(); open() != 0 {
			t.Errorf("%d nodes: still kept awake", c.n)
		}
	}
}
