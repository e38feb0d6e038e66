package oom

import (
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"testing"

	"github.com/simnode/simnode/internal/sizing/footprint"
)

// machine is a memory whose sizes are in MiB.
type machine struct{ live, limit, kills int64 }

func (m *machine) system() *footprint.System {
	return &footprint.System{
		Read: func() footprint.Sample {
			return footprint.Sample{Used: m.live << 20, Limit: m.limit << 20, Own: m.live << 20}
		},
		Collect: func() {},
		Kills:   func() int64 { return m.kills },
	}
}

func TestOnlyDeathsForLackOfMemoryCount(t *testing.T) {
	for name, c := range map[string]struct {
		live   int64
		end    func(*machine, *Guard)
		deaths int
	}{
		"killed by a user":     {900, func(*machine, *Guard) {}, 0},
		"killed by the system": {300, func(m *machine, _ *Guard) { m.kills++ }, 3},
		"in a new cgroup":      {990, func(*machine, *Guard) {}, 3},
		"killed when idle":     {990, func(_ *machine, g *Guard) { g.Rest() }, 0},
		"shut down":            {990, func(_ *machine, g *Guard) { g.Close() }, 0},
		"given more":           {990, func(m *machine, _ *Guard) { m.limit *= 2 }, 0},
	} {
		m := &machine{live: c.live, limit: 1000}
		path := filepath.Join(t.TempDir(), "note")
		g, _ := Open(path, m.system())
		for range 3 {
			if err := g.Check("job"); err != nil {
				t.Fatal(err)
			}
			c.end(m, g)
			g, _ = Open(path, m.system())
		}
		own := g.Deaths("job")
		other := g.Deaths("another job")
		if own != c.deaths || other != 0 {
			t.Errorf("%s: got %d deaths, and %d of another job; want %d and 0",
				name, own, other, c.deaths)
		}
	}
}

// The names in Go's crash output may change with a release of Go.
func TestARefusedAllocationIsToldFromAPanic(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("needs ulimit -v")
	}
	system := (&machine{}).system()
	if path := os.Getenv("OOM_TEST_NOTE"); path != "" {
		g, _ := Open(path, system)
		g.KeepCrashOutput()
		_ = g.Check("job")
		if filepath.Base(path) == "allocation" {
			runtime.KeepAlive(make([]byte, 2000<<20))
		}
		panic("a bug")
	}
	if testing.Short() {
		t.Skip("the race detector does not start under ulimit")
	}
	for name, want := range map[string]bool{"allocation": true, "panic": false} {
		path := filepath.Join(t.TempDir(), name)
		cmd := exec.Command("sh", "-c", `ulimit -v 2000000 && exec "$@"`, "sh", os.Args[0], "-test.run", t.Name())
		cmd.Env = append(os.Environ(), "OOM_TEST_NOTE="+path)
		output, _ := cmd.CombinedOutput()
		if _, died := Open(path, system); died != want {
			t.Errorf("%s: died for lack of memory is %v:\n%s\nwant %v", name, died, output, want)
		}
	}
}
