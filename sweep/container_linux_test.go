// The race detector multiplies the memory of a run.
//go:build !race

package sweep

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/sizing/footprint"
)

// container is a memory cgroup of version 1 below that of the test. That version lacks
// memory.oom.group, so the test does what the kernel would: the group's own killer is turned off,
// and all its processes are killed when it is out of memory.
type container struct {
	*testing.T
	dir string
}

func newContainer(t *testing.T, killsWhole bool) *container {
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
	c := &container{t, dir}
	t.Cleanup(func() { c.killAll(); await(t, "an empty cgroup", func() bool { return os.Remove(dir) == nil }) })
	c.set("memory.limit_in_bytes", "256M")
	c.set("memory.swappiness", "0")
	if killsWhole {
		c.set("memory.oom_control", "1")
	}
	return c
}

func (c *container) set(file, value string) {
	check(c, os.WriteFile(filepath.Join(c.dir, file), []byte(value), 0))
}

func (c *container) get(file string) string {
	data, err := os.ReadFile(filepath.Join(c.dir, file))
	check(c, err)
	return string(data)
}

func (c *container) wrapper() []string {
	return []string{"sh", "-c", `echo $$ >"$0"/cgroup.procs && exec "$1"`, c.dir}
}

// killAll stops all processes before it kills them, so that none sees another die.
func (c *container) killAll() {
	await(c.T, "the processes to end", func() bool {
		pids := strings.Fields(c.get("cgroup.procs"))
		for _, signal := range []syscall.Signal{syscall.SIGSTOP, syscall.SIGKILL} {
			for _, text := range pids {
				if pid, _ := strconv.Atoi(text); pid > 0 {
					_ = syscall.Kill(pid, signal)
				}
			}
		}
		return len(pids) == 0
	})
}

// run restarts a sweep, like a scheduler, until it ends by itself.
func (c *container) run(o order, guard string) (last *child, kills int) {
	for ; kills < 20; kills++ {
		last = startChild(c.T, o, []string{footprint.GuardVariable + "=" + guard}, c.wrapper()...)
		await(c.T, "an end", func() bool {
			return last.hasEnded() || strings.Contains(c.get("memory.oom_control"), "oom_kill_disable 1\nunder_oom 1")
		})
		if c.killAll(); last.hasEnded() && last.ProcessState.Exited() {
			return last, kills
		}
	}
	c.Fatalf("killed again and again:\n%s", last.said())
	return nil, 0
}

const tooLarge = "out of memory at the limit of 256 MiB, although it ran alone"

func TestAnOversizedRunFailsAlone(t *testing.T) {
	const section, oversized = "replications: 11", 2
	for _, c := range []struct {
		name, guard, scheme string
		killsWhole          bool
		// Without the guard, each oversized run costs two kills. The guard can be too late.
		fewestKills, mostKills int
	}{
		{"the system kills the worker", "", "", false, 0, 0},
		{"the guard kills the worker", "on", "", true, 0, 2*oversized - 1},
		{"successors find the run", "off", "file://", true, oversized + 1, 20},
	} {
		t.Run(c.name, func(t *testing.T) {
			if tier.IsReduced() && c.guard != "on" {
				t.Skip("long")
			}
			s, out := hogSweep(t, section+", on_error: skip", "params.size=400", "params.every=4"), t.TempDir()
			last, kills := newContainer(t, c.killsWhole).run(order{Spec: s.Spec, Out: c.scheme + out, Part: Part{0, 1}, Workers: 2}, c.guard)
			last.succeeds(t)
			t.Log(kills, " kills")
			failed, err := os.ReadFile(filepath.Join(out, failedFile))
			check(t, err)
			if strings.Count(string(failed), tooLarge) != oversized || strings.Count(string(failed), "\n") != 1+oversized || kills < c.fewestKills || kills > c.mostKills {
				t.Errorf("after %d kills:\n%s", kills, failed)
			}
			if exists(out, ledgerDir, "*"+suspectsSuffix) {
				t.Error("runs are still suspected")
			}
		})
	}
}

func TestAnOversizedRunStopsASweepUntilItHasMoreMemory(t *testing.T) {
	c, s := newContainer(t, true), hogSweep(t, "replications: 1", "params.size=300")
	o := order{Spec: s.Spec, Out: t.TempDir()}
	if last, _ := c.run(o, ""); last.ProcessState.Success() || !strings.Contains(last.said(), tooLarge) {
		t.Fatalf("%v: %s", last.ProcessState, last.said())
	}
	c.set("memory.limit_in_bytes", "1G")
	last, _ := c.run(o, "")
	last.succeeds(t)
}

func TestRunsThatFitOnlyAloneSucceed(t *testing.T) {
	s, want := hogSweep(t, "replications: 2", "params.size=150"), t.TempDir()
	ran(t, s, Options{Out: want, Workers: 1})
	for _, guard := range []string{"on", "off"} {
		out := t.TempDir()
		last, kills := newContainer(t, true).run(order{Spec: s.Spec, Out: out, Workers: 2}, guard)
		last.succeeds(t)
		t.Logf("guard %s, %d kills: %s", guard, kills, last.said())
		sameResults(t, fmt.Sprint("guard ", guard), out, want)
	}
}

func TestKillsFromOutsideBlameNoRun(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	c, s := newContainer(t, true), hogSweep(t, "replications: 1", "params.size=160")
	o := order{Spec: s.Spec, Out: t.TempDir(), Part: Part{0, 1}}
	named := func() bool { return exists(o.Out, ledgerDir, "*"+suspectsSuffix) }
	// A run that has stopped growing is no longer named.
	for range 2 {
		startHeld(t, o, nil, c.wrapper()...)
		calm := time.Now().Add(time.Second / 2)
		await(t, "the run to be cleared", func() bool { return time.Now().After(calm) && !named() })
		c.killAll()
	}
	// Nor is one that an eviction interrupts while it grows.
	for range 2 {
		evicted, _ := startHeld(t, o, nil, c.wrapper()...)
		check(t, evicted.Process.Signal(syscall.SIGTERM))
		if await(t, "its end", evicted.hasEnded); named() {
			t.Fatal("a run is suspected: ", evicted.said())
		}
	}
	// One kill at the worst moment only makes it run alone.
	startHeld(t, o, nil, c.wrapper()...)
	c.killAll()
	last, _ := c.run(o, "")
	last.succeeds(t, "merging")
}
