package command

import (
	"encoding/json"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/session/supervisor"
	"github.com/simnode/simnode/summary"
)

// daemon is a node process.
type daemon struct {
	name string
	cmd  *exec.Cmd
	at   supervisor.Address
}

// daemonAt starts a node process with its data in dir/name, and waits until it listens.
func daemonAt(t *testing.T, dir, name string, args ...string) *daemon {
	t.Helper()
	return daemonWith(t, dir, name, nil, args...)
}

// daemonWith is daemonAt with further environment variables.
func daemonWith(t *testing.T, dir, name string, env []string, args ...string) *daemon {
	t.Helper()
	d := &daemon{name: name}
	var errs fmt.Stringer
	d.cmd, _, errs = process(t, dir, env, append([]string{"node", "--name", name, "--data", name, "-o", "json", "--log-level", "warn"}, args...)...)
	d.cmd.Stdout = nil
	stdout, err := d.cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := d.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		d.kill()
		if t.Failed() {
			t.Logf("%s said:\n%s", name, errs)
		}
	})
	if err := json.NewDecoder(stdout).Decode(&d.at); err != nil {
		_ = d.cmd.Wait()
		t.Fatalf("%s: %v: %s", name, err, errs)
	}
	return d
}

// kill ends the process as kill -9 does.
func (d *daemon) kill() {
	_ = d.cmd.Process.Kill()
	_ = d.cmd.Wait()
}

// statusOf polls the status of a cluster until a node answers.
func statusOf(t *testing.T, clusters string) (s statusJSON) {
	t.Helper()
	var r result
	if !poll(func() bool {
		r = simnode(t.Context(), "status", "-o", "json", "--cluster", clusters)
		return r.code == Done
	}) {
		t.Fatalf("exit %d: %s", r.code, r.stderr)
	}
	if err := json.Unmarshal([]byte(r.stdout), &s); err != nil {
		t.Fatal(err)
	}
	return s
}

// coordinated is a cluster whose coordinators own no regions.
type coordinated struct {
	t       *testing.T
	dir     string
	coords  map[string]*daemon
	args    map[string][]string
	workers []*daemon
	// clients is the value for --cluster: the API addresses, separated by commas.
	clients string
}

func newCoordinated(t *testing.T, coords, workers int) *coordinated {
	t.Helper()
	c := &coordinated{t: t, dir: t.TempDir(), coords: map[string]*daemon{}, args: map[string][]string{}}
	var join string
	var apis []string
	for i, host := range tier.OwnHosts(t, coords+workers) {
		name, role := fmt.Sprintf("c%d", i), "coordinator"
		if i >= coords {
			name, role = fmt.Sprintf("w%d", i-coords), "worker"
		}
		args := []string{"--role", role, "--expect", fmt.Sprint(coords), "--job-nodes", fmt.Sprint(workers), "--workers", "1"}
		if join != "" {
			args = append(args, "--join", join)
		}
		d := daemonAt(t, c.dir, name, append(args, "--bind", host+":0", "--api", host+":0")...)
		join = d.at.Address
		if i >= coords {
			c.workers = append(c.workers, d)
			apis = append(apis, d.at.API)
			continue
		}
		c.coords[name] = d
		c.args[name] = append(args, "--bind", d.at.Address, "--api", d.at.API)
	}
	c.clients = strings.Join(apis, ",")
	return c
}

// leader waits until a coordinator other than the one named leads.
func (c *coordinated) leader(not string) *daemon {
	c.t.Helper()
	var name string
	if !poll(func() bool { name = statusOf(c.t, c.clients).Leader; return name != "" && name != not }) {
		c.t.Fatal("no coordinator")
	}
	return c.coords[name]
}

// reach waits until the job has reached a simulated time, and returns its time. Both are in
// seconds.
func (c *coordinated) reach(at float64) float64 {
	c.t.Helper()
	var jobs []jobJSON
	if !poll(func() bool {
		if jobs = statusOf(c.t, c.clients).Jobs; len(jobs) > 0 && jobs[0].Phase.Ended() {
			c.t.Fatalf("the job has ended: %+v", jobs[0])
		}
		return len(jobs) > 0 && jobs[0].Progress != nil && jobs[0].Progress.Time >= at
	}) {
		c.t.Fatalf("the job does not reach %v s", at)
	}
	return jobs[0].Progress.Time
}

// slowScenario takes several seconds of wall time.
const slowScenario = "model: probe\nend: 60 s\nparams: {mode: slow}\nrecord: {level: raw}\n"

// finish waits for the end of the job and compares its result with that of one process.
func (c *coordinated) finish(file string) {
	c.t.Helper()
	one := simnode(c.t.Context(), "run", file, "--out", filepath.Join(c.dir, "one"), "-o", "json", "--set", "params.mode=fine")
	r := simnode(c.t.Context(), "watch", "job-1", "-o", "json", "--no-progress", "--cluster", c.clients)
	var got, want summary.Summary
	if err := json.Unmarshal([]byte(r.stdout), &got); err != nil || r.code != Done {
		c.t.Fatalf("exit %d: %s (%v)", r.code, r.stderr, err)
	}
	if err := json.Unmarshal([]byte(one.stdout), &want); err != nil {
		c.t.Fatalf("exit %d: %s (%v)", one.code, one.stderr, err)
	}
	if got.Digest != want.Digest || got.Events != want.Events {
		c.t.Errorf("digest %s of %d events, not %s of %d", got.Digest, got.Events, want.Digest, want.Events)
	}
	if r := simnode(c.t.Context(), "results", "job-1", "--out", filepath.Join(c.dir, "many"), "--cluster", c.clients); r.code != Done {
		c.t.Fatalf("exit %d: %s", r.code, r.stderr)
	}
	if read(c.t, filepath.Join(c.dir, "one", "events.csv")) != read(c.t, filepath.Join(c.dir, "many", "events.csv")) {
		c.t.Error("events.csv differs")
	}
}

// A job survives repeated kills and restarts of coordinators that own no regions: three kills, or
// twenty in the long test.
func TestJobSurvivesKilledCoordinators(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	kills, coords := 3, 5
	switch {
	case longTests():
		kills = 20
	case !tier.IsSlow():
		kills, coords = 1, 3
	}
	c := newCoordinated(t, coords, 2)
	file := filepath.Join(tempDirWith(t, map[string]string{"s.yaml": slowScenario}), "s.yaml")
	end := fmt.Sprint(30*kills+20) + " s"
	if r := simnode(t.Context(), "submit", file, "--end", end, "--cluster", c.clients); r.code != Done {
		t.Fatalf("exit %d: %s", r.code, r.stderr)
	}
	killed, at := "", 0.0
	for range kills {
		at = c.reach(at + 1) // the job advances under each coordinator
		leader := c.leader(killed)
		leader.kill()
		killed = leader.name
		next := c.leader(killed)
		if next == nil {
			t.Fatal("a worker leads")
		}
		c.coords[killed] = daemonAt(t, c.dir, killed, c.args[killed]...)
	}
	text := strings.Replace(slowScenario, "60 s", end, 1)
	c.finish(filepath.Join(tempDirWith(t, map[string]string{"s.yaml": text}), "s.yaml"))
}

// A coordinator is stopped and another takes over. When the first one continues, its messages are
// refused.
func TestJobSurvivesStoppedCoordinator(t *testing.T) {
	tier.Full(t)
	skipIfShort(t)
	t.Parallel()
	c := newCoordinated(t, 3, 2)
	file := filepath.Join(tempDirWith(t, map[string]string{"s.yaml": slowScenario}), "s.yaml")
	if r := simnode(t.Context(), "submit", file, "--end", "20 s", "--cluster", c.clients); r.code != Done {
		t.Fatalf("exit %d: %s", r.code, r.stderr)
	}
	c.reach(1)
	first := c.leader("")
	if err := first.cmd.Process.Signal(syscall.SIGSTOP); err != nil {
		t.Fatal(err)
	}
	c.leader(first.name)
	c.reach(6)
	if err := first.cmd.Process.Signal(syscall.SIGCONT); err != nil {
		t.Fatal(err)
	}
	text := strings.Replace(slowScenario, "60 s", "20 s", 1)
	c.finish(filepath.Join(tempDirWith(t, map[string]string{"s.yaml": text}), "s.yaml"))
}
